import { Problem, type ProofResponse, RETRY_AFTER } from "@touchmark/api";
import { currentCharge, inTurn } from "@touchmark/client/native/scheduler";
import { Height, must } from "@touchmark/core";
import type { Service } from "./service.ts";

const ATTEMPTS = 3;

export async function certifiedProof(service: Service, key: Uint8Array): Promise<ProofResponse> {
  return must((await certifiedProofs(service, [key]))[0], "the proof of one key");
}

/**
 * T-7, N-452: proves keys in the latest state, and waits for the certificate of exactly that height. N-453: if that
 * certificate does not come, a channel's node proves its last final state instead.
 */
export async function certifiedProofs(
  { finality: tracker, limits, link }: Service,
  keys: readonly Uint8Array[],
): Promise<readonly ProofResponse[]> {
  for (let attempt = 0; attempt < ATTEMPTS; attempt++) {
    const lastFinal = tracker.isStalled ? tracker.finalHeight : undefined;
    const { proofs, workMs } = await inTurn("executor", () => link.prove(keys, lastFinal));
    currentCharge()?.(workMs);

    const { height } = must(proofs[0], "a proof");
    // The genesis state has no certificate, so wait for the first block.
    const isFinal = await tracker.waitForHeight(Height.of(Math.max(1, height)), limits.linkMs);
    if (!isFinal) {
      tracker.isStalled = true;
      continue;
    }

    const finality = await tracker.certificate(height);
    // The certificate of a later height signs a different state root, so it cannot verify these proofs.
    if (finality !== undefined && proofs.every((it) => it.height === finality.height)) {
      // One certificate can release many requests at once.
      return await inTurn("api", () =>
        proofs.map((proof, at) => ({ key: must(keys[at], "a key"), ...proof, finality })),
      );
    }
  }
  throw new Problem("PROOF_PENDING", "", RETRY_AFTER);
}
