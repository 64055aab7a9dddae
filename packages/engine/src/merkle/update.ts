import type { Hasher } from "@touchmark/core";
import { ChangeList, NO_KEY } from "./changes.ts";
import { bitAt, KIND_BIT, NOT_KIND_BIT } from "./digest.ts";
import type { Leaves } from "./leaves.ts";
import type { Pager } from "./pager.ts";
import { PairBatch } from "./pair-batch.ts";
import {
  BYTES_PER_ROW,
  clearDigest,
  copyDigest,
  equalDigests,
  type Nodes,
  ROOT_SLOT,
  toLeafRef,
  toLeafRow,
  WORDS_PER_DIGEST,
  WORDS_PER_ROW,
} from "./rows.ts";

/** Sorted changes are applied in groups ("runs") of this many, so that their data stays in the CPU cache. */
const RUN_LENGTH = 256;

/** Applies changes level by level: it descends to the leaves, and then hashes each level in bulk on the way up. */
export class Updater {
  /** Prefetched values are written here so that the compiler cannot optimise the loads away. */
  prefetchSink = 0;
  /** The number of leaves, including those that are not loaded. */
  size = 0;

  readonly #nodes: Nodes;
  readonly #leaves: Leaves;
  readonly #pager: Pager | undefined;
  readonly #batch: PairBatch;
  readonly #visits = new VisitList();
  /** T-6: the inverse of the current update, and of the previous one. */
  #inverse = new ChangeList();
  #previousInverse = new ChangeList();

  /** The current run in key hash order: leaf preimages, keys, removal flags and leaf digests. */
  readonly #leafWords = new Uint32Array(RUN_LENGTH * WORDS_PER_ROW);
  readonly #leafBytes = new Uint8Array(this.#leafWords.buffer);
  readonly #keys: Uint8Array[] = [];
  readonly #removals = new Uint8Array(RUN_LENGTH);
  readonly #digests = new Uint32Array(RUN_LENGTH * WORDS_PER_DIGEST);
  readonly #digestBytes = new Uint8Array(this.#digests.buffer);

  constructor(hasher: Hasher, nodes: Nodes, leaves: Leaves, pager: Pager | undefined) {
    this.#pager = pager;
    this.#nodes = nodes;
    this.#leaves = leaves;
    this.#batch = new PairBatch(hasher);
  }

