/**
 * A deterministic WAL workload, so that a reader can check what must be present. Entry n is one record and
 * one body. Odd entries are votes. Every sixth is a checkpoint that truncates the WAL once it is durable.
 */
import { isDeepStrictEqual } from "node:util";
import type { WalRecord } from "@touchmark/consensus";
import { Prng, u32ToBytes } from "@touchmark/core";
import type { Wal } from "../../../src/storage/wal/wal.ts";
import type { RecoveredWal } from "../../../src/storage/wal/wal-recovery.ts";
import { checkpointOf, numberOf, recordOf, voteOf } from "./records.ts";

const CHECKPOINT_EVERY = 6;
const BODY_BYTES_MAX = 2_000;

function createEntry(number: number): WalRecord {
  // Consecutive checkpoints share a chunk.
  if (number % CHECKPOINT_EVERY === 0) return checkpointOf(number, number % 4, CHECKPOINT_EVERY);
  return number % 2 === 1 ? voteOf(number) : recordOf(number);
}

const entries: WalRecord[] = [];
const bodySizes: number[] = [];

function entryOf(number: number): WalRecord {
  entries[number] ??= createEntry(number);
  return entries[number];
}

/** Mostly zeros, which recovery must not mistake for unwritten space. */
export function bodyOf(number: number): Uint8Array {
  bodySizes[number] ??= new Prng(number).between(4, BODY_BYTES_MAX);
  const body = new Uint8Array(bodySizes[number]);
  body.set(u32ToBytes(number));
  return body;
}

export function writeEntry(wal: Wal, number: number): void {
  const position = wal.append(entryOf(number));
  wal.storeBody(bodyOf(number));
  if (number % CHECKPOINT_EVERY === 0) wal.whenDurable(() => wal.truncateBefore(position));
}

/** Returns the last entry, or 0 if there is none. Throws if anything is missing, partial or unexpected. */
export function lastEntryOf({ records, bodies }: RecoveredWal): number {
  const from = records[0] === undefined ? 1 : numberOf(records[0]);
  if (from !== 1 && from % CHECKPOINT_EVERY !== 0)
    throw new Error(`the WAL starts at entry ${from}, which is not a checkpoint`);
  const last = from + records.length - 1;
  if (!records.every((it, i) => isDeepStrictEqual(it, entryOf(from + i))))
    throw new Error(`the records differ from entries ${from} to ${last}`);
  const expected = records.map((_, i) => bodyOf(from + i));
  // Earlier bodies in the checkpoint's commit are recovered too.
  if (!isDeepStrictEqual([...bodies.values()].slice(bodies.size - records.length), expected))
    throw new Error(`the bodies differ from entries ${from} to ${last}`);
  return last;
}
