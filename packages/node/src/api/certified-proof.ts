import type { ProofResponse } from "@touchmark/api";
import { Problem, RETRY_AFTER } from "@touchmark/api";
import { Height, must } from "@touchmark/core";
import type { Service } from "./service.ts";

const ATTEMPTS = 3;

type EntryProof = Omit<ProofResponse, "key" | "finality">;

/** T-7: proves a key in the latest state, and waits for the certificate of exactly that height. */
export async function certifiedProof(service: Service, key: Uint8Array): Promise<ProofResponse> {
  const [proof] = await certify(service, [key], async () => [await service.link.prove(key)]);
  return must(proof, "the proof of one key");
}

/** N-452: proves several keys under one state root. */
export function certifiedProofs(
  service: Service,
  keys: readonly Uint8Array[],
): Promise<readonly ProofResponse[]> {
  return certify(service, keys, () => service.link.proveAll(keys));
}

async function certify(
  { finality: tracker, limits }: Service,
  keys: readonly Uint8Array[],
  prove: () => Promise<readonly EntryProof[]>,
): Promise<readonly ProofResponse[]> {
  for (let attempt = 0; attempt < ATTEMPTS; attempt++) {
    const proofs = await prove();
    const { height } = must(proofs[0], "a proof");
    // The genesis state has no certificate, so wait for the first block.
    if (!(await tracker.waitForHeight(Height.of(Math.max(1, height)), limits.linkMs))) continue;
    const finality = await tracker.certificate(height);
    // The certificate of a later height signs a different state root, so it cannot verify these proofs.
    if (finality !== undefined && proofs.every((it) => it.height === finality.height))
      return proofs.map((proof, at) => ({ key: must(keys[at], "a key"), ...proof, finality }));
  }
  throw new Problem("PROOF_PENDING", "", RETRY_AFTER);
}