  /** T-4: applies the changes at `indexes`, which must be in key hash order. Returns the inverse (T-6). */
  apply(changes: ChangeList, indexes: Uint32Array): ChangeList {
    // Swap buffers, because `changes` may be the inverse that the previous call returned.
    [this.#inverse, this.#previousInverse] = [this.#previousInverse, this.#inverse];
    this.#inverse.clear();
    for (let from = 0; from < indexes.length; from += RUN_LENGTH) {
      this.#pager?.trim();
      this.#run(changes, indexes.subarray(from, from + RUN_LENGTH));
      this.#pager?.releaseCold();
    }
    return this.#inverse;
  }

  #run(changes: ChangeList, indexes: Uint32Array): void {
    this.#loadRun(changes, indexes);
    const visits = this.#visits;
    const levels: number[] = [];
    visits.clear();
    let from = 0;
    visits.push(ROOT_SLOT, 0, indexes.length, this.#nodes.refs);
    while (from < visits.count) {
      const end = visits.count;
      levels.push(from);
      this.#descend(from, end, levels.length - 1);
      from = end;
    }
    for (let level = levels.length - 1; level >= 0; level--) {
      this.#ascend(levels[level] ?? 0, levels[level + 1] ?? visits.count);
    }
  }

  /** Copies the run's changes and hashes its new leaves in bulk. */
  #loadRun(changes: ChangeList, indexes: Uint32Array): void {
    const rows = changes.words;
    let mixed = 0;
    for (const index of indexes) mixed ^= rows[index * WORDS_PER_ROW] ?? 0;
    this.prefetchSink = mixed;
    for (let i = 0; i < indexes.length; i++) {
      const index = indexes[i] ?? 0;
      const from = index * WORDS_PER_ROW;
      const at = i * WORDS_PER_ROW;
      copyDigest(this.#leafWords, at, rows, from);
      this.#keys[i] = changes.keys[index] ?? NO_KEY;
      const isRemoval = changes.removals[index] === 1;
      this.#removals[i] = isRemoval ? 1 : 0;
      if (isRemoval) continue;
      copyDigest(this.#leafWords, at + WORDS_PER_DIGEST, rows, from + WORDS_PER_DIGEST);
      this.#flushLeavesIf(this.#batch.add(this.#leafWords, at, i * WORDS_PER_DIGEST));
    }
    this.#flushLeavesIf(true);
  }

  #flushLeavesIf(shouldFlush: boolean): void {
    if (shouldFlush) this.#batch.flush(this.#digests, this.#digestBytes, NOT_KIND_BIT, KIND_BIT);
  }

  #descend(from: number, end: number, depth: number): void {
    const visits = this.#visits;
    const nodes = this.#nodes;
    visits.reserve(2 * (end - from));
    const { slots, starts, ends, oldRefs } = visits;
    this.#modifyPages(from, end);
    this.#prefetch(from, end);
    for (let at = from; at < end; at++) {
      const slot = slots[at] ?? 0;
      const start = starts[at] ?? 0;
      const stop = ends[at] ?? 0;
      let row = oldRefs[at] ?? 0;
      if (row <= 0) {
        if (stop - start === 1 && this.#applyAtSlot(slot, row, start)) continue;
        row = this.#putNode(slot, row, depth);
      }
      const middle = this.#split(start, stop, depth);
      if (start < middle) visits.push(2 * row, start, middle, nodes.refs);
      if (middle < stop) visits.push(2 * row + 1, middle, stop, nodes.refs);
    }
  }

  /** T-15: loads the pages that start at this level, and marks them as changed. */
  #modifyPages(from: number, end: number): void {
    if (this.#pager === undefined) return;
    const { slots, oldRefs } = this.#visits;
    this.#pager.modify(slots, from, end);
    const { refs } = this.#nodes;
    for (let at = from; at < end; at++) oldRefs[at] = refs[slots[at] ?? 0] ?? 0;
  }

  /**
   * Pulls a level's rows into the CPU cache. In this tight loop the CPU runs about ten memory loads at once,
   * compared with three in the loop of `#descend`.
   */
  #prefetch(from: number, end: number): void {
    const { refs, words } = this.#nodes;
    const { oldRefs } = this.#visits;
    const leaves = this.#leaves.words;
    let mixed = 0;
    for (let at = from; at < end; at++) {
      const ref = oldRefs[at] ?? 0;
      if (ref > 0) mixed ^= (refs[2 * ref] ?? 0) ^ (words[ref * WORDS_PER_ROW] ?? 0);
      else if (ref < 0) mixed ^= leaves[toLeafRow(ref) * WORDS_PER_ROW] ?? 0;
    }
    this.prefetchSink = mixed;
  }

  /** Applies one change to an empty slot or a leaf. Returns false if another key is there. */
  #applyAtSlot(slot: number, ref: number, change: number): boolean {
    const isRemoval = this.#removals[change] === 1;
    const isOther = ref < 0 && !this.#isKeyOf(toLeafRow(ref), change);
    if (isOther && !isRemoval) return false;
    if (isOther || (isRemoval && ref === 0)) return true;

    const { refs, words } = this.#nodes;
    const leaves = this.#leaves;
    const key = change * WORDS_PER_ROW;
    const value = toLeafRow(ref) * WORDS_PER_ROW + WORDS_PER_DIGEST;
    const oldWords = ref === 0 ? undefined : leaves.words;
    this.#inverse.add(this.#keys[change] ?? NO_KEY, this.#leafWords, key, oldWords, value);

    const at = slot * WORDS_PER_DIGEST;
    if (isRemoval) {
      refs[slot] = 0;
      clearDigest(words, at);
      leaves.release(toLeafRow(ref));
      this.size--;
      return true;
    }

