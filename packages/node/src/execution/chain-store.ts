import {
  type ArchivedBlock,
  type ArchiveStore,
  type BatchId,
  batchDigest,
  type FinalityCertificate,
  type LaneBatch,
  SET_CHANGES_MAX,
  type SetChange,
} from "@touchmark/consensus";
import { Epoch, encode, equalBytes, Height, type Txid, toTxid } from "@touchmark/core";
import {
  type AppliedBlock,
  type BuildListener,
  chainSpace,
  ledgerHead,
  type OpenOptions,
  previousValue,
  SINGLETON_KEY,
  StateStore,
  viewOf,
  type Write,
} from "@touchmark/engine";
import { equalKeyLists } from "../consensus/committees.ts";
import { NodeError } from "../runtime/errors.ts";
import { BufferedStore, type DurableStore } from "../storage/buffered-store.ts";
import { type Disk, localDisk } from "../storage/disk.ts";
import { firstKeyOf, LevelStore, reportBuild, requireState } from "../storage/level-store.ts";
import { DEFAULT_TREE_CACHE_BYTES, PageFiles } from "../storage/page-files.ts";
import { WriteBuffer } from "../storage/write-buffer.ts";
import { BlockHistory, blockLogRecords, type DeliveredBlock } from "./block-history.ts";
import { indexWrites, pruneWrites } from "./block-records.ts";
import type { ChainGenesis } from "./chain-genesis.ts";
import { archiveWrites, type LaneHeader, LaneHistory } from "./lane-history.ts";
import { SegmentWriter } from "./segment-writer.ts";
import { loadRules, requireKnownState } from "./supported-version.ts";
import {
  type BlockRecord,
  blockRecord,
  firstStoredHeight,
  type LogName,
  type OutcomeRecord,
  outcomeRecord,
  type RecordSource,
  readRecord,
  recordWrite,
  tableKey,
  tables,
  UNORDERED_BODIES_MAX,
} from "./tables.ts";
import { readLocation } from "./transaction-index.ts";
import { postponeExpiry, readValuesAt, undoWrites } from "./undo-records.ts";
import { readUnflushedBlocks } from "./unflushed-blocks.ts";

export interface ChainStoreOptions {
  readonly path: string;
  readonly sync: boolean;
  /** N-115: keep the previous values of state entries (the "history"), so that past states can be read. */
  readonly keepsHistory?: boolean;
  /** The size at which a segment file is closed. */
  readonly segmentBytes?: number;
  /** T-15: the memory for pages of the Merkle tree. */
  readonly treeCacheBytes?: number;
  /** Called only while a start (T-5) or a block (T-18) waits for a tree to be built. */
  readonly onTreeProgress?: BuildListener | undefined;
}

/** Where a chain is stored. Tests replace both parts with ones that can crash. */
export interface ChainStorage {
  readonly database: DurableStore;
  readonly disk: Disk;
}

export interface ExecutedBlock {
  readonly block: BlockRecord;
  /** Saves encoding `block` again. */
  readonly encodedBlock?: Uint8Array | undefined;
  readonly bodies: readonly Uint8Array[];
  readonly applied: AppliedBlock;
  readonly outcome: OutcomeRecord;
}

/** A block with its results, but without its changes to the state. */
interface KeptBlock extends Omit<ExecutedBlock, "applied"> {
  readonly applied: Pick<
    AppliedBlock,
    "head" | "receipts" | "receiptDigests" | "encodedReceipts" | "encodedEvents"
  >;
}

type Logs = Readonly<Record<LogName, SegmentWriter>>;

/**
 * N-40: the writable chain database, owned by the executor thread. Each change is atomic and at once visible
 * to readers (N-391). It becomes durable with the next flush (N-392).
 */
