/**
 * T-15: converts between rows and pages. A page is one subtree in pre-order, in 32-bit words, after a word that
 * counts its links. Each item is a node, an empty subtree, a leaf, or a link to another page. Only a link has a
 * digest. Loading computes the others, which verifies the page against the digest in its parent.
 */
import type { Hasher } from "@touchmark/core";
import { bitAt, KIND_BIT, NOT_KIND_BIT } from "./digest.ts";
import { encodedLeafWords, HASHES_AT, type Leaves } from "./leaves.ts";
import type { PageStore } from "./page-store.ts";
import { PairBatch } from "./pair-batch.ts";
import {
  clearDigest,
  copyDigest,
  equalDigests,
  type Nodes,
  ON_DISK,
  toLeafRef,
  toLeafRow,
  WORDS_PER_DIGEST,
  WORDS_PER_ROW,
} from "./rows.ts";

/** A subtree with at most this many leaves is one page, however deep it is. */
const PAGE_LEAVES_MAX = 16;
/** Above those subtrees, a new page starts at every multiple of this depth. */
const PAGE_LEVELS = 4;
/** A page with this many links and leaves or fewer would not be worth its read, and stays in its parent. */
const MERGED_ITEMS_MAX = 4;
/** The first word of an item. A lower value is the key length of a leaf. */
const NODE = 0x1_0000;
const EMPTY = 0x1_0001;
const LINK = 0x1_0002;
/** The tag, two words of address, and the digest. */
const LINK_DIGEST_AT = 3;
const LINK_WORDS = 3 + WORDS_PER_DIGEST;
const WORD_RANGE = 0x1_0000_0000;
/** Holds the unfinished pages of the deepest possible path, with keys of the largest size. */
const BUFFER_WORDS = 1024 * 1024;

export function hasLinks(page: Uint32Array): boolean {
  return page[0] !== 0;
}

function itemWords(tag: number): number {
  if (tag < NODE) return encodedLeafWords(tag);
  return tag === LINK ? LINK_WORDS : 1;
}

function linkAt(page: Uint32Array, at: number): number {
  return (page[at + 1] ?? 0) * WORD_RANGE + (page[at + 2] ?? 0);
}

/** The word at which the hashes of a leaf start. It is negative for an empty subtree. */
export interface LeafLocation {
  readonly words: Uint32Array;
  readonly at: number;
}

/** Follows a key's path from a page that starts at this depth, through the pages that it links to. */
export function searchPages(
  page: Uint32Array,
  firstDepth: number,
  keyHash: Uint8Array,
  read: (address: number) => Uint32Array,
): LeafLocation {
  let words = page;
  let at = 1;
  for (let depth = firstDepth; ; depth++) {
    const tag = words[at] ?? EMPTY;
    if (tag !== NODE) return { words, at: tag < NODE ? at + HASHES_AT : -1 };
    at = bitAt(keyHash, depth) === 0 ? at + 1 : subtreeEnd(words, at + 1);
    if (words[at] === LINK) {
      words = read(linkAt(words, at));
      at = 1;
    }
  }
}

function subtreeEnd(page: Uint32Array, start: number): number {
  let at = start;
  for (let open = 1; open > 0; at += itemWords(page[at] ?? EMPTY)) open += page[at] === NODE ? 1 : -1;
  return at;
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
  /** A page is decoded below a spare slot until it is verified. */
  readonly #unverified: { readonly slot: number; readonly spare: number }[] = [];

  constructor(hasher: Hasher, nodes: Nodes, leaves: Leaves, pages: PageStore) {
    this.#nodes = nodes;
    this.#leaves = leaves;
    this.#pages = pages;
    this.#batch = new PairBatch(hasher);
  }

  /** Decodes the page of a slot. The slot gets it with the next `verify`, which hashes many pages at once. */
  load(slot: number, page: Uint32Array): void {
    const spare = 2 * this.#nodes.allocate();
    this.#at = 1;
    this.#decode(spare, page);
    this.#unverified.push({ slot, spare });
  }

  /** Discards each loaded page that does not match the digest of its slot, and returns one such slot. */
  verify(): number | undefined {
    if (this.#unverified.length === 0) return undefined;
    for (let height = 0; height < this.#unhashed.length; height++) this.#hash(height);
    const { words, refs } = this.#nodes;
    let invalid: number | undefined;
    for (const { slot, spare } of this.#unverified.splice(0)) {
      if (equalDigests(words, spare * WORDS_PER_DIGEST, words, slot * WORDS_PER_DIGEST)) {
        refs[slot] = refs[spare] ?? 0;
      } else {
        this.unload(spare);
        invalid = slot;
      }
      this.#nodes.release(spare / 2);
    }
    return invalid;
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

  /** Writes and unloads a changed page of leaves, unless it has split or collapsed. */
  writeBack(slot: number): void {
    if ((this.#nodes.refs[slot] ?? 0) <= 0 || !this.#isSmall(slot)) return;
    this.store(slot, 0, 0, true);
    this.unload(slot);
  }

  /** Returns the height of the slot. */
  #decode(slot: number, page: Uint32Array): number {
    const nodes = this.#nodes;
    const at = this.#at;
    const tag = page[at] ?? EMPTY;
    this.#at += itemWords(tag);

    let height = 0;
    if (tag < NODE) {
      nodes.refs[slot] = toLeafRef(this.#leaves.decode(page, at));
    } else if (tag === NODE) {
      const row = nodes.allocate();
      nodes.refs[slot] = row;
      height = 1 + Math.max(this.#decode(2 * row, page), this.#decode(2 * row + 1, page));
    } else if (tag === LINK) {
      nodes.refs[slot] = ON_DISK;
      nodes.addresses[slot] = linkAt(page, at);
      copyDigest(nodes.words, slot * WORDS_PER_DIGEST, page, at + LINK_DIGEST_AT);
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

  /** Like `#roomAfter`, but counts the links and leaves that a page at this slot would have. */
  #itemsLeft(slot: number, room: number): number {
    const ref = this.#nodes.refs[slot] ?? 0;
    if (room < 0 || ref === 0) return room;
    if (this.#nodes.addresses[slot] !== 0 || this.#isSmall(slot)) return room - 1;
    return this.#itemsLeft(2 * ref + 1, this.#itemsLeft(2 * ref, room));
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
      const startsPage =
        isSmall || (depth % PAGE_LEVELS === 0 && this.#itemsLeft(slot, MERGED_ITEMS_MAX) < 0);
      if (!startsPage) return this.#encodeTop(slot, depth, start, at);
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
