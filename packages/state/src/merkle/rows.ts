import { assert, must } from "@touchmark/core";

/**
 * The tree's memory layout. Each leaf and node is a 64-byte row that holds the input to its hash: the key
 * hash and value hash of a leaf, or the two child digests of a node. A node can therefore be hashed, and a
 * sibling read, without visiting the children.
 *
 * A node row has two slots, one per child. A slot's digest starts at `words[slot * 8]`, and `refs[slot]`
 * refers to the child: 0 for an empty subtree, a positive row number for a node, and a negative number for a
 * leaf (see `toLeafRow`). The left slot of row 0 holds the root.
 */
export const WORDS_PER_DIGEST = 8;
export const WORDS_PER_ROW = 2 * WORDS_PER_DIGEST;
export const ROOT_SLOT = 0;

export const BYTES_PER_WORD = 4;
export const BYTES_PER_ROW: number = WORDS_PER_ROW * BYTES_PER_WORD;
const INITIAL_ROWS = 256;
/**
 * Large allocations start 16 bytes after a page boundary. Skipping 48 more aligns each row with a cache line,
 * which makes updates about 10% faster. Correctness does not depend on it.
 */
const ALIGNMENT_BYTES = 48;

/** Converts between a leaf's row number and its negative reference. */
export function toLeafRef(row: number): number {
  return -1 - row;
}

export function toLeafRow(ref: number): number {
  return -1 - ref;
}

export class Rows {
  /** Growth replaces these three arrays. Call `reserve` before keeping a reference to one. */
  words = new Uint32Array(0);
  /** A byte view of `words`. */
  bytes = new Uint8Array(0);
  refs = new Int32Array(0);

  readonly #refsPerRow: 0 | 2;
  readonly #free: number[] = [];
  /** The first row that has never been allocated. */
  #end: number;
  #capacity = 0;

  constructor(kind: "leaves" | "nodes") {
    this.#refsPerRow = kind === "nodes" ? 2 : 0;
    this.#end = kind === "nodes" ? 1 : 0;
    this.#resize(INITIAL_ROWS);
  }

  /** The number of rows in use, including node row 0. */
  get used(): number {
    return this.#end - this.#free.length;
  }

  /** The memory used by every row that was ever allocated. */
  get memoryBytes(): number {
    return this.#end * (BYTES_PER_ROW + this.#refsPerRow * BYTES_PER_WORD);
  }

  /** Ensures that this many rows can be allocated without replacing the arrays. */
  reserve(rows: number): void {
    const required = this.#end + Math.max(0, rows - this.#free.length);
    // Growing copies everything, so the capacity doubles. Untouched capacity costs only address space.
    if (required > this.#capacity) this.#resize(2 * Math.max(required, this.#capacity));
  }

  allocate(): number {
    const free = this.#free.pop();
    if (free !== undefined) return free;
    assert(this.#end < this.#capacity, "rows must be reserved before they are allocated");
    return this.#end++;
  }

  release(row: number): void {
    this.#free.push(row);
  }

  #resize(rows: number): void {
    const memory = new ArrayBuffer(ALIGNMENT_BYTES + rows * BYTES_PER_ROW);
    const words = new Uint32Array(memory, ALIGNMENT_BYTES, rows * WORDS_PER_ROW);
    words.set(this.words);
    this.words = words;
    this.bytes = new Uint8Array(memory, ALIGNMENT_BYTES);
    if (this.#refsPerRow > 0) {
      const refs = new Int32Array(rows * this.#refsPerRow);
      refs.set(this.refs);
      this.refs = refs;
    }
    this.#capacity = rows;
  }
}

export function refAt(refs: Int32Array, slot: number): number {
  return must(refs[slot], "a slot reference");
}

/** Copies one digest. Both offsets are in words. */
export function copyDigest(to: Uint32Array, toWord: number, from: Uint32Array, fromWord: number): void {
  // Unrolled, because this copy takes a third of the update time and a loop is 50% slower.
  to[toWord] = from[fromWord] ?? 0;
  to[toWord + 1] = from[fromWord + 1] ?? 0;
  to[toWord + 2] = from[fromWord + 2] ?? 0;
  to[toWord + 3] = from[fromWord + 3] ?? 0;
  to[toWord + 4] = from[fromWord + 4] ?? 0;
  to[toWord + 5] = from[fromWord + 5] ?? 0;
  to[toWord + 6] = from[fromWord + 6] ?? 0;
  to[toWord + 7] = from[fromWord + 7] ?? 0;
}

export function clearDigest(words: Uint32Array, at: number): void {
  for (let i = 0; i < WORDS_PER_DIGEST; i++) words[at + i] = 0;
}
