import type { FinalityCertificate, SetChange } from "@touchmark/consensus";
import type { Digest, Epoch, Height, Id, Txid } from "@touchmark/core";
import type { Receipt, StateProof, StateView, StoredEntry } from "@touchmark/state";
import type { ClockReport } from "../clock/clock-watch.ts";
import type { FoundTransaction, PlacedEvent } from "../execution/chain-reader.ts";
import type { Link } from "../execution/links.ts";
import type { BlockRecord, LaneTimestamp, OutcomeRecord } from "../execution/tables.ts";
import type { SubmitAnswer } from "../mempool/ports.ts";
import type { PeerReport } from "../p2p/admission.ts";

/** N-43: what the API reads of the chain database; `ChainReader` is one. */
export interface ChainReads {
  /** The newest height that is durable. */
  readonly height: Height;
  /** N-49: the first height whose block is here, or will be. */
  readonly first: Height;
  readonly view: StateView;
  /** N-115: the first height whose state can still be read; none where no older ones are kept. */
  readonly earliestState: Height | undefined;
  /** N-115: what a leaf was behind this height, of which there must be the state. */
  earlierLeaf(key: Uint8Array, height: Height): Promise<Uint8Array | undefined>;
  block(height: Height): BlockRecord | undefined;
  outcome(height: Height): OutcomeRecord | undefined;
  /** What a block's transactions and timers came to, in their order. */
  receipts(height: Height): Iterable<Receipt>;
  /** A block's events in their order, from this index on. */
  events(height: Height, from?: number): Iterable<PlacedEvent>;
  /** The events of a unit in their order, behind this place; at most so many. */
  thread(
    unit: Id<"unit">,
    after: Pick<PlacedEvent, "height" | "index"> | undefined,
    limit: number,
  ): Promise<readonly PlacedEvent[]>;
  receipt(txid: Txid): Pick<FoundTransaction, "height" | "receipt"> | undefined;
  transaction(txid: Txid): Promise<FoundTransaction | undefined>;
  /** When each lane saw it, ascending: also of one that is in no block. */
  timestamps(txid: Txid): Promise<readonly LaneTimestamp[]>;
  /** The certificate that vouches for this height: its own, or the next one above. */
  finality(height: Height): Promise<FinalityCertificate | undefined>;
  /** Changes of the set from this epoch on, ascending; none where this node's blocks begin later. */
  setChanges(from: Epoch, limit: number): Promise<readonly SetChange[] | undefined>;
  /** N-48: the ids of things of a kind that have to do with this id, ascending; those behind `after`. */
  linked(
    link: Pick<Link, "of" | "kind">,
    range: { readonly after: Uint8Array | undefined; readonly limit: number },
  ): Promise<readonly Uint8Array[]>;
  /** Leaves whose keys in the store begin so, ascending; those behind `after`, at most so many. */
  leaves(range: LeafRange): Promise<readonly StoredEntry[]>;
}

interface LeafRange {
  readonly prefix: Uint8Array;
  readonly after: Uint8Array | undefined;
  readonly limit: number;
}

/** How the node is, as the loop knows it. */
export interface NodeStatus {
  readonly key: Uint8Array;
  readonly chainId: string;
  readonly genesis: Uint8Array;
  readonly version: string;
  readonly isValidator: boolean;
  readonly epoch: Epoch;
  readonly finalHeight: Height;
  readonly peers: number;
  /** Validators of the set, this node among them where it is one. */
  readonly validators: number;
  /** What others say is final at least; nothing while too few of them have spoken. */
  readonly toldHeight: Height | undefined;
  /** Why it has stopped for good. */
  readonly halted: string | undefined;
}

/** A leaf's proof under the root of an executed height. */
export interface LeafProof {
  readonly height: Height;
  readonly stateRoot: Digest;
  readonly value: Uint8Array | undefined;
  readonly proof: StateProof;
}

/** What the loop does for its clients, in whichever thread they are. */
export interface NodeLink {
  /** N-61: the answers stand in the order of the transactions. */
  submit(transactions: readonly Uint8Array[]): Promise<readonly SubmitAnswer[]>;
  /** The bytes of a transaction that is here and in no block yet. */
  held(txid: Txid): Promise<Uint8Array | undefined>;
  status(): Promise<NodeStatus>;
  peers(): Promise<PeerReport>;
  /** N-23 */
  clocks(): Promise<ClockReport>;
  /** N-75 */
  metrics(): Promise<string>;
  /** T-7: by the newest executed state. */
  prove(key: Uint8Array): Promise<LeafProof>;
}

/** What the loop says by itself. */
export interface NodeNews {
  final(height: Height, finality: FinalityCertificate): void;
  halted(diagnosis: string): void;
}

/** Where a server listens. */
export interface ListenAddress {
  readonly host: string;
  /** 0: one that is free. */
  readonly port: number;
}
