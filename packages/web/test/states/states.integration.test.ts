/** Every view shows the state that the kind's rule gives. Each kind's case takes its records through their states. */
import { idToText, must, toJson } from "@touchmark/core";
import { catalog, type Entity, hasColumns } from "@touchmark/state";
import { findStateRule } from "@touchmark/tasks/internal/domains";
import { stateText } from "@touchmark/tasks/internal/reads";
import { readRecordState } from "@touchmark/tasks/internal/views";
import { h } from "preact";
import { afterAll, beforeAll, describe, expect, test, vi } from "vitest";
import { World } from "../../../../test/support/access-world.ts";
import { operatorDevnet, scratchFile } from "../../../../test/support/devnet.ts";
import type { StateCase } from "../../../../test/support/domains/domain.ts";
import * as network from "../../src/network/network.ts";
import * as chart from "../../src/ui/chart.tsx";
import { Screen } from "../forms/screen.ts";
import { CASES } from "./cases.ts";
import {
  inboxDisagreements,
  type Readings,
  readCommands,
  readHome,
  readPages,
  type Sample,
  stateInTable,
} from "./views.ts";

const SECOND_MS = 1_000;
const MINUTE_MS = 60 * SECOND_MS;
const DAY_MS = 24 * 60 * MINUTE_MS;
const LISTED_MAX = 100;
const PRINTED_ID = /"(([a-z]+)1[a-z\d]{30,})"/g;

const WAIT = /^wait (\d+)s$/;

/** Several stories use these records. Publishing a design needs a running clock. */
const PREPARATION = [
  "design create $FILE --title Gear --price 1 --policy open --as ada",
  "design create $FILE --title Cam --price 1 --policy licensed --as ada",
  "part create PIN --as sue",
  "part share PIN --with mia --as sue",
  "production lot import PIN 100 --as sue",
  "pay transfer carol 100 --as cy",
];

const KINDS = catalog.entities.filter(({ value: { shape } }) => {
  const fields = shape.kind === "tuple" ? shape.fields : {};
  return (fields["status"] ?? fields["verdict"])?.kind === "choice";
});

const devnet = await operatorDevnet("manufacturing");
afterAll(async () => {
  await devnet.stop();
  vi.useRealTimers();
});

class Coverage {
  /** The records that the kind's story has printed. */
  readonly storyIds = new Set<string>();
  /** One key for each comparison so far. */
  readonly compared = new Set<string>();
  readonly labels = new Set<string>();
  readonly statuses = new Set<string>();
  readonly labelsOnHome = new Set<string>();
}

const coverages = new Map(KINDS.map((it) => [it, new Coverage()]));
/** The values of the stories' placeholders, by the kind of id. */
const latestIds = new Map<string, string>();
let fileCount = 0;

function caseOf({ path }: Entity): StateCase {
  return must(CASES[path], `the case of ${path} in cases.ts`);
}

function coverageOf(entity: Entity): Coverage {
  return must(coverages.get(entity), `the coverage of ${entity.path}`);
}

function placeholderValue(name: string): string {
  if (name === "FILE") return scratchFile("drawing.dwg", `Drawing ${++fileCount}`);
  if (name === "TERMS") return scratchFile("terms.yaml", "grace-period: 2d\n");
  return must(latestIds.get(name), `an id of the kind ${name}`);
}

/** Returns the ids that the line has printed, by kind. */
async function runLine(line: string): Promise<ReadonlyMap<string, string>> {
  const seconds = WAIT.exec(line)?.[1];
  if (seconds !== undefined) {
    await devnet.advanceClock(Number(seconds) * SECOND_MS);
    return new Map();
  }

  const output = await devnet.json(line.replace(/\$(\w+)/g, (_, name: string) => placeholderValue(name)));
  // A command prints its own record before the related ones.
  const ids = [...JSON.stringify(output).matchAll(PRINTED_ID)].toReversed();
  return new Map(ids.map(([, id = "", kind = ""]) => [kind, id]));
}

async function runStep(entity: Entity, lines: readonly string[]): Promise<void> {
  for (const line of lines) {
    for (const [kind, id] of await runLine(line)) {
      latestIds.set(kind, id);
      if (kind === entity.idKind) coverageOf(entity).storyIds.add(id);
    }
  }
}

beforeAll(async () => {
  // The demo and the world have a record of every kind.
  await new World(devnet).prepare();
  for (const line of PREPARATION) await runLine(line);

  // From here on, only the test moves the clock. So no deadline can pass between two views.
  vi.useFakeTimers({ toFake: ["Date"] });
});

/** The viewer's records, each with the fields of its JSON. */
async function listRecords(entity: Entity, { viewer, listFlags, isStoryOnly }: StateCase) {
  if (isStoryOnly || !hasColumns(entity)) {
    const ids = [...coverageOf(entity).storyIds];
    return ids.map((id) => ({ id, record: undefined, fields: new Map<string, unknown>() }));
  }

  const client = await devnet.actors.as(viewer);
  const isOwn = listFlags !== false && listFlags?.includes(`--of ${viewer}`);
  const related = isOwn && { of: idToText("acct", await client.me()) };
  const { items } = await client.api.list(entity, { limit: LISTED_MAX, ...related });
  return items.map(({ id, record }) => ({
    id: `${toJson(entity.key, id)}`,
    record,
    fields: new Map<string, unknown>(Object.entries(toJson(entity.value, record) ?? {})),
  }));
}