export class ChainStore implements ArchiveStore {
  readonly state: StateStore;
  readonly blocks: BlockHistory;
  readonly lanes: LaneHistory;
  /** N-49: the lowest stored height. If no block is stored yet, the height of the next block. */
  first: Height;
  /** N-393: the lowest height whose cut and batches may be stored. Undefined until a height is archived. */
  firstLanes: Height | undefined;
  /** N-395: the blocks that the previous run executed but did not flush. The executor removes and repeats them. */
  readonly unflushed: DeliveredBlock[] = [];
  private readonly logs: Logs;
  readonly database: DurableStore;
  private readonly pages: PageFiles;
  private readonly store: BufferedStore;
  private readonly start: ChainGenesis;
  private readonly keepsHistory: boolean;
  private latestOutcome: OutcomeRecord | undefined;
  /**
   * N-115: if history was switched off, marks it as ended. This is written only with the next block, so an
   * operator who switches it back on before then loses nothing.
   */
  private endOfHistory: readonly Write[] = [];

  private constructor(
    { database, disk }: ChainStorage,
    logs: Logs,
    pages: PageFiles,
    start: ChainGenesis,
    options: ChainStoreOptions,
  ) {
    const { keepsHistory = false, treeCacheBytes: cacheBytes = DEFAULT_TREE_CACHE_BYTES } = options;
    const buffer = WriteBuffer.sharedFor(database.path) ?? WriteBuffer.create();
    const store = new BufferedStore(database, buffer, [logs.blocks, logs.lanes]);
    this.database = database;
    this.store = store;
    this.logs = logs;
    this.blocks = new BlockHistory(start.ledger, store, disk);
    this.lanes = new LaneHistory(store, disk);
    this.pages = pages;

    const state = openChainState(store, start, {
      paging: { pages, cacheBytes },
      onProgress: options.onTreeProgress,
    });
    this.state = state;
    state.commitment.onResaltProgress = options.onTreeProgress ?? reportBuild;
    store.addFiles({
      prepareFlush: (batch) => ({ writes: state.prepareFlush(batch), paths: pages.takeUnsynced() }),
      completeFlush: () => state.completeFlush(),
    });
    state.requestSave();

    this.start = start;
    this.keepsHistory = keepsHistory;
    this.first = firstStoredHeight(store);
    this.firstLanes = readRecord(store, tables.firstLanes, SINGLETON_KEY);
    logs.blocks.firstHeight = this.first;
    logs.lanes.firstHeight = this.firstLanes ?? Height.min;

    if (keepsHistory && !hasHistory(store)) {
      store.write([recordWrite(tables.earliestState, SINGLETON_KEY, this.height)]);
    }
    // A block executed without recording history would leave a gap, which makes the older history useless.
    if (!keepsHistory && hasHistory(store)) {
      this.endOfHistory = [{ key: tableKey(tables.earliestState, SINGLETON_KEY), value: undefined }];
    }

    this.flush();
  }

  static async open(
    options: ChainStoreOptions,
    start: ChainGenesis,
    storage?: ChainStorage,
  ): Promise<ChainStore> {
    const { path, sync, segmentBytes } = options;
    const { database, disk } = storage ?? { database: await openDatabase(options), disk: localDisk };
    let pages: PageFiles | undefined;
    try {
      pages = await PageFiles.open(database.path, { disk, sync, segmentBytes });
      const unflushed = readUnflushedBlocks(database, disk);
      const blocks = await SegmentWriter.open("blocks", database, { disk, sync, segmentBytes });
      const lanes = await SegmentWriter.open("lanes", database, { disk, sync, segmentBytes });
      const opened = new ChainStore({ database, disk }, { blocks, lanes }, pages, start, options);
      loadRules(start.ledger, database, path);
      for (const it of unflushed) opened.unflushed.push(it);
      return opened;
    } catch (error) {
      await pages?.close();
      await database.close();
      throw error;
    }
  }

  get path(): string {
    return this.store.path;
  }

  get height(): Height {
    return this.state.head.height;
  }

  /** Whether the outcome of an executed height is stored. After state sync, earlier heights are not. */
  hasOutcome(height: Height): boolean {
    return height >= this.first || readRecord(this.store, tables.adopted, height) !== undefined;
  }

  /** The outcome of an executed height. Throws if it is not stored. */
  outcome(height: Height): OutcomeRecord {
    if (this.latestOutcome?.height === height) return this.latestOutcome;
    const outcome = this.blocks.outcome(height) ?? readRecord(this.store, tables.adopted, height);
    return this.require(outcome, `the outcome of height ${height}`);
  }

