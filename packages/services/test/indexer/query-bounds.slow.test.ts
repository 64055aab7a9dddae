import { join } from "node:path";
import { allItems } from "@touchmark/client";
import { Amount, ID_BYTES, type Id, type IdKind, idToText, must, Nanos, toId } from "@touchmark/core";
import { recalls, type StateView } from "@touchmark/state";
import { expect, onTestFinished, test } from "vitest";
import { temporaryDirectory } from "../../../node/test/execution/threads.ts";
import { ANONYMOUS } from "../../src/access/caller.ts";
import { Viewer } from "../../src/access/viewer.ts";
import { currentIndex } from "../../src/api/index-access.ts";
import { findDiversions, findProgress } from "../../src/domains/recalls/reports.ts";
import { categoryOf, insertParties, Strings } from "../../src/indexer/compact-rows.ts";
import { findTotals } from "../../src/indexer/dashboards/totals.ts";
import { insert, type Sql } from "../../src/indexer/database.ts";
import { indexedEntities } from "../../src/indexer/ids.ts";
import { collectInbox } from "../../src/indexer/inbox.ts";
import { type EntryKey, keyOfEntry, mergeLists } from "../../src/indexer/lists/merge.ts";
import { unitsOfLot } from "../../src/indexer/lot-units.ts";
import { patternsOf, searchText } from "../../src/indexer/matching.ts";
import { findNames } from "../../src/indexer/names.ts";
import { findRecords } from "../../src/indexer/records.ts";
import { findEarnings } from "../../src/indexer/statements/statement.ts";
import { ChainBuilder, genesisOf } from "../test-chain.ts";
import { digestOf, FakeChainReader } from "./fake-chain-reader.ts";
import { createTables, openSqlite } from "./indexed-node.ts";

const LARGE_JOIN = "SELECT 1 FROM units a CROSS JOIN units b WHERE b.serial || a.serial = 'none'";
const LOT = { lot: idOf("lot", 0), scope: undefined };
const RECALL = idOf("rcll", 0);
const OWNER = idOf("acct", 0);
const NO_STATE = { get: () => undefined };

function idOf<Kind extends IdKind>(kind: Kind, number: number): Id<Kind> {
  return toId(kind, digestOf(`${kind} ${number}`).slice(0, ID_BYTES));
}

function textOf(kind: IdKind, number: number): string {
  return idToText(kind, idOf(kind, number));
}

/**
 * Half of the units are from one job, and the others from small ones. Each job used the lot and a lot derived from
 * it. The recall marks every unit. Another account owns the oldest unit, and `OWNER` the others.
 */
async function openIndex({ count = 2_500, rowsExaminedMax = 100_000 } = {}) {
  const database = openSqlite(join(temporaryDirectory(), "index.sqlite"), rowsExaminedMax);
  onTestFinished(() => database.close());
  const { writer, limitedReader } = database;
  await writer.query("BEGIN");
  await createTables(writer);
  const units = Array.from({ length: count }, (_, i) => textOf("unit", i));
  const jobs = Array.from({ length: 400 }, (_, i) => textOf("job", i));
  const [lot, derived, recall] = [textOf("lot", 0), textOf("lot", 1), textOf("rcll", 0)];
  const record = { status: "LIVE", name_key: "same", first_position: 0 };
  const unit = { maker: "", serial: "", version: "vers" };
  const tables = {
    records: [lot, ...units].map((id, i) => ({ ...record, id, kind: id.split("1")[0], first_height: i })),
    lot_parents: [{ lot: derived, parent: lot }],
    job_lots: jobs.flatMap((job) => [lot, derived].map((it) => ({ job, lot: it }))),
    units: units.map((id, i) => ({ ...unit, id, job: jobs[i < count / 2 ? 0 : i % jobs.length] })),
    recall_marks: units.map((subject) => ({ subject, recall, party: "", outcome: "LIVE", is_waiting: 1 })),
  };
  for (const [table, rows] of Object.entries(tables)) await insert(writer, table, rows);
  const [owner, other] = [textOf("acct", 0), textOf("acct", 1)];
  const party = { role: "owner", category: categoryOf("unit", "owner", "LIVE") };
  const parties = units.map((id, i) => ({
    ...party,
    record: id,
    participant: i > 0 ? owner : other,
    first_height: i,
  }));
  await insertParties(new Strings(writer), parties);
  await writer.query("COMMIT");
  const index = { ...limitedReader, reach: () => Promise.resolve("ready" as const) };
  const sql = await currentIndex({ index, finality: { finalHeight: 0 }, link: { log: () => undefined } });
  return { writer, sql, units };
}

