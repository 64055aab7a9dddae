import { bytesToKey, type Height, type Nanos, type Txid } from "@touchmark/core";
import type { TransactionMetadata } from "../protocol/block.ts";
import type { Entry } from "./sighting-pool.ts";

/** A transaction's reference-counted record. Components share it, which avoids lookups by txid. */
export class TransactionRecord {
  readonly txid: Txid;
  readonly key: string;
  /** Set once the body has been verified and is held. */
  metadata: TransactionMetadata | undefined;
  /** When the body first arrived, by the local clock. */
  arrived: Nanos | undefined;
  /** The height of the delivered block that contains it. */
  orderedAt: Height | undefined;
  /** Whether a delivered cut covers a sighting of it. */
  isCovered = false;
  /** References from batches, the order engine and other tables. The record is removed at zero. */
  refCount = 0;
  /** Private to the order engine. */
  entry: Entry | undefined;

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
