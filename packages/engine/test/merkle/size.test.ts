import { encode, isRejection, Prng } from "@touchmark/core";
import { nativeHasher } from "@touchmark/core/native";
import {
  ChangeList,
  type Claim,
  type StateProof,
  StateTree,
  stateProof,
  toKeyHash,
  verifyProof,
} from "@touchmark/engine";
import { expect, test } from "vitest";
import { sampleSize } from "../../../../test/support/sample-size.ts";
import { chosenHasher, keyWithHash, SALT, saltedHashOf, toHex } from "./world.ts";

const BATCH = 10_000;
const SAMPLES = sampleSize({ quick: 200, full: 2_000 });
const VALUE = new Uint8Array(100).fill(7);

/** T-20: the hash of a plain key starts with the bit 0. */
function asPlain(hashes: Uint8Array): Uint8Array {
  for (let at = 0; at < hashes.length; at += 32) hashes[at] = (hashes[at] ?? 0) & 0x7f;
  return hashes;
}

/** Uniform key hashes, derived from consecutive numbers. */
function keyHashes(first: number): Uint8Array {
  const rows = new DataView(new ArrayBuffer(BATCH * 64));
  for (let i = 0; i < BATCH; i++) rows.setUint32(i * 64, first + i);
  return asPlain(nativeHasher.sha256Pairs(new Uint8Array(rows.buffer)));
}

function treeOfKeys(count: number): StateTree {
  const valueHash = saltedHashOf(VALUE);
  const list = new ChangeList();
  for (let first = 0; first < count; first += BATCH) {
    const hashes = keyHashes(first);
    for (let at = 0; at < hashes.length; at += 32)
      list.put(toKeyHash(hashes.subarray(at, at + 32)), valueHash);
  }
  return StateTree.fromLeaves(nativeHasher, list);
}

interface Sample {
  readonly claim: Claim;
  readonly proof: StateProof;
}

/** Random claims and proofs, for present or for absent keys. */
function sampleProofs(prng: Prng, tree: StateTree, isPresent: boolean): readonly Sample[] {
  const presentHashes = keyHashes(prng.below(tree.size / BATCH) * BATCH);
  return Array.from({ length: SAMPLES }, () => {
    const at = 32 * prng.below(BATCH);
    const keyHash = toKeyHash(isPresent ? presentHashes.slice(at, at + 32) : asPlain(prng.bytes(32)));
    const claim = { key: keyWithHash(toHex(keyHash)), value: isPresent ? VALUE : undefined };
    return { claim, proof: tree.prove(keyHash, SALT) };
  });
}

test.each([sampleSize({ quick: 10_000, full: 1_000_000 })])(
  "T-7 T-8 with %i keys, presence and absence proofs are under 2 KB and verify",
  (count) => {
    const tree = treeOfKeys(count);
    expect(tree.size).toBe(count);
    const prng = new Prng(1);
    for (const isPresent of [true, false]) {
      const samples = sampleProofs(prng, tree, isPresent);
      const rejected = samples.filter(({ claim, proof }) =>
        isRejection(verifyProof(chosenHasher, tree.root, claim, proof)),
      );
      const largest = Math.max(...samples.map(({ proof }) => encode(stateProof, proof).length));
      expect(rejected).toEqual([]);
      expect(largest).toBeLessThan(2_048);
    }
  },
);
