import { concatBytes, decode, encode, isRejection, Prng, portableHasher } from "@touchmark/core";
import { nativeHasher } from "@touchmark/core/native";
import {
  ChangeList,
  type Claim,
  EMPTY_ROOT,
  keyHashOf,
  type StateProof,
  StateTree,
  stateProof,
  toKeyHash,
  toStateRoot,
  toValueHash,
  verifyProof,
} from "@touchmark/engine";
import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { sampleSize } from "../../../../test/support/sample-size.ts";
import { modelProof, modelProofBytes } from "./model.ts";
import {
  bytesOf,
  type Change,
  chosenHasher,
  drawHash,
  drawKey,
  keyOf,
  keyWithHash,
  plainHash,
  SALT,
  saltedHashOf,
  toHex,
  treeOf,
} from "./world.ts";

const value = (text: string): Uint8Array => new TextEncoder().encode(text);
const valueHash = (text: string): string => toHex(saltedHashOf(value(text)));

/** A tree with these key hashes, in which each value is its key hash as a string. */
function chosenTree(keys: readonly string[]): StateTree {
  return treeOf(keys.map((key): Change => [key, valueHash(key)]));
}

function verify(tree: StateTree, claim: Claim, proof: StateProof): string {
  const result = verifyProof(chosenHasher, tree.root, claim, proof);
  return isRejection(result) ? result.code : "proven";
}

const presence = (key: string): Claim => ({ key: keyWithHash(key), value: value(key) });
const absence = (key: string): Claim => ({ key: keyWithHash(key), value: undefined });

describe("proofs", () => {
  test("T-7 T-8 proofs of present and absent keys match the model byte for byte and verify", async () => {
    await fc.assert(
      fc.property(fc.nat(0xffff_ffff), (seed) => {
        const prng = new Prng(seed);
        const keys: string[] = [];
        for (let i = prng.below(40); i > 0; i--) keys.push(plainHash(drawKey(prng, keys)));
        const tree = chosenTree([...new Set(keys)]);
        const leaves = new Map(keys.map((key) => [key, valueHash(key)]));
        const absent = Array.from({ length: 20 }, () => plainHash(drawKey(prng, keys))).filter(
          (key) => !leaves.has(key),
        );
        for (const key of [...leaves.keys(), ...absent]) {
          const proof = tree.prove(keyOf(key), SALT);
          const bytes = encode(stateProof, proof);
          expect(toHex(bytes)).toBe(modelProofBytes(leaves, key, toHex(SALT)));
          expect(decode(stateProof, bytes)).toEqual(proof);
          const isPresent = leaves.has(key);
          expect(proof.kind).toBe(modelProof(leaves, key).kind);
          expect(verify(tree, isPresent ? presence(key) : absence(key), proof)).toBe("proven");
          expect(verify(tree, isPresent ? absence(key) : presence(key), proof)).toBe("PROOF_OTHER_KIND");
        }
      }),
      { numRuns: sampleSize({ quick: 2, full: 20 }) },
    );
  });

  test("T-1 the verifier hashes keys and values itself, including with the portable hasher", () => {
    const list = new ChangeList();
    const key = (i: number): Uint8Array => Uint8Array.of(0, 7, 0xcc, i);
    for (let i = 0; i < 100; i++) {
      list.put(keyHashOf(nativeHasher, key(i)), saltedHashOf(value(`value ${i}`)));
    }
    const tree = StateTree.fromLeaves(nativeHasher, list);
    for (let i = 0; i < 200; i++) {
      const claim = { key: key(i), value: i < 100 ? value(`value ${i}`) : undefined };
      const proof = tree.prove(keyHashOf(portableHasher, claim.key), SALT);
      expect(verifyProof(portableHasher, tree.root, claim, proof)).toBe(claim);
    }
  });

  test("T-7 a proof does not verify a different or empty value", () => {
    const tree = chosenTree(["2b".repeat(32), "cd".repeat(32)]);
    const proof = tree.prove(keyOf("2b".repeat(32)), SALT);
    const key = keyWithHash("2b".repeat(32));
    for (const other of [value("bb".repeat(32)), value(""), value(`${"2b".repeat(32)}0`)]) {
      expect(verify(tree, { key, value: other }, proof)).toBe("PROOF_ROOT");
    }
  });

  test("T-8 an empty tree proves every key absent and none present", () => {
    const tree = new StateTree(nativeHasher);
    const proof = tree.prove(keyOf("2b".repeat(32)), SALT);
    expect(toHex(encode(stateProof, proof))).toBe("9301c400c400");
    expect(verify(tree, absence("12".repeat(32)), proof)).toBe("proven");
    expect(verify(tree, presence("12".repeat(32)), { ...proof, kind: "present", salt: SALT })).toBe(
      "PROOF_ROOT",
    );
    expect(tree.root).toEqual(EMPTY_ROOT);
  });

  test("T-7 a proof in a tree of 10,000 keys is under a kilobyte", () => {
    const prng = new Prng(1);
    const keys = Array.from({ length: 10_000 }, () => drawHash(prng));
    const tree = chosenTree(keys);
    const sizes = keys.slice(0, 500).map((key) => encode(stateProof, tree.prove(keyOf(key), SALT)).length);
    expect(Math.max(...sizes)).toBeLessThan(1_000);
  });
});

