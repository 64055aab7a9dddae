import { join } from "node:path";
import { allItems } from "@touchmark/client";
import { ID_BYTES, idToText, must, toId } from "@touchmark/core";
import { expect, onTestFinished, test } from "vitest";
import { ChainBuilder, genesisOf } from "../../../node/test/execution/test-chain.ts";
import { temporaryDirectory } from "../../../node/test/execution/threads.ts";
import { currentIndex } from "../../src/api/index-access.ts";
import { insert, type Sql } from "../../src/indexer/database.ts";
import { collectInbox } from "../../src/indexer/inbox.ts";
import { unitsOfLot } from "../../src/indexer/production/lot-trace.ts";
import { findDiversions } from "../../src/indexer/recalls/reports.ts";
import { digestOf, FakeChainReader } from "./fake-chain-reader.ts";
import { createTables, openSqlite } from "./indexed-node.ts";

const LOT = toId("lot", new Uint8Array(ID_BYTES));
const UNITS = Array.from({ length: 2_500 }, (_, i) =>
  idToText("unit", toId("unit", digestOf(`${i}`).slice(0, ID_BYTES))),
).sort();
const LARGE_JOIN = "SELECT 1 FROM units a CROSS JOIN units b WHERE b.serial || a.serial = 'none'";

/** An index in which all units were made from the lot. */
async function openIndex() {
  const database = openSqlite(join(temporaryDirectory(), "index.sqlite"));
  onTestFinished(() => database.close());
  const { writer, limitedReader } = database;
  await writer.query("BEGIN");
  await createTables(writer);
  const lot = idToText("lot", LOT);
  await insert(writer, "records", [{ id: lot, kind: "lot", first_height: 0, first_position: 0 }]);
  await insert(writer, "job_lots", [{ job: "job", lot }]);
  const unit = { job: "job", maker: "", serial: "", version: "", recalled_parts: 0 };
  await insert(
    writer,
    "units",
    UNITS.map((id) => ({ id, ...unit })),
  );
  await writer.query("COMMIT");
  const index = { ...limitedReader, reach: () => Promise.resolve("ready" as const) };
  return {
    writer,
    sql: await currentIndex({ index, finality: { finalHeight: 0 }, link: { log: () => undefined } }),
  };
}

test("N-174 a trace of hidden units ends after a fixed number, at a cursor that reveals no id", async () => {
  const { sql } = await openIndex();
  let examined = 0;
  const hidden = (after: string | undefined) =>
    unitsOfLot(sql, LOT, { after, limit: 10 }, () => void examined++);
  expect(await hidden(undefined)).toEqual({ items: [], next: expect.stringMatching(/^unit1...$/) });
  expect(examined).toBeLessThanOrEqual(1_000);
  const id = must(UNITS[7], "a unit");
  expect(await hidden(id.slice(0, -1))).toEqual(await hidden(id));
});

test("the short pages of a trace together have each visible unit once", async () => {
  const { sql } = await openIndex();
  const visible = [...UNITS.slice(995, 1_010), ...UNITS.slice(-1)];
  const found = await allItems((after) =>
    unitsOfLot(sql, LOT, { after, limit: 7 }, (id) => visible[visible.indexOf(idToText("unit", id))]),
  );
  expect(found).toEqual(visible);
});

test("a page of diversions ends after a fixed number of other participants' locations", async () => {
  const { sql, writer } = await openIndex();
  await writer.query(
    "INSERT INTO unit_locations SELECT a.rowid, b.rowid, 0, '', '', '' FROM units a, units b LIMIT 60000",
  );
  const read = (after: string | undefined) =>
    findDiversions(sql, { get: () => undefined }, toId("acct", LOT), { after, limit: 1 });
  const { next } = await read(undefined);
  expect(next).toBeDefined();
  expect(await read(next)).toEqual({ items: [], next: undefined });
});

test("N-73 a statement that examines too many rows fails, and makes an inbox incomplete", async () => {
  const { sql } = await openIndex();
  const tooLarge = sql.query(LARGE_JOIN);
  await expect(tooLarge).rejects.toMatchObject({ code: "QUERY_TOO_LARGE" });
  const flooded: Sql = {
    ...sql,
    query: (text, values) => (text.includes("FROM parties") ? tooLarge : sql.query(text, values)),
  };
  const builder = new ChainBuilder(genesisOf());
  const present = { state: new FakeChainReader(builder.start.writes).view, now: builder.nextTime };
  const inboxOn = (it: Sql) => collectInbox(it, present, builder.idOf("Ben"));
  expect(await inboxOn(flooded)).toMatchObject({ isComplete: false });
  expect(await inboxOn(sql)).toMatchObject({ isComplete: true });
});
