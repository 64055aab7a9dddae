import { join } from "node:path";
import { bytesToHex, must, Prng } from "@touchmark/core";
import {
  type BlockInput,
  MemoryStore,
  type RefusalCode,
  registry,
  type SnapshotStore,
} from "@touchmark/state";
import { expect } from "vitest";
import { openLevelStore, temporaryDirectory } from "./folders.ts";
import { CHAIN, type History, Ledger, makeHistory } from "./history.ts";
import { importAll, SnapshotTaken } from "./snapshots.ts";

/** A cache of one leaf is always wrong about what comes next; one of a million never forgets. */
const CACHES = [1, 100, 1_000_000];

/** All kinds of events that there are. */
const EVENTS = new Set(
  [...registry.operations, ...registry.timers].flatMap((it) => it.events.map((event) => event.name)),
);

export interface HistoryOptions {
  readonly seed: number;
  readonly length: number;
  /** How many of all kinds of events must be in it, or it says little. */
  readonly share: number;
  /** Refusals that must be in it. */
  readonly codes: readonly RefusalCode[];
  readonly caches?: readonly number[];
}

/**
 * L-1: one history has one root after each block: whatever store it runs on, whatever that keeps in memory, whenever
 * it was opened again, and also where it began behind a snapshot that was copied while the chain went on.
 */
export async function expectOneHistory(options: HistoryOptions): Promise<void> {
  const { seed, length, share, codes, caches = CACHES } = options;
  const prng = new Prng(seed);
  const history = makeHistory(seed, length);
  const { outcomes, events } = history;
  expect(outcomes.filter((it) => it === "transaction ok").length).toBeGreaterThan(length / 4);
  expect(outcomes.filter((it) => it === "timer ok").length).toBeGreaterThan(length / 50);
  const missing = [...EVENTS].filter((it) => !events.has(it));
  expect(events.size, `without ${missing.join(" ")}`).toBeGreaterThanOrEqual(share * EVENTS.size);
  expect(codes.filter((it) => !outcomes.includes(`transaction ${it}`))).toEqual([]);
  for (const cached of caches) {
    const middle = prng.between(length >> 2, length >> 1);
    const fromMemory = await run(history, memoryStores(), cached, middle);
    const fromDisk = await run(history, diskStores(cached), cached, middle);
    expect(fromDisk.pieces).toEqual(fromMemory.pieces);
    await runBehind(history, memoryStores(), cached, fromDisk);
    await runBehind(history, diskStores(cached), cached, fromMemory);
  }
}

interface Stores {
  open(): Promise<SnapshotStore>;
  /** The same store, opened again. */
  reopen(): Promise<SnapshotStore>;
  /** Another one, empty, for a copy. */
  other(): Promise<SnapshotStore>;
}

function memoryStores(): Stores {
  const store = new MemoryStore();
  return {
    open: async () => store,
    reopen: async () => store,
    other: async () => new MemoryStore(),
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
    other: () => openLevelStore({ ...options, path: join(temporaryDirectory(), "copy") }),
  };
}

/** From genesis, with two restarts, and a copy that is made while blocks are executed. */
async function run(
  { blocks, roots }: Pick<History, "blocks" | "roots">,
  stores: Stores,
  cached: number,
  middle: number,
): Promise<SnapshotTaken> {
  let ledger = Ledger.begin(await stores.open(), cached);
  let taken: SnapshotTaken | undefined;
  const restarts = new Set([middle - 1, middle + ((blocks.length - middle) >> 1)]);
  for (const [i, block] of blocks.entries()) {
    expectRoot(ledger, block, roots);
    taken?.step();
    if (block.height === middle) taken = new SnapshotTaken(ledger, await stores.other());
    if (!restarts.has(i + 1) || taken?.isCopying === true) continue;
    ledger = Ledger.open(await stores.reopen(), cached);
    expect(ledger.root, `opened again behind block ${block.height}`).toBe(roots[i]);
  }
  return must(taken, "a snapshot");
}

async function runBehind(
  { blocks, roots }: Pick<History, "blocks" | "roots">,
  stores: Stores,
  cached: number,
  { snapshot }: SnapshotTaken,
): Promise<void> {
  const store = await stores.open();
  importAll(CHAIN, store, snapshot);
  const ledger = Ledger.open(await stores.reopen(), cached);
  expect(ledger.engine.height).toBe(snapshot.head.height);
  for (const block of blocks.slice(snapshot.head.height)) expectRoot(ledger, block, roots);
}

function expectRoot(ledger: Ledger, block: BlockInput, roots: readonly string[]): void {
  const root = bytesToHex(ledger.apply(block).stateRoot);
  expect(root, `block ${block.height}`).toBe(roots[block.height - 1]);
}
