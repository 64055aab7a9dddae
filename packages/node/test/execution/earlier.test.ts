import { join } from "node:path";
import { ONLY_KEY } from "@touchmark/state";
import { expect, test } from "vitest";
import { BlockExecutor } from "../../src/execution/block-executor.ts";
import { recordIn, tables } from "../../src/execution/tables.ts";
import { LevelStore } from "../../src/storage/level-store.ts";
import { temporaryDirectory } from "./threads.ts";
import { type FullBlock, genesisOf, history } from "./world.ts";

const GENESIS = genesisOf();

/** A start that executes these, and what is kept behind it. */
async function runOn(path: string, keepsHistory: boolean, blocks: readonly FullBlock[]) {
  const executor = await BlockExecutor.open({ path, genesis: GENESIS, sync: false, keepsHistory });
  for (const { block, contents } of blocks) executor.execute(block, contents);
  await executor.store.close();
  const store = await LevelStore.open({ path });
  const since = recordIn(store, tables.earliestState, ONLY_KEY);
  const hasLeaves = [...store.entries(tables.earlier.number)].length > 0;
  await store.close();
  return { since, hasLeaves };
}

test("N-115 a history ends with the first block without it, is deleted by the next start, and begins anew", async () => {
  const path = join(temporaryDirectory(), "chain");
  const blocks = [...history(GENESIS, 6)];
  expect(await runOn(path, true, blocks.slice(0, 3))).toEqual({ since: 0, hasLeaves: true });
  // A start that was a mistake, and executed nothing.
  expect(await runOn(path, false, [])).toEqual({ since: 0, hasLeaves: true });
  expect(await runOn(path, true, blocks.slice(3, 4))).toEqual({ since: 0, hasLeaves: true });
  expect(await runOn(path, false, blocks.slice(4, 5))).toEqual({ since: undefined, hasLeaves: true });
  expect(await runOn(path, false, [])).toEqual({ since: undefined, hasLeaves: false });
  expect(await runOn(path, true, blocks.slice(5))).toEqual({ since: 5, hasLeaves: true });
});
