import { join } from "node:path";
import { bytesToHex, Prng } from "@touchmark/core";
import {
  type BlockInput,
  MemoryStore,
  type RefusalCode,
  registry,
  type Snapshot,
  type SnapshotStore,
} from "@touchmark/state";
import { expect } from "vitest";
import { CHAIN, createLedger, type History, type Ledger, makeHistory, openLedger } from "./history.ts";
import { importAll, snapshotOf } from "./storage/snapshots.ts";
import { openLevelStore, temporaryDirectory } from "./temporary.ts";

const EVENTS = new Set(
  [...registry.operations, ...registry.timers].flatMap((it) => it.events.map((event) => event.name)),
);

export interface HistoryOptions {
  readonly seed: number;
  readonly length: number;
  /** The share of all event types that the history must contain to be a meaningful test. */
  readonly share: number;
  /** Refusal codes that the history must contain. */
  readonly codes: readonly RefusalCode[];
  readonly caches: readonly number[];
}

/**
 * L-1: checks that a history gives the same root after each block, regardless of the store, the cache size,
 * restarts, and whether the store was imported from a snapshot.
 */
export async function expectDeterministicRoots(options: HistoryOptions): Promise<void> {
  const { seed, length, share, codes, caches } = options;
  const prng = new Prng(seed);
  const history = makeHistory(seed, length);
  const { outcomes, events } = history;
  expect(outcomes.filter((it) => it === "transaction ok").length).toBeGreaterThan(length / 4);
  expect(outcomes.filter((it) => it === "timer ok").length).toBeGreaterThan(length / 50);
  const missing = [...EVENTS].filter((it) => !events.has(it));
  expect(events.size, `missing events: ${missing.join(" ")}`).toBeGreaterThanOrEqual(share * EVENTS.size);
  expect(codes.filter((it) => !outcomes.includes(`transaction ${it}`))).toEqual([]);
  for (const cacheSize of caches) {
    const middle = prng.between(length >> 2, length >> 1);
    const fromMemory = await runFromGenesis(history, memoryStores(), cacheSize, middle);
    const fromDisk = await runFromGenesis(history, diskStores(cacheSize), cacheSize, middle);
    expect(fromDisk.head).toEqual(fromMemory.head);
    await runFromSnapshot(history, memoryStores(), cacheSize, fromDisk);
    await runFromSnapshot(history, diskStores(cacheSize), cacheSize, fromMemory);
  }
}

interface Stores {
  open(): Promise<SnapshotStore>;
  reopen(): Promise<SnapshotStore>;
}

function memoryStores(): Stores {
  const store = new MemoryStore();
  return {
    open: async () => store,
    reopen: async () => store,
  };
}

function diskStores(cacheBytes: number): Stores {
  const options = { path: join(temporaryDirectory(), "chain"), sync: false, cacheBytes };
  let store: Awaited<ReturnType<typeof openLevelStore>> | undefined;
  const open = async () => {
    await store?.close();
    store = await openLevelStore(options);
    return store;
  };
  return {
    open,
    reopen: open,
  };
}

/** Executes from genesis with two restarts, and copies a pinned state after a later block. */
async function runFromGenesis(
  { blocks, roots }: Pick<History, "blocks" | "roots">,
  stores: Stores,
  cacheSize: number,
  middle: number,
): Promise<Snapshot> {
  let ledger = createLedger(await stores.open(), cacheSize);
  const copy = new MemoryStore();
  let pinned: Snapshot | undefined;
  const restarts = new Set([middle - 1, middle + ((blocks.length - middle) >> 1)]);
  for (const [i, block] of blocks.entries()) {
    expectRoot(ledger, block, roots);
    if (pinned?.head.height === block.height - 1) importAll(CHAIN, copy, pinned);
    if (block.height === middle) pinned = snapshotOf(ledger);
    if (!restarts.has(i + 1)) continue;
    ledger = openLedger(await stores.reopen(), cacheSize);
    expect(ledger.root, `root after reopening at block ${block.height}`).toBe(roots[i]);
  }
  return snapshotOf(openLedger(copy, cacheSize));
}

async function runFromSnapshot(
  { blocks, roots }: Pick<History, "blocks" | "roots">,
  stores: Stores,
  cacheSize: number,
  snapshot: Snapshot,
): Promise<void> {
  const store = await stores.open();
  importAll(CHAIN, store, snapshot);
  const ledger = openLedger(await stores.reopen(), cacheSize);
  expect(ledger.engine.height).toBe(snapshot.head.height);
  for (const block of blocks.slice(snapshot.head.height)) expectRoot(ledger, block, roots);
}

function expectRoot(ledger: Ledger, block: BlockInput, roots: readonly string[]): void {
  const root = bytesToHex(ledger.apply(block).stateRoot);
  expect(root, `block ${block.height}`).toBe(roots[block.height - 1]);
}
