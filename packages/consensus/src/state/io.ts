import type { Digest, Duration, Epoch, Height, Nanos, Txid, View } from "@touchmark/core";
import type {
  ArchivedBlock,
  Block,
  ExecutionResult,
  SpeculativeResult,
  TransactionMetadata,
} from "../protocol/block.ts";
import type { ValidatorIndex, ValidatorKey } from "../protocol/committee.ts";
import type { FinalityCertificate, Message, MessageOf, Verified } from "../protocol/messages.ts";
import type { Params } from "../protocol/params.ts";
import type { EpochSettings } from "../protocol/settings.ts";
import type { Chain, DigestSigner } from "../protocol/signing.ts";
import {
  Journal,
  type RecoveredState,
  type SignedOnce,
  type WalChunk,
  type WalRecord,
} from "../wal/records.ts";

/** The start of the chain: height 0 of epoch 0. */
export interface Genesis {
  /** The genesis hash. It serves as both the cut digest and the block hash of height 0. */
  readonly digest: Digest;
  /** The initial head of every lane, and the first horizon. */
  readonly time: Nanos;
  readonly stateRoot: Digest;
  /** The validators of epoch 0, sorted by key. */
  readonly validators: readonly ValidatorKey[];
  /** V-3: when the earliest timer in the genesis state is due. */
  readonly nextTimerDue?: Nanos;
  /** E-10: the settings of epoch 0. Defaults to `DEFAULT_SETTINGS`. */
  readonly settings?: EpochSettings;
}

export interface ReplicaConfig {
  readonly chain: Chain;
  /** E-11: the base from which the parameters of each epoch are derived. */
  readonly params: Params;
  readonly genesis: Genesis;
  /** This replica's key. A replica that is neither a validator nor a joiner signs nothing. */
  readonly signer: DigestSigner;
  /** Y-1: the host keeps every block, so the replica never skips blocks by adopting a snapshot. */
  readonly archives?: true;
  /** P-15: the height of a split whose program the operators will not change again. 0 names no split. */
  readonly splitHeight?: number;
}

/** A transport peer, identified by its authenticated key. */
export type PeerKey = ValidatorKey;

/** The verification result for an arrived body. `transaction` is undefined if the body is invalid. */
export interface CheckedBody {
  readonly ref: number;
  readonly transaction: TransactionMetadata | undefined;
}

/** An input to the replica. `now` is the host's clock, and the replica's only source of time. */
export type Input = { readonly now: Nanos } & (
  | { readonly kind: "start"; readonly recovered: RecoveredState }
  /** S-1: bodies have arrived in full. They are timestamped in this order, before verification. */
  | { readonly kind: "arrived"; readonly refs: readonly number[] }
  | { readonly kind: "checked"; readonly bodies: readonly CheckedBody[] }
  | { readonly kind: "message"; readonly from: PeerKey; readonly message: Verified }
  | { readonly kind: "tick" }
  | { readonly kind: "executed"; readonly executed: ExecutionResult }
  | ({ readonly kind: "speculated" } & SpeculativeResult)
);

/** What a height waits for. The phases from "pings" to "final" are the steps of a block, in order. */
export type Phase =
  /** No block is needed, as far as this replica can tell. */
  | "idle"
  /** S-7: a block is needed, and too few validators answer pings. */
  | "pings"
  /** C-2: too few lanes have advanced for any leader to propose. */
  | "lanes"
  | "proposal"
  | "batches"
  | "bodies"
  | "prepare"
  | "commit"
  /** The height is decided, and this replica lacks its cut. */
  | "block"
  | "execution"
  | "final"
  | "viewChange"
  | "newView";

/** The state of agreement on the lowest height that is not final, as one replica sees it. */
export interface Diagnosis {
  readonly height: Height;
  readonly view: View;
  readonly leader: ValidatorKey;
  readonly viewTimeout: Duration;
  readonly phase: Phase;
  /** The validators whose votes, proposal or batches the phase lacks. */
  readonly missing: readonly ValidatorKey[];
  /** P-12: while this replica complains about the view, the validators that do not. */
  readonly missingComplaints: readonly ValidatorKey[];
  /** The rule for which this replica has rejected the leader's proposal. */
  readonly rejection?: string | undefined;
}

