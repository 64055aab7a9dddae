import { assert, equalBytes, Height, must, type Nanos, type Txid } from "@touchmark/core";
import type { TransactionMetadata } from "../protocol/block.ts";
import type { ValidatorKey } from "../protocol/committee.ts";
import { OrderedIndex } from "./ordered-index.ts";
import { TxidHash } from "./txid-hash.ts";

/** A lane that has sighted a transaction. */
export interface Carrier {
  readonly key: ValidatorKey;
  readonly dead: boolean;
}

/**
 * A transaction's reference-counted record. Components share it and keep their state on it, which avoids
 * lookups. An ordered transaction loses its record at most two windows after it is final (Y-1).
 */
export class TransactionRecord {
  readonly txid: Txid;
  /** Private to the table: the txid's hash, and the next record with the same hash. */
  readonly hash: number;
  next: TransactionRecord | undefined;
  /** Set once the body has been verified and is held. */
  metadata: TransactionMetadata | undefined;
  /** When the body first arrived, by the local clock. */
  arrived: Nanos | undefined;
  /** The height of the delivered block that contains it, or 0 if only replay protection still knows it. */
  orderedAt: Height | undefined;
  /** Whether a delivered cut covers a sighting of it. */
  isCovered = false;
  /** References from batches, the order engine and other tables. The record is removed at zero. */
  refCount = 0;
  /** Private to the order engine. */
  entry: Entry | undefined;
  /** O-2: its `validUntil`, if a block up to the order engine's current cut contains it. */
  orderedUntil: Nanos | undefined;
  /** S-2: whether it is in the local lane or queued for it. Reset once it is ordered or expired. */
  isSighted = false;
  /** S-6: the timestamp of the local sighting, until a delivered cut covers it. */
  uncoveredAt: bigint | undefined;
  /** S-2: the lanes that carry it while it is pending. */
  carriers: Carrier[] | undefined;
  /** How many of those lanes belong to current validators that are not suspended (O-1, E-1). */
  carrierCount = 0;
  /** S-6: the lowest timestamp from one of those validators. */
  lowestTimestamp: bigint | undefined;

  constructor(txid: Txid, hash: number) {
    this.txid = txid;
    this.hash = hash;
  }
}

/** Whether the transaction's body (its signed bytes) has not arrived and is still needed. */
function isBodyMissing({ metadata, refCount }: TransactionRecord): boolean {
  return metadata === undefined && refCount > 0;
}

/** Searches from the end, because bodies arrive in the order of the list and this runs after every input. */
export function isAnyBodyMissing(records: readonly TransactionRecord[]): boolean {
  return records.findLastIndex(isBodyMissing) >= 0;
}

/**
 * The replica's transaction records by txid, as a hash table with chaining. A txid has at most one record, which
 * exists from the first `use` until the last `release`.
 */
export class TransactionTable {
  private readonly hash: TxidHash;
  /** Keyed by a small integer, because building and hashing a string would cost several times as much. */
  private readonly byHash = new Map<number, TransactionRecord>();
  private count = 0;
  private forgotten: TransactionRecord[] = [];
  /** Incremented whenever a body is added, to invalidate results computed without it. */
  bodyVersion = 0;
  /** O-2: the recently ordered txids. The order engine maintains it. */
  readonly ordered: OrderedIndex;

  constructor(hashSeed = 0, hashBits?: number) {
    this.hash = new TxidHash(hashSeed, hashBits);
    this.ordered = new OrderedIndex(this.hash);
  }

  /** All records, in an order that depends on the hash seed. */
  get all(): readonly TransactionRecord[] {
    const records: TransactionRecord[] = [];
    for (const first of this.byHash.values()) {
      for (let it: TransactionRecord | undefined = first; it !== undefined; it = it.next) records.push(it);
    }
    return records;
  }

  get size(): number {
    return this.count;
  }

  find(txid: Txid): TransactionRecord | undefined {
    return findInChain(this.byHash.get(this.hash.of(txid, 0)), txid);
  }

  /** Returns the record for this txid, creating it if needed, and adds a reference. */
  use(txid: Txid): TransactionRecord {
    const hash = this.hash.of(txid, 0);
    const first = this.byHash.get(hash);
    let record = findInChain(first, txid);
    if (record === undefined) {
      record = new TransactionRecord(txid, hash);
      record.orderedUntil = this.ordered.find(txid, hash);
      if (record.orderedUntil !== undefined) record.orderedAt = Height.min;
      record.next = first;
      this.byHash.set(hash, record);
      this.count++;
    }
    record.refCount++;
    return record;
  }

  /** Records that the verified body is held. */
  hold(record: TransactionRecord, metadata: TransactionMetadata, arrived: Nanos): void {
    record.metadata = metadata;
    record.arrived = arrived;
    this.bodyVersion++;
  }

  /** Releases one reference, and removes the record with the last one. */
  release(record: TransactionRecord): void {
    record.refCount--;
    if (record.refCount > 0) return;
    this.remove(record);
    if (record.metadata !== undefined) this.forgotten.push(record);
  }

  private remove(record: TransactionRecord): void {
    let before = this.byHash.get(record.hash);
    this.count--;
    if (before === record) {
      if (record.next === undefined) this.byHash.delete(record.hash);
      else this.byHash.set(record.hash, record.next);
      return;
    }
    while (before !== undefined && before.next !== record) before = before.next;
    must(before, "record in the table").next = record.next;
  }

  /** Returns the records with bodies that were removed since the previous call. */
  takeForgotten(): readonly TransactionRecord[] {
    const { forgotten } = this;
    if (forgotten.length > 0) this.forgotten = [];
    return forgotten;
  }
}

function findInChain(first: TransactionRecord | undefined, txid: Txid): TransactionRecord | undefined {
  let record = first;
  while (record !== undefined && record.txid !== txid && !equalBytes(record.txid, txid)) record = record.next;
  return record;
}

/** The null value for sighting indexes. */
export const NONE = -1;

/** The ordering state of one transaction, as of the most recently applied cut. */
export class Entry {
  readonly record: TransactionRecord;
  /** The index of its newest sighting, which links to the older ones. */
  newest = NONE;
  /** References from sightings, undone cuts and `Remembered`. The entry is removed at zero. */
  refCount = 0;
  /** The number of the last traversal that visited it. */
  visitedBy = 0;
  readonly owner: Entries;

  constructor(record: TransactionRecord, owner: Entries) {
    this.record = record;
    this.owner = owner;
  }
}

/**
 * Manages the lifetime of entries. Each entry is stored on its transaction record and holds one reference to
 * it, because lookups in a separate map with millions of keys would dominate the cost of ordering.
 */
export class Entries {
  private readonly table: TransactionTable;

  constructor(table: TransactionTable) {
    this.table = table;
  }

  /** Finds or creates the record's entry. The caller must add a reference, or a new entry leaks. */
  at(record: TransactionRecord): Entry {
    const known = record.entry;
    if (known !== undefined) {
      assert(known.owner === this, "a transaction table cannot be shared between order engines");
      return known;
    }
    const entry = new Entry(record, this);
    record.entry = entry;
    // Calling `table.use` would repeat the txid lookup.
    record.refCount++;
    return entry;
  }

  /** Releases one reference, and removes the entry with the last one. */
  drop(entry: Entry): void {
    if (--entry.refCount > 0) return;
    const { record } = entry;
    record.entry = undefined;
    this.table.release(record);
  }
}
