import type { Input, PeerKey } from "@touchmark/consensus";
import type { Txid } from "@touchmark/core";
import type { TransactionVerdict } from "../verify/verifier-pool.ts";

type InputOf<Kind extends Input["kind"]> = Omit<Extract<Input, { readonly kind: Kind }>, "now">;

/** What contents are to the replica. */
export type ContentInput = InputOf<"arrived"> | InputOf<"checked">;

/** The log, as far as it has contents. */
export interface ContentLog {
  keepContent(txid: Txid, bytes: Uint8Array): void;
  dropContents(txids: readonly Txid[]): void;
  whenDurable(run: () => void): void;
}

export interface TransactionVerifier {
  transaction(bytes: Uint8Array, answer: (verdict: TransactionVerdict) => void): void;
}

/** The other validators, as far as contents go. */
export interface ContentPeers {
  readonly others: readonly PeerKey[];
  send(to: PeerKey, bytes: Uint8Array): void;
  ask(of: PeerKey, body: Uint8Array): Promise<Uint8Array>;
  /** S-1: nothing more is read of this peer's bundles until it is resumed. */
  pause(peer: PeerKey): void;
  resume(peer: PeerKey): void;
  /** N-56: a peer sent what no honest node sends. */
  fault(from: PeerKey, fault: "CONTENT" | "MALFORMED"): void;
}

/** Contents that stand in blocks, for those that are behind. */
export interface BlockContents {
  contentOf(txid: Txid): Uint8Array | undefined;
}

/** N-77: how far a transaction has come. */
export interface ContentStages {
  begin(txid: Txid): void;
  passed(txid: Txid, stage: "arrive" | "verify"): void;
  /** It goes no further. */
  forget(txid: Txid): void;
}

/** What a client is told of what it handed in. */
export type SubmitAnswer =
  /** It is durable here, and will be in a lane; or it was already. */
  | { readonly status: "received"; readonly txid: Txid }
  | { readonly status: "refused"; readonly code: string }
  | { readonly status: "busy" };
