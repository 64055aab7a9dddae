import { assert, copyBytes, encodeTo, type Schema, Writer } from "@touchmark/core";
import { BLINDED_MARKER } from "../merkle/digest.ts";

const INITIAL_BUCKETS = 8;
const INITIAL_WORDS = 64;
const BYTES_PER_WORD = 4;
/** Each key is stored as a row of 32-bit words. The first two hold its index and its length in bytes. */
const HEADER_WORDS = 2;

/** Two 32-bit words that must not be predictable from outside the process. */
export type HashSecret = readonly [number, number];
export const NO_SECRET: HashSecret = [0, 0];

/** The key prefix for in-memory tables, which belong to no keyspace. */
export const NO_KEYSPACE = 0;

/** A reusable lookup key: the encoded bytes, zero-padded to a whole word, and their hash. */
export class KeyBytes {
  length = 0;
  hash = 0;
  private readonly secret: HashSecret;
  private readonly writer = new Writer();
  private bytes = this.writer.bytes;
  words: Uint32Array = new Uint32Array(this.bytes.buffer);

  constructor(secret: HashSecret) {
    this.secret = secret;
  }

  /** L-1: encodes the keyspace number followed by the key. */
  set<K>(number: number, schema: Schema<K>, key: K, isBlinded = false): void {
    const { writer } = this;
    writer.reset();
    writer.single(number >> 8);
    writer.single(number & 255);
    if (isBlinded) writer.single(BLINDED_MARKER);
    encodeTo(writer, schema, key);
    this.length = writer.offset;
    while (writer.offset % BYTES_PER_WORD !== 0) writer.single(0);
    if (writer.bytes !== this.bytes) {
      this.bytes = writer.bytes;
      this.words = new Uint32Array(this.bytes.buffer);
    }
    this.hash = hashWords(this.words, this.length, this.secret);
  }

  copy(): Uint8Array {
    return copyBytes(this.bytes, 0, this.length);
  }
}

/** The seeded hash of the first `length` bytes of `words`, which must be zero-padded to a whole word. */
export function hashWords(words: Uint32Array, length: number, secret: HashSecret): number {
  const count = (length + BYTES_PER_WORD - 1) >>> 2;
  let v0 = secret[0] | 0;
  let v1 = secret[1] | 0;
  let v2 = v0 ^ 0x6c796765;
  let v3 = v1 ^ 0x74656462;

  // One round per word, one for the length, and three finalisation rounds.
  for (let i = 0; i < count + 4; i++) {
    let word = 0;
    if (i < count) word = words[i] ?? 0;
    else if (i === count) word = length;
    else if (i === count + 1) v2 ^= 0xff;

    v3 ^= word;
    v0 = (v0 + v1) | 0;
    v1 = ((v1 << 5) | (v1 >>> 27)) ^ v0;
    v0 = (v0 << 16) | (v0 >>> 16);
    v2 = (v2 + v3) | 0;
    v3 = ((v3 << 8) | (v3 >>> 24)) ^ v2;
    v0 = (v0 + v3) | 0;
    v3 = ((v3 << 7) | (v3 >>> 25)) ^ v0;
    v2 = (v2 + v1) | 0;
    v1 = ((v1 << 13) | (v1 >>> 19)) ^ v2;
    v2 = (v2 << 16) | (v2 >>> 16);
    v0 ^= word;
  }

  return (v1 ^ v3) >>> 0;
}

/**
 * A hash table that maps byte keys to consecutive indexes, so that values can live in plain arrays.
 *
 * State lookups are dominated by cache misses. A `Map<string, T>` takes about five per lookup and allocates a
 * string for each key. This table takes two (the bucket and the key's row) and allocates nothing.
 *
 * Senders choose keys, so the hash (HalfSipHash-1-3 mixing) is seeded with a secret to prevent hash flooding.
 * The secret does not affect results.
 */
export class KeyTable {
  /** Two words per bucket: the hash and the row offset. Offsets start at 1, so 0 marks an empty bucket. */
  #buckets = new Uint32Array(2 * INITIAL_BUCKETS);
  #rows = new Uint32Array(INITIAL_WORDS);
  #bytes = new Uint8Array(this.#rows.buffer);
  #rowsEnd = 1;
  /** The row offset of each index. The table grows when half of its buckets are in use. */
  #rowOf = new Uint32Array(INITIAL_BUCKETS / 2);
  #size = 0;

  get size(): number {
    return this.#size;
  }

