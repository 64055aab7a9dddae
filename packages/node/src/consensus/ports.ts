/** The consensus loop's interfaces to the WAL, the executor, the mempool and the network. */
import type {
  ArchivedBlock,
  ArchiveRequest,
  Block,
  Committee,
  ExecutionResult,
  FinalityCertificate,
  LaneBatch,
  Message,
  MessageOf,
  PeerKey,
  ReplicaEvent,
  ValidatorKey,
  WalChunk,
  WalEntry,
  WalRecord,
} from "@touchmark/consensus";
import type { Digest, Epoch, Height, Txid } from "@touchmark/core";
import type { PeerFault } from "../p2p/peer-score.ts";
import type { NodeError } from "../runtime/errors.ts";

/** P-7: the write-ahead log. Records appended in one event loop iteration become durable together. */
export interface WalPort {
  /** Returns the record's position. */
  append(record: WalRecord): number;
  /** S-1: copies a transaction's signed bytes. They are kept as long as the records of the same iteration. */
  storeBody(bytes: Uint8Array): void;
  /** N-385: may store chunks in the background, so that a later checkpoint need not write them. */
  storeChunks(newestFirst: Iterable<WalChunk>): void;
  /** Calls `run` once all earlier records are durable. Callbacks run in order, never synchronously. */
  whenDurable(run: () => void): void;
  /** Y-1: discards the records before this position. */
  truncateBefore(position: number): void;
}

/** The result of executing a block. `ExecutorPort.accepts` tells which keys may now send transactions. */
export type ExecutedReport = Omit<ExecutionResult, "admission"> & {
  readonly epoch: Epoch;
  /** The validator set of the block's epoch. */
  readonly validators: readonly ValidatorKey[];
  /** S-2 (b): true if the block may have changed which keys may send transactions. */
  readonly sendersChanged: boolean;
  /** Duration of the disk write. Zero if the height had already been executed. */
  readonly writeMs: number;
};

/** N-397: the state root that a block would produce. */
export interface SpeculatedReport {
  readonly height: Height;
  readonly blockHash: Digest;
  readonly stateRoot: Digest;
}

/** N-41: executes blocks in order, and flushes them later (N-392). A repeated block returns its stored result. */
export interface ExecutorPort {
  execute(block: Block, bodies: readonly Uint8Array[]): void;
  /** N-397: executes a block that is not decided yet, without storing it. The executor may ignore the request. */
  speculate(block: Block, bodies: readonly Uint8Array[]): void;
  /** Y-1: skips ahead to the state at this final height, starting state sync if the node does not have it. */
  adopt(finality: FinalityCertificate): void;
  final(height: Height, finality: FinalityCertificate): void;
  archive(block: ArchivedBlock): void;
  /** N-702: stores bodies that are in no block, for as long as the lanes of this height. */
  archiveBodies(height: Height, bodies: readonly Uint8Array[]): void;
  /** N-49: declares that no restart will need the heights below this one. */
  allowPruning(below: Height): void;
  /** Calls `run` once all earlier requests are durable. */
  whenDurable(run: () => void): void;
  /** Reads archived blocks or batches for a peer. Returns encoded messages, ready to send. */
  readArchive(request: ArchiveRequest, peer?: PeerKey): Promise<readonly Uint8Array[]>;
  /** S-2 (b): whether the latest executed state allows this key to send transactions. */
  accepts(sender: Uint8Array): boolean;
}

/** S-1, S-2: the store of transaction bodies (their signed bytes). */
export interface MempoolPort {
  /** Loads the bodies that the WAL records refer to. Returns the txids of those already deleted. */
  restore(records: readonly WalEntry[]): ReadonlySet<string>;
  bodyOf(txid: Txid): Uint8Array | undefined;
  /** N-650: charges a stored body to its sender's budget, once. Returns false if the budget is used up. */
  isWithinBudget(txid: Txid): boolean;
  fetch(txids: readonly Txid[], from: readonly PeerKey[]): void;
  /** Takes effect once the earlier records are durable. */
  release(txids: readonly Txid[]): void;
  dropped(refs: readonly number[]): void;
}

export interface PeersPort {
  send(to: PeerKey, bytes: Uint8Array): void;
}

/** N-2: verifies a message on another thread. Resolves to the rejection code, or undefined if it is valid. */
export interface AsyncMessageVerifier {
  verifyMessage(
    bytes: Uint8Array,
    committees: readonly Committee[],
    leader?: number,
  ): Promise<string | undefined>;
}

/** Notifications for metrics, logs and the API. */
export interface LoopListener {
  /** A message that this node broadcasts, or that a peer has sent and nobody has verified yet. */
  observed?(from: PeerKey, message: Message): void;
  event(event: ReplicaEvent): void;
  /** S-7: a validator's signed response to a ping. */
  pong(from: PeerKey, pong: MessageOf<"pong">): void;
  /** S-4: a batch of this node's lane is durable and has been broadcast. */
  sighted(batch: LaneBatch): void;
  sent?(kind: Message["kind"], recipients: number): void;
  delivered(block: Block): void;
  executed(report: ExecutedReport): void;
  final(height: Height, finality: FinalityCertificate): void;
  /** Y-1: a final height, with its batches. */
  archived?(block: ArchivedBlock): void;
  /** N-700: the replica has offered a peer the snapshot of this height. */
  offered?(height: Height): void;
  /** N-426: a peer sent a valid certificate of an epoch that has not ended. */
  certified?(finality: FinalityCertificate): void;
  rejected(from: PeerKey, code: string): void;
  /** N-56: a peer broke the protocol or exceeded its rate limit. */
  fault(from: PeerKey, fault: PeerFault): void;
  /** N-102: signing failed, and the loop has stopped. */
  signerFailed(error: NodeError): void;
  evidence(against: ValidatorKey, evidence: MessageOf<"evidence">): void;
  halted(diagnosis: string): void;
}

/** N-64: the configured peers, which confirm the certificates of validator sets that may have been retired. */
export interface WitnessesPort {
  /** Whether the signatures of this epoch's validators need no confirmation. */
  trusts(epoch: Epoch): boolean;
  confirm(from: PeerKey, epoch: Epoch, certificates: readonly FinalityCertificate[]): Promise<boolean>;
}
