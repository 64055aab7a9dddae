/** Queries on the chain database, which holds the ledger state, the executed blocks and their indexes. */
import { resolve } from "node:path";
import type { Cut, FinalityCertificate, LaneBatch, SetChange } from "@touchmark/consensus";
import {
  AssertionFailed,
  bytesToKey,
  compareBytes,
  type Digest,
  Epoch,
  equalBytes,
  Height,
  ID_BYTES,
  type Id,
  isRejection,
  must,
  type Nanos,
  type Txid,
} from "@touchmark/core";
import {
  headOf,
  isTransactionReceipt,
  type LedgerHead,
  type Named,
  type Reader,
  type Receipt,
  type ReceiptStatus,
  receiptStatusOf,
  SINGLETON_KEY,
  type StateHead,
  type StateView,
  type StoredEntry,
  type VersionSchedule,
  versionSchedule,
  versions,
  viewOf,
} from "@touchmark/state";
import { isBlocksPruned, NodeError } from "../runtime/errors.ts";
import { LevelReader, type LevelReaderOptions } from "../storage/level-reader.ts";
import { type Link, receiptRecord } from "./block-records.ts";
import {
  type BlockRecord,
  decodeRecord,
  decodeTableKey,
  firstStoredHeight,
  type LaneTimestamp,
  type OutcomeRecord,
  type RecordSource,
  readItem,
  readItems,
  readRecord,
  type Table,
  tableKey,
  tables,
} from "./tables.ts";

/** A transaction that is in a block. */
export interface FoundTransaction {
  readonly height: Height;
  /** Index among the block's transactions. */
  readonly index: number;
  readonly time: Nanos;
  readonly body: Uint8Array;
  readonly receipt: Receipt;
  /** The timestamp that each lane gave the transaction, ascending. Empty except on archive nodes. */
  readonly timestamps: readonly LaneTimestamp[];
}

interface FoundReceipt extends Pick<FoundTransaction, "height" | "receipt"> {
  /** Index among the receipts of the block's transactions and timers. */
  readonly receiptIndex: number;
}

/** An event with its cursor, which consists of height and index. */
export interface IndexedEvent {
  readonly height: Height;
  readonly index: number;
  readonly event: Named;
  /** The receipt of the transaction or timer that emitted it. */
  readonly receipt: Receipt;
}

/** The archived data of a height. Missing records are undefined. */
export interface ArchivedHeight {
  readonly cut: Cut;
  readonly finality: FinalityCertificate | undefined;
  /** Each batch with the digest under which it is stored. */
  readonly batches: readonly { readonly digest: Digest; readonly batch: LaneBatch | undefined }[];
}

/** A consistent view of the state, unaffected by later blocks. */
export interface StateSnapshot {
  readonly head: StateHead;
  readonly view: StateView;
  entry(key: Uint8Array): Uint8Array | undefined;
}

interface PageRange {
  readonly after: Uint8Array | undefined;
  readonly limit: number;
}

interface EntryRange extends PageRange {
  readonly prefix: Uint8Array;
}

const INDEX_MAX = 0xffff_ffff;
/** Maximum number of heights whose timestamp records are read for one transaction. */
const TIMESTAMP_RECORDS_MAX = 64;

/**
 * N-43: read-only access to the chain database from any thread. Each block is written atomically, so it is
 * either fully visible or absent.
 */
export class ChainReader {
  /** The latest state. Two reads may see different heights. Use `withSnapshot` for consistent reads. */
  readonly view: StateView;
  private readonly db: LevelReader;
  private readonly source: RecordSource;

  private constructor(db: LevelReader, path: string) {
    this.db = db;
    this.source = { path, get: (key) => this.db.get(key) };
    this.view = viewOf(readerOf((key) => this.db.get(key)));
  }

  /** Another thread of this process must already have the database open. */
  static async open(directory: string, options?: LevelReaderOptions): Promise<ChainReader> {
    const path = resolve(directory);
    return new ChainReader(await LevelReader.attach(path, options), path);
  }

  get path(): string {
    return this.source.path;
  }

  get height(): Height {
    return headIn((key) => this.db.get(key), this.source.path).height;
  }

  /** L-18: the ledger version of the latest executed block, and the versions that follow it. */
  get versions(): VersionSchedule {
    // The height is read first, so a concurrent block cannot make a version look active too early.
    const { height } = this;
    return versionSchedule(this.view.get(versions, SINGLETON_KEY), height);
  }

  /** N-49: the lowest stored height. If no block is stored yet, the height of the next block. */
  get first(): Height {
    return firstStoredHeight(this.source);
  }

  /** N-115: the lowest height whose state can be read. Undefined if history is not kept. */
  get earliestState(): Height | undefined {
    return readRecord(this.source, tables.earliestState, SINGLETON_KEY);
  }

