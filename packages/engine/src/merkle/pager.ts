/**
 * T-15, T-16: decides which pages are in memory, and reclaims the space of replaced pages. Both tasks move a cursor
 * through the key hashes, so neither needs a table of pages.
 */
import { type Hasher, integer, tuple, type ValueOf } from "@touchmark/core";
import type { Leaves } from "./leaves.ts";
import { hasLinks, type LeafLocation, PageCodec, searchPages } from "./page-codec.ts";
import type { Paging } from "./page-store.ts";
import { type Nodes, ON_DISK, ROOT_SLOT } from "./rows.ts";

/** A cursor is the first 30 bits of a key hash. It never stops inside a deeper subtree, whose width is 0. */
const CURSOR_RANGE = 1 << 30;
/** One eviction frees this share of the cache, but no more than these bytes, so that its pause is short. */
const EVICTED_SHARE = 1 / 8;
const EVICTED_BYTES_MAX = 8 * 1024 * 1024;
/** The rest of the current lap, one lap that clears every mark, and one that evicts. */
const EVICTION_LAPS_MAX = 3;
/** Compaction visits this many pages for each page that an update replaces. A higher rate needs less disk. */
const COMPACTION_RATE = 0.5;
/** Only a save compacts. One is forced when a visit is due for every this many bytes of the cache. */
const CACHE_BYTES_PER_DUE_VISIT = 4_096;
/** A page is cold once the store has grown by this share of the cache's size since the page was written. */
const COLD_AFTER_SHARE = 1 / 8;
/**
 * One in this many searches that start at a page with links loads that page. Loading and evicting it costs several
 * times as much as searching it, so only the pages that are needed often should enter the cache.
 */
const SEARCHES_PER_LOAD = 16;

const address = integer(1, Number.MAX_SAFE_INTEGER);

export const savedPages = tuple({
  root: address,
  /** The tree has no page before this address. */
  oldest: address,
  /** Where the current compaction pass began to write. No page behind its cursor is older. */
  passStart: address,
  cursor: integer(0, CURSOR_RANGE),
});
type SavedPages = ValueOf<typeof savedPages>;

export class Pager {
  readonly #nodes: Nodes;
  readonly #leaves: Leaves;
  readonly #paging: Paging;
  readonly #codec: PageCodec;
  #oldest: number;
  #passStart: number;
  #compactionCursor = 0;
  /** The number of pages that compaction has yet to visit. */
  #compactionDue = 0;
  #evictionCursor = 0;
  #hasBeenFull = false;
  #searches = 0;
  /** The slots of the cold pages of leaves that `modify` has loaded. */
  readonly #cold: number[] = [];

  constructor(hasher: Hasher, nodes: Nodes, leaves: Leaves, paging: Paging) {
    this.#nodes = nodes;
    this.#leaves = leaves;
    this.#paging = paging;
    this.#codec = new PageCodec(hasher, nodes, leaves, paging.pages);
    this.#oldest = paging.pages.end;
    this.#passStart = paging.pages.end;
  }

  get oldest(): number {
    return this.#oldest;
  }

  /** Loads the root page. Returns false if it is missing or does not match the root's digest. */
  open({ root, oldest, passStart, cursor }: SavedPages): boolean {
    this.#oldest = oldest;
    this.#passStart = passStart;
    this.#compactionCursor = cursor;
    this.#nodes.addresses[ROOT_SLOT] = root;

    const page = this.#paging.pages.read(root);
    if (page === undefined) return false;
    this.#codec.load(ROOT_SLOT, page);
    return this.#codec.verify() === undefined;
  }

