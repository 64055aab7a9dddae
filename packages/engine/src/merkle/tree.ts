/**
 * The sparse Merkle tree over the hashes of state entries. Its root depends only on the set of leaves (T-3, T-4).
 * With a page store, only the pages in the cache are in memory (T-15).
 */
import {
  assert,
  copyBytes,
  DIGEST_BYTES,
  type Digest,
  equalBytes,
  type Hasher,
  integer,
  must,
  tuple,
  type ValueOf,
} from "@touchmark/core";
import { type ChangeList, findSameKey, keyAt, sortedIndexes } from "./changes.ts";
import { chunkEnd, FIRST_KEY_HASH } from "./chunk.ts";
import {
  bitAt,
  type KeyHash,
  type StateRoot,
  stateRootSchema,
  toStateRoot,
  type ValueHash,
} from "./digest.ts";
import { type KeyedLeaf, Leaves } from "./leaves.ts";
import type { Paging } from "./page-store.ts";
import { Pager, savedPages } from "./pager.ts";
import { type PathProof, toPath } from "./proof.ts";
import {
  equalDigests,
  Nodes,
  ON_DISK,
  ROOT_SLOT,
  toLeafRow,
  WORDS_PER_DIGEST,
  WORDS_PER_ROW,
} from "./rows.ts";
import { Updater } from "./update.ts";

/** `leaves` loads this many at a time. */
const LISTED_LEAVES = 1_024;

/** Everything needed to open a tree from its pages. */
export const savedTree = tuple({
  root: stateRootSchema,
  size: integer(0, Number.MAX_SAFE_INTEGER),
  pages: savedPages,
});
export type SavedTree = ValueOf<typeof savedTree>;

export interface Subtree {
  readonly depth: number;
  /** The sibling digests on its path, from the root down. */
  readonly siblings: readonly Uint8Array[];
  /** In key hash order. */
  readonly leaves: readonly KeyedLeaf[];
  /** The first key hash after its range. Undefined if the range extends to the end. */
  readonly next: Uint8Array | undefined;
}

/** `at` is the word at which the hashes of the leaf on the key's path start. It is negative if there is none. */
function isUnchangedBy(
  { words, removals }: ChangeList,
  index: number,
  leaves: Uint32Array,
  at: number,
): boolean {
  const row = index * WORDS_PER_ROW;
  const isPresent = at >= 0 && equalDigests(leaves, at, words, row);
  if (removals[index] === 1) return !isPresent;
  return isPresent && equalDigests(leaves, at + WORDS_PER_DIGEST, words, row + WORDS_PER_DIGEST);
}

export class StateTree {
  readonly #nodes = new Nodes();
  readonly #leaves = new Leaves();
  readonly #pager: Pager | undefined;
  readonly #updater: Updater;
  /** T-6: the changes that undo the last update, if it can still be undone. */
  #inverse: ChangeList | undefined;
  /** Counts updates, to detect modification during iteration. */
  #version = 0;
  /** An update that fails halfway leaves rows that must be neither read nor saved. */
  #failure: { readonly error: unknown } | undefined;

  constructor(hasher: Hasher, paging?: Paging) {
    this.#pager = paging && new Pager(hasher, this.#nodes, this.#leaves, paging);
    this.#updater = new Updater(hasher, this.#nodes, this.#leaves, this.#pager);
  }

  /** T-5: builds a tree in memory, from leaves in any order. */
  static fromLeaves(hasher: Hasher, leaves: ChangeList): StateTree {
    assert(!leaves.removals.subarray(0, leaves.length).includes(1), "a tree cannot be built from removals");
    const tree = new StateTree(hasher);
    tree.#updater.apply(leaves, sortedIndexes(leaves));
    return tree;
  }

  /** Reads only the root page. Returns undefined if that page is missing or damaged. */
  static open(hasher: Hasher, paging: Paging, { root, size, pages }: SavedTree): StateTree | undefined {
    const tree = new StateTree(hasher, paging);
    tree.#nodes.bytes.set(root, ROOT_SLOT * DIGEST_BYTES);
    tree.#updater.size = size;
    return tree.#pager?.open(pages) === true ? tree : undefined;
  }

