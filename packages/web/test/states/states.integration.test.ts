/** Every view shows the same state for a record. Each kind's case lists the states that its records reach here. */
import { idToText, must, toJson } from "@touchmark/core";
import { catalog, type Entity, hasColumns } from "@touchmark/state";
import { purchaseOrderDocument } from "@touchmark/tasks/internal/documents";
import { h } from "preact";
import { afterAll, beforeAll, describe, expect, test, vi } from "vitest";
import { World } from "../../../../test/support/access-world.ts";
import { operatorDevnet, scratchFile } from "../../../../test/support/devnet.ts";
import type { StateCase } from "../../../../test/support/domains/domain.ts";
import { idOf } from "../../../../test/support/ids.ts";
import * as network from "../../src/network/network.ts";
import * as chart from "../../src/ui/chart.tsx";
import { Screen } from "../forms/screen.ts";
import { CASES, LOT_SIZES } from "./cases.ts";
import { readCommands, readPages, type Sample, stateInTable } from "./views.ts";

/** Just after the due dates, which are in one hour. */
const LATENESS_MS = 61 * 60_000;
/** L-54: a gap of 5 minutes between blocks postpones an order's due date, so the order gets a shorter period. */
const ORDER_LATENESS_MS = 250_000;
const ORDER = "order create Gear --maker mia --quantity 1 --price 5 --as cy";
const LISTED_MAX = 100;
const BLOCK_WAIT = { timeout: 60_000, interval: 100 };

const KINDS = catalog.entities.filter(({ value: { shape } }) => {
  const fields = shape.kind === "tuple" ? shape.fields : {};
  return (fields["status"] ?? fields["verdict"])?.kind === "choice";
});

const devnet = await operatorDevnet("manufacturing");
afterAll(async () => {
  await devnet.stop();
  vi.useRealTimers();
});

/** The ids of the records that are compared both before and after their due dates, by name. */
const followed = new Map<string, string>();
const sampledStatuses = new Set<string>();
/** Each comparison so far, as "PATH: LABEL". */
const compared = new Set<string>();
const comparedOnHome = new Set<string>();

async function run(...lines: readonly string[]): Promise<void> {
  for (const line of lines) await devnet.run(line);
}

/** Commands refuse a stale chain, so this waits for the idle block that follows the jump. */
async function advanceClock(ms: number): Promise<void> {
  vi.setSystemTime(Date.now() + ms);
  await vi.waitFor(() => run("pay balance --as cy"), BLOCK_WAIT);
}

async function follow(name: string, key: string, line: string): Promise<void> {
  followed.set(name, must((await devnet.json(line))[key], `the ${key} of ${line}`));
}

function followedId(name: string): string {
  return must(followed.get(name), name);
}

beforeAll(async () => {
  // The demo and the world have a record of every kind.
  await new World(devnet).prepare();
  await follow("PIN", "part", "part create PIN --as sue");
  await run(
    `design create ${scratchFile("gear.dwg", "gear")} --title Gear --price 1 --policy open --as ada`,
    "part share PIN --with mia --as sue",
    "part create CLIP --as mia",
    `production lot import CLIP ${LOT_SIZES.despatched} --number SENT --as mia`,
  );

  for (const reference of ["PO-LATE", "PO-OPEN", "PO-VOID"]) {
    const line = `purchase create ${reference} --from sue --line "sue/PIN=5 by 1h" --currency EUR --as mia`;
    await follow(reference, "purchase", line);
  }
  const despatch = `shipment despatch DN-LATE --to sue --part CLIP=${LOT_SIZES.despatched} --until 1h --as mia`;
  await follow("DN-LATE", "shipment", despatch);
  await follow("order", "order", ORDER);
  const credential = `participant credential create mia ${scratchFile("vat.txt", "DE1")} --type VAT --expires 9d`;
  await follow("credential", "credential", `${credential} --as registrar`);

  await run(
    `production lot import CLIP ${LOT_SIZES.inStock} --number KEPT --as mia`,
    "purchase confirm PO-LATE --as sue",
    "purchase cancel PO-VOID --as mia",
    `order accept ${followedId("order")} --as mia`,
    ORDER,
  );
});

/** The JSON fields of the viewer's records, by id. */
async function listRecords(entity: Entity, { viewer, listFlags, isFollowedOnly }: StateCase) {
  if (isFollowedOnly || !hasColumns(entity)) {
    const ids = [...followed.values()].filter((it) => it.startsWith(`${entity.idKind}1`));
    return ids.map((id) => ({ id, fields: new Map<string, unknown>() }));
  }

  const client = await devnet.actors.as(viewer);
  const related = listFlags === `--of ${viewer}` && { of: idToText("acct", await client.me()) };
  const { items } = await client.api.list(entity, { limit: LISTED_MAX, ...related });
  return items.map(({ id, record }) => ({
    id: `${toJson(entity.key, id)}`,
    fields: new Map<string, unknown>(Object.entries(toJson(entity.value, record) ?? {})),
  }));
}