  /** The key's index, or -1. */
  find(key: KeyBytes): number {
    const buckets = this.#buckets;
    const mask = buckets.length - 1;
    for (let at = (key.hash << 1) & mask; ; at = (at + 2) & mask) {
      const row = buckets[at + 1] ?? 0;
      if (row === 0) return -1;
      if (buckets[at] === key.hash && this.#rowMatches(row, key)) return this.#rows[row] ?? 0;
    }
  }

  /** Adds a key that is not in the table and returns its index. */
  add({ words, length, hash }: KeyBytes): number {
    const index = this.#size++;
    if (4 * (index + 1) > this.#buckets.length) this.#growBuckets();
    const count = (length + BYTES_PER_WORD - 1) >>> 2;
    const row = this.#rowsEnd;
    this.#rowsEnd += HEADER_WORDS + count;
    if (this.#rowsEnd > this.#rows.length) this.#growRows();
    this.#rowOf[index] = row;
    const rows = this.#rows;
    rows[row] = index;
    rows[row + 1] = length;
    for (let i = 0; i < count; i++) rows[row + HEADER_WORDS + i] = words[i] ?? 0;
    insertBucket(this.#buckets, hash, row);
    return index;
  }

  /** The length in bytes of the key at this index. */
  lengthAt(index: number): number {
    return this.#rows[(this.#rowOf[index] ?? 0) + 1] ?? 0;
  }

  /** Writes the bytes of the key at this index. */
  write(writer: Writer, index: number): void {
    const row = this.#rowOf[index] ?? 0;
    const from = (row + HEADER_WORDS) * BYTES_PER_WORD;
    writer.raw(this.#bytes, from, from + (this.#rows[row + 1] ?? 0));
  }

  #rowMatches(row: number, { words, length }: KeyBytes): boolean {
    const rows = this.#rows;
    if (rows[row + 1] !== length) return false;
    const from = row + HEADER_WORDS;
    for (let i = 0; i * BYTES_PER_WORD < length; i++) if (rows[from + i] !== words[i]) return false;
    return true;
  }

  #growBuckets(): void {
    const before = this.#buckets;
    const grown = new Uint32Array(2 * before.length);
    for (let at = 0; at < before.length; at += 2) {
      const row = before[at + 1] ?? 0;
      if (row !== 0) insertBucket(grown, before[at] ?? 0, row);
    }
    this.#buckets = grown;
    const rowOf = new Uint32Array(2 * this.#rowOf.length);
    rowOf.set(this.#rowOf);
    this.#rowOf = rowOf;
  }

  #growRows(): void {
    const grown = new Uint32Array(Math.max(2 * this.#rows.length, this.#rowsEnd));
    assert(this.#rowsEnd < 0xffff_ffff, "row offsets must fit in 32 bits");
    grown.set(this.#rows);
    this.#rows = grown;
    this.#bytes = new Uint8Array(grown.buffer);
  }
}

function insertBucket(buckets: Uint32Array, hash: number, row: number): void {
  const mask = buckets.length - 1;
  let at = (hash << 1) & mask;
  while (buckets[at + 1] !== 0) at = (at + 2) & mask;
  buckets[at] = hash;
  buckets[at + 1] = row;
}

class Generation<V> {
  readonly keys = new KeyTable();
  readonly values: V[] = [];
}

/**
 * A cache with two generations. Looking up a key moves it to the young generation. `rotate` drops the old
 * generation, makes the young one old, and invalidates all indexes.
 */
export class KeyCache<V> {
  private young = new Generation<V>();
  private old = new Generation<V>();

  /** The number of keys used since the last rotation. */
  get size(): number {
    return this.young.values.length;
  }

  /** Indexed by the results of `find` and `add`. */
  get values(): V[] {
    return this.young.values;
  }

  get keys(): KeyTable {
    return this.young.keys;
  }

  /** The key's index, or -1. */
  find(key: KeyBytes): number {
    const index = this.young.keys.find(key);
    if (index >= 0) return index;
    const oldIndex = this.old.keys.find(key);
    const value = oldIndex < 0 ? undefined : this.old.values[oldIndex];
    return value === undefined ? -1 : this.add(key, value);
  }

  /** Adds a key that is not in the cache and returns its index. */
  add(key: KeyBytes, value: V): number {
    this.young.values.push(value);
    return this.young.keys.add(key);
  }

  /** Returns a function that reverses later rotations. Keys that were added after the first of them are lost. */
  undoOfRotation(): () => void {
    const { young, old } = this;
    return () => {
      this.young = young;
      this.old = old;
    };
  }

  rotate(): void {
    this.old = this.young;
    this.young = new Generation<V>();
  }
}
