import { Height } from "@touchmark/core";
import { expect, onTestFinished, test } from "vitest";
import {
  Changes,
  createTables,
  openSqlite,
  Strings,
} from "../../../packages/services/test/indexer/indexed-node.ts";
import { load } from "../../../packages/state/test/stories/files.ts";
import { playStory } from "../../../packages/state/test/stories/run.ts";

const RECORD_TABLES = ["records", "party_rows", "list_rows", "orders", "units", "holds"];

test("events that name unchanged records write none of those records' rows again", async () => {
  const { ledger } = playStory(load("bracket-made.story"), load);
  const database = openSqlite(":memory:");
  onTestFinished(() => database.close());
  const sql = database.writer;
  await createTables(sql);
  const indexAt = async (height: number) => {
    const changes = new Changes();
    const receipts = ledger.blocks.flatMap((it) => it.receipts);
    changes.addBlock(Height.of(height), receipts, ledger.view);
    await changes.write(new Strings(sql), ledger.view);
  };
  await indexAt(1);
  expect(await sql.query("SELECT id FROM units")).not.toEqual([]);
  await sql.query("CREATE TABLE written (name TEXT)");
  for (const table of RECORD_TABLES)
    for (const action of ["INSERT", "UPDATE", "DELETE"])
      await sql.query(
        `CREATE TRIGGER ${action}_${table} AFTER ${action} ON ${table} BEGIN INSERT INTO written VALUES ('${table}'); END`,
      );
  await indexAt(2);
  expect(await sql.query("SELECT DISTINCT name FROM written")).toEqual([]);
});
