import { bytesToKey, Height, type Nanos, type Txid } from "@touchmark/core";
import type { TransactionMetadata } from "../protocol/block.ts";
import type { ValidatorKey } from "../protocol/committee.ts";
import { OrderedIndex } from "./ordered-index.ts";
import type { Entry } from "./sighting-pool.ts";

/** A lane that has sighted a transaction. */
export interface Carrier {
  readonly key: ValidatorKey;
  readonly dead: boolean;
}

/**
 * A transaction's reference-counted record. Components share it and keep their state on it, which avoids
 * lookups. An ordered transaction loses its record two windows after it is final (Y-1).
 */
export class TransactionRecord {
  readonly txid: Txid;
  readonly key: string;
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

  constructor(txid: Txid, key: string) {
    this.txid = txid;
    this.key = key;
  }
}

/** Whether the transaction's body (its signed bytes) has not arrived and is still needed. */
export function isBodyMissing({ metadata, refCount }: TransactionRecord): boolean {
  return metadata === undefined && refCount > 0;
}

export class TransactionTable {
  private readonly byKey = new Map<string, TransactionRecord>();
  private forgotten: TransactionRecord[] = [];
  /** Incremented whenever a body is added, to invalidate results computed without it. */
  bodyVersion = 0;
  /** O-2: the recently ordered txids. The order engine maintains it. */
  readonly ordered: OrderedIndex;

  constructor(hashSeed = 0) {
    this.ordered = new OrderedIndex(hashSeed);
  }

  get all(): Iterable<TransactionRecord> {
    return this.byKey.values();
  }

  get size(): number {
    return this.byKey.size;
  }

  find(txid: Txid): TransactionRecord | undefined {
    return this.byKey.get(bytesToKey(txid));
  }

  /** Returns the record for this txid, creating it if needed, and adds a reference. */
  use(txid: Txid): TransactionRecord {
    const key = bytesToKey(txid);
    let record = this.byKey.get(key);
    if (record === undefined) {
      record = new TransactionRecord(txid, key);
      record.orderedUntil = this.ordered.find(txid);
      if (record.orderedUntil !== undefined) record.orderedAt = Height.min;
      this.byKey.set(key, record);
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
    this.byKey.delete(record.key);
    if (record.metadata !== undefined) this.forgotten.push(record);
  }

  /** Returns the records with bodies that were removed since the previous call. */
  takeForgotten(): readonly TransactionRecord[] {
    const { forgotten } = this;
    if (forgotten.length > 0) this.forgotten = [];
    return forgotten;
  }
}
