/** The interfaces and wire formats of the mempool. */
import type { Input, PeerKey } from "@touchmark/consensus";
import { binary, type Height, list, type Txid, txidSchema } from "@touchmark/core";
import { TRANSACTION_BYTES_MAX } from "@touchmark/state";
import type { VerificationResult } from "../verify/verifier-pool.ts";

type InputOf<Kind extends Input["kind"]> = Omit<Extract<Input, { readonly kind: Kind }>, "now">;

/** The replica inputs that the mempool produces. */
export type MempoolInput = InputOf<"arrived"> | InputOf<"checked">;

/** The part of the WAL that stores transaction bodies. */
export interface BodyWal {
  storeBody(txid: Txid, bytes: Uint8Array): void;
  deleteBodies(txids: readonly Txid[]): void;
  whenDurable(run: () => void): void;
}

export interface TransactionVerifier {
  verifyTransaction(bytes: Uint8Array, onResult: (result: VerificationResult) => void): void;
}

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

/** N-77: records the progress of a transaction for latency metrics. */
export interface StageTracker {
  begin(txid: Txid): void;
  passed(txid: Txid, stage: "arrive" | "verify"): void;
  /** The transaction was dropped. */
  forget(txid: Txid): void;
}

export interface DeliveredBlock {
  readonly height: Height;
  readonly transactions: readonly { readonly txid: Txid }[];
}

/** The result of a submission. */
export type SubmitResult =
  /** The transaction is durable on this node and will be sighted, or already was. */
  | { readonly status: "received"; readonly txid: Txid }
  | { readonly status: "refused"; readonly code: string }
  | { readonly status: "busy" };

/** Maximum transactions in a bundle, request or response. */
export const BUNDLE_MAX = 512;

/** S-2 (c): signed transactions that the sending validator has verified. */
export const bundle = list(binary(1, TRANSACTION_BYTES_MAX), 0, BUNDLE_MAX);

/** S-2 (d): a request for bodies. The response is a bundle of those that the peer has. */
export const bodiesRequest = list(txidSchema, 1, BUNDLE_MAX);

export type Origin = "client" | "bundle" | "fetched";

/** A transaction that has arrived and is neither stored nor rejected yet. */
export interface Incoming {
  readonly bytes: Uint8Array;
  readonly txid: Txid;
  readonly origin: Origin;
  /** N-68: the sub-queue in which a client's transaction waits for admission. */
  readonly senderKey: string;
  /** The peer that sent or forwarded it, if any. */
  readonly from: PeerKey | undefined;
  readonly waiters: ((result: SubmitResult) => void)[];
  /** Also queued as requested by the replica, so the reader may return it twice. */
  isRequested: boolean;
  isRead: boolean;
}
