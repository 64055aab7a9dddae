/** N-452: only the executor holds the Merkle tree. Other threads request proofs through a port of their own. */
import type { MessagePort } from "node:worker_threads";
import { type Digest, encode, type Height, must, packList, toDigest, unpackList } from "@touchmark/core";
import { type StateProof, stateProof } from "@touchmark/engine";
import { NodeError } from "../runtime/errors.ts";
import { decodeTrusted, type NoMethods, WorkerRpc } from "../runtime/worker-rpc.ts";

/** A state entry, or its absence, with a Merkle proof. */
export interface EntryProof {
  readonly height: Height;
  readonly stateRoot: Digest;
  readonly value: Uint8Array | undefined;
  readonly proof: StateProof;
}

interface Proofs<Proof = EntryProof> {
  /** One proof for each key, all in one state. */
  readonly proofs: readonly Proof[];
  /** The time that the executor spent on them. */
  readonly workMs: number;
}

/** Proves the latest executed state, unless the executor can return to `height` (N-453). */
export type Prover = (keys: readonly Uint8Array[], height?: Height) => Promise<Proofs>;

interface ProverMethods {
  prove(
    packedKeys: Uint8Array,
    height: Height | undefined,
  ): Proofs<Omit<EntryProof, "proof"> & { readonly proof: Uint8Array }>;
}

const ORIGIN = { code: "EXECUTOR_FAILED", at: "executor" } as const;

export function serveProofs(
  port: MessagePort,
  prove: (...request: Parameters<Prover>) => readonly EntryProof[],
): void {
  const handlers: ProverMethods = {
    prove(packedKeys, requestedHeight) {
      const startedAt = performance.now();
      const keys = must(unpackList(packedKeys), "the packed list of keys");
      const proofs = prove(keys, requestedHeight).map(({ height, stateRoot, value, proof }) => {
        // Copied because each can be a view of a larger buffer, all of which would be cloned.
        const copies = {
          stateRoot: toDigest(new Uint8Array(stateRoot)),
          value: value && new Uint8Array(value),
        };
        return { height, ...copies, proof: encode(stateProof, proof) };
      });
      return { proofs, workMs: performance.now() - startedAt };
    },
  };
  new WorkerRpc<NoMethods, ProverMethods>(port, { handlers, origin: ORIGIN });
  // The port must not keep a closed executor alive.
  port.unref();
}

export function connectToProver(port: MessagePort): Prover {
  const rpc = new WorkerRpc<ProverMethods>(port, { handlers: {}, origin: ORIGIN });
  port.once("close", () => rpc.abort(new NodeError(ORIGIN.code, { at: ORIGIN.at })));
  return async (keys, height) => {
    const { proofs, workMs } = await rpc.call("prove", [packList(keys), height]);
    return { proofs: proofs.map((it) => ({ ...it, proof: decodeTrusted(stateProof, it.proof) })), workMs };
  };
}
