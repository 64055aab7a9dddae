import { DIGEST_BYTES, type Digest } from "@touchmark/core";
import { nativeHasher } from "@touchmark/core/native";
import type { Chunk, Leaf, StateTree } from "@touchmark/engine";
import { toPrefix } from "../../src/merkle/chunk.ts";
import { bitAt, EMPTY, leafDigest, nodeDigest } from "../../src/merkle/digest.ts";
import { toPath } from "../../src/merkle/proof.ts";

function side(leaves: readonly Leaf[], depth: number, bit: number): readonly Leaf[] {
  return leaves.filter((it) => bitAt(it.keyHash, depth) === bit);
}

/** A subtree is identified by its first leaf and its depth. */
type Digests = Map<Leaf, Digest[]>;

function digestOf(leaves: readonly Leaf[], depth: number, known: Digests): Digest {
  const [first] = leaves;
  if (first === undefined) return EMPTY;
  if (leaves.length === 1) return leafDigest(nativeHasher, first);
  const child = (bit: number) => digestOf(side(leaves, depth, bit), depth + 1, known);
  const byDepth = known.get(first) ?? [];
  known.set(first, byDepth);
  byDepth[depth] ??= nodeDigest(nativeHasher, child(0), child(1));
  return byDepth[depth];
}

/** T-9: splits the tree from the root down into chunks of at most `max` leaves, in key hash order. */
export function referenceChunks(tree: StateTree, max: number): Chunk[] {
  const known: Digests = new Map();
  const visit = (leaves: readonly Leaf[], prefix: Uint8Array, siblings: readonly Digest[]): Chunk[] => {
    const depth = siblings.length;
    if (leaves.length <= max) return [{ proof: { ...toPrefix(prefix, depth), ...toPath(siblings) }, leaves }];
    const [left, right] = [side(leaves, depth, 0), side(leaves, depth, 1)];
    const rightPrefix = prefix.with(depth >> 3, (prefix[depth >> 3] ?? 0) | (0x80 >> (depth & 7)));
    return [
      ...visit(left, prefix, [...siblings, digestOf(right, depth + 1, known)]),
      ...visit(right, rightPrefix, [...siblings, digestOf(left, depth + 1, known)]),
    ];
  };
  return visit([...tree.leaves()], new Uint8Array(DIGEST_BYTES), []);
}
