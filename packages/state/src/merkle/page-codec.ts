/**
 * T-15: converts between rows and pages. A page is one subtree in pre-order, in 32-bit words, after a word that
 * counts its links. Each item is a node, an empty subtree, a leaf, or a link to another page. Only a link has a
 * digest. Loading computes the others, which verifies the page against the digest in its parent.
 */
import type { Hasher } from "@touchmark/core";
import { KIND_BIT, NOT_KIND_BIT } from "./digest.ts";
import { encodedLeafWords, type Leaves } from "./leaves.ts";
import type { PageStore } from "./page-store.ts";
import { PairBatch } from "./pair-batch.ts";
import {
  clearDigest,
  copyDigest,
  equalDigests,
  type Nodes,
  ON_DISK,
  SPARE_SLOT,
  toLeafRef,
  toLeafRow,
  WORDS_PER_DIGEST,
  WORDS_PER_ROW,
} from "./rows.ts";

/** A subtree with at most this many leaves is one page, however deep it is. */
const PAGE_LEAVES_MAX = 16;
/** Above those subtrees, a new page starts at every multiple of this depth. */
const PAGE_LEVELS = 4;
/** The first word of an item. A lower value is the key length of a leaf. */
const [NODE, EMPTY, LINK] = [0x1_0000, 0x1_0001, 0x1_0002];
/** The tag, two words of address, and the digest. */
const [LINK_DIGEST_AT, LINK_WORDS] = [3, 3 + WORDS_PER_DIGEST];
const WORD_RANGE = 2 ** 32;
/** Holds the unfinished pages of the deepest possible path, with keys of the largest size. */
const BUFFER_WORDS = 256 * 1024;

export function hasLinks(page: Uint32Array): boolean {
  return page[0] !== 0;
}

export class PageCodec {
  readonly #nodes: Nodes;
  readonly #leaves: Leaves;
  readonly #pages: PageStore;
  readonly #batch: PairBatch;
  readonly #buffer = new Uint32Array(BUFFER_WORDS);
  /** The position in the page that is being decoded. */
  #at = 0;
  /** The decoded slots that need a digest, by their height in the page. Leaves have height 0. */
  readonly #unhashed: number[][] = [];

  constructor(hasher: Hasher, nodes: Nodes, leaves: Leaves, pages: PageStore) {
    this.#nodes = nodes;
    this.#leaves = leaves;
    this.#pages = pages;
    this.#batch = new PairBatch(hasher);
  }

  /** Loads the page of a slot. Returns false, and changes nothing, if it does not match the slot's digest. */
  load(slot: number, page: Uint32Array): boolean {
    const nodes = this.#nodes;
    this.#at = 1;
    const height = this.#decode(SPARE_SLOT, page);
    for (let level = 0; level <= height; level++) this.#hash(level);
    const { words, refs } = nodes;
    const isValid = equalDigests(words, SPARE_SLOT * WORDS_PER_DIGEST, words, slot * WORDS_PER_DIGEST);
    if (isValid) refs[slot] = refs[SPARE_SLOT] ?? 0;
    else this.unload(SPARE_SLOT);
    return isValid;
  }

  /** Frees the rows below a slot. */
  unload(slot: number): void {
    const { refs } = this.#nodes;
    const ref = refs[slot] ?? 0;
    refs[slot] = ON_DISK;
    if (ref < 0) this.#leaves.release(toLeafRow(ref));
    if (ref <= 0 || ref === ON_DISK) return;
    this.unload(2 * ref);
    this.unload(2 * ref + 1);
    this.#nodes.release(ref);
  }

  /** Writes a slot's page after the changed pages below it. The buffer is free from word `start` on. */
  store(slot: number, depth = 0, start = 0, isSmall: boolean = this.#isSmall(slot)): void {
    this.#buffer[start] = 0;
    const end = isSmall ? this.#encodeWhole(slot, start + 1) : this.#encodeTop(slot, depth, start, start + 1);
    this.#nodes.addresses[slot] = this.#pages.append(this.#buffer.subarray(start, end));
    this.#nodes.isUsed[slot] = 1;
  }

