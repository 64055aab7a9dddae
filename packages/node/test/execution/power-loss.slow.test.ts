import { laneBatch } from "@touchmark/consensus";
import { bytesToHex, encode, Height, must, Prng } from "@touchmark/core";
import {
  balances,
  FLUSHES_PER_TREE_SAVE,
  headOf,
  MemoryStore,
  readSavedTree,
  SINGLETON_KEY,
  type Write,
} from "@touchmark/engine";
import { expect, test } from "vitest";
import { sampleSize } from "../../../../test/support/sample-size.ts";
import { BlockExecutor } from "../../src/execution/block-executor.ts";
import { BlockHistory } from "../../src/execution/block-history.ts";
import { LaneHistory, laneHeaderOf } from "../../src/execution/lane-history.ts";
import { firstStoredHeight, readRecord, tables } from "../../src/execution/tables.ts";
import { readLocation } from "../../src/execution/transaction-index.ts";
import { NodeError } from "../../src/runtime/errors.ts";
import type { BufferedWrites } from "../../src/storage/buffered-store.ts";
import { flushedWrites } from "../storage/flushed-writes.ts";
import { SimulatedDisk } from "../storage/simulated-disk.ts";
import { ledger } from "../test-ledger.ts";
import { archivedOf, batchOf, genesisOf, history, rootsInMemory, START } from "./test-chain.ts";

const HEIGHTS = sampleSize({ quick: 8, full: 40 });
const FIRST_SEED = 5;
/** Each seed tries another power loss at every write. */
const SEEDS = Array.from({ length: sampleSize({ quick: 1, full: 8 }) }, (_, i) => FIRST_SEED + i);
/** A background flush starts at each height in between, unless one is running. */
const FLUSH_EVERY = 4;
/** The steps of a background flush that happen during one block, so that a flush spans several blocks. */
const STEPS_PER_BLOCK = 2;
const GENESIS = genesisOf();
const WHOLE_TREE_BYTES = 1024 * 1024;
const PATH = "/chain";
const blocks = [...history(GENESIS, HEIGHTS, 4)];
const roots = rootsInMemory(GENESIS, blocks);

/** LevelDB as the chain store uses it: every batch is atomic and synced. The test runs the background work. */
class SyncedDatabase extends MemoryStore {
  readonly path = PATH;
  onWrite: () => void = () => undefined;
  private readonly batches: (readonly Write[])[] = [];
  private readonly disk: SimulatedDisk;
  private steps: (() => void)[] = [];
  private failure: NodeError | undefined;

  constructor(disk: SimulatedDisk) {
    super();
    this.disk = disk;
  }

  get isWriting(): boolean {
    return this.steps.length > 0;
  }

  startWrite(batch: readonly Write[], syncFirst: readonly string[], buffered?: BufferedWrites): void {
    expect(this.isWriting).toBe(false);
    const syncs = syncFirst.map((path) => () => this.disk.syncPath(path));
    // Like the database thread, this reads the buffer last, when it may already have later blocks.
    this.steps = [...syncs, () => this.write(flushedWrites(batch, buffered))];
  }

  /** Performs the next steps of the background write. Each is one sync, or the write of the batch. */
  advance(count: number): void {
    try {
      for (const step of this.steps.splice(0, count)) step();
    } catch (cause) {
      this.steps = [];
      this.failure = new NodeError("STORE_IO", { at: PATH, cause });
    }
  }

  /** Reports a failure only once, as fsync does. */
  finishWrite(): void {
    this.advance(this.steps.length);
    const { failure } = this;
    this.failure = undefined;
    if (failure !== undefined) throw failure;
  }

  override write(batch: readonly Write[]): void {
    super.write(batch);
    this.batches.push(batch);
    this.onWrite();
  }

  copyTo(disk: SimulatedDisk): SyncedDatabase {
    const copy = new SyncedDatabase(disk);
    for (const batch of this.batches) copy.write(batch);
    return copy;
  }

  close(): Promise<void> {
    return Promise.resolve();
  }
}

