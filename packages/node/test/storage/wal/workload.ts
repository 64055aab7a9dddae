import { isDeepStrictEqual } from "node:util";
import type { WalRecord } from "@touchmark/consensus";
import { bytesToKey, Prng } from "@touchmark/core";
import type { Wal } from "../../../src/storage/wal/wal.ts";
import type { RecoveredWal } from "../../../src/storage/wal/wal-recovery.ts";
import { checkpointOf, numberOf, recordOf, txidOf } from "./records.ts";

/**
 * A deterministic WAL workload, so that a reader can check what must be present. Entry n is one record and
 * one body. Every tenth record is a checkpoint that truncates the WAL once it is durable. Entry n also
 * deletes the body of entry n - 15.
 */
const CHECKPOINT_EVERY = 10;
const BODIES_RETAINED = 15;

function isCheckpoint(number: number): boolean {
  return number % CHECKPOINT_EVERY === 0;
}

function entryOf(number: number): WalRecord {
  return isCheckpoint(number) ? checkpointOf(number, number % 3) : recordOf(number);
}

export function bodyOf(number: number, bytesMax: number): Uint8Array {
  const prng = new Prng(number);
  return new Uint8Array(prng.between(1, bytesMax)).fill(prng.below(256));
}

export function writeEntry(wal: Wal, number: number, bytesMax: number): void {
  const position = wal.append(entryOf(number));
  wal.storeBody(txidOf(number), bodyOf(number, bytesMax));
  if (number > BODIES_RETAINED) wal.deleteBodies([txidOf(number - BODIES_RETAINED)]);
  if (isCheckpoint(number)) wal.whenDurable(() => wal.truncateBefore(position));
}

/** Returns the last entry, or 0 if there is none. Throws if anything is missing, partial or unexpected. */
export function lastEntryOf({ records, bodies }: RecoveredWal, bytesMax: number): number {
  const [first] = records;
  if (first === undefined) {
    if (bodies.size > 0) throw new Error("found bodies but no records");
    return 0;
  }
  const from = numberOf(first);
  if (from !== 1 && !isCheckpoint(from))
    throw new Error(`the WAL starts at entry ${from}, which is not a checkpoint`);
  const last = from + records.length - 1;
  const expected = records.map((_, i) => entryOf(from + i));
  const isSame = records.every((it, i) => isDeepStrictEqual(it, expected[i]));
  if (!isSame) throw new Error(`the records differ from entries ${from} to ${last}`);
  const retained = Array.from({ length: Math.min(last, BODIES_RETAINED) }, (_, i) => last - i);
  if (bodies.size !== retained.length)
    throw new Error(`unexpected number of bodies at entry ${last}: ${bodies.size}`);
  for (const number of retained) {
    const found = bodies.get(bytesToKey(txidOf(number)));
    if (found === undefined || Buffer.compare(found, bodyOf(number, bytesMax)) !== 0) {
      throw new Error(`the body of entry ${number} is wrong or missing at entry ${last}`);
    }
  }
  return last;
}
