import { DAY, MILLISECOND } from "@touchmark/core";
import { outage } from "@touchmark/engine/testing";
import { expect, test } from "vitest";
import {
  Changes,
  createTables,
  openSqlite,
  Strings,
} from "../../../packages/services/test/indexer/indexed-node.ts";
import { load } from "../../../packages/state/test/stories/files.ts";
import { playStory } from "../../../packages/state/test/stories/run.ts";

test("L-54 the index follows a due date that an outage has moved without an event", async () => {
  const { ledger } = playStory(load("bracket-made.story"), load);
  const database = openSqlite(":memory:");
  await createTables(database.writer);
  const dueAfter = async (blocks: typeof ledger.blocks) => {
    const changes = new Changes();
    for (const { height, receipts } of blocks) changes.addBlock(height, receipts, ledger.view);
    await changes.write(new Strings(database.writer), ledger.view);
    return Number((await database.writer.query("SELECT due_at FROM orders"))[0]?.["due_at"]);
  };
  const before = await dueAfter(ledger.blocks);
  expect(await dueAfter([outage(ledger, DAY)])).toBe(before + Number(DAY / MILLISECOND));
  await database.close();
});