interface Storage {
  readonly database: SyncedDatabase;
  readonly disk: SimulatedDisk;
}

interface Crash extends Storage {
  readonly after: string;
  /** The height that recovery must reach without the WAL. */
  readonly promised: number;
}

function emptyStorage(): Storage {
  const disk = new SimulatedDisk();
  return { database: new SyncedDatabase(disk), disk };
}

function executeAt(executor: BlockExecutor, height: number): void {
  const { block, bodies } = must(blocks[height - 1], "a block");
  expect(bytesToHex(executor.execute(block, bodies).outcome.stateRoot)).toBe(roots[height - 1]);
}

function open(storage: Storage, treeCacheBytes = 0): Promise<BlockExecutor> {
  const tree = { treeCacheBytes, onTreeProgress: () => expect.unreachable("the state tree was lost") };
  const pruning = { retention: { heights: 4, time: 0n }, laneHeights: 2 };
  return BlockExecutor.open(
    ledger,
    { path: PATH, genesis: GENESIS, sync: true, segmentBytes: 600, ...pruning, ...tree },
    storage,
  );
}

function batchAt(height: number) {
  const { transactions } = must(blocks[height - 1], "a block").block;
  return batchOf(
    0,
    height,
    transactions.map(({ txid }) => ({ txid, timestamp: START })),
  );
}

/** Delivers every block after the last checkpoint, as the replica does from its WAL. */
function replay(
  executor: BlockExecutor,
  database: SyncedDatabase,
  progress = { executed: 0, flushed: 0 },
): void {
  const { store, pruner } = executor;
  for (const full of blocks.slice(Math.max(store.first, store.firstLanes ?? 1) - 1)) {
    const { height, stateRoot } = executor.execute(full.block, full.bodies).outcome;
    expect(bytesToHex(stateRoot)).toBe(roots[height - 1]);
    progress.executed = height;
    const archived = archivedOf(full, [batchAt(height)], stateRoot);
    store.storeFinality(archived.finality);
    store.archive(laneHeaderOf(archived), [encode(laneBatch, batchAt(height))]);
    store.startFlush();
    database.advance(STEPS_PER_BLOCK);
    if (height % FLUSH_EVERY !== 0 && height < HEIGHTS) continue;
    store.flush();
    progress.flushed = height;
    pruner.allowPruning(height);
    while (pruner.hasWork) pruner.step();
  }
  store.flush();
}

/** Every height that the database lists must be complete in the segment files. */
function checkHistory({ database, disk }: Storage, archivedTo: number): void {
  const [stored, lanes] = [new BlockHistory(ledger, database, disk), new LaneHistory(database, disk)];
  const firstLanes = readRecord(database, tables.firstLanes, SINGLETON_KEY) ?? 1;
  for (const { block, bodies } of blocks.slice(
    firstStoredHeight(database) - 1,
    headOf(database)?.height ?? 0,
  )) {
    const { height } = block;
    expect(bytesToHex(must(stored.outcome(height), "an outcome").stateRoot)).toBe(roots[height - 1]);
    expect([...stored.bodies(height)].map(bytesToHex)).toEqual(bodies.map(bytesToHex));
    for (const { txid } of must(stored.block(height), "a block").transactions) {
      const { receipt } = must(readLocation(database, txid), "a location");
      expect(stored.receiptHeader(height, receipt)).toMatchObject({ txid });
    }
    const batch = lanes.batch(batchAt(height));
    if (batch !== undefined || (height >= firstLanes && height <= archivedTo))
      expect(batch).toEqual(batchAt(height));
  }
}

/** Runs the chain, and returns what each kind of crash would leave after each write and each sync. */
async function crashesOf(
  disk: SimulatedDisk,
  kind: "power loss" | "kill",
  seed = FIRST_SEED,
): Promise<readonly Crash[]> {
  const database = new SyncedDatabase(disk);
  const prng = new Prng(seed);
  const progress = { executed: 0, flushed: 0 };
  const crashes: Crash[] = [];
  const record = (after: string): void => {
    const crash = (left: SimulatedDisk, promised: number) =>
      crashes.push({ after, database: database.copyTo(left), disk: left, promised });
    if (kind === "kill") crash(disk.afterKill(), progress.executed);
    else crash(disk.afterPowerLoss(prng), progress.flushed);
  };
  disk.createDirectory(PATH);
  await disk.syncDirectory("/");
  disk.onBoundary = record;
  database.onWrite = () => record("write to the database");
  const executor = await open({ database, disk });
  replay(executor, database, progress);
  await executor.store.close();
  return crashes;
}

