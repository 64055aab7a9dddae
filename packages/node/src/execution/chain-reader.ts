/** Queries on the chain database, which holds the ledger state, the executed blocks and their indexes. */

import { resolve } from "node:path";
import type { FinalityCertificate, SetChange } from "@touchmark/consensus";
import {
  AssertionFailed,
  bytesToKey,
  compareBytes,
  concatBytes,
  Epoch,
  Height,
  ID_BYTES,
  type Nanos,
  type Txid,
} from "@touchmark/core";
import {
  ENTRY_KEY_BYTES_MAX,
  headOf,
  type LedgerHead,
  type Reader,
  type Receipt,
  type ReceiptHeader,
  SINGLETON_KEY,
  type StateHead,
  type StateView,
  type StoredEntry,
  type Versions,
  versionsOf,
  viewOf,
} from "@touchmark/engine";
import { NodeError } from "../runtime/errors.ts";
import { loadModulesOf, type NodeLedger } from "../runtime/ledger.ts";
import type { LevelReaderOptions } from "../storage/level-reader.ts";
import { LiveDatabase, type ScanOptions } from "../storage/live-database.ts";
import { BlockHistory, type IndexedEvent } from "./block-history.ts";
import { type Link, linkKey } from "./block-records.ts";
import { type ArchivedHeight, LaneHistory, type LaneTimestamp } from "./lane-history.ts";
import { countDecoded, countRead } from "./read-budget.ts";
import { unlessPruned } from "./segment-reader.ts";
import {
  type BlockRecord,
  decodeRecord,
  decodeTableKey,
  firstStoredHeight,
  type OutcomeRecord,
  readRecord,
  type Table,
  tableKey,
  tables,
} from "./tables.ts";
import { readLocation } from "./transaction-index.ts";

/** A transaction that is in a block. */
export interface FoundTransaction {
  readonly height: Height;
  /** Index among the block's transactions. */
  readonly index: number;
  readonly time: Nanos;
  readonly body: Uint8Array;
  readonly receipt: Receipt;
  /** The timestamp that each lane gave the transaction, ascending. Empty once the lanes are pruned. */
  readonly timestamps: readonly LaneTimestamp[];
}

interface FoundReceipt {
  readonly height: Height;
  readonly receipt: ReceiptHeader;
  /** Index among the receipts of the block's transactions and timers. */
  readonly receiptIndex: number;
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

/**
 * N-43: read-only access to the chain database from any thread. Each block is written atomically, so it is
 * either fully visible or absent.
 */
export class ChainReader {
  /** The latest state. Two reads may see different heights. Use `withSnapshot` for consistent reads. */
  readonly view: StateView;
  private readonly source: LiveDatabase;
  private readonly blocks: BlockHistory;
  private readonly lanes: LaneHistory;

  private constructor(ledger: NodeLedger, source: LiveDatabase) {
    this.source = source;
    this.blocks = new BlockHistory(ledger, source);
    this.lanes = new LaneHistory(source);
    this.view = viewOf(readerOf((key) => source.get(key)));
  }

  /** A running node's executor must have been started before this thread (N-391). */
  static async open(
    ledger: NodeLedger,
    directory: string,
    options?: LevelReaderOptions,
  ): Promise<ChainReader> {
    const reader = new ChainReader(ledger, await LiveDatabase.open(resolve(directory), options));
    try {
      loadModulesOf(ledger, reader.view);
      return reader;
    } catch (error) {
      await reader.close();
      throw error;
    }
  }

  get path(): string {
    return this.source.path;
  }

  get height(): Height {
    return headIn((key) => this.source.get(key), this.source.path).height;
  }

  /** L-18: the ledger version of the latest executed block, and the scheduled upgrade. */
  get versions(): Versions {
    return versionsOf(this.view);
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
    const current = this.source.get(key);
    const next = { key, height: Height.of(height + 1) };
    const changes = await this.scan(tables.history, next, { key, height: Height.max }, { limit: 1 });
    return changes.length === 0 ? current : changes[0];
  }

  /** Runs `use` on a consistent view of the latest state. It may run again, so it must have no side effects. */
  withSnapshot<T>(use: (state: StateSnapshot) => T): T {
    return this.source.withSnapshot((entry) =>
      use({ head: headIn(entry, this.source.path), view: viewOf(readerOf(entry)), entry }),
    );
  }

  block(height: Height): BlockRecord | undefined {
    return this.blocks.block(height);
  }

  outcome(height: Height): OutcomeRecord | undefined {
    return this.blocks.outcome(height);
  }

  ledgerHead(height: Height): LedgerHead | undefined {
    return this.blocks.ledgerHead(height);
  }

  receiptDigests(height: Height): Uint8Array | undefined {
    return this.blocks.receiptDigests(height);
  }

  /** The receipts of a block's transactions and timers in order, read lazily from index `from`. */
  receipts(height: Height, from = 0): Iterable<Receipt> {
    return this.blocks.receipts(height, from);
  }

  encodedResults(height: Height, from: number): Iterable<Uint8Array> {
    return this.blocks.encodedResults(height, from);
  }

  /** The receipts of a block's transactions in order. No event is read. */
  transactionReceipts(height: Height): readonly ReceiptHeader[] {
    return [...this.blocks.receiptHeaders(height)].filter((it) => it.kind === "transaction");
  }