describe("non-canonical proofs", () => {
  const key = "5a".repeat(32);
  const tree = chosenTree([key, `5${"b".repeat(63)}`, "10".repeat(32), "a0".repeat(32)]);
  const proof = tree.prove(keyOf(key), SALT);
  const forms: readonly (readonly [string, Uint8Array, Uint8Array])[] = [
    ["a trailing zero byte in the bitmap", concatBytes(proof.filled, Uint8Array.of(0)), proof.siblings],
    ["an empty bitmap", new Uint8Array(), proof.siblings],
    ["an extra sibling", proof.filled, concatBytes(proof.siblings, bytesOf(drawHash(new Prng(1))))],
    ["a missing sibling", proof.filled, proof.siblings.slice(32)],
    ["half a sibling", proof.filled, proof.siblings.slice(16)],
    [
      "an explicit empty sibling",
      Uint8Array.of(proof.filled[0] ?? 0, 0x80),
      concatBytes(proof.siblings, EMPTY_ROOT),
    ],
    ["a bitmap longer than a key hash", new Uint8Array(33).fill(1), proof.siblings],
  ];

  test.each(forms)("T-7 a proof with %s is rejected", (_, filled, siblings) => {
    expect(verify(tree, presence(key), proof)).toBe("proven");
    expect(verify(tree, presence(key), { kind: "present", salt: SALT, filled, siblings })).toBe("PROOF_FORM");
  });

  test("T-8 the key's own leaf does not prove its absence", () => {
    const own = {
      ...proof,
      kind: "occupied",
      keyHash: keyOf(key),
      valueHash: toValueHash(bytesOf(valueHash(key))),
    } as const;
    expect(verify(tree, absence(key), own)).toBe("PROOF_OTHER_LEAF");
  });

  test("T-8 a leaf that is not on the key's path does not prove its absence", () => {
    const elsewhere = tree.prove(keyOf("10".repeat(32)), SALT);
    const hashes = {
      keyHash: keyOf("10".repeat(32)),
      valueHash: toValueHash(bytesOf(valueHash("10".repeat(32)))),
    };
    expect(elsewhere.kind).toBe("present");
    const other = { ...elsewhere, ...hashes, kind: "occupied" } as const;
    expect(verify(tree, absence(key), other)).toBe("PROOF_OTHER_LEAF");
    // The same leaf does prove the absence of a key whose path leads to it.
    expect(verify(tree, absence("1f".repeat(32)), other)).toBe("proven");
  });

  test("T-8 an empty subtree next to a single leaf is rejected", () => {
    const lone = treeOf([[key, valueHash(key)]]);
    const beside = { kind: "vacant", filled: Uint8Array.of(0x80), siblings: lone.root } as const;
    expect(verify(lone, absence("10".repeat(32)), beside)).toBe("PROOF_COLLAPSED");
  });
});

describe("leaf and node confusion", () => {
  /** Two leaves that diverge at the root. */
  const [left, right] = ["0f".repeat(32), "f0".repeat(32)];
  const tree = chosenTree([left, right]);

  test("T-2 the root's children cannot be passed off as a leaf's key hash and value hash", () => {
    const [ofLeft, ofRight] = [
      tree.prove(keyOf(right), SALT).siblings,
      tree.prove(keyOf(left), SALT).siblings,
    ];
    const key = keyWithHash(drawHash(new Prng(4)));
    const hashes = { keyHash: toKeyHash(ofLeft), valueHash: toValueHash(ofRight) };
    const forged = {
      kind: "occupied",
      filled: new Uint8Array(),
      siblings: new Uint8Array(),
      ...hashes,
    } as const;
    expect(verifyProof(chosenHasher, tree.root, { key, value: undefined }, forged)).toMatchObject({
      code: "PROOF_ROOT",
    });
    // Only the kind bit distinguishes the forged leaf from the root.
    const digest = nativeHasher.sha256(concatBytes(ofLeft, ofRight));
    digest[0] = (digest[0] ?? 0) & 0x7f;
    expect(digest).toEqual(tree.root);
  });

  test("T-2 a value crafted as a leaf preimage cannot be passed off as a child leaf", () => {
    // The attacker owns a key and sets its value to the preimage of a leaf that does not exist.
    const [own, forged] = ["0f".repeat(32), "7f".repeat(32)];
    const prng = new Prng(8);
    let text = "";
    let forgedLeaf: Uint8Array = new Uint8Array();
    // The attacker retries until the value's hash has the kind bit of a leaf.
    while (((forgedLeaf[0] ?? 0) & 0x80) === 0) {
      text = drawHash(prng);
      forgedLeaf = nativeHasher.sha256(concatBytes(bytesOf(forged), saltedHashOf(value(text))));
    }
    const world = treeOf([
      [right, valueHash(right)],
      [own, toHex(forgedLeaf)],
    ]);
    const { siblings } = world.prove(keyOf(own), SALT);
    // Presents the attacker's leaf as a node, with the key hash on the left and the forged leaf on the right.
    const below = {
      kind: "present",
      salt: SALT,
      filled: Uint8Array.of(0xc0),
      siblings: concatBytes(siblings, bytesOf(own)),
    } as const;
    const claim = { key: keyWithHash(forged), value: value(text) };
    expect(verifyProof(chosenHasher, world.root, claim, below)).toMatchObject({ code: "PROOF_ROOT" });
    // Only the kind bit distinguishes the forged node from the real leaf.
    const digest = nativeHasher.sha256(concatBytes(bytesOf(own), forgedLeaf));
    digest[0] = (digest[0] ?? 0) | 0x80;
    expect(toHex(digest)).toBe(toHex(world.prove(keyOf(right), SALT).siblings));
  });

  test("T-2 the empty root cannot prove presence", () => {
    const zero = toStateRoot(new Uint8Array(32));
    const claim = { key: keyWithHash(left), value: value("x") };
    const proof = {
      kind: "present",
      salt: SALT,
      filled: new Uint8Array(),
      siblings: new Uint8Array(),
    } as const;
    expect(verifyProof(chosenHasher, zero, claim, proof)).toMatchObject({ code: "PROOF_ROOT" });
  });
});
