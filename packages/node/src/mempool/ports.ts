/** The node's interfaces to the mempool, and the mempool's wire formats. */
import { BUNDLE_MAX, type PeerKey } from "@touchmark/consensus";
import { binary, list, type Txid, txidSchema } from "@touchmark/core";
import { TRANSACTION_BYTES_MAX } from "@touchmark/engine";
import type { Wal } from "../storage/wal/wal.ts";
import type { StageTimes } from "../telemetry/stages.ts";
import type { VerifierPool } from "../verify/verifier-pool.ts";

/** The part of the WAL that stores transaction bodies. */
export type BodyWal = Pick<Wal, "storeBody" | "afterNextWrite">;

export type TransactionVerifier = Pick<VerifierPool, "verifyInline" | "verifyTransactions" | "size">;

/** The other validators. */
export interface MempoolPeers {
  readonly others: readonly PeerKey[];
  send(to: PeerKey, bytes: Uint8Array): void;
  request(to: PeerKey, body: Uint8Array): Promise<Uint8Array>;
  /** S-1: applies backpressure by not reading this peer's bundles until `resume`. */
  pause(peer: PeerKey): void;
  resume(peer: PeerKey): void;
  /** N-56: a peer sent something that an honest node never sends. */
  fault(from: PeerKey, fault: "TRANSACTION" | "MALFORMED"): void;
}

/** Bodies of transactions that are already in blocks, for peers that are behind. */
export interface BlockBodies {
  bodyOf(txid: Txid): Uint8Array | undefined;
}

/** Records the progress of a transaction for latency metrics. */
export type StageTracker = Pick<StageTimes, "begin" | "passed" | "forget">;

/** A client's transaction, which the API thread has already hashed. */
export interface HashedTransaction {
  readonly bytes: Uint8Array;
  readonly txid: Txid;
}

/** S-2 (c): signed transactions that the sending validator has verified. */
export const bundle = list(binary(1, TRANSACTION_BYTES_MAX), 0, BUNDLE_MAX);

/** S-2 (d): a request for bodies. The response is a bundle of the requested bodies that the peer has. */
export const bodiesRequest = list(txidSchema, 1, BUNDLE_MAX);