test("N-174 a trace of hidden units ends after a fixed number, at a cursor that reveals no id", async () => {
  const { sql, units } = await openIndex();
  let examined = 0;
  const hidden = (after: string | undefined) =>
    unitsOfLot(sql, LOT, { after, limit: 10 }, () => void examined++);
  expect(await hidden(undefined)).toEqual({ items: [], next: expect.stringMatching(/^\w{14}(-\w{24})+$/) });
  expect(examined).toBeLessThanOrEqual(1_000);
  const path = `0-${[textOf("lot", 0), textOf("lot", 1)].sort()[0]}-${textOf("job", 0)}-${units[7]}`;
  expect(await hidden(path.slice(0, -1))).toEqual(await hidden(path));
});

test("the short pages of a trace together have each visible unit once", async () => {
  const { sql, units } = await openIndex();
  const visible = [...units.slice(995, 1_010), ...units.slice(-9)].sort();
  const found = await allItems((after) =>
    unitsOfLot(sql, LOT, { after, limit: 7 }, (id) => visible[visible.indexOf(idToText("unit", id))]),
  );
  expect(found.toSorted()).toEqual(visible);
});

test("N-73 a page of a trace or a participant's records reads rows in proportion to its size", async () => {
  const { sql, units } = await openIndex({ rowsExaminedMax: 300 });
  const pick = (id: Id<"unit">) => idToText("unit", id);
  const traced = await allItems(
    (after) => unitsOfLot(sql, LOT, { after, limit: 30 }, pick),
    units.length - 30,
  );
  expect(new Set(traced).size).toBe(units.length - 30);
  for (const query of [{ party: OWNER }, { statuses: ["LIVE", "MADE"] }])
    expect((await findRecords(sql, "unit", { ...query, limit: 30 })).map(pick)).toEqual(
      units.slice(-30).reverse(),
    );
  expect(await findRecords(sql, "unit", { party: OWNER, statuses: ["MADE"], limit: 30 })).toEqual([]);
});

test("N-73 a daily total reads only the newest events, says so, and does not overflow", async () => {
  const { sql, writer } = await openIndex({ count: 0, rowsExaminedMax: 50_100 });
  await writer.query(
    `WITH RECURSIVE n (i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 51000)
    INSERT INTO activity (height, position, time, company, metric, amount, unit) SELECT i, 0, i, ?, 'made', ?, 'pcs' FROM n`,
    [textOf("acct", 0), Number.MAX_SAFE_INTEGER],
  );
  const { totals, isComplete } = await findTotals(sql, OWNER, "made", Nanos.of(0n));
  expect([totals[0]?.days[0], isComplete]).toEqual([Number.MAX_SAFE_INTEGER, false]);
});

test("the earnings from very large invoiced sales do not overflow", async () => {
  const { sql, writer } = await openIndex();
  await writer.query(
    "INSERT INTO earnings (payee, height, time, source, currency, amount) SELECT ?, 1, 0, 'sale', 'EUR', ? FROM units",
    [textOf("acct", 0), Amount.max],
  );
  const { items } = await findEarnings(sql, new FakeChainReader(), OWNER);
  expect(items).toMatchObject([{ amount: Amount.max }]);
});

test("N-73 a large recall is counted in pages, and a common name or prefix finds the caller's old record", async () => {
  const { sql, units } = await openIndex({ count: 11_000, rowsExaminedMax: 30_000 });
  const viewer = new Viewer("public", ANONYMOUS, { state: NO_STATE, now: () => Nanos.min });
  const first = await findProgress({ sql, state: NO_STATE, viewer }, RECALL, undefined);
  const second = await findProgress({ sql, state: NO_STATE, viewer }, RECALL, must(first.next, "a cursor"));
  expect([first.units + second.units, second.next]).toEqual([units.length, undefined]);
  const query = { entity: must(indexedEntities().get("unit"), "units"), party: idOf("acct", 1) };
  for (const text of ["Same", textOf("unit", 0).slice(0, 6)])
    expect((await findNames(sql, NO_STATE, viewer, { ...query, text })).items.map((it) => it.id)).toContain(
      units[0],
    );
});

