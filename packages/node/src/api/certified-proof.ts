import type { ProofResponse } from "@touchmark/client";
import { Height } from "@touchmark/core";
import { Problem, RETRY_AFTER } from "./problems.ts";
import type { Service } from "./service.ts";

const ATTEMPTS = 3;

/** T-7: proves a key in the latest state, and waits for the certificate of exactly that height. */
export async function certifiedProof(
  { link, finality: tracker, limits }: Service,
  key: Uint8Array,
): Promise<ProofResponse> {
  for (let attempt = 0; attempt < ATTEMPTS; attempt++) {
    const proof = await link.prove(key);
    const { height } = proof;
    // The genesis state has no certificate, so wait for the first block.
    if (!(await tracker.waitForHeight(Height.of(Math.max(1, height)), limits.linkMs))) continue;
    const finality = await tracker.certificate(height);
    // The certificate of a later height signs a different state root, so it cannot verify this proof.
    if (finality?.height === height) return { key, ...proof, finality };
  }
  throw new Problem("PROOF_PENDING", "", RETRY_AFTER);
}
