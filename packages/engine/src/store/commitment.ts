import {
  binary,
  bytesToHex,
  DIGEST_BYTES,
  type Digest,
  digestSchema,
  equalBytes,
  must,
  optional,
  tuple,
  type ValueOf,
  ZERO_DIGEST,
} from "@touchmark/core";
import type { BuildListener } from "../merkle/build.ts";
import { ChangeList } from "../merkle/changes.ts";
import { FIRST_KEY_HASH } from "../merkle/chunk.ts";
import { isBlindedKey, LEAF_BYTES } from "../merkle/digest.ts";
import { blindingOf, EntryHasher, entrySalt, positionOf, type TreeKeying } from "../merkle/entry-hasher.ts";
import type { KeyedLeaf } from "../merkle/leaves.ts";
import type { Paging } from "../merkle/page-store.ts";
import type { StateProof } from "../merkle/proof.ts";
import { StateTree, savedTree } from "../merkle/tree.ts";
import type { Reader, StoredEntry, Write } from "./store.ts";

/** Computes the state root. The engine passes it each block's writes in key order. */
export interface Commitment {
  readonly root: Digest;
  /** Applies the writes and returns the new root. */
  update(writes: readonly Write[]): Digest;
  /**
   * T-17: leaves the checks of the reads in `execute` to the next `update`, which throws if one fails. Until that
   * update returns, nothing that `execute` computed or cached may be used.
   */
  deferChecks?<T>(execute: () => T): T;
  /** T-6: reverses the last update. */
  undo(): void;
  /** L-59: salts the current entries, which `reader` has, with another secret. This cannot be undone. */
  resalt(keying: TreeKeying, reader: Pick<Reader, "get">): void;
}

/** The most entries that one step adds to the tree of the next secret. */
const RESALT_STEP_ENTRIES = 256;

export const savedCommitment = tuple({
  tree: savedTree,
  next: optional(
    tuple({ secretHash: digestSchema, tree: savedTree, cursor: optional(binary(DIGEST_BYTES)) }),
  ),
});
export type SavedCommitment = ValueOf<typeof savedCommitment>;

/** T-18: the tree of the next secret. It gets every update, and has all entries before `cursor`. */
interface NextTree {
  readonly commitment: TreeCommitment;
  cursor: Uint8Array | undefined;
}

function secretHashOf({ hasher, secret }: TreeKeying): Digest {
  return hasher.sha256(secret);
}

/** Computes the state root with the Merkle tree, which holds the hashes of keys and values. */
export class TreeCommitment implements Commitment {
  tree: StateTree;
  keying: TreeKeying;
  /** T-18: called between the steps that `resalt` needs to complete the tree of the new secret. */
  onResaltProgress: BuildListener | undefined;
  private entries: EntryHasher;
  private readonly paging: Paging | undefined;
  private readonly changes = new ChangeList();
  private isDeferring = false;
  /** Hashed, but not yet salted. Keeping the values for a whole block would slow garbage collection. */
  private readonly deferredReads = new ChangeList();
  private next: NextTree | undefined;
  /** The root before the last update, if that update can be undone. */
  private previousRoot: Digest | undefined;

  constructor(keying: TreeKeying, paging?: Paging, tree: StateTree = new StateTree(keying.hasher, paging)) {
    this.keying = keying;
    this.entries = new EntryHasher(keying);
    this.paging = paging;
    this.tree = tree;
  }

  /**
   * Reopens a saved commitment, or returns undefined if its root page is unusable. A saved second tree is kept
   * only if it is for `nextKeying`.
   */
  static open(
    keying: TreeKeying,
    paging: Paging,
    saved: SavedCommitment,
    nextKeying?: TreeKeying,
  ): TreeCommitment | undefined {
    const tree = StateTree.open(keying.hasher, paging, saved.tree);
    if (tree === undefined) return undefined;
    const opened = new TreeCommitment(keying, paging, tree);
    const { next } = saved;
    if (next && nextKeying && equalBytes(next.secretHash, secretHashOf(nextKeying))) {
      const commitment = TreeCommitment.open(nextKeying, paging, { tree: next.tree, next: undefined });
      opened.next = commitment && { commitment, cursor: next.cursor };
    }
    return opened;
  }

  get root(): Digest {
    return this.tree.root;
  }

  /** No page before this address is needed. */
  get oldestPage(): number {
    return Math.min(this.tree.oldestPage, this.next?.commitment.oldestPage ?? Number.POSITIVE_INFINITY);
  }

  update(writes: readonly Write[]): Digest {
    this.previousRoot = this.root;
    this.next?.commitment.update(writes);
    const root = this.tree.update(this.entries.changesOf(writes, this.changes));
    try {
      const damaged = this.tree.mismatchBeforeUpdate(this.entries.salt(this.deferredReads));
      if (damaged !== undefined) throw this.mismatch(damaged);
    } catch (error) {
      this.undo();
      throw error;
    } finally {
      this.deferredReads.clear();
    }
    return root;
  }

  deferChecks<T>(execute: () => T): T {
    this.isDeferring = true;
    try {
      return execute();
    } catch (error) {
      // A damaged entry can cause any error, and the operator needs to know the cause.
      this.checkDeferredReads();
      throw error;
    } finally {
      this.isDeferring = false;
    }
  }

