import { type Digest, ZERO_DIGEST } from "@touchmark/core";
import { ChangeList } from "../merkle/changes.ts";
import { keyHashOf } from "../merkle/digest.ts";
import { EntryHasher, entrySalt, type TreeKeying } from "../merkle/entry-hasher.ts";
import type { StateProof } from "../merkle/proof.ts";
import { StateTree } from "../merkle/tree.ts";
import type { StoredEntry, Write } from "./store.ts";

/** Computes the state root. The engine passes it each block's writes in key order. */
export interface Commitment {
  readonly root: Digest;
  /** Applies the writes and returns the new root. */
  update(writes: readonly Write[]): Digest;
  /** T-6: reverses the last update. */
  undo(): void;
  /** L-59: salts all `entries`, which are the current ones, with another secret. This cannot be undone. */
  resalt(keying: TreeKeying, entries: Iterable<StoredEntry>): void;
}

/** Computes the state root with the Merkle tree, which holds the hashes of keys and values. */
export class TreeCommitment implements Commitment {
  tree: StateTree;
  private keying: TreeKeying;
  private entries: EntryHasher;
  private readonly changes = new ChangeList();

  constructor(keying: TreeKeying) {
    this.keying = keying;
    this.entries = new EntryHasher(keying);
    this.tree = new StateTree(keying.hasher);
  }

  get root(): Digest {
    return this.tree.root;
  }

  update(writes: readonly Write[]): Digest {
    return this.tree.update(this.entries.changesOf(writes, this.changes));
  }

  undo(): void {
    this.tree.undo();
  }

  resalt(keying: TreeKeying, entries: Iterable<StoredEntry>): void {
    const hasher = new EntryHasher(keying);
    this.tree = StateTree.fromLeaves(keying.hasher, hasher.changesOf(entries));
    this.keying = keying;
    this.entries = hasher;
  }

  /** T-14: proves the entry or its absence. `value` must be the key's current value. */
  prove(key: Uint8Array, value: Uint8Array | undefined): StateProof {
    const salt = value === undefined ? ZERO_DIGEST : entrySalt(this.keying, key, value);
    return this.tree.prove(keyHashOf(this.keying.hasher, key), salt);
  }
}
