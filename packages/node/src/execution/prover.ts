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
  /** One proof for each key, all in the latest executed state. */
  readonly proofs: readonly Proof[];
  /** The time that the executor spent on them. */
  readonly workMs: number;
}

export type Prover = (keys: readonly Uint8Array[]) => Promise<Proofs>;

interface ProverMethods {
  prove(packedKeys: Uint8Array): Proofs<Omit<EntryProof, "proof"> & { readonly proof: Uint8Array }>;
}

const ORIGIN = { code: "EXECUTOR_FAILED", at: "executor" } as const;

export function serveProofs(port: MessagePort, prove: (key: Uint8Array) => EntryProof): void {
  const handlers: ProverMethods = {
    prove(packedKeys) {
      const startedAt = performance.now();
      const proofs = must(unpackList(packedKeys), "the packed list of keys").map((key) => {
        const { height, stateRoot, value, proof } = prove(key);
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
  return async (keys) => {
    const { proofs, workMs } = await rpc.call("prove", [packList(keys)]);
    return { proofs: proofs.map((it) => ({ ...it, proof: decodeTrusted(stateProof, it.proof) })), workMs };
  };
}