  undo(): void {
    this.previousRoot = undefined;
    this.next?.commitment.undo();
    this.tree.undo();
  }

  /** Writes the pages of this root. Returns undefined unless it is the current root or the previous one. */
  save(root: Digest): SavedCommitment | undefined {
    const isCurrent = equalBytes(root, this.root);
    if (!isCurrent && !equalBytes(root, this.previousRoot ?? this.root)) return undefined;
    const save = (tree: StateTree) => (isCurrent ? tree.save() : tree.savePrevious());
    const { commitment: next, cursor } = this.next ?? {};
    return {
      tree: save(this.tree),
      next: next && { secretHash: secretHashOf(next.keying), tree: save(next.tree), cursor },
    };
  }

  /**
   * T-17: reads an entry from `store`, and checks it. A block skips the store if the tree shows that the entry is
   * absent, because the database is slowest then. Any other read goes to the store, so that the scrubber finds a stray entry.
   */
  read(key: Uint8Array, store: Pick<Reader, "get">): Uint8Array | undefined {
    if (this.isDeferring && this.tree.isKnownAbsent(this.entries.positionOf(key))) return undefined;

    const value = store.get(key);
    this.check({ key, value });
    return value;
  }

  /** T-17: throws unless the tree has this entry. An undefined value must be absent from the tree. */
  check(entry: Write): void {
    if (this.isDeferring) this.entries.addUnsalted(entry, this.deferredReads);
    else this.requireIncluded(this.entries.changesOf([entry], this.changes));
  }

  /** T-17: reads the entries of these leaves. Throws if one does not match its leaf. */
  entriesOf(leaves: readonly KeyedLeaf[], reader: Pick<Reader, "get">): readonly StoredEntry[] {
    const entries = leaves.map(({ key }) => {
      const value = reader.get(key);
      if (value === undefined) throw this.mismatch(key);
      return { key, value };
    });
    const { rows } = this.entries.changesOf(entries, this.changes);
    for (const [i, { key, valueHash }] of leaves.entries()) {
      const end = (i + 1) * LEAF_BYTES;
      // T-13: the value hash also covers the key.
      if (!equalBytes(rows.subarray(end - DIGEST_BYTES, end), valueHash)) throw this.mismatch(key);
    }
    return entries;
  }

  /**
   * T-18: adds some entries to the tree of another secret. Returns the share that this tree now has, which is 1
   * only when it is complete. The last update can no longer be undone.
   */
  prepareResalt(keying: TreeKeying, reader: Pick<Reader, "get">): number {
    if (this.next === undefined || !equalBytes(this.next.commitment.keying.secret, keying.secret)) {
      this.next = { commitment: new TreeCommitment(keying, this.paging), cursor: FIRST_KEY_HASH };
    }
    const { next } = this;
    this.previousRoot = undefined;
    if (next.cursor !== undefined) {
      const subtree = this.tree.subtreeAt(next.cursor, RESALT_STEP_ENTRIES);
      next.commitment.update(this.entriesOf(subtree.leaves, reader));
      next.cursor = subtree.next;
    }
    return next.cursor === undefined ? 1 : next.commitment.tree.size / (this.tree.size + 1);
  }

  resalt(keying: TreeKeying, reader: Pick<Reader, "get">): void {
    this.checkDeferredReads();
    // A node can hold two secrets that are not yet in force, and has prepared only the later one.
    const later =
      this.next && !equalBytes(this.next.commitment.keying.secret, keying.secret) ? this.next : undefined;
    while (this.prepareResalt(keying, reader) < 1) {
      this.onResaltProgress?.(this.next?.commitment.tree.size ?? 0, this.tree.size);
    }

    const { tree, entries } = must(this.next, "the tree of the next secret").commitment;
    this.tree = tree;
    this.entries = entries;
    this.keying = keying;
    this.next = later;
  }

  /** T-14: proves the entry or its absence. `value` must be the key's current value. */
  prove(key: Uint8Array, value: Uint8Array | undefined): StateProof {
    const { keying } = this;
    const salt = value === undefined ? ZERO_DIGEST : entrySalt(keying, key, value);
    const proof = this.tree.prove(positionOf(keying, key), salt);
    if (!isBlindedKey(key)) return proof;
    // T-19: the path to an absent key would show where to watch for it.
    if (proof.kind !== "present") return { kind: "unproven" };
    return { ...proof, kind: "blinded", blinding: blindingOf(keying, key) };
  }

  private checkDeferredReads(): void {
    try {
      this.requireIncluded(this.entries.salt(this.deferredReads));
    } finally {
      this.deferredReads.clear();
    }
  }

  private requireIncluded(reads: ChangeList): void {
    const damaged = reads.keys.find((_, read) => !this.tree.includes(reads, read));
    if (damaged !== undefined) throw this.mismatch(damaged);
  }

  private mismatch(key: Uint8Array): Error {
    const detail = `entry ${bytesToHex(key)} does not match the state root`;
    return this.paging?.pages.damaged("entry", detail) ?? new Error(detail);
  }
}