  /** Returns the height of the slot. */
  #decode(slot: number, page: Uint32Array): number {
    const nodes = this.#nodes;
    const at = this.#at++;
    const tag = page[at] ?? EMPTY;
    let height = 0;
    if (tag < NODE) {
      nodes.refs[slot] = toLeafRef(this.#leaves.decode(page, at));
      this.#at = at + encodedLeafWords(tag);
    } else if (tag === NODE) {
      const row = nodes.allocate();
      nodes.refs[slot] = row;
      height = 1 + Math.max(this.#decode(2 * row, page), this.#decode(2 * row + 1, page));
    } else if (tag === LINK) {
      nodes.refs[slot] = ON_DISK;
      nodes.addresses[slot] = (page[at + 1] ?? 0) * WORD_RANGE + (page[at + 2] ?? 0);
      copyDigest(nodes.words, slot * WORDS_PER_DIGEST, page, at + LINK_DIGEST_AT);
      this.#at = at + LINK_WORDS;
    } else {
      nodes.refs[slot] = 0;
      clearDigest(nodes.words, slot * WORDS_PER_DIGEST);
    }
    if (height === this.#unhashed.length) this.#unhashed.push([]);
    if (tag <= NODE) this.#unhashed[height]?.push(slot);
    return height;
  }

  #hash(height: number): void {
    const { refs, words, bytes } = this.#nodes;
    const slots = this.#unhashed[height] ?? [];
    const rows = height === 0 ? this.#leaves.words : words;
    for (let slot = slots.pop(); slot !== undefined; slot = slots.pop()) {
      const ref = refs[slot] ?? 0;
      const row = ref < 0 ? toLeafRow(ref) : ref;
      const isFull = this.#batch.add(rows, row * WORDS_PER_ROW, slot * WORDS_PER_DIGEST);
      if (isFull || slots.length === 0) this.#batch.flush(words, bytes, NOT_KIND_BIT, ref < 0 ? KIND_BIT : 0);
    }
  }

  #isSmall(slot: number): boolean {
    return this.#roomAfter(slot, PAGE_LEAVES_MAX) >= 0;
  }

  /** Subtracts a subtree's leaves from `room`. Negative if it has more, or if it has an unchanged page. */
  #roomAfter(slot: number, room: number): number {
    if (room < 0 || this.#nodes.addresses[slot] !== 0) return -1;
    const ref = this.#nodes.refs[slot] ?? 0;
    if (ref <= 0) return ref === 0 ? room : room - 1;
    return this.#roomAfter(2 * ref + 1, this.#roomAfter(2 * ref, room));
  }

  /** Encodes a subtree without links, and returns its end. */
  #encodeWhole(slot: number, at: number): number {
    const ref = this.#nodes.refs[slot] ?? 0;
    if (ref < 0) return this.#leaves.encode(toLeafRow(ref), this.#buffer, at);
    this.#buffer[at] = ref === 0 ? EMPTY : NODE;
    return ref === 0 ? at + 1 : this.#encodeWhole(2 * ref + 1, this.#encodeWhole(2 * ref, at + 1));
  }

  /** Encodes the upper levels of a large subtree into the page that begins at `start`, and returns their end. */
  #encodeTop(slot: number, depth: number, start: number, at: number): number {
    const row = this.#nodes.refs[slot] ?? 0;
    this.#buffer[at] = NODE;
    const middle = this.#encodeChild(2 * row, depth + 1, start, at + 1);
    return this.#encodeChild(2 * row + 1, depth + 1, start, middle);
  }

  #encodeChild(slot: number, depth: number, start: number, at: number): number {
    const { refs, addresses, words } = this.#nodes;
    const buffer = this.#buffer;
    if ((refs[slot] ?? 0) <= 0) return this.#encodeWhole(slot, at);
    if (addresses[slot] === 0) {
      const isSmall = this.#isSmall(slot);
      if (!isSmall && depth % PAGE_LEVELS !== 0) return this.#encodeTop(slot, depth, start, at);
      this.store(slot, depth, at, isSmall);
    }
    const address = addresses[slot] ?? 0;
    buffer[start] = (buffer[start] ?? 0) + 1;
    buffer[at] = LINK;
    buffer[at + 1] = address / WORD_RANGE;
    buffer[at + 2] = address >>> 0;
    copyDigest(buffer, at + LINK_DIGEST_AT, words, slot * WORDS_PER_DIGEST);
    return at + LINK_WORDS;
  }
}