  append(executed: ExecutedBlock): void {
    const { applied, outcome } = executed;
    const expiry = postponeExpiry(this.store, outcome.height, applied.expiredRecent);
    const writes = this.appendToLog(executed).concat(
      this.keepsHistory ? historyWrites(this.store, outcome.height, applied.writes) : this.endOfHistory,
      undoWrites(this.store, outcome.height, applied.writes),
      expiry.writes,
      this.setChange(outcome),
    );
    this.state.write({ ...applied, expiredRecent: expiry.deletable }, writes);
    this.latestOutcome = outcome;
    this.endOfHistory = [];
  }

  /** N-453: the values at an earlier height of the entries that have changed since. Only the last heights have them. */
  valuesAt(height: Height): ReadonlyMap<string, Write> | undefined {
    if (height >= this.height || !this.hasOutcome(height)) return undefined;
    return readValuesAt(this.store, height, this.height);
  }

  /** N-407: stores a block that an imported state already includes. Call in ascending order, before `append`. */
  keep(kept: KeptBlock): void {
    this.first = Height.of(Math.min(this.first, kept.block.height));
    this.logs.blocks.firstHeight = this.first;
    this.store.write([...this.appendToLog(kept), recordWrite(tables.first, SINGLETON_KEY, this.first)]);
  }

  /** Returns the block's index entries. */
  private appendToLog({ block, encodedBlock, bodies, applied, outcome }: KeptBlock): readonly Write[] {
    const records = blockLogRecords({
      outcome: encode(outcomeRecord, outcome),
      head: encode(ledgerHead.value, applied.head),
      block: encodedBlock ?? encode(blockRecord, block),
      receiptDigests: applied.receiptDigests,
      bodies,
      receipts: applied.encodedReceipts,
      events: applied.encodedEvents,
    });
    const writes = indexWrites(this.start.ledger, block, applied.receipts);
    return writes.concat(this.logs.blocks.append(block.height, records));
  }

  /** For the first block of a new validator set, records the change under the epoch that just ended. */
  private setChange({ height, epoch, validators }: OutcomeRecord): readonly Write[] {
    if (height === 1) return [];
    const last = this.outcome(Height.of(height - 1));
    const isSame = last.epoch === epoch || equalKeyLists(last.validators, validators);
    return isSame ? [] : [recordWrite(tables.setChanges, last.epoch, { height: last.height, validators })];
  }

  /** N-710: stores the validator set changes from before an imported state, given a checkpoint's epoch ends. */
  restoreSetChanges(ends: readonly SetChange[]): void {
    if (readRecord(this.store, tables.setChangesFrom, SINGLETON_KEY) !== undefined) return;
    const { genesis } = this.start;
    const changes = ends.filter(
      (it, i) => !equalKeyLists(it.validators, (ends[i - 1] ?? genesis).validators),
    );
    // Y-1: at this limit, the replica may have dropped older changes.
    const from = changes.length < SET_CHANGES_MAX ? undefined : changes[0]?.finality.epoch;
    const earlier = changes.filter((it) => it.finality.height < this.first);
    this.store.write(setChangeWrites(earlier, from));
  }

  /** Stores a certificate under the height that it signs. Storing the same one again is harmless. */
  storeFinality(finality: FinalityCertificate): void {
    this.store.write([recordWrite(tables.finalities, finality.height, finality)]);
  }

  finality(height: Height): FinalityCertificate | undefined {
    return readRecord(this.store, tables.finalities, height);
  }

  /** N-44: stores the cut and the encoded batches of a final height. Store its certificate first. */
  archive(header: LaneHeader, batches: readonly Uint8Array[]): void {
    const { height } = header.cut;
    // After a restart, the replica archives every height since its checkpoint again.
    if (height < (this.firstLanes ?? height) || this.lanes.segments.locate(height) !== undefined) return;
    this.store.write(archiveWrites(this.store, this.logs.lanes, header, batches));
    this.firstLanes ??= height;
  }

