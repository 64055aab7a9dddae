import { copyBytes } from "@touchmark/core";
import { verifyProof } from "@touchmark/engine";
import { describe, expect, test } from "vitest";
import { sampleSize } from "../../../../test/support/sample-size.ts";
import { attack, type Verify } from "./attack.ts";
import { keyWithHash, toHex } from "./world.ts";

const FORGERIES = sampleSize({ quick: 2_000, full: 100_000 });

/** A faulty verifier that accepts trailing zero bytes in the bitmap. */
const acceptsNonCanonical: Verify = (hasher, root, claim, proof) => {
  let bytes = proof.filled.length;
  while (bytes > 0 && proof.filled[bytes - 1] === 0) bytes--;
  return verifyProof(hasher, root, claim, { ...proof, filled: copyBytes(proof.filled, 0, bytes) });
};

/** A faulty verifier that accepts any leaf as proof of absence. */
const acceptsAnyLeaf: Verify = (hasher, root, claim, proof) => {
  if (proof.kind !== "occupied") return verifyProof(hasher, root, claim, proof);
  const neighbour = proof.keyHash.slice();
  neighbour[31] = (neighbour[31] ?? 0) ^ 1;
  return verifyProof(hasher, root, { ...claim, key: keyWithHash(toHex(neighbour)) }, proof);
};

/** A faulty verifier that ignores whether presence or absence is claimed. */
const ignoresClaimKind: Verify = (hasher, root, claim, proof) => {
  const value = proof.kind === "present" ? (claim.value ?? new Uint8Array()) : undefined;
  return verifyProof(hasher, root, { ...claim, value }, proof);
};

describe("forged proofs", () => {
  test("T-7 T-8 no forged proof verifies a false claim", () => {
    const { rejected: refused, undecoded, harmless, changed } = attack(1, FORGERIES);
    const total = [...refused.values()].reduce((sum, count) => sum + count, 0);
    expect(total + undecoded + harmless).toBe(FORGERIES);
    expect(total).toBeGreaterThan(0.7 * FORGERIES);
    // Every rejection code occurred.
    expect([...refused.keys()].sort()).toEqual([
      "PROOF_COLLAPSED",
      "PROOF_FORM",
      "PROOF_OTHER_KIND",
      "PROOF_OTHER_LEAF",
      "PROOF_ROOT",
    ]);
    // Every part of the claim and of each kind of proof was mutated.
    const parts = ["kind", "filled", "siblings", "key", "value"];
    const all = ["present", "vacant", "occupied"].flatMap((kind) => parts.map((part) => `${kind} ${part}`));
    for (const part of [...all, "present salt", "occupied keyHash", "occupied valueHash"])
      expect(changed.get(part) ?? 0, part).toBeGreaterThan(FORGERIES / 400);
  });

  test.each([
    ["accepts non-canonical paths", acceptsNonCanonical],
    ["accepts any leaf", acceptsAnyLeaf],
    ["ignores the kind of claim", ignoresClaimKind],
  ])("T-7 T-8 the fuzzer catches a verifier that %s", (_, verify) => {
    expect(() => attack(1, FORGERIES, verify)).toThrow(/^seed 1, forgery \d+ passed/);
  });
});
