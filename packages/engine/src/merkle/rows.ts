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
/** The reference to a node whose page is not loaded. */
export const ON_DISK = 0x3fff_ffff;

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

export function wordsFor(bytes: number): number {
  return (bytes + BYTES_PER_WORD - 1) >> 2;
}

export class Rows {
  /** `allocate` can replace these three arrays. */
  words = new Uint32Array(0);
  /** A byte view of `words`. */
  bytes = new Uint8Array(0);
  refs = new Int32Array(0);

  protected rowBytes: number = BYTES_PER_ROW + 2 * BYTES_PER_WORD;
  #free = new Int32Array(0);
  #freeCount = 0;
  /** The first row that has never been allocated. */
  #end = 0;

  /** The memory of the rows in use. */
  get usedBytes(): number {
    return (this.#end - this.#freeCount) * this.rowBytes;
  }

  /** The memory used by every row that was ever allocated. */
  get memoryBytes(): number {
    return this.#end * this.rowBytes;
  }

  allocate(): number {
    if (this.#freeCount > 0) return this.#free[--this.#freeCount] ?? 0;
    // Growing copies everything, so the capacity doubles. Untouched capacity costs only address space.
    if (this.#end === this.#free.length) this.resize(Math.max(INITIAL_ROWS, 2 * this.#end));
    return this.#end++;
  }

  release(row: number): void {
    this.#free[this.#freeCount++] = row;
  }

  protected resize(rows: number): void {
    const memory = new ArrayBuffer(ALIGNMENT_BYTES + rows * BYTES_PER_ROW);
    this.words = filledFrom(this.words, new Uint32Array(memory, ALIGNMENT_BYTES));
    this.bytes = new Uint8Array(memory, ALIGNMENT_BYTES);
    this.refs = filledFrom(this.refs, new Int32Array(2 * rows));
    this.#free = new Int32Array(rows);
  }
}

export class Nodes extends Rows {
  /** T-15: for each slot at which an unchanged page starts, the page's address. Zero for any other slot. */
  addresses = new Float64Array(0);
  /** 1 for each slot that was used since eviction last passed it. */
  isUsed = new Uint8Array(0);

  constructor() {
    super();
    this.rowBytes += 2 * (this.addresses.BYTES_PER_ELEMENT + this.isUsed.BYTES_PER_ELEMENT);
    this.allocate();
  }

  override release(row: number): void {
    this.addresses[2 * row] = 0;
    this.addresses[2 * row + 1] = 0;
    super.release(row);
  }

  protected override resize(rows: number): void {
    super.resize(rows);
    this.addresses = filledFrom(this.addresses, new Float64Array(2 * rows));
    this.isUsed = filledFrom(this.isUsed, new Uint8Array(2 * rows));
  }
}

function filledFrom<T extends { set(values: ArrayLike<number>): void }>(
  values: ArrayLike<number>,
  array: T,
): T {
  array.set(values);
  return array;
}

export function equalDigests(a: Uint32Array, aWord: number, b: Uint32Array, bWord: number): boolean {
  for (let i = 0; i < WORDS_PER_DIGEST; i++) if (a[aWord + i] !== b[bWord + i]) return false;
  return true;
}

export function copyRow(to: Uint32Array, toWord: number, from: Uint32Array, fromWord: number): void {
  copyDigest(to, toWord, from, fromWord);
  copyDigest(to, toWord + WORDS_PER_DIGEST, from, fromWord + WORDS_PER_DIGEST);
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
