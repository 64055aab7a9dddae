import { join } from "node:path";
import { SINGLETON_KEY } from "@touchmark/engine";
import { expect, test } from "vitest";
import { BlockExecutor } from "../../src/execution/block-executor.ts";
import { readRecord, tables } from "../../src/execution/tables.ts";
import { LevelStore } from "../../src/storage/level-store.ts";
import { ledger } from "../test-ledger.ts";
import { type FullBlock, genesisOf, history } from "./test-chain.ts";
import { temporaryDirectory } from "./threads.ts";

const GENESIS = genesisOf();

/** Opens the database, executes the blocks, and reports the state of the history. */
async function runOn(path: string, keepsHistory: boolean, blocks: readonly FullBlock[]) {
  const executor = await BlockExecutor.open(ledger, {
    path,
    genesis: GENESIS,
    sync: false,
    keepsHistory,
  });
  for (const { block, bodies } of blocks) executor.execute(block, bodies);
  await executor.store.close();
  const store = await LevelStore.open({ path });
  const since = readRecord(store, tables.earliestState, SINGLETON_KEY);
  const hasEntries = [...store.entries(tables.history.number)].length > 0;
  await store.close();
  return { since, hasEntries };
}

test("N-115 history ends with the first block executed without it, is deleted at the next start, and can begin again", async () => {
  const path = join(temporaryDirectory(), "chain");
  const blocks = [...history(GENESIS, 6)];
  expect(await runOn(path, true, blocks.slice(0, 3))).toEqual({ since: 0, hasEntries: true });
  // A start without history that executes nothing keeps it.
  expect(await runOn(path, false, [])).toEqual({ since: 0, hasEntries: true });
  expect(await runOn(path, true, blocks.slice(3, 4))).toEqual({ since: 0, hasEntries: true });
  expect(await runOn(path, false, blocks.slice(4, 5))).toEqual({ since: undefined, hasEntries: true });
  expect(await runOn(path, false, [])).toEqual({ since: undefined, hasEntries: false });
  expect(await runOn(path, true, blocks.slice(5))).toEqual({ since: 5, hasEntries: true });
});