test("the inbox of a holder of thousands of recalled units has one entry, and reads one row for it", async () => {
  const { sql, writer } = await openIndex({ rowsExaminedMax: 5 });
  await writer.query("UPDATE recall_marks SET party = ?", [idToText("acct", OWNER)]);
  const recall = { status: "OPEN", cause: "recall" };
  const state: object = { get: (space: unknown) => (space === recalls ? recall : { status: "VERIFIED" }) };
  const present = { state: state as StateView, now: Nanos.min };

  expect(await collectInbox(sql, present, OWNER, { group: "warnings" })).toMatchObject({
    items: [{ action: "recall.read", record: idToText("rcll", RECALL) }],
    isComplete: true,
  });
});

test("a supplier's trace has no cursor from which it could count its customers' units", async () => {
  const { sql } = await openIndex();
  const trace = { ...LOT, scope: [textOf("acct", 2)] };
  expect(await unitsOfLot(sql, trace, { after: undefined, limit: 1 }, () => undefined)).toEqual({
    items: [],
    next: undefined,
  });
});

test("a page of diversions ends after a fixed number of other participants' locations", async () => {
  const { sql, writer } = await openIndex({ rowsExaminedMax: 110_000 });
  await writer.query(
    "INSERT INTO unit_locations SELECT a.rowid, b.rowid, 0, '', '', '' FROM units a, units b LIMIT 60000",
  );
  const read = (after: string | undefined) => findDiversions(sql, NO_STATE, OWNER, { after, limit: 1 });
  const { next } = await read(undefined);
  expect(next).toBeDefined();
  expect(await read(next)).toEqual({ items: [], next: undefined });
});

test("N-73 a page from the middle of long lists reads rows in proportion to its size, in every order", async () => {
  const { sql, writer } = await openIndex({ rowsExaminedMax: 100 });
  await writer.query("INSERT INTO list_rows SELECT rowid % 2, 0, 0, rowid, 'same', '', NULL FROM units");
  const lists = ["A", "B"].map((status, number) => ({
    reader: "",
    kind: "",
    access: "",
    roles: [],
    status,
    number,
  }));
  const after: EntryKey = { status: "A", name: "same", height: 0, position: 0, record: 1_000 };
  const firsts = {
    newest: 999,
    oldest: 1_001,
    name: 1_001,
    "name-desc": 999,
    status: 998,
    "status-desc": 998,
  };
  for (const sort of Object.keys(firsts) as (keyof typeof firsts)[]) {
    const { rows } = await mergeLists(sql, { lists, sort, after, patterns: [] }, 20);
    expect(rows.map(keyOfEntry)[0]?.record, sort).toBe(firsts[sort]);
  }
});

test("N-73 a search for many joined words ends, although each matches in many ways", () => {
  const name = "aaaa-".repeat(12);
  const finds = (typed: string) =>
    patternsOf(typed, "typos").every((it) => new RegExp(it, "u").test(searchText(name)));
  expect([`${name}9`, `${name}baaa`, `${name}bbbb`].filter(finds)).toEqual([`${name}baaa`]);
});

test("N-73 a statement that examines too many rows fails, and makes an inbox incomplete", async () => {
  const { sql } = await openIndex();
  const tooLarge = sql.query(LARGE_JOIN);
  await expect(tooLarge).rejects.toMatchObject({ code: "QUERY_TOO_LARGE" });
  const flooded: Sql = {
    ...sql,
    query: (text, values) => (text.includes("FROM inbox_rows") ? tooLarge : sql.query(text, values)),
  };
  const builder = new ChainBuilder(genesisOf());
  const present = { state: new FakeChainReader(builder.start.writes).view, now: builder.nextTime };
  const inboxOn = (it: Sql) => collectInbox(it, present, builder.idOf("Ben"));
  expect(await inboxOn(flooded)).toMatchObject({ isComplete: false });
  expect(await inboxOn(sql)).toMatchObject({ isComplete: true });
});
