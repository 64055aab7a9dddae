/** Every view shows the state that the kind's rule gives. Each kind's case takes its records through their states. */
import { idToText, must, toJson } from "@touchmark/core";
import { catalog, type Entity } from "@touchmark/state";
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
import { inboxDisagreements, type Readings, readCommands, readHome, readPages, type Sample, stateInTable } from "./views.ts";

const MINUTE_MS = 60_000;
const DAY_MS = 24 * 60 * MINUTE_MS;
const LISTED_MAX = 100;
const PRINTED_ID = /"(([a-z]+)1[a-z\d]{30,})"/g;

const KINDS = catalog.entities.filter(({ value: { shape } }) => {
  const fields = shape.kind === "tuple" ? shape.fields : {};
  return (fields["status"] ?? fields["verdict"])?.kind === "choice";
});

const devnet = await operatorDevnet("manufacturing");
afterAll(async () => {
  await devnet.stop();
  vi.useRealTimers();
});

/** What the test has compared for each kind, by path. */
const coverage = new Map(
  KINDS.map(({ path }) => [path, { labels: new Set<string>(), statuses: new Set<string>(), onHome: new Set<string>() }]),
);
/** The values of the stories' placeholders, by the kind of id. */
const latestIds = new Map<string, string>();
let fileCount = 0;

function caseOf({ path }: Entity): StateCase {
  return must(CASES[path], `the case of ${path} in cases.ts`);
}

function placeholderValue(name: string): string {
  if (name === "FILE") return scratchFile("drawing.dwg", `Drawing ${++fileCount}`);
  if (name === "TERMS") return scratchFile("terms.yaml", "grace-period: 2d\n");
  return must(latestIds.get(name), `an id of the kind ${name}`);
}

async function runLine(line: string): Promise<void> {
  const output = await devnet.json(line.replace(/\$(\w+)/g, (_, name: string) => placeholderValue(name)));

  // A command prints its own record before the related ones.
  const ids = [...JSON.stringify(output).matchAll(PRINTED_ID)].toReversed();
  for (const [, id = "", kind = ""] of ids) latestIds.set(kind, id);
}

/** The clock runs only during these commands, some of which wait for it. So no deadline passes between two views. */
async function run(...lines: readonly string[]): Promise<void> {
  vi.setTimerTickMode("interval");
  try {
    for (const line of lines) await runLine(line);
  } finally {
    vi.setTimerTickMode("manual");
  }
}

beforeAll(async () => {
  // The demo and the world have a record of every kind.
  await new World(devnet).prepare();
  vi.useFakeTimers({ toFake: ["Date"] });
  await run(
    "design create $FILE --title Gear --price 1 --policy open --as ada",
    "part create PIN --as sue",
    "part share PIN --with mia --as sue",
    "production lot import PIN 100 --as sue",
    "pay transfer carol 100 --as cy",
  );
});

/** The viewer's records, each with the fields of its JSON. */
async function listRecords(entity: Entity, { viewer, listFlags, isUnlisted }: StateCase) {
  if (isUnlisted) {
    const id = latestIds.get(entity.idKind ?? "");
    return id === undefined ? [] : [{ id, record: undefined, fields: new Map<string, unknown>() }];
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
  const { labels, statuses } = must(coverage.get(entity.path), entity.path);
  const rule = must(await findStateRule(entity), `the state rule of ${entity.path}`);
  const client = await devnet.actors.as(kind.viewer);

  const samples: Sample[] = [];
  for (const { id, record, fields } of await listRecords(entity, kind)) {
    if (kind.includes?.(fields) === false) continue;
    const state = await readRecordState(client, id, record);
    if (state === undefined || labels.has(state.badge[0])) continue;

    labels.add(state.badge[0]);
    // A rule that reads other records can replace the status: a certificate that has passed is VALID.
    statuses.add(state.status).add(record === undefined ? state.status : rule.of(record).status);
    const status = `${fields.get("status") ?? fields.get("verdict")}`;
    samples.push({ id, status, state, reference: fields.get("reference")?.toString() });
  }
  // A story can go on with a record that the world has created.
  if (samples[0] && !kind.isUnlisted && !latestIds.has(entity.idKind ?? "")) latestIds.set(entity.idKind ?? "", samples[0].id);
  return samples;
}

async function openAs(viewer: string): Promise<Screen> {
  vi.spyOn(network, "nodeUrl").mockReturnValue(devnet.url);
  // A chart needs a canvas.
  vi.spyOn(chart, "TimeChart").mockImplementation(() => h("div", {}));
  return await Screen.open(await devnet.actors.as(viewer));
}

function expectAll(readings: Readings, expected: string, { id, reference }: Sample): void {
  const agreed = Object.fromEntries(Object.keys(readings).map((view) => [view, expected]));
  expect.soft(readings, reference ?? id).toEqual(agreed);
}

async function compareViewsWithoutPages(kind: StateCase, sample: Sample): Promise<void> {
  const [label] = sample.state.badge;
  expectAll(await readCommands(devnet, kind, sample), stateText(sample.state), sample);
  expect.soft(await inboxDisagreements(devnet, kind, sample), `the inbox for "${label}"`).toEqual([]);

  if (kind.document === undefined) return;
  const printed = await kind.document.read(await devnet.actors.as(kind.viewer), sample.id);
  const expected = kind.document.omits.includes(label) ? undefined : label.toLowerCase();
  expect.soft(printed?.toLowerCase(), `the document for "${label}"`).toBe(expected);
}

async function compareViews(entity: Entity): Promise<void> {
  const kind = caseOf(entity);
  const samples = await takeSamples(entity, kind);
  if (samples.length === 0) return;

  // An open screen changes the notation of all text, so the pages come last.
  for (const sample of samples) await compareViewsWithoutPages(kind, sample);

  const screen = await openAs(kind.viewer);
  for (const sample of samples) {
    const home = await readHome(screen, kind, sample);
    const pages = await readPages(screen, entity.path, kind, sample);
    expectAll({ ...pages, ...home }, sample.state.badge[0], sample);
    for (const label of Object.values(home)) coverage.get(entity.path)?.onHome.add(label);
  }
}

describe.each(KINDS)("the story of $path", (entity) => {
  test("all views agree at the start", () => compareViews(entity));

  const steps = (CASES[entity.path]?.story ?? []).map((it) => [it].flat());
  test.each(steps.map((lines) => [lines.at(-1), lines] as const))("all views agree after %s", async (_, lines) => {
    await run(...lines);
    await compareViews(entity);
  });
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
  const { labels, statuses, onHome } = must(coverage.get(entity.path), entity.path);
  const { badges } = must(await findStateRule(entity), `the state rule of ${entity.path}`);
  console.log("COUNT", entity.path, Object.keys(badges).length, Object.keys(badges).filter((it) => statuses.has(it)).length, labels.size, [...labels].join("|"), "HOME", [...onHome].join("|"));

  const missing = Object.keys(badges).filter((it) => !statuses.has(it));
  expect.soft(missing.sort(), "statuses not reached").toEqual(Object.values(notReached).flat().sort());

  const wanted = [...otherLabels, ...inbox.flatMap(([, , ...implied]) => implied)];
  expect.soft(wanted.filter((it) => !labels.has(it)), "labels not reached").toEqual([]);
  expect.soft(home?.labels.filter((it) => !onHome.has(it)) ?? [], "labels not seen on Home").toEqual([]);
});
