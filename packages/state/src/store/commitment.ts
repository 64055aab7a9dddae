import type { Digest, Hasher } from "@touchmark/core";
import { ChangeList } from "../merkle/changes.ts";
import { keyHashOf, valueHashOf } from "../merkle/digest.ts";
import { StateTree } from "../merkle/tree.ts";
import type { Write } from "./store.ts";

/** Computes the state root. The engine passes it each block's writes in key order. */
export interface Commitment {
  readonly root: Digest;
  /** Applies the writes and returns the new root. */
  update(writes: readonly Write[]): Digest;
}

/** Computes the state root with the Merkle tree, which holds the hashes of keys and values. */
export class TreeCommitment implements Commitment {
  readonly tree: StateTree;
  private readonly hasher: Hasher;
  private readonly changes = new ChangeList();

  constructor(hasher: Hasher, tree: StateTree = new StateTree(hasher)) {
    this.hasher = hasher;
    this.tree = tree;
  }

  get root(): Digest {
    return this.tree.root;
  }

  update(writes: readonly Write[]): Digest {
    const { hasher, changes } = this;
    changes.clear();
    for (const { key, value } of writes) {
      if (value === undefined) changes.remove(keyHashOf(hasher, key));
      else changes.put(keyHashOf(hasher, key), valueHashOf(hasher, value));
    }
    return this.tree.update(changes);
  }
}
