import { readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { Amount, bytesToHex, encode, isRejection, must, Prng } from "@touchmark/core";
import { nativeHasher } from "@touchmark/core/native";
import { balances, decodeStored, verifyProof, type Write } from "@touchmark/engine";
import { expect, onTestFinished, test, vi } from "vitest";
import { sampleSize } from "../../../../test/support/sample-size.ts";
import { BlockExecutor } from "../../src/execution/block-executor.ts";
import { localDisk } from "../../src/storage/disk.ts";
import { requireUndamaged } from "../../src/storage/level-files/damage-marker.ts";
import { PageFiles, treeDirectory } from "../../src/storage/page-files.ts";
import { ledger } from "../test-ledger.ts";
import { genesisOf, history, rootsInMemory } from "./test-chain.ts";
import { temporaryDirectory } from "./threads.ts";

const genesis = genesisOf();
const blocks = [...history(genesis, 30)];
const roots = rootsInMemory(genesis, blocks);
const CORRUPT = expect.objectContaining({ code: "STORE_CORRUPT" });

async function open(path = join(temporaryDirectory(), "chain"), onTreeProgress?: () => void) {
  const options = { path, genesis, sync: false, treeCacheBytes: 0, segmentBytes: 512, onTreeProgress };
  const executor = await BlockExecutor.open(ledger, options);
  onTestFinished(() => executor.store.close().catch(() => undefined));
  return executor;
}

function executeTo(executor: BlockExecutor, height: number): BlockExecutor {
  for (const { block, bodies } of blocks.slice(executor.store.height, height))
    expect(bytesToHex(executor.execute(block, bodies).outcome.stateRoot)).toBe(roots[block.height - 1]);
  return executor;
}

function scrubOnce(executor: BlockExecutor): void {
  for (let isDone = false; !isDone;) isDone = executor.scrub();
}

test("L-23 a restart builds the tree only if its pages are missing, also after a flush during speculation", async () => {
  const executor = executeTo(await open(), 10);
  const { path } = executor.store;
  const next = must(blocks[10], "a block");
  executor.speculate(next.block, next.bodies);
  await executor.store.close();
  const onBuild = vi.fn();
  const intact = executeTo(await open(path, onBuild), 20).store;
  await intact.close();
  expect(onBuild).not.toHaveBeenCalled();
  rmSync(treeDirectory(path), { recursive: true });
  const rebuilt = (await open(path, onBuild)).store;
  await rebuilt.close();
  expect([executor.store, intact, rebuilt].filter((it) => it.state.hasRebuiltTree)).toEqual([rebuilt]);
  expect(onBuild).toHaveBeenCalled();
  scrubOnce(executeTo(await open(path, onBuild.mockClear()), 30));
  expect(onBuild).not.toHaveBeenCalled();
  requireUndamaged(path);
});

test("T-16 nested and separate ranges retain exactly their own files", () => {
  const pages = new PageFiles(temporaryDirectory(), { disk: localDisk, sync: false, segmentBytes: 1 });
  onTestFinished(() => pages.close());
  const firstByLast = new Map([
    [2, 2],
    [3, 1],
    [5, 5],
  ]);
  const addresses: number[] = [];
  for (let file = 0; file < 8; file++) {
    addresses.push(pages.append(new Uint32Array(8)));
    const first = firstByLast.get(file);
    if (first !== undefined) pages.retainFrom(must(addresses[first], "a page"));
  }
  pages.releaseBefore(pages.end);
  expect(addresses.flatMap((it, file) => (pages.read(it) === undefined ? [] : file))).toEqual([
    1, 2, 3, 5, 7,
  ]);
});

test("T-11 only the pin that was read last keeps its tree in memory", async () => {
  const executor = await open();
  const first = executeTo(executor, 1).store.state.pin();
  const second = executeTo(executor, 2).store.state.pin();
  const { commitment } = first;
  expect(first.commitment).toBe(commitment);
  expect(bytesToHex(second.commitment.root)).toBe(roots[1]);
  expect(first.commitment).not.toBe(commitment);
  await executor.store.close();
});

test("T-16 a pinned state keeps its page files until it is released", async () => {
  const executor = executeTo(await open(), 3);
  const { state, path } = executor.store;
  const pinned = state.pin();
  const files = readdirSync(treeDirectory(path));
  for (let height = 4; height <= 30; height++) executeTo(executor, height).store.flush();
  const { commitment, reader } = pinned;
  expect(bytesToHex(commitment.root)).toBe(roots[2]);
  expect(commitment.entriesOf([...commitment.tree.leaves()], reader).length).toBe(commitment.tree.size);
  pinned.release();
  await executor.store.close();
  expect(readdirSync(treeDirectory(path)).filter((it) => files.includes(it))).toEqual([]);
});

function withMoreMoney({ key, value }: Write): Write {
  const balance = decodeStored(balances.value, must(value, "a balance"), balances.name);
  return { key, value: encode(balances.value, { ...balance, free: Amount.of(balance.free + 1) }) };
}

test.each<[string, (entry: Write) => Write]>([
  ["lost", ({ key }) => ({ key, value: undefined })],
  ["changed", ({ key }) => ({ key, value: Uint8Array.of(1) })],
  // The block then runs to its end, and only the update of the tree finds the damage.
  ["replaced by a valid record", withMoreMoney],
  ["added", ({ key, value }) => ({ key: Uint8Array.of(...key, 0), value })],
])(
  "T-17 an entry that was %s gives no speculative root, result or proof, and the scrubber finds it",
  async (kind, alter) => {
    const first = executeTo(await open(), 5);
    const { path, state } = first.store;
    const writes = [...state.store.entries(balances.number)].map(alter);
    state.store.write(writes);
    await first.store.close();
    const executor = await open(path);
    if (kind !== "added") {
      const { block, bodies } = must(blocks[5], "a block");
      expect(executor.speculate(block, bodies)).toBeUndefined();
      expect(executor.speculate(block, bodies)).toBeUndefined();
      expect(() => executor.execute(block, bodies)).toThrow(CORRUPT);
      expect(executor.store.height).toBe(5);
      expect(bytesToHex(executor.store.state.commitment.root)).toBe(roots[4]);
    }
    expect(() => executor.prove(must(writes[0], "a write").key)).toThrow(CORRUPT);
    scrubOnce(executor);
    expect(() => requireUndamaged(path)).toThrow(CORRUPT);
    await executor.store.close();
    await expect(open(path)).rejects.toEqual(CORRUPT);
  },
);

test("T-17 a proof and the scrubber find a stray entry although the whole tree is in memory", async () => {
  const path = join(temporaryDirectory(), "chain");
  const executor = await BlockExecutor.open(ledger, { path, genesis, sync: false });
  onTestFinished(() => executor.store.close().catch(() => undefined));
  const { store } = executeTo(executor, 5).store.state;
  const strays = [...store.entries(balances.number)].map((it) => ({
    ...it,
    key: Uint8Array.of(...it.key, 0),
  }));
  store.write(strays);
  executor.store.flush();

  expect(() => executor.prove(must(strays[0], "a stray entry").key)).toThrow(CORRUPT);
  scrubOnce(executor);
  expect(() => requireUndamaged(path)).toThrow(CORRUPT);
});

const DAMAGE: Readonly<Record<string, (bytes: Buffer, at: number) => Buffer>> = {
  "flipped bit": (bytes, at) => bytes.fill(bytes.readUInt8(at) ^ (1 << (at % 8)), at, at + 1),
  "torn page": (bytes, at) => bytes.fill(0, at, Math.min(bytes.length, at + 512)),
  "truncated file": (bytes, at) => bytes.subarray(0, at),
};

test.each(Object.entries(DAMAGE))(
  "T-17 a %s gives no wrong root or proof, and a restart repairs it",
  async (_, damage) => {
    const prng = new Prng(9);
    const onBuild = vi.fn();
    for (let round = 0; round < sampleSize({ quick: 2, full: 70 }); round++) {
      const { store } = executeTo(await open(), 20);
      const keys = [...store.state.commitment.tree.leaves()].map((it) => it.key);
      await store.close();
      const directory = treeDirectory(store.path);
      for (const name of readdirSync(directory)) {
        const bytes = readFileSync(join(directory, name));
        writeFileSync(join(directory, name), damage(bytes, prng.below(bytes.length)));
      }
      const run = async () => {
        const executor = await open(store.path, onBuild);
        try {
          executeTo(executor, 20 + (round % 2));
          for (const key of keys) {
            const { stateRoot, value, proof } = executor.prove(key);
            expect(isRejection(verifyProof(nativeHasher, stateRoot, { key, value }, proof))).toBe(false);
          }
        } finally {
          await executor.store.close();
        }
      };
      await run().catch((error: unknown) => {
        expect(error).toMatchObject({ code: "TREE_DAMAGED" });
        return run();
      });
    }
    expect(onBuild).toHaveBeenCalled();
  },
);
