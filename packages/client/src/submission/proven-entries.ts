import { equalBytes } from "@touchmark/core";
import { HEAD_KEY } from "@touchmark/light";
import { ClientError } from "../errors.ts";
import type { Api } from "../http/api.ts";
import type { LightClient } from "../light/light-client.ts";

export interface ProofReader {
  readonly api: Api;
  readonly light: LightClient;
  readonly signal: AbortSignal;
}

/** Reads and verifies several entries in one request. */
export async function readProvenEntries({ api, light, signal }: ProofReader, wanted: readonly Uint8Array[]) {
  const minHeight = light.provenHeight;
  const proofs = await api.proofs(wanted, { signal, minHeight });
  for (const [index, key] of wanted.entries()) {
    const proof = proofs[index];
    if (proof === undefined || proofs.length > wanted.length) throw light.unproven("wrong number of proofs");
    if (proof.height < minHeight) {
      throw new ClientError("STALE", api.url, `got height ${proof.height}, expected at least ${minHeight}`);
    }
    if (equalBytes(key, HEAD_KEY)) light.requireFresh((await light.verifyHead(proof)).header.time);
    else await light.verify(key, proof);
  }
  return proofs;
}