  get root(): StateRoot {
    return toStateRoot(this.#digestAt(ROOT_SLOT));
  }

  /** The number of leaves. */
  get size(): number {
    return this.#updater.size;
  }

  /** The memory used by leaves and nodes, excluding update buffers. */
  get memoryBytes(): number {
    return this.#nodes.memoryBytes + this.#leaves.memoryBytes;
  }

  /** The tree needs no page before this address. */
  get oldestPage(): number {
    return this.#pager?.oldest ?? 0;
  }

  /** T-4: applies the changes and returns the new root. */
  update(changes: ChangeList): StateRoot {
    const indexes = sortedIndexes(changes);
    this.#version += 1;
    this.#inverse = this.#modify(() => this.#updater.apply(changes, indexes));
    return this.root;
  }

  /** T-6: undoes the last update. Earlier updates cannot be undone. */
  undo(): StateRoot {
    const root = this.#applyInverse();
    this.#inverse = undefined;
    return root;
  }

  /** Writes the changed pages. Later updates leave them intact. */
  save(): SavedTree {
    const pages = this.#modify(() => must(this.#pager, "a page store").save());
    return { root: this.root, size: this.size, pages };
  }

  /** Saves the tree as it was before the last update. That update stays applied, and can still be undone. */
  savePrevious(): SavedTree {
    this.#applyInverse();
    const saved = this.save();
    this.#applyInverse();
    return saved;
  }

  get(keyHash: KeyHash): ValueHash | undefined {
    const ref = this.#walk(keyHash);
    const leaf = ref < 0 ? this.#leaves.hashesOf(toLeafRow(ref)) : undefined;
    return leaf && equalBytes(leaf.keyHash, keyHash) ? leaf.valueHash : undefined;
  }

  /**
   * T-17: whether the pages in memory show that the tree has no such leaf. Those pages have been verified against the
   * root. It reads no page, and returns false if the key's path leaves them.
   */
  isKnownAbsent(keyHash: KeyHash): boolean {
    if (this.#failure !== undefined) return false;

    const { refs } = this.#nodes;
    let ref = refs[ROOT_SLOT] ?? 0;
    for (let depth = 0; ref > 0; depth++) {
      if (ref === ON_DISK) return false;
      ref = refs[2 * ref + bitAt(keyHash, depth)] ?? 0;
    }
    return ref === 0 || !this.#leaves.hasKeyHash(toLeafRow(ref), keyHash);
  }

  /** Whether this change would have no effect. This is much faster than `get` for a page that is on disk. */
  includes(changes: ChangeList, index = 0): boolean {
    const keyHash = keyAt(changes.rows, index);
    this.#modify(this.#trim);
    for (let slot = ROOT_SLOT, depth = 0; ; depth++) {
      const found = this.#pager?.search(slot, depth, keyHash);
      // After a mismatch, loading the pages verifies them, and so shows whether a page or the entry is damaged.
      if (found !== undefined && isUnchangedBy(changes, index, found.words, found.at)) return true;
      const ref = this.#refAt(slot);
      if (ref <= 0) return isUnchangedBy(changes, index, this.#leaves.words, toLeafRow(ref) * WORDS_PER_ROW);
      slot = 2 * ref + bitAt(keyHash, depth);
    }
  }

  /**
   * T-17: the key of the first read that the tree did not include before the last update. The inverse of that
   * update has the old leaf of each changed key, so those keys need no page.
   */
  mismatchBeforeUpdate(reads: ChangeList): Uint8Array | undefined {
    if (reads.length === 0) return undefined;
    const old = must(this.#inverse, "the inverse of the last update");
    const sorted = sortedIndexes(old);
    return reads.keys.find((_, read) => {
      const changed = findSameKey(old, sorted, reads, read);
      if (changed === undefined) return !this.includes(reads, read);
      return !isUnchangedBy(
        reads,
        read,
        old.words,
        old.removals[changed] === 1 ? -1 : changed * WORDS_PER_ROW,
      );
    });
  }

  /**
   * T-7, T-8: proves the key's value or its absence. The tree stores no salts, so a presence proof takes
   * its salt from the caller. `TreeCommitment.prove` computes it.
   */
  prove(keyHash: KeyHash, salt: Digest): PathProof {
    const slots: number[] = [];
    const ref = this.#walk(keyHash, slots);
    const path = toPath(this.#siblingsOf(slots));
    if (ref === 0) return { kind: "vacant", ...path };
    const leaf = this.#leaves.hashesOf(toLeafRow(ref));
    if (equalBytes(leaf.keyHash, keyHash)) return { kind: "present", ...path, salt };
    return { kind: "occupied", ...path, ...leaf };
  }

  /** The largest subtree that has this key hash in its range and at most `leavesMax` leaves, which is at least 1. */
  subtreeAt(keyHash: Uint8Array, leavesMax: number): Subtree {
    const slots: number[] = [];
    let room = leavesMax - (this.#walk(keyHash, slots) < 0 ? 1 : 0);
    for (let slot = slots.at(-1); slot !== undefined; slot = slots.at(-1)) {
      room = this.#roomAfter(slot ^ 1, room);
      if (room < 0) break;
      slots.pop();
    }
    const leaves: KeyedLeaf[] = [];
    this.#collect(slots.at(-1) ?? ROOT_SLOT, leaves);
    const depth = slots.length;
    return { depth, siblings: this.#siblingsOf(slots), leaves, next: chunkEnd(keyHash, depth) };
  }

  /** Every leaf in key hash order. The tree must not be modified during iteration. */
  *leaves(): Generator<KeyedLeaf> {
    const version = this.#version;
    for (let from: Uint8Array | undefined = FIRST_KEY_HASH; from !== undefined;) {
      const { leaves, next } = this.subtreeAt(from, LISTED_LEAVES);
      for (const leaf of leaves) {
        assert(this.#version === version, "the tree was modified during iteration");
        yield leaf;
      }
      from = next;
    }
  }

  #modify<T>(action: () => T): T {
    if (this.#failure !== undefined) throw this.#failure.error;
    try {
      return action();
    } catch (error) {
      this.#failure = { error };
      throw error;
    }
  }

  readonly #trim = (): void => this.#pager?.trim();

  #applyInverse(): StateRoot {
    assert(this.#inverse !== undefined, "only the last update can be undone, and only once");
    return this.update(this.#inverse);
  }

  #digestAt(slot: number): Uint8Array {
    return copyBytes(this.#nodes.bytes, slot * DIGEST_BYTES, (slot + 1) * DIGEST_BYTES);
  }

  /** A sibling is the other slot of the same row. */
  #siblingsOf(slots: readonly number[]): readonly Uint8Array[] {
    return slots.map((slot) => this.#digestAt(slot ^ 1));
  }

  /** Loads the slot's page if it has one. */
  #refAt(slot: number): number {
    this.#pager?.use(slot);
    return this.#nodes.refs[slot] ?? 0;
  }

  /** Returns the leaf or empty subtree at the end of a key's path, and lists the path's slots below the root. */
  #walk(keyHash: Uint8Array, slots?: number[]): number {
    this.#modify(this.#trim);
    let ref = this.#refAt(ROOT_SLOT);
    for (let depth = 0; ref > 0; depth++) {
      const slot = 2 * ref + bitAt(keyHash, depth);
      slots?.push(slot);
      ref = this.#refAt(slot);
    }
    return ref;
  }

  /** Subtracts a subtree's leaves from `room`, and stops once the result is negative. */
  #roomAfter(slot: number, room: number): number {
    const ref = room < 0 ? 0 : this.#refAt(slot);
    if (ref <= 0) return ref === 0 ? room : room - 1;
    return this.#roomAfter(2 * ref + 1, this.#roomAfter(2 * ref, room));
  }

  #collect(slot: number, leaves: KeyedLeaf[]): void {
    const ref = this.#refAt(slot);
    if (ref < 0) {
      const { keyHash, valueHash } = this.#leaves.hashesOf(toLeafRow(ref));
      leaves.push({ keyHash, valueHash, key: this.#leaves.keyOf(toLeafRow(ref)) });
    } else if (ref > 0) {
      this.#collect(2 * ref, leaves);
      this.#collect(2 * ref + 1, leaves);
    }
  }
}
