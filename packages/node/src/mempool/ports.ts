/**
 * The interfaces and wire formats of the mempool. A "body" is a transaction's signed bytes, and a "bundle" is
 * a list of bodies sent to a peer. To "read" a waiting transaction is to timestamp it and start verifying it.
 */
import type { Input, PeerKey } from "@touchmark/consensus";
import { binary, list, type Txid, txidSchema } from "@touchmark/core";
import { TRANSACTION_BYTES_MAX } from "@touchmark/state";
import type { Wal } from "../storage/wal/wal.ts";
import type { StageTimes } from "../telemetry/stages.ts";
import type { VerifierPool } from "../verify/verifier-pool.ts";

type InputOf<Kind extends Input["kind"]> = Omit<Extract<Input, { readonly kind: Kind }>, "now">;

/** The replica inputs that the mempool produces. */
export type MempoolInput = InputOf<"arrived"> | InputOf<"checked">;

/** The part of the WAL that stores transaction bodies. */
export type BodyWal = Pick<Wal, "storeBody" | "whenDurable">;

export type TransactionVerifier = Pick<VerifierPool, "verifyTransaction">;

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
export type StageTracker = Pick<StageTimes, "begin" | "passed" | "forget">;

/** The result of a submission. */
export type SubmitResult =
  /** The transaction is durable on this node, and is in its lane or waiting to enter it. */
  | { readonly status: "received"; readonly txid: Txid }
  | { readonly status: "rejected"; readonly code: string }
  | { readonly status: "busy" };

/** Maximum transactions in a bundle, request or response. */
export const BUNDLE_MAX = 512;

/** S-2 (c): signed transactions that the sending validator has verified. */
export const bundle = list(binary(1, TRANSACTION_BYTES_MAX), 0, BUNDLE_MAX);

/** S-2 (d): a request for bodies. The response is a bundle of the requested bodies that the peer has. */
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
  /** Set if the replica requested it, which queues it a second time. `isRead` ensures it is read once. */
  isRequested: boolean;
  isRead: boolean;
}
