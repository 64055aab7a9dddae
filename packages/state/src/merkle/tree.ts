import { assert, copyBytes, DIGEST_BYTES, type Digest, equalBytes, type Hasher, must } from "@touchmark/core";
import { type ChangeList, sortedIndexes } from "./changes.ts";
import {
  bitAt,
  type KeyHash,
  type Leaf,
  type StateRoot,
  toKeyHash,
  toStateRoot,
  toValueHash,
  type ValueHash,
} from "./digest.ts";
import { type StateProof, toPath } from "./proof.ts";
import { BYTES_PER_ROW, ROOT_SLOT, Rows, refAt, toLeafRow } from "./rows.ts";
import { Updater } from "./update.ts";

/**
 * The in-memory sparse Merkle tree over the hashes of state entries. Its root depends only on the set of
 * leaves (T-3, T-4). The tree is not persisted: it is rebuilt from the store at startup.
 */

/** The tree is built this many sorted leaves at a time, so that each subtree is contiguous in memory. */
const BUILD_RUN = 4_096;
/** A tree of random keys has 1 / ln 2 = 1.4427 nodes per leaf. */
const NODES_PER_LEAF = 1.45;

/** The leaf or empty subtree at the end of a key's path, and the sibling digests from the root down. */
interface Descent {
  readonly ref: number;
  readonly siblings: readonly Uint8Array[];
}

export class StateTree {
  readonly #nodes = new Rows("nodes");
  readonly #leaves = new Rows("leaves");
  readonly #updater: Updater;
  /** T-6: the changes that undo the last update, if it can still be undone. */
  #inverse: ChangeList | undefined;
  /** Counts updates, to detect modification during iteration. */
  #version = 0;

  constructor(hasher: Hasher) {
    this.#updater = new Updater(hasher, this.#nodes, this.#leaves);
  }

  /** T-5: builds a tree from leaves in any order. */
  static fromLeaves(hasher: Hasher, leaves: ChangeList): StateTree {
    assert(!leaves.removals.subarray(0, leaves.length).includes(1), "a tree cannot be built from removals");
    const tree = new StateTree(hasher);
    const indexes = sortedIndexes(leaves);
    tree.#leaves.reserve(indexes.length);
    tree.#nodes.reserve(Math.floor(indexes.length * NODES_PER_LEAF));
    for (let from = 0; from < indexes.length; from += BUILD_RUN) {
      tree.#updater.apply(leaves, indexes.subarray(from, from + BUILD_RUN));
    }
    return tree;
  }

  get root(): StateRoot {
    return toStateRoot(this.#digestAt(ROOT_SLOT));
  }

  /** The number of leaves. */
  get size(): number {
    return this.#leaves.used;
  }

  /** The memory used by leaves and nodes, excluding update buffers. */
  get memoryBytes(): number {
    return this.#nodes.memoryBytes + this.#leaves.memoryBytes;
  }

  /** T-4: applies the changes and returns the new root. */
  update(changes: ChangeList): StateRoot {
    this.#version += 1;
    this.#inverse = this.#updater.apply(changes, sortedIndexes(changes));
    return this.root;
  }

  /** T-6: undoes the last update. Earlier updates cannot be undone. */
  undo(): StateRoot {
    const inverse = this.#inverse;
    assert(inverse !== undefined, "only the last update can be undone, and only once");
    const root = this.update(inverse);
    this.#inverse = undefined;
    return root;
  }

  get(keyHash: KeyHash): ValueHash | undefined {
    const { ref } = this.#walk(keyHash, false);
    if (ref >= 0) return undefined;
    const leaf = this.#leafAt(ref);
    return equalBytes(leaf.keyHash, keyHash) ? leaf.valueHash : undefined;
  }

  /**
   * T-7, T-8: proves the key's value or its absence. The tree stores no salts, so a presence proof takes
   * its salt from the caller. `TreeCommitment.prove` computes it.
   */
  prove(keyHash: KeyHash, salt: Digest): StateProof {
    const { ref, siblings } = this.#walk(keyHash, true);
    const path = toPath(siblings);
    if (ref === 0) return { kind: "vacant", ...path };
    const leaf = this.#leafAt(ref);
    if (equalBytes(leaf.keyHash, keyHash)) return { kind: "present", ...path, salt };
    return { kind: "occupied", ...path, ...leaf };
  }

  /** Every leaf in key hash order. The tree must not be modified during iteration. */
  *leaves(): Generator<Leaf> {
    const version = this.#version;
    const pending = [refAt(this.#nodes.refs, ROOT_SLOT)];
    while (pending.length > 0) {
      assert(this.#version === version, "the tree was modified during iteration");
      const ref = must(pending.pop(), "a tree reference");
      if (ref < 0) yield this.#leafAt(ref);
      if (ref > 0) pending.push(refAt(this.#nodes.refs, 2 * ref + 1), refAt(this.#nodes.refs, 2 * ref));
    }
  }

  #digestAt(slot: number): Uint8Array {
    return copyBytes(this.#nodes.bytes, slot * DIGEST_BYTES, (slot + 1) * DIGEST_BYTES);
  }

  #leafAt(ref: number): Leaf {
    const at = toLeafRow(ref) * BYTES_PER_ROW;
    const { bytes } = this.#leaves;
    return {
      keyHash: toKeyHash(copyBytes(bytes, at, at + DIGEST_BYTES)),
      valueHash: toValueHash(copyBytes(bytes, at + DIGEST_BYTES, at + BYTES_PER_ROW)),
    };
  }

  #walk(keyHash: KeyHash, withSiblings: boolean): Descent {
    const { refs } = this.#nodes;
    const siblings: Uint8Array[] = [];
    let ref = refAt(refs, ROOT_SLOT);
    for (let depth = 0; ref > 0; depth++) {
      const slot = 2 * ref + bitAt(keyHash, depth);
      // The sibling is the other slot of the same row.
      if (withSiblings) siblings.push(this.#digestAt(slot ^ 1));
      ref = refAt(refs, slot);
    }
    return { ref, siblings };
  }
}
