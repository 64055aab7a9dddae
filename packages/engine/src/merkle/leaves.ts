import { copyBytes, DIGEST_BYTES } from "@touchmark/core";
import { type Leaf, toKeyHash, toValueHash } from "./digest.ts";
import { BYTES_PER_ROW, copyRow, Rows, WORDS_PER_ROW, wordsFor } from "./rows.ts";

/** T-15: a leaf also has the key of its entry, so that entries can be listed in key hash order. */
export interface KeyedLeaf extends Leaf {
  readonly key: Uint8Array;
}

/** Where the hashes and the key start in an encoded leaf. Its first word is the key's length in bytes. */
export const HASHES_AT = 1;
const KEY_AT = HASHES_AT + WORDS_PER_ROW;

export function encodedLeafWords(keyBytes: number): number {
  return KEY_AT + wordsFor(keyBytes);
}

/** Encodes the leaf whose hashes are at word `row` of `hashes`. Both views must cover the same memory. */
export function encodeLeaf(to: WordBuffer, at: number, hashes: Uint32Array, row: number, key: Uint8Array) {
  to.words[at] = key.length;
  copyRow(to.words, at + HASHES_AT, hashes, row);
  to.bytes.set(key, (at + KEY_AT) * Uint32Array.BYTES_PER_ELEMENT);
}

/** Returns a view of the key of an encoded leaf, and the word at which its hashes start. */
export function decodeLeaf(words: Uint32Array, at: number) {
  const keyOffset = words.byteOffset + (at + KEY_AT) * Uint32Array.BYTES_PER_ELEMENT;
  return { key: new Uint8Array(words.buffer, keyOffset, words[at]), hashesAt: at + HASHES_AT };
}

export interface WordBuffer {
  readonly words: Uint32Array;
  readonly bytes: Uint8Array;
}

/**
 * The leaves in memory. The two references of a leaf's row are the first row of its key and the key's length.
 * The first reference of a key's row is the row in which the key continues.
 */
export class Leaves extends Rows {
  readonly #keys = new Rows();

  override get usedBytes(): number {
    return super.usedBytes + this.#keys.usedBytes;
  }

  override get memoryBytes(): number {
    return super.memoryBytes + this.#keys.memoryBytes;
  }

  /** Adds the leaf whose hashes are at this word, and returns its row. */
  add(hashes: Uint32Array, at: number, key: Uint8Array): number {
    const row = this.#allocateLeaf(hashes, at, key.length);
    for (let done = 0, part = this.#keyRow(row); done < key.length; done += BYTES_PER_ROW) {
      const bytes = key.length <= BYTES_PER_ROW ? key : key.subarray(done, done + BYTES_PER_ROW);
      this.#keys.bytes.set(bytes, part * BYTES_PER_ROW);
      part = this.#nextKeyRow(part);
    }
    return row;
  }

  /** Adds the leaf that is encoded at this word, and returns its row. */
  decode(page: Uint32Array, at: number): number {
    const length = page[at] ?? 0;
    const row = this.#allocateLeaf(page, at + HASHES_AT, length);
    const { words } = this.#keys;
    for (let i = 0, end = wordsFor(length), part = this.#keyRow(row); i < end; i++) {
      if (i > 0 && i % WORDS_PER_ROW === 0) part = this.#nextKeyRow(part);
      words[part * WORDS_PER_ROW + (i % WORDS_PER_ROW)] = page[at + KEY_AT + i] ?? 0;
    }
    return row;
  }

  /** Encodes a leaf at this word, and returns its end. */
  encode(row: number, page: Uint32Array, at: number): number {
    const length = this.#keyLength(row);
    const { words } = this.#keys;
    page[at] = length;
    copyRow(page, at + HASHES_AT, this.words, row * WORDS_PER_ROW);
    for (let i = 0, end = wordsFor(length), part = this.#keyRow(row); i < end; i++) {
      if (i > 0 && i % WORDS_PER_ROW === 0) part = this.#nextKeyRow(part);
      page[at + KEY_AT + i] = words[part * WORDS_PER_ROW + (i % WORDS_PER_ROW)] ?? 0;
    }
    return at + encodedLeafWords(length);
  }

  hasKeyHash(row: number, keyHash: Uint8Array): boolean {
    const { bytes } = this;
    const at = row * BYTES_PER_ROW;
    for (let i = 0; i < DIGEST_BYTES; i++) if (bytes[at + i] !== keyHash[i]) return false;
    return true;
  }

  hashesOf(row: number): Leaf {
    const at = row * BYTES_PER_ROW;
    return {
      keyHash: toKeyHash(copyBytes(this.bytes, at, at + DIGEST_BYTES)),
      valueHash: toValueHash(copyBytes(this.bytes, at + DIGEST_BYTES, at + BYTES_PER_ROW)),
    };
  }

  keyOf(row: number): Uint8Array {
    const key = new Uint8Array(this.#keyLength(row));
    for (let done = 0, part = this.#keyRow(row); done < key.length; done += BYTES_PER_ROW) {
      const at = part * BYTES_PER_ROW;
      key.set(this.#keys.bytes.subarray(at, at + Math.min(BYTES_PER_ROW, key.length - done)), done);
      part = this.#nextKeyRow(part);
    }
    return key;
  }

  override release(row: number): void {
    for (let left = this.#keyLength(row), part = this.#keyRow(row); left > 0; left -= BYTES_PER_ROW) {
      this.#keys.release(part);
      part = this.#nextKeyRow(part);
    }
    super.release(row);
  }

  #allocateLeaf(hashes: Uint32Array, at: number, keyLength: number): number {
    const row = this.allocate();
    copyRow(this.words, row * WORDS_PER_ROW, hashes, at);
    let first = 0;
    for (let left = keyLength; left > 0; left -= BYTES_PER_ROW) {
      const part = this.#keys.allocate();
      this.#keys.refs[2 * part] = first;
      first = part;
    }
    this.refs[2 * row] = first;
    this.refs[2 * row + 1] = keyLength;
    return row;
  }

  #keyRow(row: number): number {
    return this.refs[2 * row] ?? 0;
  }

  #keyLength(row: number): number {
    return this.refs[2 * row + 1] ?? 0;
  }

  #nextKeyRow(part: number): number {
    return this.#keys.refs[2 * part] ?? 0;
  }
}
