import { assert, copyBytes, encodeTo, type Schema, Writer } from "@touchmark/core";

/**
 * Keys as small numbers: 0, 1, 2 … in the order in which they came. What belongs to a key then stands in plain arrays.
 *
 * The problem. A transfer looks up half a dozen leaves out of millions, and each lookup waits for memory as often as
 * it comes to another place. A Map by text has five of them, makes a text of each key before it can ask, and keeps an
 * object for each.
 *
 * The answer. Two places: an entry with a part of the key's hash, and the row with the key itself. Nothing is made.
 *
 * Senders choose keys, and a table whose hashes they could foresee would be slow where they want it to be. So the hash
 * has a secret, and mixes as HalfSipHash-1-3 does. What is looked up is the same with any secret.
 */
const INITIAL_ENTRIES = 64;
const INITIAL_WORDS = 1_024;
const BYTES_PER_WORD = 4;
/** Before a row's key: its place and its length in bytes. */
const HEADER_WORDS = 2;

/** Two words that nobody outside can know. */
export type HashSecret = readonly [number, number];
export const NO_SECRET: HashSecret = [0, 0];

/** The key that is asked for: its bytes, and zeros up to the next whole word. One serves for many lookups. */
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

  /** The number of a keyspace, and the key as its schema has it (L-1). */
  set<K>(number: number, schema: Schema<K>, key: K): void {
    const { writer } = this;
    writer.reset();
    writer.single(number >> 8);
    writer.single(number & 255);
    encodeTo(writer, schema, key);
    this.length = writer.offset;
    while (writer.offset % BYTES_PER_WORD !== 0) writer.single(0);
    if (writer.bytes !== this.bytes) {
      this.bytes = writer.bytes;
      this.words = new Uint32Array(this.bytes.buffer);
    }
    this.hash = hashOf(this.words, this.length, this.secret);
  }

  copy(): Uint8Array {
    return copyBytes(this.bytes, 0, this.length);
  }
}

function hashOf(words: Uint32Array, length: number, secret: HashSecret): number {
  const count = (length + BYTES_PER_WORD - 1) >>> 2;
  let v0 = secret[0] | 0;
  let v1 = secret[1] | 0;
  let v2 = v0 ^ 0x6c796765;
  let v3 = v1 ^ 0x74656462;
  // The words, the length, and three rounds that mix what came last.
  for (let i = 0; i < count + 4; i++) {
    const word = i < count ? (words[i] ?? 0) : i === count ? length : 0;
    if (i === count + 1) v2 ^= 0xff;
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

export class KeyTable {
  /** Of each entry the hash, then where its row begins; rows begin at 1, so 0 is a free entry. */
  #entries = new Uint32Array(2 * INITIAL_ENTRIES);
  #rows = new Uint32Array(INITIAL_WORDS);
  /** The same memory. */
  #bytes = new Uint8Array(this.#rows.buffer);
  #rowsEnd = 1;
  /** Of each place its row. */
  readonly #rowOf: number[] = [];

  get size(): number {
    return this.#rowOf.length;
  }

  /** The key's place, or -1. */
  find(key: KeyBytes): number {
    const entries = this.#entries;
    const mask = entries.length - 1;
    for (let at = (key.hash << 1) & mask; ; at = (at + 2) & mask) {
      const row = entries[at + 1] ?? 0;
      if (row === 0) return -1;
      if (entries[at] === key.hash && this.#isAt(row, key)) return this.#rows[row] ?? 0;
    }
  }

  /** The place of a key that isn't there yet. */
  add({ words, length, hash }: KeyBytes): number {
    const place = this.size;
    if (4 * (place + 1) > this.#entries.length) this.#growEntries();
    const count = (length + BYTES_PER_WORD - 1) >>> 2;
    const row = this.#rowsEnd;
    this.#rowsEnd += HEADER_WORDS + count;
    if (this.#rowsEnd > this.#rows.length) this.#growRows();
    this.#rowOf.push(row);
    const rows = this.#rows;
    rows[row] = place;
    rows[row + 1] = length;
    for (let i = 0; i < count; i++) rows[row + HEADER_WORDS + i] = words[i] ?? 0;
    enter(this.#entries, hash, row);
    return place;
  }

  /** Writes the key of this place. */
  write(writer: Writer, place: number): void {
    const row = this.#rowOf[place] ?? 0;
    const from = (row + HEADER_WORDS) * BYTES_PER_WORD;
    writer.raw(this.#bytes, from, from + (this.#rows[row + 1] ?? 0));
  }

  #isAt(row: number, { words, length }: KeyBytes): boolean {
    const rows = this.#rows;
    if (rows[row + 1] !== length) return false;
    const from = row + HEADER_WORDS;
    for (let i = 0; i * BYTES_PER_WORD < length; i++) if (rows[from + i] !== words[i]) return false;
    return true;
  }

  #growEntries(): void {
    const before = this.#entries;
    const grown = new Uint32Array(2 * before.length);
    for (let at = 0; at < before.length; at += 2) {
      const row = before[at + 1] ?? 0;
      if (row !== 0) enter(grown, before[at] ?? 0, row);
    }
    this.#entries = grown;
  }

  #growRows(): void {
    const grown = new Uint32Array(Math.max(2 * this.#rows.length, this.#rowsEnd));
    assert(this.#rowsEnd < 0xffff_ffff, "a table's rows are counted in 32 bits");
    grown.set(this.#rows);
    this.#rows = grown;
    this.#bytes = new Uint8Array(grown.buffer);
  }
}

function enter(entries: Uint32Array, hash: number, row: number): void {
  const mask = entries.length - 1;
  let at = (hash << 1) & mask;
  while (entries[at + 1] !== 0) at = (at + 2) & mask;
  entries[at] = hash;
  entries[at + 1] = row;
}