  /** A block's transaction bodies in order, read lazily from index `from`. */
  bodies(height: Height, from: number): Iterable<Uint8Array> {
    return this.blocks.bodies(height, from);
  }

  /** A block's events with indexes from `from` up to but excluding `end`, read lazily. */
  events(height: Height, from?: number, end?: number): Iterable<IndexedEvent> {
    return this.blocks.events(height, from, end);
  }

  transaction(txid: Txid): FoundTransaction | undefined {
    const location = readLocation(this.source, txid);
    if (location === undefined) return undefined;
    const { height, index, time } = location;
    const body = this.blocks.body(height, index);
    const receipt = unlessPruned(() => {
      const [first] = this.blocks.receipts(height, location.receipt);
      return first;
    });
    return (
      body &&
      receipt && { height, index, time, body, receipt, timestamps: this.lanes.timestamps(txid, height) }
    );
  }

  /** Finds a transaction's receipt. Much faster than `transaction`, which also reads events and timestamps. */
  receipt(txid: Txid): FoundReceipt | undefined {
    const location = readLocation(this.source, txid);
    if (location === undefined) return undefined;
    const receipt = this.blocks.receiptHeader(location.height, location.receipt);
    return receipt && { height: location.height, receiptIndex: location.receipt, receipt };
  }

  /** The body of a transaction that is in a block. */
  body(txid: Txid): Uint8Array | undefined {
    const location = readLocation(this.source, txid);
    return location && this.blocks.body(location.height, location.index);
  }

  /** N-702: the body of a transaction that a stored cut covers, whether or not it is in a block. */
  coveredBody(txid: Txid): Uint8Array | undefined {
    return this.body(txid) ?? readRecord(this.source, tables.unorderedBodies, txid);
  }

  /** N-394: the timestamps that the latest heights have for a transaction that is in no block, ascending. */
  timestamps(txid: Txid): readonly LaneTimestamp[] {
    return this.lanes.timestamps(txid, this.height);
  }

  /** The certificate of this height, or of the nearest later height. Either proves this height final. */
  async finality(height: Height): Promise<FinalityCertificate | undefined> {
    return (await this.scan(tables.finalities, height, Height.max, { limit: 1 }))[0];
  }

  /**
   * N-86: the validator set changes from the end of epoch `from` on, ascending. Undefined if this node
   * started from a snapshot that lacked some of them (N-710).
   */
  async setChanges(from: Epoch, limit: number): Promise<readonly SetChange[] | undefined> {
    const [adopted] = await this.scan(tables.adopted, Height.min, Height.max, { limit: 1 });
    const first = readRecord(this.source, tables.setChangesFrom, SINGLETON_KEY) ?? adopted?.epoch;
    if (first !== undefined && from < first) return undefined;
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
      return this.source.scan({ first: linkKey(first), last: linkKey(last) }, { limit: limit + 1 });
    });
    const found = (await Promise.all(scans))
      .flat()
      .map(({ key }) => Uint8Array.from(key.subarray(-ID_BYTES)));
    const ids = new Map(found.map((id) => [bytesToKey(id), id]));
    if (after !== undefined) ids.delete(bytesToKey(after));
    return [...ids.values()].sort(compareBytes).slice(0, limit);
  }

  archived(height: Height): ArchivedHeight | undefined {
    return this.lanes.archived(height);
  }

  /** The encoded batches of an archived height, read lazily from index `from`. */
  encodedBatches(height: Height, from: number): Iterable<Uint8Array> {
    return this.lanes.encodedBatches(height, from);
  }

  /** The highest archived height. */
  async latestArchived(): Promise<Height | undefined> {
    const { laneIndex } = tables;
    const range = { first: tableKey(laneIndex, Height.min), last: tableKey(laneIndex, Height.max) };
    const [latest] = await this.source.scan(range, { limit: 1, reverse: true });
    return latest && decodeTableKey(laneIndex, latest.key, this.source.path);
  }

  /** Up to `limit` state entries whose store keys have the prefix, ascending, starting after `after`. */
  entries({ prefix, after, limit }: EntryRange): Promise<readonly StoredEntry[]> {
    const first = after === undefined || compareBytes(after, prefix) < 0 ? prefix : keyAfter(after);
    const last = concatBytes(prefix, new Uint8Array(ENTRY_KEY_BYTES_MAX).fill(0xff));
    return this.source.scan({ first, last }, { limit });
  }

  close(): Promise<void> {
    this.blocks.close();
    this.lanes.close();
    return this.source.close();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  /** The records with keys from `first` to `last`, inclusive. */
  private async scan<K, V>(table: Table<K, V>, first: K, last: K, options: ScanOptions) {
    const found = await this.source.scan(
      { first: tableKey(table, first), last: tableKey(table, last) },
      options,
    );
    return found.map(({ value }) => decodeRecord(table, value, this.source.path));
  }
}

/** The smallest key that is greater than `key`. */
function keyAfter(key: Uint8Array): Uint8Array {
  return concatBytes(key, Uint8Array.of(0));
}

/** A `Reader` for point lookups only. */
function readerOf(get: Reader["get"]): Reader {
  return {
    get(key) {
      const value = get(key);
      countRead(0);
      countDecoded(value?.length ?? 0);
      return value;
    },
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