/** The interface that the node and the simulator drive, and that a protocol fork implements. */
export interface StateMachine<I, E> {
  step(input: I): readonly E[];
  /**
   * M-4: called before a peer's message is verified. Returns the part of it that is still needed, if any. The
   * message may be forged, so this must change no state.
   */
  screen?(message: Message): Message | undefined;
  /** Y-1: the chunks that the next checkpoint will probably contain, newest first. A host may store them early. */
  completeChunks?(): Iterable<WalChunk>;
  /** For monitoring. Called only after the first step. */
  leadership?(): { readonly view: View; readonly leader: ValidatorKey };
  /** For monitoring. Called only after the first step, and must change no state. */
  diagnose?(): Diagnosis;
  /** Whether the replica waits for a block. The host then replaces silent connections sooner. */
  needsBlock?(): boolean;
  /** E-11: the version and the parameters of the current epoch. */
  inForce?(): { readonly version: number; readonly params: Params };
}

/**
 * An action that the replica requires of its host. The host must preserve these guarantees:
 *
 * - `persist` appends to the WAL. A `send`, `broadcast`, `adopt` or `deliver` takes effect only after all
 *   earlier records are durable. If the replica has sent PREPARE for the block, a `deliver` needs only the
 *   records that earlier effects needed.
 * - Records before a checkpoint may be deleted once it and the state at its height are durable (Y-1).
 * - `broadcast` goes to every validator and joiner, and also returns to this replica as a message.
 *   A replica's own vote therefore counts only once it is durable.
 * - `wake` schedules a `tick` input and replaces any earlier `wake`.
 */
export type Effect =
  | { readonly kind: "persist"; readonly record: WalRecord }
  | { readonly kind: "send"; readonly to: PeerKey; readonly message: Message }
  | { readonly kind: "broadcast"; readonly message: Message }
  | { readonly kind: "wake"; readonly at: Nanos }
  /** Fetch transaction bodies from the first of these peers. Results come back as `arrived` inputs. */
  | { readonly kind: "fetch"; readonly txids: readonly Txid[]; readonly from: readonly PeerKey[] }
  /**
   * The replica no longer needs these transaction bodies. A restart can deliver a block again, so its bodies
   * must stay on disk until the state that includes them is durable.
   */
  | { readonly kind: "release"; readonly txids: readonly Txid[] }
  /** S-1: verification of these bodies timed out, so their timestamps were discarded. */
  | { readonly kind: "dropped"; readonly refs: readonly number[] }
  /** Y-1: verified set changes lead to these validators. The host verifies messages of that epoch against them. */
  | { readonly kind: "trust"; readonly epoch: Epoch; readonly validators: readonly ValidatorKey[] }
  /**
   * Y-1: continue from this final height, and deliver nothing at or below it. If the host lacks that state,
   * it fetches one with the certificate's root and makes it durable. It responds with the `executed` input
   * for this height, before that of any later height.
   */
  | {
      readonly kind: "adopt";
      readonly finality: FinalityCertificate;
      /** The validators and the ledger version of that height's epoch. */
      readonly validators: readonly ValidatorKey[];
      readonly version: number;
    }
  /** Execute this committed block and respond with an `executed` input. */
  | { readonly kind: "deliver"; readonly block: Block }
  /**
   * P-11: this block extends the latest executed one, but is not committed yet. The host may execute it without
   * storing or revealing the result, and respond with a `speculated` input. It may also ignore this effect.
   */
  | { readonly kind: "speculate"; readonly block: Block }
  /** The height is final, by its own certificate or by that of a descendant. */
  | { readonly kind: "final"; readonly height: Height; readonly finality: FinalityCertificate }
  /**
   * Y-1: store this block and its bodies for at least `retainedHeights` heights. A restart can repeat it.
   * Records before a checkpoint must not be deleted until the blocks up to its height are durable.
   */
  | { readonly kind: "archive"; readonly block: ArchivedBlock }
  /**
   * O-2: block sync up to this height may need these bodies, which are in no block. They are released after
   * `retainedHeights` heights, so a host that keeps blocks for longer must store them.
   */
  | { readonly kind: "archiveBodies"; readonly height: Height; readonly txids: readonly Txid[] }
  /**
   * Y-1: the requested data is no longer in memory. Respond with `serveFromArchive`, after earlier `archive`
   * effects. If `to` is this replica (S-5), the response returns to it as a message.
   */
  | { readonly kind: "serve"; readonly to: PeerKey; readonly request: ArchiveRequest }
  | { readonly kind: "evidence"; readonly against: ValidatorKey; readonly evidence: MessageOf<"evidence"> }
  | { readonly kind: "observe"; readonly event: ReplicaEvent }
  /** The replica has stopped permanently because its state or WAL contradicts what a quorum signed. */
  | {
      readonly kind: "halt";
      readonly diagnosis: string;
      /** P-3: the certificate that contradicts this replica's result, if that is the cause. */
      readonly finality?: FinalityCertificate | undefined;
    };