  /** N-702: stores bodies that are in no block, until the lanes of this height are pruned. */
  archiveBodies(height: Height, bodies: readonly Uint8Array[]): void {
    const txids = [...(readRecord(this.store, tables.unorderedTxids, height) ?? [])];
    const writes = bodies.slice(0, UNORDERED_BODIES_MAX - txids.length).map((body) => {
      const txid = toTxid(this.start.chain.hasher.sha256(body));
      txids.push(txid);
      return recordWrite(tables.unorderedBodies, txid, body);
    });
    this.store.write([...writes, recordWrite(tables.unorderedTxids, height, txids)]);
  }

  /** N-702: the body of a transaction that a stored cut covers, whether or not it is in a block. */
  coveredBody(txid: Txid): Uint8Array | undefined {
    const location = readLocation(this.store, txid);
    if (location === undefined) return readRecord(this.store, tables.unorderedBodies, txid);
    return this.blocks.body(location.height, location.index);
  }

  /** N-49: deletes the lowest stored block and its index entries. */
  removeFirst(): void {
    const next = Height.of(this.first + 1);
    const writes = pruneWrites(this.store, this.blocks, this.first);
    this.store.write([...writes, recordWrite(tables.first, SINGLETON_KEY, next)]);
    this.first = next;
    this.logs.blocks.firstHeight = next;
  }

  /** N-393: deletes the cut and the batches of the lowest archived height. */
  removeFirstLanes(): void {
    if (this.firstLanes === undefined) return;
    const next = Height.of(this.firstLanes + 1);
    const writes = this.lanes.pruneWrites(this.firstLanes);
    this.store.write([...writes, recordWrite(tables.firstLanes, SINGLETON_KEY, next)]);
    this.firstLanes = next;
    this.logs.lanes.firstHeight = next;
  }

  get hasUnflushedWrites(): boolean {
    return this.store.hasUnflushedWrites;
  }

  /** N-392: makes every earlier change durable. */
  flush(): void {
    this.store.flush();
  }

  /** T-15: like `flush`, but also saves the tree of the last block. */
  flushWithTree(): void {
    if (!this.state.isTreeSaved) this.state.requestSave();
    if (this.hasUnflushedWrites) this.flush();
  }

  /** N-392: like `flush`, but in the background. Does nothing while an earlier flush is running. */
  startFlush(): void {
    this.store.startFlush();
  }

  /** N-392: calls `run` once every earlier change is durable. Call `pollFlush` until it returns false. */
  whenDurable(run: () => void): void {
    this.store.whenDurable(run);
  }

  pollFlush(): boolean {
    return this.store.pollFlush();
  }

  block(height: Height): ArchivedBlock | undefined {
    const found = this.lanes.archived(height);
    if (found === undefined) return undefined;
    return {
      cut: found.cut,
      finality: this.require(found.finality, `the finality certificate of height ${height}`),
      get batches() {
        return found.batches;
      },
    };
  }

  batch(id: BatchId): LaneBatch | undefined {
    const batch = this.lanes.batch(id);
    return batch && equalBytes(batchDigest(this.start.chain, batch), id.digest) ? batch : undefined;
  }

  /** Flushes first, unless an earlier flush has failed. */
  async close(): Promise<void> {
    try {
      if (!this.store.hasFailed) this.flushWithTree();
    } finally {
      const { blocks, lanes, logs, pages, database } = this;
      for (const it of [blocks, lanes, logs.blocks, logs.lanes, pages, database]) await it.close();
    }
  }

  private require<T>(record: T | undefined, description: string): T {
    if (record === undefined) {
      throw new NodeError("STORE_CORRUPT", { at: this.path, detail: `${description} is missing` });
    }
    return record;
  }
}

/** N-710: the records of the validator set changes between the epoch `from` and an imported state. */
export function setChangeWrites(changes: readonly SetChange[], from: Epoch = Epoch.min): readonly Write[] {
  const writes = changes.flatMap(({ finality, validators }) => [
    recordWrite(tables.setChanges, finality.epoch, { height: finality.height, validators }),
    recordWrite(tables.finalities, finality.height, finality),
  ]);
  return [...writes, recordWrite(tables.setChangesFrom, SINGLETON_KEY, from)];
}

