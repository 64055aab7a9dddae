import { crc32 } from "node:zlib";
import { bytesToUtf8, concatBytes, type Digest, type Txid, u64ToBytes, utf8ToBytes } from "@touchmark/core";
import type { ContentsSum } from "./kept-contents.ts";

/**
 * N-31: the log's keys and values. A key begins with its kind; a value begins with the CRC-32 of key and value, since
 * LevelDB doesn't look at its own where it reads a table. A value under another key is as wrong as another value.
 */
const [HEAD, COMMIT, CHUNK, CONTENT] = [1, 2, 3, 4];

export const WAL_FORMAT = utf8ToBytes("touchmark log 1");
export const HEAD_KEY = Uint8Array.of(HEAD);

export interface KeyRange {
  readonly gte: Uint8Array;
  readonly lt: Uint8Array;
}

export function commitKey(number: number): Uint8Array {
  return concatBytes(Uint8Array.of(COMMIT), u64ToBytes(BigInt(number)));
}

export function chunkKey(digest: Digest): Uint8Array {
  return concatBytes(Uint8Array.of(CHUNK), digest);
}

export function contentKey(txid: Txid): Uint8Array {
  return concatBytes(Uint8Array.of(CONTENT), txid);
}

/** What a key of a kind says behind its first byte. */
export function nameOfKey(key: Uint8Array): Uint8Array {
  return Uint8Array.from(key.subarray(1));
}

export const CHUNKS: KeyRange = { gte: Uint8Array.of(CHUNK), lt: Uint8Array.of(CHUNK + 1) };
export const CONTENTS: KeyRange = { gte: Uint8Array.of(CONTENT), lt: Uint8Array.of(CONTENT + 1) };

/** Commits from this one to before that one, or all that follow. */
export function commitsBetween(from: number, before?: number): KeyRange {
  return { gte: commitKey(from), lt: before === undefined ? CHUNKS.gte : commitKey(before) };
}

export function numberOfCommit(key: Uint8Array): number {
  return Number(viewOf(key).getBigUint64(1));
}

const CHECKSUM_BYTES = 4;

function viewOf(bytes: Uint8Array): DataView {
  return new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
}

/** Room for a value, behind that for its checksum. */
function roomFor(length: number): Uint8Array {
  return new Uint8Array(CHECKSUM_BYTES + length);
}

function close(key: Uint8Array, sealed: Uint8Array): Uint8Array {
  viewOf(sealed).setUint32(0, crc32(sealed.subarray(CHECKSUM_BYTES), crc32(key)));
  return sealed;
}

export function seal(key: Uint8Array, value: Uint8Array): Uint8Array {
  const sealed = roomFor(value.length);
  sealed.set(value, CHECKSUM_BYTES);
  return close(key, sealed);
}

/** A copy of the value, or nothing where it isn't what was sealed under this key. */
export function unseal(key: Uint8Array, sealed: Uint8Array): Uint8Array | undefined {
  if (sealed.length < CHECKSUM_BYTES) return undefined;
  const value = Uint8Array.from(sealed.subarray(CHECKSUM_BYTES));
  return crc32(value, crc32(key)) === viewOf(sealed).getUint32(0) ? value : undefined;
}

/** Where the log begins, and whose it is. */
export interface Head {
  readonly chainId: string;
  /** The first commit that counts. */
  readonly commit: number;
  /** The first place that counts: what stands in front of it in that commit doesn't. */
  readonly place: number;
}

const NUMBER_BYTES = 8;

export function sealHead({ chainId, commit, place }: Head): Uint8Array {
  const numbers = [commit, place].map((it) => u64ToBytes(BigInt(it)));
  return seal(HEAD_KEY, concatBytes(...numbers, utf8ToBytes(chainId)));
}

export function unsealHead(sealed: Uint8Array): Head | undefined {
  const value = unseal(HEAD_KEY, sealed);
  if (value === undefined || value.length < 2 * NUMBER_BYTES) return undefined;
  const chainId = bytesToUtf8(value, 2 * NUMBER_BYTES);
  if (chainId === undefined) return undefined;
  const numbers = viewOf(value);
  return {
    chainId,
    commit: Number(numbers.getBigUint64(0)),
    place: Number(numbers.getBigUint64(NUMBER_BYTES)),
  };
}

/** A record as its bytes, and whether it names pieces. */
export interface StoredRecord {
  readonly bytes: Uint8Array;
  readonly namesChunks: boolean;
}

/** What one commit says, in one value: its first place and its contents' sum, then each record with mark and length. */
export interface CommitEntry {
  readonly place: number;
  readonly contents: ContentsSum;
  readonly records: readonly StoredRecord[];
}

/** The place takes eight bytes, count and sum four each. */
const ENTRY_HEADER_BYTES = 16;
const RECORD_HEADER_BYTES = 5;

export function sealCommit(key: Uint8Array, { place, contents, records }: CommitEntry): Uint8Array {
  const ofRecords = records.reduce((sum, { bytes }) => sum + RECORD_HEADER_BYTES + bytes.length, 0);
  const sealed = roomFor(ENTRY_HEADER_BYTES + ofRecords);
  const value = sealed.subarray(CHECKSUM_BYTES);
  const numbers = viewOf(value);
  numbers.setBigUint64(0, BigInt(place));
  numbers.setUint32(8, contents.count);
  numbers.setUint32(12, contents.sum);
  let at = ENTRY_HEADER_BYTES;
  for (const { bytes, namesChunks } of records) {
    numbers.setUint8(at, namesChunks ? 1 : 0);
    numbers.setUint32(at + 1, bytes.length);
    value.set(bytes, at + RECORD_HEADER_BYTES);
    at += RECORD_HEADER_BYTES + bytes.length;
  }
  return close(key, sealed);
}

export function unsealCommit(key: Uint8Array, sealed: Uint8Array): CommitEntry | undefined {
  const value = unseal(key, sealed);
  if (value === undefined || value.length < ENTRY_HEADER_BYTES) return undefined;
  const numbers = viewOf(value);
  const records: StoredRecord[] = [];
  let at = ENTRY_HEADER_BYTES;
  while (at < value.length) {
    if (at + RECORD_HEADER_BYTES > value.length) return undefined;
    const start = at + RECORD_HEADER_BYTES;
    const end = start + numbers.getUint32(at + 1);
    if (end > value.length) return undefined;
    records.push({ bytes: value.subarray(start, end), namesChunks: numbers.getUint8(at) === 1 });
    at = end;
  }
  const contents = { count: numbers.getUint32(8), sum: numbers.getUint32(12) };
  return { place: Number(numbers.getBigUint64(0)), contents, records };
}
