import { crc32 } from "node:zlib";
import {
  bytesToKey,
  bytesToUtf8,
  concatBytes,
  type Digest,
  keyToBytes,
  type Txid,
  u64ToBytes,
  utf8ToBytes,
} from "@touchmark/core";

/**
 * N-31: the LevelDB keys and values of the write-ahead log (WAL). A key starts with one of four kinds:
 * - The head says where the log starts.
 * - A commit holds the records of one disk write. Records are numbered by position.
 * - A chunk is a piece of a consensus checkpoint. Checkpoints share identical chunks.
 * - A body is the signed bytes of a transaction.
 *
 * A value starts with a CRC-32 over key and value, because LevelDB does not verify checksums when it reads.
 */
const [HEAD, COMMIT, CHUNK, BODY] = [1, 2, 3, 4];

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

export function bodyKey(txid: Txid): Uint8Array {
  return concatBytes(Uint8Array.of(BODY), txid);
}

/** The part of a key after its kind. */
export function keySuffix(key: Uint8Array): Uint8Array {
  return Uint8Array.from(key.subarray(1));
}

export const CHUNKS: KeyRange = { gte: Uint8Array.of(CHUNK), lt: Uint8Array.of(CHUNK + 1) };
export const BODIES: KeyRange = { gte: Uint8Array.of(BODY), lt: Uint8Array.of(BODY + 1) };

/** The commits in [from, before), or all from `from` on. */
export function commitsBetween(from: number, before?: number): KeyRange {
  return { gte: commitKey(from), lt: before === undefined ? CHUNKS.gte : commitKey(before) };
}

export function commitNumber(key: Uint8Array): number {
  return Number(viewOf(key).getBigUint64(1));
}

const CHECKSUM_BYTES = 4;

function viewOf(bytes: Uint8Array): DataView {
  return new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
}

/** Allocates a value with space for its checksum in front. */
function allocate(length: number): Uint8Array {
  return new Uint8Array(CHECKSUM_BYTES + length);
}

function writeChecksum(key: Uint8Array, stored: Uint8Array): Uint8Array {
  viewOf(stored).setUint32(0, crc32(stored.subarray(CHECKSUM_BYTES), crc32(key)));
  return stored;
}

export function addChecksum(key: Uint8Array, value: Uint8Array): Uint8Array {
  const stored = allocate(value.length);
  stored.set(value, CHECKSUM_BYTES);
  return writeChecksum(key, stored);
}

/** Returns a copy of the value, or undefined if its checksum does not match. */
export function checkChecksum(key: Uint8Array, stored: Uint8Array): Uint8Array | undefined {
  if (stored.length < CHECKSUM_BYTES) return undefined;
  const value = Uint8Array.from(stored.subarray(CHECKSUM_BYTES));
  return crc32(value, crc32(key)) === viewOf(stored).getUint32(0) ? value : undefined;
}

/** The start of the WAL, and the chain that it belongs to. */
export interface Head {
  readonly chainId: string;
  /** The number of the first commit that has not been truncated. */
  readonly commit: number;
  /** The first record position that is not truncated. Earlier records in that commit are ignored. */
  readonly position: number;
}

const NUMBER_BYTES = 8;

export function encodeHead({ chainId, commit, position }: Head): Uint8Array {
  const numbers = [commit, position].map((it) => u64ToBytes(BigInt(it)));
  return addChecksum(HEAD_KEY, concatBytes(...numbers, utf8ToBytes(chainId)));
}

export function decodeHead(stored: Uint8Array): Head | undefined {
  const value = checkChecksum(HEAD_KEY, stored);
  if (value === undefined || value.length < 2 * NUMBER_BYTES) return undefined;
  const chainId = bytesToUtf8(value, 2 * NUMBER_BYTES);
  if (chainId === undefined) return undefined;
  const numbers = viewOf(value);
  return {
    chainId,
    commit: Number(numbers.getBigUint64(0)),
    position: Number(numbers.getBigUint64(NUMBER_BYTES)),
  };
}

/** An encoded record, and whether it refers to checkpoint chunks. */
export interface StoredRecord {
  readonly bytes: Uint8Array;
  readonly hasChunks: boolean;
}

/** A stored commit: first position, checksum of the bodies, then each record's flag, length and bytes. */
export interface CommitEntry {
  readonly position: number;
  readonly bodies: BodiesChecksum;
  readonly records: readonly StoredRecord[];
}

/** Eight bytes for the position, and four each for the count and the XOR. */
const ENTRY_HEADER_BYTES = 16;
const RECORD_HEADER_BYTES = 5;