async function openDatabase({ path, sync }: ChainStoreOptions): Promise<LevelStore> {
  const database = await LevelStore.open({ path, sync, cacheEntries: true, scrubs: true });
  try {
    requireKnownState(database, path);
    await deleteEndedHistory(database);
    return database;
  } catch (error) {
    await database.close();
    throw error;
  }
}

/**
 * L-20, L-23: opens the stored state, or creates the genesis state in an empty database. Throws unless the state
 * belongs to this chain and agrees with its finality certificate, so the node never executes on a wrong state.
 */
function openChainState(store: BufferedStore, start: ChainGenesis, options: OpenOptions): StateStore {
  requireSameGenesis(store, start);

  const state = openOrCreateState(store, start, options);
  const { height, root } = state.head;
  if (height === 0) requireGenesisEntries(store, start);
  requireCertifiedRoot(store, height, root);
  return state;
}

/** An empty database names no chain yet, and passes. */
function requireSameGenesis(store: BufferedStore, { genesis }: ChainGenesis): void {
  const origin = viewOf(store).get(chainSpace, SINGLETON_KEY);
  if (origin === undefined || equalBytes(origin.genesis, genesis.digest)) return;

  const detail = `the database belongs to chain ${origin.name}`;
  throw new NodeError("GENESIS_MISMATCH", { at: store.path, detail });
}

/** Checks that the store holds the genesis state, by looking up its first entry. */
function requireGenesisEntries(store: BufferedStore, { writes }: ChainGenesis): void {
  const [entry] = writes;
  if (entry !== undefined && store.get(entry.key) === undefined) {
    throw new NodeError("GENESIS_STATE_MISSING", { at: store.path });
  }
}

/** Compares the root with the height's finality certificate, if one is stored. */
function requireCertifiedRoot(store: BufferedStore, height: Height, root: Uint8Array): void {
  const finality = readRecord(store, tables.finalities, height);
  if (finality === undefined || equalBytes(finality.stateRoot, root)) return;

  const detail = `height ${height} is final with a different state root`;
  throw new NodeError("STORE_CORRUPT", { at: store.path, detail });
}

function openOrCreateState(
  store: BufferedStore,
  { ledger, chain, writes }: ChainGenesis,
  options: OpenOptions,
): StateStore {
  try {
    return requireState(ledger, chain, store, options);
  } catch (error) {
    if (!(error instanceof NodeError) || error.code !== "STORE_EMPTY") throw error;
    return StateStore.create(ledger.catalog, chain, store, writes, options.paging);
  }
}

// N-115: records the previous value of each entry that a block changes. The value at an older height is the
// one recorded at the first change above that height, or the current value if there is none. Only nodes with
// `storage.history` pay for this, with one write per changed entry.

function historyWrites(source: RecordSource, height: Height, changes: readonly Write[]): readonly Write[] {
  return changes.map((it) => recordWrite(tables.history, { key: it.key, height }, previousValue(source, it)));
}

function hasHistory(source: RecordSource): boolean {
  return readRecord(source, tables.earliestState, SINGLETON_KEY) !== undefined;
}

/** Deletions per write. */
const DELETE_BATCH_SIZE = 10_000;

/** Deletes a history that has ended, and reclaims its disk space. */
async function deleteEndedHistory(store: LevelStore): Promise<void> {
  const { number } = tables.history;
  if (hasHistory(store)) return;
  // Each batch continues from the last, because LevelDB would otherwise pass all earlier deletions again.
  let last: Uint8Array | undefined;
  for (;;) {
    const batch: Write[] = [];
    for (const { key } of store.entries(number, last)) {
      batch.push({ key, value: undefined });
      if (batch.length === DELETE_BATCH_SIZE) break;
    }
    if (batch.length === 0) break;
    last = batch.at(-1)?.key;
    store.write(batch);
  }
  if (last !== undefined) await store.compact(firstKeyOf(number), firstKeyOf(number + 1));
}