  /** N-115: the value of an entry after the given height, which must be within the kept history. */
  async entryAt(key: Uint8Array, height: Height): Promise<Uint8Array | undefined> {
    // Read the current value first. If a block changes it in between, the history then has the old value.
    const current = this.db.get(key);
    const next = { key, height: Height.of(height + 1) };
    const changes = await this.scan(tables.history, next, { key, height: Height.max }, { limit: 1 });
    return changes.length === 0 ? current : changes[0];
  }

  /** Runs `use` on a consistent view of the latest state. */
  withSnapshot<T>(use: (state: StateSnapshot) => T): T {
    const snapshot = this.db.snapshot();
    try {
      const entry = (key: Uint8Array) => this.db.get(key, snapshot);
      return use({ head: headIn(entry, this.source.path), view: viewOf(readerOf(entry)), entry });
    } finally {
      void snapshot.close();
    }
  }

  block(height: Height): BlockRecord | undefined {
    return readRecord(this.source, tables.blocks, height);
  }

  outcome(height: Height): OutcomeRecord | undefined {
    return readRecord(this.source, tables.outcomes, height);
  }

  ledgerHead(height: Height): LedgerHead | undefined {
    return readRecord(this.source, tables.heads, height);
  }

  receiptDigests(height: Height): Uint8Array | undefined {
    return readRecord(this.source, tables.receiptDigests, height);
  }

  /** The receipts of a block's transactions and timers in order, read lazily from index `from`. */
  *receipts(height: Height, from = 0): Iterable<Receipt> {
    for (const bytes of this.encodedReceipts(height, from)) yield this.receiptOf(bytes);
  }

  private encodedReceipts(height: Height, from = 0): Iterable<Uint8Array> {
    return readItems(this.source, tables.receipts, height, this.outcome(height)?.receipts ?? 0, from);
  }

  /** The statuses of the block's transactions whose index is selected, in order. No event is decoded. */
  receiptStatuses(height: Height, isSelected: readonly boolean[]): readonly ReceiptStatus[] {
    const statuses: ReceiptStatus[] = [];
    let index = 0;
    for (const bytes of this.encodedReceipts(height)) {
      if (!isTransactionReceipt(bytes) || isSelected[index++] !== true) continue;
      const status = receiptStatusOf(bytes);
      if (isRejection(status))
        throw new NodeError("STORE_CORRUPT", { at: this.source.path, detail: `receipt: ${status}` });
      statuses.push(status);
    }
    return statuses;
  }

  /** A block's events in order, starting at index `from`. */
  *events(height: Height, from = 0): Iterable<IndexedEvent> {
    let index = 0;
    for (const receipt of this.receipts(height)) {
      for (const event of receipt.events) {
        if (index >= from) yield { height, index, event, receipt };
        index++;
      }
    }
  }

  /** Up to `limit` events of a unit's digital thread, starting after the cursor. */
  async thread(
    unit: Id<"unit">,
    after: Pick<IndexedEvent, "height" | "index"> | undefined,
    limit: number,
  ): Promise<readonly IndexedEvent[]> {
    const { threads } = tables;
    const { path } = this.source;
    const firstKey = tableKey(threads, { unit, height: Height.min, index: 0 });
    const lte = tableKey(threads, { unit, height: Height.max, index: INDEX_MAX });
    const from = after === undefined ? { gte: firstKey } : { gt: tableKey(threads, { unit, ...after }) };
    const found = await this.db.range({ ...from, lte, limit });
    return found.flatMap(({ key, value }) => {
      const { height, index } = decodeTableKey(threads, key, path);
      const { receipt: receiptIndex, at } = decodeRecord(threads, value, path);
      const receipt = unlessPruned(() =>
        this.receiptOf(readItem(this.source, tables.receipts, height, receiptIndex)),
      );
      if (receipt === undefined) return [];
      return [{ height, index, event: must(receipt.events[at], "the event in a unit's index"), receipt }];
    });
  }

  async transaction(txid: Txid): Promise<FoundTransaction | undefined> {
    const location = readRecord(this.source, tables.locations, txid);
    if (location === undefined) return undefined;
    const { height, index, time } = location;
    const found = unlessPruned(() => ({
      body: readItem(this.source, tables.bodies, height, index),
      receipt: this.receiptOf(readItem(this.source, tables.receipts, height, location.receipt)),
    }));
    return found && { height, index, time, ...found, timestamps: await this.timestamps(txid) };
  }

  /** Finds a transaction's receipt. Much faster than `transaction`, which also reads the timestamps. */
  receipt(txid: Txid): FoundReceipt | undefined {
    const location = readRecord(this.source, tables.locations, txid);
    if (location === undefined) return undefined;
    const bytes = unlessPruned(() =>
      readItem(this.source, tables.receipts, location.height, location.receipt),
    );
    return (
      bytes && { height: location.height, receiptIndex: location.receipt, receipt: this.receiptOf(bytes) }
    );
  }

  /** The body of a transaction that is in a block. */
  body(txid: Txid): Uint8Array | undefined {
    const location = readRecord(this.source, tables.locations, txid);
    return (
      location && unlessPruned(() => readItem(this.source, tables.bodies, location.height, location.index))
    );
  }

