import type {
  ArchiveAsk,
  ArchivedBlock,
  Block,
  Committee,
  DurableRecord,
  Executed,
  Fact,
  FinalityCertificate,
  LaneBatch,
  LogRecord,
  MessageOf,
  PeerKey,
  ValidatorKey,
} from "@touchmark/consensus";
import type { Epoch, Height, Txid } from "@touchmark/core";
import type { Fault } from "../p2p/conduct.ts";
import type { NodeError } from "../runtime/errors.ts";

/** P-7: one log. What is appended within one turn of the loop becomes durable together. */
export interface LogPort {
  /** Gives the record's place. */
  append(record: DurableRecord): number;
  /** Once everything that was appended by now is durable; in the order of the calls, and never within one. */
  whenDurable(run: () => void): void;
  /** Y-1: what stands in front of this place is needed no more. */
  truncateBefore(place: number): void;
}

/** What a block came to, as far as the loop is concerned; its admission is asked of `ExecutorPort`. */
export type ExecutedReport = Omit<Executed, "admission"> & {
  readonly epoch: Epoch;
  /** The set of the height's epoch. */
  readonly validators: readonly ValidatorKey[];
  /** S-2 (b): some sender is accepted now that wasn't, or the other way round. */
  readonly sendersChanged: boolean;
  /** How long the disk took; nothing where the height had been executed before. */
  readonly writeMs: number;
};

/** N-41: executes delivered blocks in their order, each in one durable batch; asked again, it gives what it answered. */
export interface ExecutorPort {
  execute(block: Block, contents: readonly Uint8Array[]): void;
  /** Y-1: the state goes on behind this height. */
  adopt(finality: FinalityCertificate): void;
  final(height: Height, finality: FinalityCertificate): void;
  archive(block: ArchivedBlock): void;
  /** N-49: no start asks for heights below this one any more. */
  settled(below: Height): void;
  /** Once everything that was asked for by now is durable. */
  whenDurable(run: () => void): void;
  /** The messages as they are sent. */
  answer(ask: ArchiveAsk): Promise<readonly Uint8Array[]>;
  /** S-2 (b): by the newest executed state. */
  accepts(sender: Uint8Array): boolean;
}

/** S-1, S-2: contents on their way in, and those that are held. */
export interface ContentPort {
  /** What a start finds in the log; gives the keys of the transactions whose contents were let go before. */
  restore(records: readonly LogRecord[]): ReadonlySet<string>;
  contentOf(txid: Txid): Uint8Array | undefined;
  fetch(txids: readonly Txid[], from: readonly PeerKey[]): void;
  release(txids: readonly Txid[]): void;
  dropped(refs: readonly number[]): void;
}

export interface PeersPort {
  send(to: PeerKey, bytes: Uint8Array): void;
}

/** N-2: judges a message's signatures off the loop, and gives the code of what is wrong. */
export interface HeavyVerifier {
  message(bytes: Uint8Array, committees: readonly Committee[]): Promise<string | undefined>;
}

/** What goes on, for metrics, logs and the API. */
export interface LoopListener {
  fact(fact: Fact): void;
  /** S-7: a validator's signed answer to a ping. */
  pong(from: PeerKey, pong: MessageOf<"pong">): void;
  /** S-4: an own batch is durable, and the others are told. */
  sighted(batch: LaneBatch): void;
  delivered(block: Block): void;
  executed(report: ExecutedReport): void;
  final(height: Height, finality: FinalityCertificate): void;
  refused(from: PeerKey, code: string): void;
  /** N-56: a peer did what no honest node does. */
  fault(from: PeerKey, fault: Fault): void;
  /** N-102: the validator's key can't be used; the loop has stopped. */
  unsigned(error: NodeError): void;
  evidence(against: ValidatorKey, evidence: MessageOf<"evidence">): void;
  halted(diagnosis: string): void;
}
