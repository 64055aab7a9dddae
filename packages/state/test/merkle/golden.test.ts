import { readFileSync } from "node:fs";
import { decode, encode, isRejection, portableHasher, utf8ToBytes } from "@touchmark/core";
import {
  chunkProof,
  entrySalt,
  keyHashOf,
  stateProof,
  TreeCommitment,
  toLedgerSecret,
  toStateRoot,
  valueHashOf,
  verifyProof,
} from "@touchmark/state";
import { describe, expect, test } from "vitest";
import { referenceChunks } from "./reference-chunks.ts";
import { bytesOf, type Change, keyOf, SALT, toHex, treeOf } from "./world.ts";

interface GoldenTree {
  readonly root: string;
  /** Encoded proofs, by key. */
  readonly proofs: Readonly<Record<string, string>>;
}

interface Golden {
  readonly secret: string;
  readonly keyHash0: string;
  readonly salt0: string;
  readonly valueHash0: string;
  readonly trees: Readonly<Record<string, GoldenTree>>;
  readonly lastBit: { readonly leaves: readonly Change[]; readonly root: string; readonly proof: string };
  readonly chunk: { readonly keys: number; readonly leavesMax: number; readonly proofs: readonly string[] };
}

const GOLDEN = JSON.parse(readFileSync(new URL("golden.json", import.meta.url), "utf8")) as Golden;

const keyOfNumber = (i: number): Uint8Array => Uint8Array.of(0, 7, 0, 0, i >> 8, i & 255);
const valueOfNumber = (i: number): Uint8Array => utf8ToBytes(`value ${i}`);

const KEYING = { hasher: portableHasher, secret: toLedgerSecret(bytesOf(GOLDEN.secret)) };

function commitmentOfKeys(count: number): TreeCommitment {
  const commitment = new TreeCommitment(KEYING);
  commitment.update(
    Array.from({ length: count }, (_, i) => ({ key: keyOfNumber(i), value: valueOfNumber(i) })),
  );
  return commitment;
}

describe("golden vectors", () => {
  test("T-1 T-13 key hashes, salts and value hashes match the golden vectors", () => {
    expect(toHex(keyHashOf(portableHasher, keyOfNumber(0)))).toBe(GOLDEN.keyHash0);
    const salt = entrySalt(KEYING, keyOfNumber(0), valueOfNumber(0));
    expect(toHex(salt)).toBe(GOLDEN.salt0);
    expect(toHex(valueHashOf(portableHasher, salt, valueOfNumber(0)))).toBe(GOLDEN.valueHash0);
  });

  test("T-2 T-3 the roots of trees of 0, 1, 2, 5 and 100 keys match the golden vectors", () => {
    expect(Object.keys(GOLDEN.trees)).toEqual(["0 keys", "1 keys", "2 keys", "5 keys", "100 keys"]);
    for (const [name, { root }] of Object.entries(GOLDEN.trees)) {
      expect(toHex(commitmentOfKeys(Number.parseInt(name, 10)).root)).toBe(root);
    }
  });

  test("T-7 T-8 presence and absence proofs match the golden vectors and verify", () => {
    const kinds = new Set<string>();
    for (const [name, { root, proofs }] of Object.entries(GOLDEN.trees)) {
      const count = Number.parseInt(name, 10);
      const commitment = commitmentOfKeys(count);
      for (const [key, bytes] of Object.entries(proofs)) {
        const i = Number.parseInt(key.slice(4), 16);
        const claim = { key: bytesOf(key), value: i < count ? valueOfNumber(i) : undefined };
        expect(toHex(encode(stateProof, commitment.prove(claim.key, claim.value)))).toBe(bytes);
        const decoded = decode(stateProof, bytesOf(bytes));
        if (isRejection(decoded)) throw new Error("a golden proof does not decode");
        expect(verifyProof(portableHasher, toStateRoot(bytesOf(root)), claim, decoded)).toBe(claim);
        kinds.add(decoded.kind);
      }
    }
    expect([...kinds].sort()).toEqual(["occupied", "present", "vacant"]);
  });

  test("T-3 T-7 the root and proof for two keys that differ in the last bit match the golden vectors", () => {
    const tree = treeOf(GOLDEN.lastBit.leaves);
    expect(toHex(tree.root)).toBe(GOLDEN.lastBit.root);
    const [first] = GOLDEN.lastBit.leaves;
    expect(toHex(encode(stateProof, tree.prove(keyOf(first?.[0] ?? ""), SALT)))).toBe(GOLDEN.lastBit.proof);
  });

  test("T-9 chunk proofs match the golden vectors", () => {
    const { keys, leavesMax, proofs } = GOLDEN.chunk;
    const chunks = referenceChunks(commitmentOfKeys(keys).tree, leavesMax);
    expect(chunks.map((chunk) => toHex(encode(chunkProof, chunk.proof)))).toEqual(proofs);
  });
});