  /** Each lane's timestamp for a transaction, ascending, even if it is in no block. Archive nodes only. */
  async timestamps(txid: Txid): Promise<readonly LaneTimestamp[]> {
    const [first, last] = [
      { txid, height: Height.min },
      { txid, height: Height.max },
    ];
    const found = await this.scan(tables.timestamps, first, last, { limit: TIMESTAMP_RECORDS_MAX });
    const byLane = new Map<string, LaneTimestamp>();
    for (const it of found.flat()) {
      const before = byLane.get(bytesToKey(it.lane));
      if (before === undefined || it.timestamp < before.timestamp) byLane.set(bytesToKey(it.lane), it);
    }
    return [...byLane.values()].sort((a, b) => (a.timestamp < b.timestamp ? -1 : 1));
  }

  /** The certificate of this height, or of the nearest later height. Either proves this height final. */
  async finality(height: Height): Promise<FinalityCertificate | undefined> {
    return (await this.scan(tables.finalities, height, Height.max, { limit: 1 }))[0];
  }

  /**
   * N-86: the validator set changes from the end of epoch `from` on, ascending. Undefined if this node
   * started from a snapshot of a later epoch.
   */
  async setChanges(from: Epoch, limit: number): Promise<readonly SetChange[] | undefined> {
    const [adopted] = await this.scan(tables.adopted, Height.min, Height.max, { limit: 1 });
    if (adopted !== undefined && from < adopted.epoch) return undefined;
    const changes = await this.scan(tables.setChanges, from, Epoch.max, { limit });
    return changes.flatMap(({ height, validators }) => {
      const finality = readRecord(this.source, tables.finalities, height);
      // Skip a change whose certificate is not written yet. A later query returns it.
      return finality === undefined ? [] : [{ finality, validators }];
    });
  }

  /** N-48: a page of the ids of one kind that appear in an event together with the id `of`, ascending. */
  async linked(
    { of, kind, audiences }: Pick<Link, "of" | "kind"> & { readonly audiences: readonly Link["audience"][] },
    { after, limit }: PageRange,
  ): Promise<readonly Uint8Array[]> {
    const scans = audiences.map((audience) => {
      const first = { of, kind, audience, entity: after ?? new Uint8Array(ID_BYTES) };
      const last = { of, kind, audience, entity: new Uint8Array(ID_BYTES).fill(0xff) };
      return this.scan(tables.links, first, last, { limit: limit + 1 });
    });
    const ids = new Map((await Promise.all(scans)).flat().map((id) => [bytesToKey(id), id]));
    if (after !== undefined) ids.delete(bytesToKey(after));
    return [...ids.values()].sort(compareBytes).slice(0, limit);
  }

  archived(height: Height): ArchivedHeight | undefined {
    const record = readRecord(this.source, tables.archived, height);
    if (record === undefined) return undefined;
    const finality = readRecord(this.source, tables.finalities, record.finality);
    const batches = record.batches.map((digest) => {
      return { digest, batch: readRecord(this.source, tables.batches, digest) };
    });
    return { cut: record.cut, finality, batches };
  }

  /** The highest archived height. Undefined unless this is an archive node. */
  async latestArchived(): Promise<Height | undefined> {
    const [latest] = await this.scan(tables.archived, Height.min, Height.max, { limit: 1, reverse: true });
    return latest?.cut.height;
  }

  /** Up to `limit` state entries whose store keys have the prefix, ascending, starting after `after`. */
  async entries({ prefix, after, limit }: EntryRange): Promise<readonly StoredEntry[]> {
    const range = after === undefined ? { gte: prefix, limit } : { gt: after, limit };
    const found = await this.db.range(range);
    return found.filter(({ key }) => equalBytes(key.subarray(0, prefix.length), prefix));
  }

  close(): Promise<void> {
    return this.db.close();
  }

  private receiptOf(bytes: Uint8Array): Receipt {
    return decodeRecord(receiptRecord, bytes, this.source.path);
  }

  /** The records with keys from `first` to `last`, inclusive. */
  private async scan<K, V>(
    table: Table<K, V>,
    first: K,
    last: K,
    options: { limit: number; reverse?: true },
  ) {
    const range = { gte: tableKey(table, first), lte: tableKey(table, last), ...options };
    const found = await this.db.range(range);
    return found.map(({ value }) => decodeRecord(table, value, this.source.path));
  }
}

/** N-49: treats a record that is pruned during the read as absent. */
function unlessPruned<T>(read: () => T): T | undefined {
  try {
    return read();
  } catch (error) {
    if (isBlocksPruned(error)) return undefined;
    throw error;
  }
}

/** A `Reader` for point lookups only. */
function readerOf(get: Reader["get"]): Reader {
  return {
    get,
    entries: () => {
      throw new AssertionFailed("a chain reader cannot iterate over state entries");
    },
  };
}

function headIn(get: Reader["get"], path: string): StateHead {
  const head = headOf(readerOf(get));
  if (head === undefined) throw new NodeError("STORE_EMPTY", { at: path });
  return head;
}
