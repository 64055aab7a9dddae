import { rmSync } from "node:fs";
import { join } from "node:path";
import { bytesToHex, bytesToKey, must } from "@touchmark/core";
import { numberOfKey, type Write } from "@touchmark/engine";
import { expect, onTestFinished, test, vi } from "vitest";
import { BlockExecutor } from "../../src/execution/block-executor.ts";
import { readRecord, tables } from "../../src/execution/tables.ts";
import { treeDirectory } from "../../src/storage/page-files.ts";
import { ledger } from "../test-ledger.ts";
import { genesisOf, history, rootsInMemory } from "./test-chain.ts";
import { temporaryDirectory } from "./threads.ts";

const genesis = genesisOf();
const blocks = [...history(genesis, 14)];
const roots = rootsInMemory(genesis, blocks);
const WHOLE_TREE_BYTES = 1024 * 1024;

async function open(path = join(temporaryDirectory(), "chain"), treeCacheBytes = WHOLE_TREE_BYTES) {
  const options = { path, genesis, sync: false, keepsHistory: true, treeCacheBytes };
  const executor = await BlockExecutor.open(ledger, options);
  onTestFinished(() => executor.store.close().catch(() => undefined));
  return executor;
}

/** Executes the next block, and returns its undo record. */
function executeNext(executor: BlockExecutor): readonly Write[] {
  const { height } = executor.store;
  const { block, bodies } = must(blocks[height], "a block");
  expect(bytesToHex(executor.execute(block, bodies).outcome.stateRoot)).toBe(roots[height]);
  return [...must(executor.store.valuesAt(height), "an undo record").values()];
}

/** Genesis has no outcome, and therefore no undo record leads back to it. */
async function openAfterFirstBlock(treeCacheBytes?: number) {
  const executor = await open(undefined, treeCacheBytes);
  const { block, bodies } = must(blocks[0], "a block");
  executor.execute(block, bodies);
  return executor;
}

test.each([0, WHOLE_TREE_BYTES])(
  "N-453 N-115 undo records and history have the stored bytes, after discarded speculation, a restart and a rebuilt tree (cache %i)",
  async (treeCacheBytes) => {
    let executor = await openAfterFirstBlock(treeCacheBytes);
    const { path } = executor.store;
    for (const { block, bodies } of blocks.slice(1)) {
      const { height } = block;
      if (height % 6 === 0) {
        await executor.store.close();
        if (height % 12 === 0) rmSync(treeDirectory(path), { recursive: true });
        executor = await open(path, treeCacheBytes);
      }
      const before = executor.store.state.store.pin();

      // The first candidate lacks a transaction, so it leaves other values in the cache and the tree.
      const candidate = { ...block, transactions: block.transactions.slice(1) };
      expect(executor.speculate(candidate, bodies.slice(1))).toBeDefined();
      if (height % 2 === 0) executor.speculate(block, bodies);

      const previous = executeNext(executor);
      executor.store.flush();
      for (const { key, value } of previous) {
        const stored = before.get(key);
        expect(value).toEqual(stored);
        expect(readRecord(executor.store.database, tables.history, { key, height })).toEqual(stored);
      }
      before.release();
    }
  },
);

test("T-17 a block asks the store for no absent state entry, but still for the node's own records", async () => {
  const executor = await openAfterFirstBlock();
  const { store } = executor.store.state;
  const get = vi.spyOn(store, "get");
  const created = executeNext(executor).filter((it) => it.value === undefined);
  expect(created.length).toBeGreaterThan(0);

  const asked = new Set(get.mock.calls.map(([key]) => bytesToKey(key)));
  expect(created.filter(({ key }) => asked.has(bytesToKey(key)))).toEqual([]);
  expect(get.mock.calls.map(([key]) => numberOfKey(key))).toContain(tables.undo.number);
});

test("T-17 N-731 a block that overwrites stray entries has the right root, and its undo record removes them", async () => {
  const created = executeNext(await openAfterFirstBlock()).filter((it) => it.value === undefined);
  expect(created.length).toBeGreaterThan(0);

  const executor = await openAfterFirstBlock();
  executor.store.state.store.write(created.map(({ key }) => ({ key, value: Uint8Array.of(1) })));
  executor.store.flush();
  expect(executeNext(executor)).toEqual(expect.arrayContaining(created));
});
