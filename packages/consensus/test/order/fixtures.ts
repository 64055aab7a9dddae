import {
  bytesToHex,
  type Hasher,
  Height,
  hexToBytes,
  must,
  Nanos,
  Seq,
  toDigest,
  toTxid,
} from "@touchmark/core";
import { nativeHasher } from "@touchmark/core/native";
import type { LaneAdvance, OrderPoint } from "../../src/order/point.ts";
import type { SightedBatch } from "../../src/order/step.ts";
import type { TransactionRecord, TransactionTable } from "../../src/order/transaction-table.ts";
import { isValidatorKey, type ValidatorKey } from "../../src/protocol/committee.ts";

/** Helpers for building cuts by hand in the order tests. */
export const hasher: Hasher = nativeHasher;

/** Derives 32 deterministic bytes from a name. */
export function hashName(name: string): Uint8Array {
  return hasher.sha256(Uint8Array.from(name, (character) => character.charCodeAt(0)));
}

export function keyOf(name: string): ValidatorKey {
  const bytes = hashName(name);
  if (!isValidatorKey(bytes)) throw new Error("a key must be 32 bytes");
  return bytes;
}

export function txidOf(hex: string): ReturnType<typeof toTxid> {
  return toTxid(must(hexToBytes(hex), "hex"));
}

export interface PlainSighting {
  readonly txid: string;
  readonly timestamp: bigint;
}

/** Builds a batch and adds one reference to each of its records. */
export function toBatch(table: TransactionTable, sightings: readonly PlainSighting[]): SightedBatch {
  return {
    records: sightings.map(({ txid }) => table.use(txidOf(txid))),
    timestamps: BigUint64Array.from(sightings, ({ timestamp }) => timestamp),
  };
}

export function releaseBatch(table: TransactionTable, batch: SightedBatch): void {
  for (const record of batch.records) table.release(record);
}

export function setMetadata(record: TransactionRecord, validUntil: bigint, bytes: number): void {
  record.metadata = { txid: record.txid, sender: record.txid, validUntil: Nanos.of(validUntil), bytes };
}

export function toAdvance(
  name: string,
  seq: number,
  head: bigint,
  batches: readonly SightedBatch[],
  counts = true,
): LaneAdvance {
  const summary = batches.map(
    ({ records, timestamps }) => `${records.map((it) => bytesToHex(it.txid))} ${timestamps}`,
  );
  const tip = { seq: Seq.of(seq), digest: toDigest(hashName(`${name}/${seq}/${head}/${summary}`)) };
  return { key: keyOf(name), tip, head: Nanos.of(head), batches, counts };
}

export const heightOf = (height: number): Height => Height.of(height);

/** The fields of a point that the spec defines, as plain values. */
export function plain(point: OrderPoint) {
  return {
    horizon: point.horizon as bigint,
    full: point.full,
    transactions: point.transactions.map(({ txid, time, expired }) => ({
      txid: bytesToHex(txid),
      time: time as bigint,
      expired,
    })),
    lastTime: point.lastTime as bigint,
    timersUntil: point.timersUntil as bigint,
    stillDue: point.stillDue,
    liveBefore: [...point.liveBefore],
    liveAfter: [...point.liveAfter],
  };
}
