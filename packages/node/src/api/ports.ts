/** The interfaces through which the API reaches the chain database and the consensus thread. */
import type { FinalityCertificate, SetChange } from "@touchmark/consensus";
import type { Digest, Epoch, Height, Id, Txid } from "@touchmark/core";
import type { Receipt, StateProof, StateView, StoredEntry } from "@touchmark/state";
import type { ClockReport } from "../clock/clock-monitor.ts";
import type { FoundTransaction, IndexedEvent } from "../execution/chain-reader.ts";
import type { Link } from "../execution/links.ts";
import type { BlockRecord, LaneTimestamp, OutcomeRecord } from "../execution/tables.ts";
import type { SubmitResult } from "../mempool/ports.ts";
import type { PeerReport } from "../p2p/peer-manager.ts";

/** N-43: Read access to the chain database. Implemented by `ChainReader`. */
export interface ChainReads {
  /** The latest durable height. */
  readonly height: Height;
  /** N-49: The lowest height whose block is stored, or will be. */
  readonly first: Height;
  readonly view: StateView;
  /** N-115: The lowest height whose state can be read. Undefined if history is disabled. */
  readonly earliestState: Height | undefined;
  /** N-115: The value of a state entry after `height`, which must be at least `earliestState`. */
  entryAt(key: Uint8Array, height: Height): Promise<Uint8Array | undefined>;
  block(height: Height): BlockRecord | undefined;
  outcome(height: Height): OutcomeRecord | undefined;
  /** The receipts of a block's transactions and timers, in execution order. */
  receipts(height: Height): Iterable<Receipt>;
  /** The events of a block in order, starting at index `from`. */
  events(height: Height, from?: number): Iterable<IndexedEvent>;
  /** A page of a unit's digital thread. */
  thread(
    unit: Id<"unit">,
    after: Pick<IndexedEvent, "height" | "index"> | undefined,
    limit: number,
  ): Promise<readonly IndexedEvent[]>;
  receipt(txid: Txid): Pick<FoundTransaction, "height" | "receipt"> | undefined;
  transaction(txid: Txid): Promise<FoundTransaction | undefined>;
  /**
   * The receive timestamp of each lane, in ascending order. Also available for a transaction that is in no
   * block.
   */
  timestamps(txid: Txid): Promise<readonly LaneTimestamp[]>;
  /** The certificate of this height, or else the nearest one above it. */
  finality(height: Height): Promise<FinalityCertificate | undefined>;
  /**
   * Validator set changes from this epoch on, in ascending order. Undefined if they predate the stored
   * blocks.
   */
  setChanges(from: Epoch, limit: number): Promise<readonly SetChange[] | undefined>;
  /** N-48: A page of the ids of one kind that are linked to an id, in ascending order. */
  linked(
    link: Pick<Link, "of" | "kind">,
    range: { readonly after: Uint8Array | undefined; readonly limit: number },
  ): Promise<readonly Uint8Array[]>;
  /** A page of the state entries whose store key has this prefix, in ascending order. */
  entries(range: EntryRange): Promise<readonly StoredEntry[]>;
}

interface EntryRange {
  readonly prefix: Uint8Array;
  readonly after: Uint8Array | undefined;
  readonly limit: number;
}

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
