import { join } from "node:path";
import { ID_BYTES, toId, ZERO_DIGEST } from "@touchmark/core";
import { expect, onTestFinished, test } from "vitest";
import { temporaryDirectory } from "../../../node/test/execution/threads.ts";
import { FakeChainReader, plantedBlock } from "./fake-chain-reader.ts";
import { IndexWriter, openSqlite, type Sql } from "./indexed-node.ts";

const [RECEIPTS, EVENTS_PER_RECEIPT] = [8, 1_000];

test("N-660 attack: the index writes a large block in parts, so the block need not fit its memory", async () => {
  const totals = [{ meter: "hours", value: 1 }];
  const event = { kind: "meter.certified", unit: toId("unit", ZERO_DIGEST.slice(0, ID_BYTES)), totals };
  const { receipts } = plantedBlock(
    [],
    Array.from({ length: EVENTS_PER_RECEIPT }, () => event),
  );
  const block = Array.from({ length: RECEIPTS }, () => receipts).flat();
  const chain = new FakeChainReader([], [{ writes: [], receipts: block }]);
  let read = 0;
  let readAtFirstWrite: number | undefined;
  // The fake chain computes an outcome from the receipts, which must not count as a read.
  const outcome = chain.outcome(chain.height);
  Object.assign(chain, {
    outcome: () => outcome,
    *receipts() {
      for (const receipt of block) {
        read++;
        yield receipt;
      }
    },
  });
  const database = openSqlite(join(temporaryDirectory(), "index.sqlite"));
  onTestFinished(() => database.close());
  const sql: Sql = {
    dialect: "sqlite",
    query(statement, parameters) {
      if (read > 0) readAtFirstWrite ??= read;
      return database.writer.query(statement, parameters);
    },
  };
  await (await IndexWriter.open(sql, chain, "test")).catchUp();
  expect(readAtFirstWrite).toBeLessThan(RECEIPTS);
  const total = RECEIPTS * EVENTS_PER_RECEIPT;
  for (const table of ["events", "meter_readings"])
    expect(await sql.query(`SELECT count(*) AS total, max(position) AS last FROM ${table}`)).toEqual([
      { total, last: total - 1 },
    ]);
});
