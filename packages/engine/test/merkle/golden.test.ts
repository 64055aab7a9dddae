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
} from "@touchmark/engine";
import { describe, expect, test } from "vitest";
import { expectGolden } from "../../../../test/support/golden.ts";
import { referenceChunks } from "./reference-chunks.ts";
import { bytesOf, type Change, keyOf, SALT, toHex, treeOf } from "./world.ts";

/** The inputs of the vectors. The names in `proofs` are the keys to prove. */
interface Golden {
  readonly secret: string;
  readonly trees: Readonly<Record<string, { readonly proofs: object }>>;
  readonly lastBit: { readonly leaves: readonly Change[] };
  readonly chunk: { readonly keys: number; readonly leavesMax: number };
}

const FILE = new URL("golden.json", import.meta.url);
const GOLDEN = JSON.parse(readFileSync(FILE, "utf8")) as Golden;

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
    const salt = entrySalt(KEYING, keyOfNumber(0), valueOfNumber(0));
    expectGolden(FILE, "hashes", {
      keyHash0: toHex(keyHashOf(portableHasher, keyOfNumber(0))),
      salt0: toHex(salt),
      valueHash0: toHex(valueHashOf(portableHasher, salt, valueOfNumber(0))),
    });
  });

  test("T-2 T-3 T-7 T-8 roots, and presence and absence proofs, match the golden vectors and verify", () => {
    expect(Object.keys(GOLDEN.trees)).toEqual(["0 keys", "1 keys", "2 keys", "5 keys", "100 keys"]);
    const kinds = new Set<string>();
    const trees = Object.entries(GOLDEN.trees).map(([name, tree]) => {
      const count = Number.parseInt(name, 10);
      const commitment = commitmentOfKeys(count);
      const proofs = Object.keys(tree.proofs).map((key) => {
        const i = Number.parseInt(key.slice(4), 16);
        const claim = { key: bytesOf(key), value: i < count ? valueOfNumber(i) : undefined };
        const bytes = encode(stateProof, commitment.prove(claim.key, claim.value));
        const decoded = decode(stateProof, bytes);
        if (isRejection(decoded)) throw new Error("a golden proof does not decode");
        expect(verifyProof(portableHasher, toStateRoot(commitment.root), claim, decoded)).toBe(claim);
        kinds.add(decoded.kind);
        return [key, toHex(bytes)];
      });
      return [name, { root: toHex(commitment.root), proofs: Object.fromEntries(proofs) }];
    });
    expectGolden(FILE, "trees", Object.fromEntries(trees));
    expect([...kinds].sort()).toEqual(["occupied", "present", "vacant"]);
  });

  test("T-3 T-7 the root and proof for two keys that differ in the last bit match the golden vectors", () => {
    const { leaves } = GOLDEN.lastBit;
    const tree = treeOf(leaves);
    const proof = toHex(encode(stateProof, tree.prove(keyOf(leaves[0]?.[0] ?? ""), SALT)));
    expectGolden(FILE, "lastBit", { leaves, root: toHex(tree.root), proof });
  });

  test("T-9 chunk proofs match the golden vectors", () => {
    const { keys, leavesMax } = GOLDEN.chunk;
    const chunks = referenceChunks(commitmentOfKeys(keys).tree, leavesMax);
    const proofs = chunks.map((chunk) => toHex(encode(chunkProof, chunk.proof)));
    expectGolden(FILE, "chunk", { keys, leavesMax, proofs });
  });
});
