import { assert, byteAt, compareBytes, DIGEST_BYTES } from "@touchmark/core";
import { type KeyHash, LEAF_BYTES, type ValueHash } from "./digest.ts";
import { copyDigest, WORDS_PER_DIGEST, WORDS_PER_ROW } from "./rows.ts";

const CHANGES_MAX = 0x100_0000;

const INITIAL_CAPACITY = 1_024;
/** For a leaf whose entry is never read through the tree. */
export const NO_KEY: Uint8Array = new Uint8Array();

/**
 * A reusable, unordered list of leaf changes. It is stored in typed arrays, because allocating an object per
 * change would cost more than hashing it.
 */
export class ChangeList {
  /** One row per change: the key hash, then the value hash. Rows beyond `length` are stale. */
  rows: Uint8Array<ArrayBuffer> = new Uint8Array(INITIAL_CAPACITY * LEAF_BYTES);
  /** The same memory as `rows`, as 32-bit words. */
  words: Uint32Array = new Uint32Array(this.rows.buffer);
  /** 1 for each change that removes its key. */
  removals: Uint8Array = new Uint8Array(INITIAL_CAPACITY);
  /** The key of each change. The bytes must not change while the update can be undone. */
  keys: Uint8Array[] = [];

  get length(): number {
    return this.keys.length;
  }

  put(keyHash: KeyHash, valueHash: ValueHash, key: Uint8Array = NO_KEY): void {
    const at = this.#append(keyHash, key);
    this.rows.set(valueHash, at * LEAF_BYTES + DIGEST_BYTES);
    this.removals[at] = 0;
  }

  /** Removing an absent key has no effect. */
  remove(keyHash: KeyHash, key: Uint8Array = NO_KEY): void {
    const at = this.#append(keyHash, key);
    this.removals[at] = 1;
  }

  /** Adds a change, reading its hashes at word offsets `hash` and `value`. Omit `values` to remove the key. */
  add(
    key: Uint8Array,
    hashes: Uint32Array,
    hash: number,
    values: Uint32Array | undefined,
    value: number,
  ): void {
    const at = this.#allocate(key);
    copyDigest(this.words, at * WORDS_PER_ROW, hashes, hash);
    if (values !== undefined) copyDigest(this.words, at * WORDS_PER_ROW + WORDS_PER_DIGEST, values, value);
    this.removals[at] = values === undefined ? 1 : 0;
  }

  clear(): void {
    this.keys = [];
  }

  #append(keyHash: KeyHash, key: Uint8Array): number {
    const at = this.#allocate(key);
    this.rows.set(keyHash, at * LEAF_BYTES);
    return at;
  }

  #allocate(key: Uint8Array): number {
    const at = this.keys.length;
    assert(at < CHANGES_MAX, `an update can change at most ${CHANGES_MAX} leaves`);
    if (at === this.removals.length) this.#grow();
    this.keys.push(key);
    return at;
  }

  #grow(): void {
    const capacity = this.removals.length * 2;
    const rows = new Uint8Array(capacity * LEAF_BYTES);
    const removals = new Uint8Array(capacity);
    rows.set(this.rows);
    removals.set(this.removals);
    this.rows = rows;
    this.words = new Uint32Array(rows.buffer);
    this.removals = removals;
  }
}

/** A double holds 53 bits exactly: a prefix of the key hash, then an index below CHANGES_MAX. */
const PREFIX_BITS = 29;

/**
 * Returns the indexes of the changes in key hash order. Hashes are uniform, so a numeric sort by a prefix
 * orders almost all of them, several times faster than a comparator. Ties are then compared in full.
 */
export function sortedIndexes({ rows, length }: ChangeList): Uint32Array {
  const ranks = new Float64Array(length);
  for (let index = 0; index < length; index++) {
    const at = index * LEAF_BYTES;
    const high = (byteAt(rows, at) << 8) | byteAt(rows, at + 1);
    const word = (high << 16) | (byteAt(rows, at + 2) << 8) | byteAt(rows, at + 3);
    ranks[index] = (word >>> (32 - PREFIX_BITS)) * CHANGES_MAX + index;
  }
  ranks.sort();
  const prefixes = new Uint32Array(length);
  const indexes = new Uint32Array(length);
  for (let i = 0; i < length; i++) {
    const rank = ranks[i] ?? 0;
    const prefix = Math.floor(rank / CHANGES_MAX);
    prefixes[i] = prefix;
    indexes[i] = rank - prefix * CHANGES_MAX;
  }
  sortTies(rows, indexes, prefixes);
  return indexes;
}

/** The index of the change that has the key hash of change `index` of `other`. `sorted` is from `sortedIndexes`. */
export function findSameKey(
  { rows }: ChangeList,
  sorted: Uint32Array,
  other: ChangeList,
  index: number,
): number | undefined {
  for (let from = 0, end = sorted.length; from < end;) {
    const middle = (from + end) >>> 1;
    const candidate = sorted[middle] ?? 0;
    let order = 0;
    for (let i = 0; order === 0 && i < DIGEST_BYTES; i++) {
      order = byteAt(rows, candidate * LEAF_BYTES + i) - byteAt(other.rows, index * LEAF_BYTES + i);
    }
    if (order === 0) return candidate;
    if (order < 0) from = middle + 1;
    else end = middle;
  }
  return undefined;
}

export function keyAt(rows: Uint8Array, index: number): Uint8Array {
  return rows.subarray(index * LEAF_BYTES, index * LEAF_BYTES + DIGEST_BYTES);
}

function sortTies(rows: Uint8Array, indexes: Uint32Array, prefixes: Uint32Array): void {
  for (let from = 0; from < indexes.length;) {
    let end = from + 1;
    while (end < indexes.length && prefixes[end] === prefixes[from]) end++;
    if (end - from > 1) {
      const tied = Array.from(indexes.subarray(from, end), (index) => ({ index, key: keyAt(rows, index) }));
      tied.sort((a, b) => compareBytes(a.key, b.key));
      tied.forEach(({ index, key }, i) => {
        const before = tied[i - 1];
        assert(
          before === undefined || compareBytes(before.key, key) < 0,
          "an update must not contain a key twice",
        );
        indexes[from + i] = index;
      });
    }
    from = end;
  }
}