/** A request that a host can serve from its archive. */
export type ArchiveRequest = MessageOf<"getBlock"> | MessageOf<"getBatches"> | MessageOf<"getCut">;

/** An event for logs, metrics and the simulator's checker. Events never affect the protocol. */
export type ReplicaEvent =
  | { readonly kind: "sighted"; readonly txid: Txid; readonly timestamp: Nanos }
  | { readonly kind: "declined"; readonly txid: Txid; readonly reason: string }
  | { readonly kind: "proposed"; readonly view: View; readonly height: Height; readonly digest: Digest }
  | { readonly kind: "rejectedCut"; readonly view: View; readonly height: Height; readonly reason: string }
  | { readonly kind: "prepared"; readonly view: View; readonly height: Height }
  | {
      readonly kind: "delivered";
      readonly height: Height;
      readonly transactions: number;
      /** S-6: for each lane, how many sightings still count towards `liveMax`. */
      readonly live: readonly number[];
    }
  | { readonly kind: "viewChange"; readonly view: View; readonly reason: string }
  | { readonly kind: "newView"; readonly view: View }
  | { readonly kind: "complained"; readonly view: View; readonly reason: string }
  /** P-3: two replicas computed different states for this height. Reported once per height. */
  | { readonly kind: "stateSplit"; readonly height: Height; readonly fields: readonly string[] }
  | { readonly kind: "equivocation"; readonly lane: ValidatorIndex | undefined }
  /** S-7: the state of the local clock has changed. It is "starting" until its first confirmation. */
  | { readonly kind: "clock"; readonly status: "starting" | "confirmed" | "unconfirmed" }
  /** S-7: this lane's head is so far in the future that the lane can sight nothing. Repeated with each ping. */
  | { readonly kind: "laneInFuture"; readonly lane: ValidatorKey; readonly head: Nanos }
  /** Y-1: every peer was repeatedly asked for the next block, and none served it. */
  | { readonly kind: "blockUnavailable"; readonly height: Height }
  /** Y-1: the replica has been behind at this height for over a minute, and no peer has served a snapshot. */
  | { readonly kind: "snapshotUnavailable"; readonly height: Height }
  | { readonly kind: "ignored"; readonly message: string; readonly reason: string };

/** Collects the effects of one step, in order. */
export class Outbox {
  readonly journal = new Journal();
  private effects: Effect[] = [];

  take(): readonly Effect[] {
    const { effects } = this;
    this.effects = [];
    return effects;
  }

  push(effect: Effect): void {
    this.effects.push(effect);
  }

  persist(record: WalRecord): void {
    this.journal.append(record);
    this.effects.push({ kind: "persist", record });
  }

  /** P-7: persisting first ensures that a restart resends the message instead of contradicting it. */
  persistAndBroadcast(message: SignedOnce): void {
    this.persist({ kind: "sent", message });
    this.broadcast(message);
  }

  broadcast(message: Message): void {
    this.effects.push({ kind: "broadcast", message });
  }

  send(to: PeerKey, message: Message): void {
    this.effects.push({ kind: "send", to, message });
  }

  fetch(txids: readonly Txid[], from: readonly PeerKey[]): void {
    this.effects.push({ kind: "fetch", txids, from });
  }

  observe(event: ReplicaEvent): void {
    this.effects.push({ kind: "observe", event });
  }

  halt(diagnosis: string, finality?: FinalityCertificate): void {
    this.effects.push({ kind: "halt", diagnosis, finality });
  }
}