  /** Loads the slot's page if necessary. This can replace the arrays of the rows. */
  use(slot: number): void {
    if (this.#nodes.refs[slot] === ON_DISK) this.#load(slot, this.#read(slot));
    this.#nodes.isUsed[slot] = 1;
  }

  /**
   * Finds the end of a key's path below a slot, without loading pages. Only their checksums are verified, which is
   * enough to confirm an entry. Returns undefined if the slot is loaded, and until the cache has been full.
   */
  search(slot: number, depth: number, keyHash: Uint8Array): LeafLocation | undefined {
    if (!this.#hasBeenFull || this.#nodes.refs[slot] !== ON_DISK) return undefined;
    const page = this.#read(slot);
    if (!hasLinks(page) || ++this.#searches % SEARCHES_PER_LOAD !== 0) {
      return searchPages(page, depth, keyHash, this.#readAt);
    }
    this.#load(slot, page);
    return undefined;
  }

  /** Like `use`, for the slots in this range of `slots`, which are about to change. */
  modify(slots: Int32Array, from: number, end: number): void {
    const nodes = this.#nodes;
    for (let at = from; at < end; at++) {
      const slot = slots[at] ?? 0;
      if (nodes.refs[slot] !== ON_DISK) continue;
      const page = this.#read(slot);
      if (this.#hasBeenFull && !hasLinks(page) && this.#isCold(slot)) this.#cold.push(slot);
      this.#codec.load(slot, page);
    }
    this.#verify();
    for (let at = from; at < end; at++) {
      const slot = slots[at] ?? 0;
      if (nodes.addresses[slot] !== 0) this.#compactionDue += COMPACTION_RATE;
      nodes.addresses[slot] = 0;
    }
  }

  /**
   * Writes and unloads the cold pages, which would displace pages that are needed more often. Call it when their
   * digests are up to date, and before any row is allocated again.
   */
  releaseCold(): void {
    for (const slot of this.#cold.splice(0)) this.#codec.writeBack(slot);
  }

  /** Writes every changed page. */
  save(): SavedPages {
    if (this.#compactionDue > 0) this.#compact(ROOT_SLOT, 0, CURSOR_RANGE);
    const { addresses } = this.#nodes;
    if (addresses[ROOT_SLOT] === 0) this.#codec.store(ROOT_SLOT);

    if (this.#compactionCursor === CURSOR_RANGE) {
      this.#oldest = this.#passStart;
      this.#passStart = this.#paging.pages.end;
      this.#compactionCursor = 0;
      this.#compactionDue = 0;
    }

    const root = addresses[ROOT_SLOT] ?? 0;
    return { root, oldest: this.#oldest, passStart: this.#passStart, cursor: this.#compactionCursor };
  }

  /** Evicts pages if the cache is full. Call it only between operations, because it frees rows. */
  trim(): void {
    const { cacheBytes } = this.#paging;
    if (this.#compactionDue * CACHE_BYTES_PER_DUE_VISIT > cacheBytes) this.save();
    if (this.#usedBytes <= cacheBytes) return;
    this.#hasBeenFull = true;
    const target = cacheBytes - Math.min(cacheBytes * EVICTED_SHARE, EVICTED_BYTES_MAX);
    // Unchanged pages go first, because a changed page can be evicted only after all of them are written.
    this.#evictDownTo(target);
    if (this.#usedBytes <= target) return;
    this.save();
    this.#evictDownTo(target);
  }

  #isCold(slot: number): boolean {
    const { pages, cacheBytes } = this.#paging;
    return pages.end - (this.#nodes.addresses[slot] ?? 0) > cacheBytes * COLD_AFTER_SHARE;
  }

  #evictDownTo(target: number): void {
    for (let lap = 0; lap < EVICTION_LAPS_MAX && this.#usedBytes > target; lap++) {
      this.#evict(ROOT_SLOT, 0, CURSOR_RANGE, target);
      this.#evictionCursor %= CURSOR_RANGE;
    }
  }

  get #usedBytes(): number {
    return this.#nodes.usedBytes + this.#leaves.usedBytes;
  }

  #read(slot: number): Uint32Array {
    return this.#readAt(this.#nodes.addresses[slot] ?? 0);
  }

  readonly #readAt = (at: number): Uint32Array => {
    const { pages } = this.#paging;
    const page = pages.read(at);
    if (page === undefined) throw pages.damaged("page", `tree page ${at} is missing or fails its checksum`);
    return page;
  };

  #load(slot: number, page: Uint32Array): void {
    this.#codec.load(slot, page);
    this.#verify();
  }

  #verify(): void {
    const invalid = this.#codec.verify();
    if (invalid === undefined) return;
    const detail = `tree page ${this.#nodes.addresses[invalid]} does not match the state root`;
    throw this.#paging.pages.damaged("page", detail);
  }

  /** The clock algorithm: unloads the pages that were not used since the previous lap. Returns true to stop. */
  #evict(slot: number, start: number, width: number, target: number): boolean {
    if (width > 0 && start + width <= this.#evictionCursor) return false;
    const { refs, addresses, isUsed } = this.#nodes;
    const row = refs[slot] ?? 0;
    const isLoaded = row > 0 && row !== ON_DISK;
    const isEvicted = isLoaded && slot !== ROOT_SLOT && addresses[slot] !== 0 && isUsed[slot] === 0;
    if (isEvicted) this.#codec.unload(slot);
    else if (isLoaded) {
      const half = width >> 1;
      if (this.#evict(2 * row, start, half, target)) return true;
      if (this.#evict(2 * row + 1, start + half, half, target)) return true;
      isUsed[slot] = 0;
    }
    this.#evictionCursor = start + width;
    return isEvicted && this.#usedBytes <= target;
  }

  /** Moves the pages that are older than the current pass. Returns whether the parent's page must be rewritten. */
  #compact(slot: number, start: number, width: number): boolean {
    const end = start + width;
    if (width > 0 && (end <= this.#compactionCursor || this.#compactionDue <= 0)) return false;

    const nodes = this.#nodes;
    const current = nodes.addresses[slot] ?? 0;
    let isMoved = current !== 0 && current < this.#passStart;
    if (nodes.refs[slot] === ON_DISK) {
      const page = this.#read(slot);
      if (hasLinks(page)) this.#load(slot, page);
      else if (isMoved) nodes.addresses[slot] = this.#paging.pages.append(page);
    }

    const row = nodes.refs[slot] ?? 0;
    const hasChildren = row > 0 && row !== ON_DISK;
    if (hasChildren) {
      const half = width >> 1;
      if (this.#compact(2 * row, start, half)) isMoved = true;
      if (this.#compact(2 * row + 1, start + half, half)) isMoved = true;
    }

    if (isMoved && row !== ON_DISK) nodes.addresses[slot] = 0;
    if (!hasChildren || width === 1) this.#compactionCursor = end;
    if (current !== 0 && end <= this.#compactionCursor) this.#compactionDue--;
    return isMoved;
  }
}