async function checkRecovery({ promised, ...storage }: Crash): Promise<void> {
  checkHistory(storage, 0);
  const executor = await open(storage);
  expect(executor.store.height).toBeGreaterThanOrEqual(promised);
  replay(executor, storage.database);
  await executor.store.close();
  expect(headOf(storage.database)?.height).toBe(HEIGHTS);
  checkHistory({ ...storage, disk: storage.disk.afterPowerLoss(new Prng(promised)) }, HEIGHTS);
}

test.each(SEEDS)(
  "N-392 after a power loss at any write, the flushed blocks are intact and a replay reaches the same roots (seed %i)",
  async (seed) => {
    const crashes = await crashesOf(new SimulatedDisk(), "power loss", seed);
    for (const operation of ["create", "write /", "sync /", "sync directory", "write to", "remove"])
      expect(
        crashes.some((it) => it.after.startsWith(operation)),
        operation,
      ).toBe(true);
    for (const crash of crashes) await checkRecovery(crash);
  },
);

test("N-395 after a kill, every executed block is recovered without the WAL", async () => {
  const crashes = await crashesOf(new SimulatedDisk(), "kill");
  const unflushed = crashes.filter((it) => it.promised > (headOf(it.database)?.height ?? 0));
  expect(unflushed.some((it) => it.promised > (headOf(it.database)?.height ?? 0) + 1)).toBe(true);
  for (const crash of unflushed.filter((_, i) => i % sampleSize({ quick: 4, full: 1 }) === 0))
    await checkRecovery(crash);
});

test.each([
  ["file", "/chain/blocks/"],
  ["file", "/chain/lanes/"],
  ["directory", "/chain/blocks"],
  ["directory", "/chain/lanes"],
])("N-392 a missing fsync of a %s at %s is caught", async (kind, prefix) => {
  const disk = new SimulatedDisk();
  disk.skipsSync = (it, path) => it === kind && path.startsWith(prefix);
  const crashes = await crashesOf(disk, "power loss");
  expect(() => {
    for (const crash of crashes) checkHistory(crash, 0);
  }).toThrow(expect.objectContaining({ code: "STORE_CORRUPT" }));
});

test.each(["file", "directory"])("T-15 a missing fsync of a %s of the tree is caught", async (kind) => {
  const disk = new SimulatedDisk();
  disk.skipsSync = (it, path) => it === kind && path.startsWith("/chain/tree");
  const recoverAll = async () => {
    for (const crash of (await crashesOf(disk, "power loss")).toReversed()) await checkRecovery(crash);
  };
  await expect(recoverAll()).rejects.toThrow("state tree");
});

test.each([0, WHOLE_TREE_BYTES])(
  "T-15 most flushes do not save the tree, and a power loss after any of them keeps it (cache %i)",
  async (cacheBytes) => {
    const { database, disk } = emptyStorage();
    disk.createDirectory(PATH);
    await disk.syncDirectory("/");
    const executor = await open({ database, disk }, cacheBytes);
    const isSaved = () =>
      bytesToHex(must(readSavedTree(database), "a tree").tree.root) ===
      bytesToHex(executor.store.state.head.root);
    for (const { block, bodies } of history(GENESIS, FLUSHES_PER_TREE_SAVE + 2, 4)) {
      const { height, stateRoot } = executor.execute(block, bodies).outcome;
      executor.store.flush();
      expect(isSaved()).toBe(height === FLUSHES_PER_TREE_SAVE);
      const left = disk.afterPowerLoss(new Prng(height));
      const { store } = await open({ database: database.copyTo(left), disk: left });
      expect(store.state.commitment.root).toEqual(stateRoot);
      await store.close();
    }
    await executor.store.close();
    expect(isSaved()).toBe(true);
  },
);