    if (ref === 0) refs[slot] = this.#putLeaf(change);
    else copyDigest(leaves.words, value, this.#leafWords, key + WORDS_PER_DIGEST);
    copyDigest(words, at, this.#digests, change * WORDS_PER_DIGEST);
    return true;
  }

  #isKeyOf(leafRow: number, change: number): boolean {
    return equalDigests(this.#leaves.words, leafRow * WORDS_PER_ROW, this.#leafWords, change * WORDS_PER_ROW);
  }

  #putLeaf(change: number): number {
    this.size++;
    return toLeafRef(this.#leaves.add(this.#leafWords, change * WORDS_PER_ROW, this.#keys[change] ?? NO_KEY));
  }

  /** Inserts a node into an empty slot, or above the leaf in that slot. */
  #putNode(slot: number, ref: number, depth: number): number {
    const row = this.#nodes.allocate();
    const { refs, words } = this.#nodes;
    const at = row * WORDS_PER_ROW;
    clearDigest(words, at);
    clearDigest(words, at + WORDS_PER_DIGEST);
    refs[2 * row] = 0;
    refs[2 * row + 1] = 0;

    if (ref < 0) {
      const below = 2 * row + bitAt(this.#leaves.bytes, depth, toLeafRow(ref) * BYTES_PER_ROW);
      refs[below] = ref;
      copyDigest(words, below * WORDS_PER_DIGEST, words, slot * WORDS_PER_DIGEST);
    }

    refs[slot] = row;
    return row;
  }

  /** The index of the first change in the range that branches right. */
  #split(start: number, end: number, depth: number): number {
    const keys = this.#leafBytes;
    if (bitAt(keys, depth, start * BYTES_PER_ROW) === 1) return start;
    if (end - start === 1) return end;
    if (bitAt(keys, depth, (end - 1) * BYTES_PER_ROW) === 0) return end;
    let left = start;
    let right = end - 1;
    while (right - left > 1) {
      const middle = (left + right) >>> 1;
      if (bitAt(keys, depth, middle * BYTES_PER_ROW) === 0) left = middle;
      else right = middle;
    }
    return right;
  }

  #ascend(from: number, end: number): void {
    const { refs, words, bytes } = this.#nodes;
    const batch = this.#batch;
    const { slots } = this.#visits;
    for (let at = from; at < end; at++) {
      const slot = slots[at] ?? 0;
      const row = refs[slot] ?? 0;
      if (row <= 0) continue;
      if (this.#collapse(slot, row)) continue;
      const isFull = batch.add(words, row * WORDS_PER_ROW, slot * WORDS_PER_DIGEST);
      if (isFull) batch.flush(words, bytes, NOT_KIND_BIT, 0);
    }
    batch.flush(words, bytes, NOT_KIND_BIT, 0);
  }

  /** T-3: removes the node unless it has at least two leaves below it. */
  #collapse(slot: number, row: number): boolean {
    const { refs, words } = this.#nodes;
    const left = refs[2 * row] ?? 0;
    const right = refs[2 * row + 1] ?? 0;
    if (left > 0 || right > 0 || (left < 0 && right < 0)) return false;
    const survivor = left < 0 ? 2 * row : 2 * row + 1;
    refs[slot] = refs[survivor] ?? 0;
    copyDigest(words, slot * WORDS_PER_DIGEST, words, survivor * WORDS_PER_DIGEST);
    this.#nodes.release(row);
    return true;
  }
}

const INITIAL_VISITS = 1_024;

/** The slots that one run visits, level by level, with the range of sorted changes below each slot. */
class VisitList {
  slots = new Int32Array(0);
  /** The half-open range of changes below each slot. */
  starts = new Int32Array(0);
  ends = new Int32Array(0);
  /** Each slot's reference before the update. */
  oldRefs = new Int32Array(0);
  count = 0;

  constructor() {
    this.#resize(INITIAL_VISITS);
  }

  reserve(additional: number): void {
    const required = this.count + additional;
    if (required > this.slots.length) this.#resize(Math.max(required, 2 * this.slots.length));
  }

  push(slot: number, start: number, end: number, refs: Int32Array): void {
    const at = this.count++;
    this.slots[at] = slot;
    this.starts[at] = start;
    this.ends[at] = end;
    this.oldRefs[at] = refs[slot] ?? 0;
  }

  clear(): void {
    this.count = 0;
  }

  #resize(capacity: number): void {
    const { slots, starts, ends, oldRefs, count } = this;
    this.slots = new Int32Array(capacity);
    this.starts = new Int32Array(capacity);
    this.ends = new Int32Array(capacity);
    this.oldRefs = new Int32Array(capacity);
    this.slots.set(slots.subarray(0, count));
    this.starts.set(starts.subarray(0, count));
    this.ends.set(ends.subarray(0, count));
    this.oldRefs.set(oldRefs.subarray(0, count));
  }
}
