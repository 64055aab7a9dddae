/** The mempool's interface to its host. `Body` is the host's representation of a signed transaction. */
import type { Nanos, Txid } from "@touchmark/core";
import type { TransactionMetadata } from "../protocol/block.ts";
import type { Input, PeerKey } from "../state/io.ts";

type InputOf<Kind extends Input["kind"]> = Omit<Extract<Input, { readonly kind: Kind }>, "now">;

/** The replica inputs that the mempool produces. The host adds the time. */
export type MempoolInput = InputOf<"arrived"> | InputOf<"checked">;

/** An unverified transaction. */
export interface IncomingTransaction<Body> {
  readonly txid: Txid;
  /** The key that the transaction names. It may be forged. */
  readonly sender: Uint8Array;
  readonly bytes: number;
  readonly body: Body;
}

/** The metadata of a valid transaction, or the rejection code of an invalid one. */
export type VerificationResult =
  | { readonly metadata: TransactionMetadata; readonly code: undefined }
  | { readonly metadata: undefined; readonly code: string };

/** The result of a submission. */
export type SubmitResult =
  /** The transaction is durable on this node, and is in its lane or waiting to enter it. */
  | { readonly status: "received"; readonly txid: Txid }
  | { readonly status: "rejected"; readonly code: string }
  | { readonly status: "busy" };

/** The result for a transaction that the mempool does not accept. */
export type Denial = Exclude<SubmitResult, { readonly status: "received" }>;

/** A transaction's charge to its sender's storage budget. */
export interface Charge {
  readonly status: "charged";
  refund(): void;
}

/** N-650: this node's count of the bytes that it has accepted from each sender. */
export interface BudgetPort<Body> {
  /** Whether a client's transaction would be denied. Charges nothing, because the sender may be forged. */
  check(body: Body): Denial | undefined;
  /** Charges a verified transaction. A peer's may go further into the budget than a client's. */
  charge(body: Body, source: "client" | "peer"): Charge | Denial;
}

export type MempoolStage = "queued" | "timestamped" | "verified" | "removed";

/** No port may call back into the mempool synchronously, except that `step` performs the replica's effects. */
export interface MempoolPorts<Body> {
  /** The clock that the replica uses for timestamps. */
  now(): Nanos;
  /** A monotonic clock in nanoseconds, for intervals. */
  elapsed(): bigint;
  /** Calls `run` after `delay` nanoseconds. With 0, it waits only for the input that is already available. */
  after(delay: bigint, run: () => void): void;
  /** Passes an input to the replica and performs the resulting effects. */
  step(input: MempoolInput): void;
  /** S-2 (b): whether the latest executed state allows this key to send transactions. */
  accepts(sender: Uint8Array): boolean;
  readonly budgets: BudgetPort<Body>;
  /** Returns one result per body, in the same order. */
  verify(bodies: readonly Body[], onResults: (results: readonly VerificationResult[]) => void): void;
  storeBody(body: Body): void;
  /** Calls `run` once all earlier bodies and replica records are durable. */
  whenDurable(run: () => void): void;
  /** S-2 (c): sends a bundle to every other validator. */
  gossip(bodies: readonly Body[]): void;
  /** S-2 (d): requests bodies. The host passes the response to `receiveRequested`, and ignores failures. */
  request(peer: PeerKey, txids: readonly Txid[]): void;
  /** S-1: stops reading this peer's bundles until `resume`. */
  pause(peer: PeerKey): void;
  resume(peer: PeerKey): void;
  /** A peer relayed a transaction that failed verification with this code. */
  invalid(peer: PeerKey, code: string): void;
  /** Reports a transaction's progress, for metrics. */
  trace(txid: Txid, stage: MempoolStage): void;
}