/** One record for each state that the test has not compared yet. */
async function takeSamples(entity: Entity, kind: StateCase): Promise<readonly Sample[]> {
  const { compared, labels, statuses } = coverageOf(entity);
  const rule = must(await findStateRule(entity), `the state rule of ${entity.path}`);
  const client = await devnet.actors.as(kind.viewer);

  const samples: Sample[] = [];
  for (const { id, record, fields } of await listRecords(entity, kind)) {
    if (kind.includes?.(fields) === false) continue;
    const state = await readRecordState(client, id, record);
    const hasDocument = kind.document?.includes?.(fields) ?? kind.document !== undefined;
    const key = `${state?.badge[0]} ${hasDocument}`;
    if (state === undefined || compared.has(key)) continue;

    compared.add(key);
    labels.add(state.badge[0]);
    // A rule that reads other records can replace the status: a certificate that has passed is VALID.
    statuses.add(state.status).add(record === undefined ? state.status : rule.of(record).status);
    const status = `${fields.get("status") ?? fields.get("verdict")}`;
    samples.push({ id, status, state, hasDocument, reference: fields.get("reference")?.toString() });
  }
  return samples;
}

async function openAs(viewer: string): Promise<Screen> {
  vi.spyOn(network, "nodeUrl").mockReturnValue(devnet.url);
  // A chart needs a canvas.
  vi.spyOn(chart, "TimeChart").mockImplementation(() => h("div", {}));
  const screen = await Screen.open(await devnet.actors.as(viewer));
  vi.stubGlobal("IntersectionObserver", screen.window.IntersectionObserver);
  return screen;
}

function expectAll(readings: Readings, expected: string, { id, reference }: Sample): void {
  const agreed = Object.fromEntries(Object.keys(readings).map((view) => [view, expected]));
  expect.soft(readings, reference ?? id).toEqual(agreed);
}

async function compareViewsWithoutPages(kind: StateCase, sample: Sample): Promise<void> {
  const [label] = sample.state.badge;
  expectAll(await readCommands(devnet, kind, sample), stateText(sample.state), sample);
  expect.soft(await inboxDisagreements(devnet, kind, sample), `the inbox for "${label}"`).toEqual([]);

  if (kind.document === undefined || !sample.hasDocument) return;
  const printed = await kind.document.read(await devnet.actors.as(kind.viewer), sample.id);
  const expected = kind.document.omits.includes(label) ? undefined : label.toLowerCase();
  expect.soft(printed?.toLowerCase(), `the document for "${label}"`).toBe(expected);
}

async function compareViews(entity: Entity): Promise<void> {
  expect(CASES).toHaveProperty(entity.path);
  const kind = caseOf(entity);
  const samples = await takeSamples(entity, kind);
  if (samples.length === 0) return;

  // An open screen changes the notation of all text, so the pages come last.
  for (const sample of samples) await compareViewsWithoutPages(kind, sample);

  const screen = await openAs(kind.viewer);
  for (const sample of samples) {
    expectAll(await readPages(screen, entity.path, kind, sample), sample.state.badge[0], sample);
  }

  if (kind.home?.viewer !== undefined) await screen.signIn(await devnet.actors.as(kind.home.viewer));
  for (const sample of samples) {
    const home = await readHome(screen, kind, sample);
    expectAll(home, sample.state.badge[0], sample);
    for (const label of Object.values(home)) coverageOf(entity).labelsOnHome.add(label);
  }
}

describe.each(KINDS)("the story of $path", (entity) => {
  test("all views agree at the start", async () => {
    // A story can go on with a record of the demo or the world.
    const [first] = await listRecords(entity, caseOf(entity));
    latestIds.clear();
    if (first !== undefined && entity.idKind !== undefined) latestIds.set(entity.idKind, first.id);

    await compareViews(entity);
  });

  const steps = (CASES[entity.path]?.story ?? []).map((it) => [it].flat());
  test.each(steps.map((lines) => [lines.at(-1), lines] as const))(
    "all views agree after %s",
    async (_, lines) => {
      await runStep(entity, lines);
      await compareViews(entity);
    },
  );
});

describe("after all stories", () => {
  test.each(KINDS)("all views agree on the states of $path", compareViews);
});

describe.each([
  { period: "just over an hour", ms: 61 * MINUTE_MS },
  { period: "another two days", ms: 2 * DAY_MS },
  { period: "another three days", ms: 3 * DAY_MS },
])("after $period", ({ ms }) => {
  beforeAll(() => devnet.advanceClock(ms));

  test.each(KINDS)("all views agree on the states of $path", compareViews);
});

test.each([
  ["PO-LATE", "CONFIRMED (overdue)"],
  ["PO-OPEN", "PLACED (not confirmed, overdue)"],
])("a part's open orders have %s as %s", async (reference, expected) => {
  const { id = "" } = await devnet.json(`purchase show ${reference} --as mia`);
  expect(stateInTable(await devnet.run("part show PIN --as sue"), { id, reference })).toBe(expected);
});

test("every case belongs to a kind", () => {
  expect(Object.keys(CASES).sort()).toEqual(KINDS.map((it) => it.path).sort());
});

test.each(KINDS)("every state of $path was compared, or its case says why not", async (entity) => {
  const { notReached = {}, otherLabels = [], home, inbox = [] } = caseOf(entity);
  const { labels, statuses, labelsOnHome } = coverageOf(entity);
  const { badges } = must(await findStateRule(entity), `the state rule of ${entity.path}`);

  const missing = Object.keys(badges).filter((it) => !statuses.has(it));
  expect.soft(missing.sort(), "statuses not reached").toEqual(Object.values(notReached).flat().sort());

  const wanted = [...otherLabels, ...inbox.flatMap(([, , ...implied]) => implied)];
  expect
    .soft(
      wanted.filter((it) => !labels.has(it)),
      "labels not reached",
    )
    .toEqual([]);
  expect
    .soft(home?.labels.filter((it) => !labelsOnHome.has(it)) ?? [], "labels not seen on Home")
    .toEqual([]);
});