export function encodeCommit(key: Uint8Array, { position, bodies, records }: CommitEntry): Uint8Array {
  const recordBytes = records.reduce((sum, { bytes }) => sum + RECORD_HEADER_BYTES + bytes.length, 0);
  const stored = allocate(ENTRY_HEADER_BYTES + recordBytes);
  const value = stored.subarray(CHECKSUM_BYTES);
  const numbers = viewOf(value);
  numbers.setBigUint64(0, BigInt(position));
  numbers.setUint32(8, bodies.count);
  numbers.setUint32(12, bodies.xor);
  let at = ENTRY_HEADER_BYTES;
  for (const { bytes, hasChunks } of records) {
    numbers.setUint8(at, hasChunks ? 1 : 0);
    numbers.setUint32(at + 1, bytes.length);
    value.set(bytes, at + RECORD_HEADER_BYTES);
    at += RECORD_HEADER_BYTES + bytes.length;
  }
  return writeChecksum(key, stored);
}

export function decodeCommit(key: Uint8Array, stored: Uint8Array): CommitEntry | undefined {
  const value = checkChecksum(key, stored);
  if (value === undefined || value.length < ENTRY_HEADER_BYTES) return undefined;
  const numbers = viewOf(value);
  const records: StoredRecord[] = [];
  let at = ENTRY_HEADER_BYTES;
  while (at < value.length) {
    if (at + RECORD_HEADER_BYTES > value.length) return undefined;
    const start = at + RECORD_HEADER_BYTES;
    const end = start + numbers.getUint32(at + 1);
    if (end > value.length) return undefined;
    records.push({ bytes: value.subarray(start, end), hasChunks: numbers.getUint8(at) === 1 });
    at = end;
  }
  const bodies = { count: numbers.getUint32(8), xor: numbers.getUint32(12) };
  return { position: Number(numbers.getBigUint64(0)), bodies, records };
}

/** A checksum over the set of bodies that are stored once a commit is durable. */
export interface BodiesChecksum {
  readonly count: number;
  /** The XOR of the first four bytes of each txid. */
  readonly xor: number;
}

/** A txid is a digest, so any four of its bytes are uniformly distributed. */
function txidPrefix(txid: Uint8Array): number {
  const [a = 0, b = 0, c = 0, d = 0] = txid;
  return (a << 24) | (b << 16) | (c << 8) | d;
}

/** N-31: the set of stored bodies. They have no positions, so only the checksum reveals a missing one. */
export class StoredBodies {
  private readonly keys: Set<string>;
  private xor = 0;

  constructor(keys: Iterable<string> = []) {
    this.keys = new Set(keys);
    for (const key of this.keys) this.xor ^= txidPrefix(keyToBytes(key));
  }

  get checksum(): BodiesChecksum {
    return { count: this.keys.size, xor: this.xor >>> 0 };
  }

  add(key: string, txid: Txid): void {
    if (this.keys.has(key)) return;
    this.keys.add(key);
    this.xor ^= txidPrefix(txid);
  }

  /** Returns whether the body was in the set. */
  delete(key: string, txid: Txid): boolean {
    if (!this.keys.delete(key)) return false;
    this.xor ^= txidPrefix(txid);
    return true;
  }
}

interface CheckpointRefs {
  readonly position: number;
  readonly digests: readonly Digest[];
}

/** N-30: reference counts of checkpoint chunks, so that each chunk is stored only once. */
export class ChunkRefCounts {
  private checkpoints: CheckpointRefs[] = [];
  private readonly counts = new Map<string, number>();
  private readonly unreferenced = new Map<string, Digest>();

  /** Adds the references of the checkpoint at this position. Returns the chunks that must be stored. */
  retain(position: number, digests: readonly Digest[]): readonly Digest[] {
    this.checkpoints.push({ position, digests });
    return digests.filter((digest) => {
      const key = bytesToKey(digest);
      const counts = this.counts.get(key) ?? 0;
      this.counts.set(key, counts + 1);
      this.unreferenced.delete(key);
      return counts === 0;
    });
  }

  /** Removes the references of the checkpoints before this position. */
  releaseBefore(position: number): void {
    const released = this.checkpoints.filter((it) => it.position < position);
    this.checkpoints = this.checkpoints.filter((it) => it.position >= position);
    for (const { digests } of released) {
      for (const digest of digests) {
        const key = bytesToKey(digest);
        const counts = (this.counts.get(key) ?? 0) - 1;
        if (counts > 0) this.counts.set(key, counts);
        else {
          this.counts.delete(key);
          this.unreferenced.set(key, digest);
        }
      }
    }
  }

  /** Registers a chunk found during recovery, so that it is deleted if nothing refers to it. */
  registerStored(digest: Digest): void {
    const key = bytesToKey(digest);
    if (!this.counts.has(key)) this.unreferenced.set(key, digest);
  }

  get hasUnreferenced(): boolean {
    return this.unreferenced.size > 0;
  }

  /** Removes and returns up to `count` unreferenced chunks. */
  takeUnreferenced(count: number): readonly Digest[] {
    const taken: Digest[] = [];
    for (const [key, digest] of this.unreferenced) {
      if (taken.length === count) break;
      this.unreferenced.delete(key);
      taken.push(digest);
    }
    return taken;
  }
}
