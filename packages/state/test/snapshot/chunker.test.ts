import { encode, isRejection, Prng } from "@touchmark/core";
import { nativeHasher } from "@touchmark/core/native";
import * as state from "@touchmark/state";
import { ChunkSequence, chunkProof, type Leaf } from "@touchmark/state";
import fc from "fast-check";
import { expect, test } from "vitest";
import { sampleSize } from "../../../../test/support/sample-size.ts";
import {
  Chunker,
  ENTRY_KEY_BYTES_MAX,
  ENTRY_VALUE_BYTES_MAX,
  type PlannedChunk,
} from "../../src/snapshot/chunker.ts";
import { referenceChunks } from "../merkle/reference-chunks.ts";
import { type Change, drawHash, drawKey, toHex, treeOf } from "../merkle/world.ts";

function chunksOf(
  leaves: readonly Leaf[],
  limits: { leaves: number; bytes: number },
  bytes: (at: number) => number,
) {
  const chunker = new Chunker(nativeHasher, limits);
  for (const [at, leaf] of leaves.entries()) chunker.push(leaf, bytes(at));
  const { root, chunks } = chunker.end();
  return { root, chunks: [...chunks] };
}

function textOf({ proof, leaves }: Pick<PlannedChunk, "proof" | "leaves">): string {
  return `${leaves} ${toHex(encode(chunkProof, proof))}`;
}

function drawLeaves(prng: Prng) {
  const keys: string[] = [];
  // In half of the trees, keys share long prefixes.
  const isDeep = prng.chance(0.5);
  for (let i = prng.pick([0, 1, 2, 5, 60, sampleSize({ quick: 80, full: 300 })]); i > 0; i--)
    keys.push(isDeep ? drawKey(prng, keys) : drawHash(prng));
  const tree = treeOf([...new Set(keys)].map((key): Change => [key, drawHash(prng)]));
  return { tree, leaves: [...tree.leaves()] };
}

test("T-10 the streaming chunker produces the same chunks as the tree", () => {
  fc.assert(
    fc.property(fc.nat(0xffff_ffff), (seed) => {
      const prng = new Prng(seed);
      const { tree, leaves } = drawLeaves(prng);
      const max = prng.pick([1, 3, 20, 1_000]);
      const { root, chunks } = chunksOf(leaves, { leaves: max, bytes: 1_000_000 }, () => 100);
      expect(toHex(root)).toBe(toHex(tree.root));
      const expected = referenceChunks(tree, max).map((it) =>
        textOf({ proof: it.proof, leaves: it.leaves.length }),
      );
      expect(chunks.map(textOf)).toEqual(expected);
    }),
    { numRuns: sampleSize({ quick: 4, full: 25 }) },
  );
});

test("T-10 chunks of several entries respect the byte limit and together cover the state", () => {
  fc.assert(
    fc.property(fc.nat(0xffff_ffff), (seed) => {
      const prng = new Prng(seed);
      const { tree, leaves } = drawLeaves(prng);
      const bytes = leaves.map(() => prng.between(1, 200));
      const max = prng.pick([1, 100, 300, 2_000]);
      const { root, chunks } = chunksOf(leaves, { leaves: 1_000, bytes: max }, (at) => bytes[at] ?? 0);
      expect(toHex(root)).toBe(toHex(tree.root));
      const sequence = new ChunkSequence(nativeHasher, tree.root);
      let from = 0;
      for (const { proof, leaves: count, start } of chunks) {
        expect(start).toEqual(sequence.next);
        const sum = bytes.slice(from, from + count).reduce((a, b) => a + b, 0);
        expect(count <= 1 || sum <= max).toBe(true);
        expect(isRejection(sequence.accept({ proof, leaves: leaves.slice(from, from + count) }))).toBe(false);
        from += count;
      }
      expect(from).toBe(leaves.length);
      expect(sequence.isComplete).toBe(true);
    }),
    { numRuns: sampleSize({ quick: 8, full: 25 }) },
  );
});

test("T-10 the largest entry of every keyspace fits the entry size limits", () => {
  const spaces = Object.values<unknown>(state).filter(
    (it): it is state.Keyspace<unknown, unknown> =>
      typeof it === "object" && it !== null && "key" in it && "number" in it && "value" in it,
  );
  expect(spaces.length).toBeGreaterThan(20);
  for (const { name, key, value } of spaces) {
    expect(key.maxBytes + 2, name).toBeLessThanOrEqual(ENTRY_KEY_BYTES_MAX);
    expect(value.maxBytes, name).toBeLessThanOrEqual(ENTRY_VALUE_BYTES_MAX);
  }
  const { key, value } = state.registry.timerSpace;
  expect(key.maxBytes + 2).toBeLessThanOrEqual(ENTRY_KEY_BYTES_MAX);
  expect(value.maxBytes).toBeLessThanOrEqual(ENTRY_VALUE_BYTES_MAX);
});
