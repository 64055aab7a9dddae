import { isDeepStrictEqual } from "node:util";
import type { DurableRecord } from "@touchmark/consensus";
import { bytesToKey, Prng } from "@touchmark/core";
import type { Wal } from "../../../src/storage/wal/wal.ts";
import type { RecoveredLog } from "../../../src/storage/wal/wal-reader.ts";
import { checkpointOf, numberOf, recordOf, txidOf } from "./records.ts";

/**
 * A log whose whole history follows from numbers, so that whoever opens it can say what must be there. Entry n is one
 * record and one content, kept within one turn; every tenth is a checkpoint, which cuts the log as soon as it is
 * durable; and the content of the entry fifteen before is dropped.
 */
const CHECKPOINT_EVERY = 10;
const CONTENTS_KEPT = 15;

function isCheckpoint(number: number): boolean {
  return number % CHECKPOINT_EVERY === 0;
}

function entryOf(number: number): DurableRecord {
  return isCheckpoint(number) ? checkpointOf(number, number % 3) : recordOf(number);
}

export function contentOf(number: number, bytesMost: number): Uint8Array {
  const prng = new Prng(number);
  return new Uint8Array(prng.between(1, bytesMost)).fill(prng.below(256));
}

export function writeEntry(wal: Wal, number: number, bytesMost: number): void {
  const place = wal.append(entryOf(number));
  wal.keepContent(txidOf(number), contentOf(number, bytesMost));
  if (number > CONTENTS_KEPT) wal.dropContents([txidOf(number - CONTENTS_KEPT)]);
  if (isCheckpoint(number)) wal.whenDurable(() => wal.truncateBefore(place));
}

/** The last entry that is there; 0 where none is. Throws where anything is missing, half there, or too much. */
export function lastEntryOf({ records, contents }: RecoveredLog, bytesMost: number): number {
  const [first] = records;
  if (first === undefined) {
    if (contents.size > 0) throw new Error("contents without a record");
    return 0;
  }
  const from = numberOf(first);
  if (from !== 1 && !isCheckpoint(from)) throw new Error(`it begins with ${from}`);
  const last = from + records.length - 1;
  const expected = records.map((_, i) => entryOf(from + i));
  const isSame = records.every((it, i) => isDeepStrictEqual(it, expected[i]));
  if (!isSame) throw new Error(`not the entries ${from} to ${last}`);
  const kept = Array.from({ length: Math.min(last, CONTENTS_KEPT) }, (_, i) => last - i);
  if (contents.size !== kept.length) throw new Error(`${contents.size} contents at ${last}`);
  for (const number of kept) {
    const found = contents.get(bytesToKey(txidOf(number)));
    if (found === undefined || Buffer.compare(found, contentOf(number, bytesMost)) !== 0) {
      throw new Error(`the content of ${number} at ${last}`);
    }
  }
  return last;
}