test("T-17 a restart rejects an entry that was damaged after the tree was saved", async () => {
  const storage = emptyStorage();
  const executor = await open(storage, WHOLE_TREE_BYTES);
  executeAt(executor, 1);
  executor.store.flush();
  const disk = storage.disk.afterKill();
  const database = storage.database.copyTo(disk);
  database.write([...database.entries(balances.number)].map(({ key }) => ({ key, value: undefined })));
  const restart = BlockExecutor.open(
    ledger,
    { path: PATH, genesis: GENESIS, sync: true },
    { database, disk },
  );
  await expect(restart).rejects.toMatchObject({ code: "STORE_CORRUPT" });
  await executor.store.close();
});

test("N-392 a flush that has failed is not repeated, even if the disk works again", async () => {
  const storage = emptyStorage();
  const executor = await open(storage);
  executeAt(executor, 1);
  storage.disk.failure = "EIO";
  expect(() => executor.store.flush()).toThrow(expect.objectContaining({ code: "STORE_IO" }));
  storage.disk.failure = undefined;
  expect(() => executor.store.flush()).toThrow(expect.objectContaining({ code: "STORE_IO" }));
  await executor.store.close();
  expect(headOf(storage.database)?.height).toBe(Height.of(0));
});

test("N-392 blocks are executed during a background flush, and an explicit flush makes them durable too", async () => {
  const storage = emptyStorage();
  const { database, disk } = storage;
  const executor = await open(storage);
  executeAt(executor, 1);
  executor.store.startFlush();
  executeAt(executor, 2);
  executor.store.startFlush();
  expect(headOf(database)?.height).toBe(0);
  database.advance(Number.POSITIVE_INFINITY);
  executeAt(executor, 3);
  expect(headOf(database)?.height).toBe(1);
  executor.store.startFlush();
  executeAt(executor, 4);
  executor.store.flush();
  expect(headOf(database)?.height).toBe(4);
  checkHistory({ database, disk: disk.afterPowerLoss(new Prng(1)) }, 0);
  await executor.store.close();
});

test("N-392 a failed background flush fails the next block, and is not repeated", async () => {
  const storage = emptyStorage();
  const executor = await open(storage);
  executeAt(executor, 1);
  executor.store.startFlush();
  storage.disk.failure = "EIO";
  storage.database.advance(1);
  storage.disk.failure = undefined;
  const failure = expect.objectContaining({ code: "STORE_IO" });
  expect(() => executeAt(executor, 2)).toThrow(failure);
  expect(() => executor.store.startFlush()).toThrow(failure);
  expect(() => executor.store.flush()).toThrow(failure);
  await executor.store.close();
  expect(headOf(storage.database)?.height).toBe(0);
});

test("N-46 N-392 a pin does not wait for its flush, and never shows a later block", async () => {
  const storage = emptyStorage();
  const executor = await open(storage);
  const pins = [1, 2].map((height) => {
    executeAt(executor, height);
    const { reader } = executor.store.state.pin();
    expect(headOf(storage.database)?.height).toBe(height - 1);
    return { ...reader, entries: () => [] };
  });
  executeAt(executor, 3);
  expect(pins.map((it) => headOf(it)?.height)).toEqual([1, 2]);
  await executor.store.close();
});

test.each([1, 2])(
  "N-392 a callback after block %i runs once that block is durable, and not before",
  async (height) => {
    const storage = emptyStorage();
    const executor = await open(storage);
    const { store } = executor;
    executeAt(executor, 1);
    store.startFlush();
    executeAt(executor, height);
    const seen: unknown[] = [];
    store.whenDurable(() => seen.push(headOf(storage.database)?.height));
    expect(store.pollFlush()).toBe(true);
    while (store.pollFlush()) storage.database.advance(1);
    expect(seen).toEqual([height]);
    await store.close();
  },
);