/** The followed records, and one record for each status that no earlier call has returned. */
async function takeSamples(entity: Entity, kind: StateCase): Promise<readonly Sample[]> {
  const samples: Sample[] = [];
  for (const { id, fields } of await listRecords(entity, kind)) {
    const status = `${fields.get("status") ?? fields.get("verdict")}`;
    const key = [entity.path, status, fields.get("flag")].join();
    const isWanted = [...followed.values()].includes(id) || !sampledStatuses.has(key);
    if (!isWanted || kind.includes?.(fields) === false) continue;

    sampledStatuses.add(key);
    samples.push({ id, status, reference: fields.get("reference")?.toString() });
  }
  return samples;
}

async function openAs(viewer: string): Promise<Screen> {
  vi.spyOn(network, "nodeUrl").mockReturnValue(devnet.url);
  // A chart needs a canvas.
  vi.spyOn(chart, "TimeChart").mockImplementation(() => h("div", {}));
  return await Screen.open(await devnet.actors.as(viewer));
}

async function compareViews(entity: Entity): Promise<void> {
  const kind = CASES[entity.path];
  expect(kind, `the case of ${entity.path} in cases.ts`).toBeDefined();
  if (kind === undefined) return;

  const samples = await takeSamples(entity, kind);
  const printed = await Promise.all(samples.map((it) => readCommands(devnet, kind, it)));
  const screen = await openAs(kind.viewer);

  for (const [at, sample] of samples.entries()) {
    const commands = Object.entries(printed[at] ?? {}).map(([view, text]) => [
      view,
      kind.states[text] ?? text,
    ]);
    const pages = await readPages(screen, entity.path, kind, sample);
    const labels = { ...pages, ...Object.fromEntries(commands) };

    const agreed = Object.fromEntries(Object.keys(labels).map((view) => [view, pages["header"]]));
    expect.soft(labels, `${sample.reference ?? sample.id}`).toEqual(agreed);
    compared.add(`${entity.path}: ${pages["header"]}`);
    if ("home" in pages) comparedOnHome.add(`${entity.path}: ${pages["home"]}`);
  }
}

describe("before the due dates", () => {
  test.each(KINDS)("all views agree on the states of $path", compareViews);
});

describe("after the due dates", () => {
  beforeAll(async () => {
    vi.useFakeTimers({ toFake: ["Date"], shouldAdvanceTime: true });
    await advanceClock(LATENESS_MS);
    await run(
      "unit flag LATCH-1 lost --as carol",
      `participant credential revoke ${followedId("credential")} --as registrar`,
      "production machine suspend mia-printer --as mia",
      `production lot import CLIP ${LOT_SIZES.held} --number HELD --as mia`,
      "production lot quarantine HELD --as mia",
    );

    await follow("late order", "order", `${ORDER} --due 4m`);
    await run(`order accept ${followedId("late order")} --as mia`);
    await advanceClock(ORDER_LATENESS_MS);
    await run("pay transfer ben 1.00 --as cy");
  });

  test.each(KINDS)("all views agree on the states of $path", compareViews);

  test.each([
    ["PO-LATE", "CONFIRMED (overdue)", "This order is overdue", true],
    ["PO-OPEN", "PLACED (not confirmed, overdue)", "This order is not confirmed, overdue", true],
    ["PO-VOID", "(missing)", "This order is cancelled", false],
  ])("the part, the printed order and the inbox agree on %s", async (reference, row, printed, isOverdue) => {
    const id = followedId(reference);
    const document = await purchaseOrderDocument(await devnet.actors.as("mia"), idOf("pord", id));
    expect(document.facts["Status"]).toBe(printed);
    expect(stateInTable(await devnet.run("part show PIN --as sue"), { id, reference })).toBe(row);

    const inbox = await devnet.run("inbox --as mia");
    expect(inbox.includes(`Remind a late supplier, or buy elsewhere: ${reference}`)).toBe(isOverdue);
  });
});

test("the records have reached every state of every case, and Home has shown the late ones", () => {
  const expected = Object.entries(CASES).flatMap(([path, { states }]) =>
    Object.values(states).map((label) => `${path}: ${label}`),
  );
  expect([...compared].sort()).toEqual(expected.sort());
  expect(Object.keys(CASES).sort()).toEqual(KINDS.map((it) => it.path).sort());

  const late = ["orders: Late", "purchases: Overdue", "shipments: Overdue"];
  expect([...comparedOnHome]).toEqual(expect.arrayContaining(late));
});
