/** The interfaces through which the API reaches the chain database and the consensus thread. */
import type { Digest, Epoch, Height, Txid } from "@touchmark/core";
import type { StateProof } from "@touchmark/state";
import type { ClockReport } from "../clock/clock-monitor.ts";
import type { ChainReader } from "../execution/chain-reader.ts";
import type { SubmitResult } from "../mempool/ports.ts";
import type { PeerReport } from "../p2p/peer-manager.ts";

/** N-43: The API's read-only view of the chain database. */
export type ChainReads = Pick<
  ChainReader,
  | "height"
  | "first"
  | "view"
  | "earliestState"
  | "entryAt"
  | "entries"
  | "linked"
  | "block"
  | "outcome"
  | "receipts"
  | "receipt"
  | "transaction"
  | "timestamps"
  | "events"
  | "thread"
  | "finality"
  | "setChanges"
>;

export interface NodeStatus {
  readonly key: Uint8Array;
  readonly chainId: string;
  readonly genesis: Uint8Array;
  readonly version: string;
  readonly isValidator: boolean;
  readonly epoch: Epoch;
  readonly finalHeight: Height;
  readonly peers: number;
  /** The size of the validator set. */
  readonly validators: number;
  /**
   * A height that at least one honest validator reports as final. Undefined until enough validators have
   * reported.
   */
  readonly networkHeight: Height | undefined;
  /** The reason the node halted, if it has. */
  readonly halted: string | undefined;
}

/** A Merkle proof of a state entry against the root of an executed height. */
export interface EntryProof {
  readonly height: Height;
  readonly stateRoot: Digest;
  readonly value: Uint8Array | undefined;
  readonly proof: StateProof;
}

/** The calls that the API makes to the consensus thread. */
export interface NodeLink {
  /** N-61: Returns one result per transaction, in the same order. */
  submit(transactions: readonly Uint8Array[]): Promise<readonly SubmitResult[]>;
  /** The bytes of a transaction that this node has received but that is in no block yet. */
  pendingTransaction(txid: Txid): Promise<Uint8Array | undefined>;
  status(): Promise<NodeStatus>;
  peers(): Promise<PeerReport>;
  clocks(): Promise<ClockReport>;
  metrics(): Promise<string>;
  /** T-7: Proves a key against the latest executed state. */
  prove(key: Uint8Array): Promise<EntryProof>;
}

export interface ListenAddress {
  readonly host: string;
  /** 0 picks a free port. */
  readonly port: number;
}
