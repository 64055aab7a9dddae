/**
 * N-402: LevelDB's log format, which its manifest also uses. A file is a sequence of 32 KiB blocks of
 * fragments. Each fragment has a checksum, a length and a type.
 */
import { concatBytes } from "@touchmark/core";
import { corruptFile, maskedCrc32c, viewOfBytes } from "./encoding.ts";

const BLOCK_BYTES = 32 * 1_024;
const HEADER_BYTES = 7;
const LENGTH_AT = 4;
const LENGTH_BITS = 16;
const TYPE_AT = 6;
const FULL = 1;
const FIRST = 2;
const LAST = 4;
/** The smallest unit that a disk writes atomically. */
const SECTOR_BYTES = 512;

export interface LogContents {
  readonly records: readonly Uint8Array[];
  /** The file offset after the last complete record. */
  readonly end: number;
}

/**
 * Reads the records in `bytes`, which start at file offset `base`. An unfinished last write is ignored. Any
 * other damage throws, where LevelDB would skip the record without an error.
 */
export function readLog(bytes: Uint8Array, path: string, base = 0): LogContents {
  const records: Uint8Array[] = [];
  let fragments: Uint8Array[] = [];
  let end = base;
  let isTorn = false;
  for (const { at, type, payload } of fragmentsOf(bytes, base)) {
    const startsRecord = type === FULL || type === FIRST;
    const isDamaged = payload === undefined ? !isUnfinished(bytes, at, base) : isTorn && startsRecord;
    if (isDamaged) throw corruptFile(path, `checksum mismatch at or before byte ${base + at}`);
    isTorn ||= payload === undefined;
    if (payload === undefined || isTorn) continue;
    fragments.push(payload);
    if (type !== FULL && type !== LAST) continue;
    records.push(concatBytes(...fragments));
    fragments = [];
    end = base + at + HEADER_BYTES + payload.length;
  }
  return { records, end };
}

/** N-407: the complete records of a damaged log. */
export function intactRecords(bytes: Uint8Array): readonly Uint8Array[] {
  const records: Uint8Array[] = [];
  let fragments: Uint8Array[] | undefined;
  for (const { type, payload } of fragmentsOf(bytes, 0)) {
    if (type === FULL || type === FIRST) fragments = [];
    if (payload === undefined) fragments = undefined;
    else fragments?.push(payload);
    if (fragments === undefined || (type !== FULL && type !== LAST)) continue;
    records.push(concatBytes(...fragments));
    fragments = undefined;
  }
  return records;
}

interface Fragment {
  readonly at: number;
  readonly type: number;
  /** Undefined if the checksum does not match. */
  readonly payload: Uint8Array | undefined;
}

function* fragmentsOf(bytes: Uint8Array, base: number): Iterable<Fragment> {
  const view = viewOfBytes(bytes);
  for (let at = 0; at + HEADER_BYTES <= bytes.length;) {
    const left = BLOCK_BYTES - ((base + at) % BLOCK_BYTES);
    if (left < HEADER_BYTES) {
      at += left;
      continue;
    }
    const length = view.getUint16(at + LENGTH_AT, true);
    const payload = checkedPayload(bytes, at, length);
    yield { at, type: view.getUint8(at + TYPE_AT), payload };
    at += payload === undefined && length === 0 ? left : Math.min(left, HEADER_BYTES + length);
  }
}

function checkedPayload(bytes: Uint8Array, at: number, length: number): Uint8Array | undefined {
  const end = at + HEADER_BYTES + length;
  if (end > bytes.length) return undefined;
  const isIntact = maskedCrc32c(bytes.subarray(at + TYPE_AT, end)) === viewOfBytes(bytes).getUint32(at, true);
  return isIntact ? bytes.subarray(at + HEADER_BYTES, end) : undefined;
}

/** A crash leaves a fragment that is cut short or has unwritten sectors, which read as zeros. */
function isUnfinished(bytes: Uint8Array, at: number, base: number): boolean {
  const length = viewOfBytes(bytes).getUint16(at + LENGTH_AT, true);
  // A damaged length can also point past the end of the file.
  for (let bit = 0; bit < LENGTH_BITS; bit++) {
    if (checkedPayload(bytes, at, length ^ (1 << bit)) !== undefined) return false;
  }
  const end = at + HEADER_BYTES + length;
  if (end > bytes.length) return true;
  for (let from = at; from < end;) {
    const next = from + SECTOR_BYTES - ((base + from) % SECTOR_BYTES);
    if (bytes.subarray(from, next).every((byte) => byte === 0)) return true;
    from = next;
  }
  return false;
}
