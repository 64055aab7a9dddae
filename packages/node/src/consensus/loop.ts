/**
 * N-1: runs the replica on a real clock, disk and network. The loop passes it inputs one at a time, and
 * performs the actions ("effects") that it returns in order. Nothing leaves the node until the preceding WAL
 * records are durable (P-7). A "body" is a transaction's signed bytes, which the mempool stores. A
 * "checkpoint" is a WAL record from which consensus can restart.
 */

import {
  type Admission,
  type Block,
  type Diagnosis,
  type Effect,
  type FinalityCertificate,
  type Fork,
  type Input,
  type Message,
  type MessageOf,
  MessageVerifier,
  message as messageSchema,
  ownMessage,
  type PeerKey,
  Replica,
  type ReplicaConfig,
  RULES,
  type StateMachine,
  signingEpoch,
  startingPoint,
  type Verified,
  type WalRecord,
} from "@touchmark/consensus";
import {
  assertNever,
  bytesToKey,
  type Digest,
  decode,
  type Epoch,
  encode,
  equalBytes,
  Height,
  isRejection,
  MILLISECOND,
  must,
  type Nanos,
  type SignatureVerifier,
  type View,
} from "@touchmark/core";
import { VIEW_CHANGES_MAX } from "@touchmark/light";
import type { Clock } from "../clock/clock.ts";
import { NodeError } from "../runtime/errors.ts";
import { TimeBudgets } from "../runtime/time-budgets.ts";
import { CommitteeRegistry, PeerHeights } from "./committees.ts";
import { EarlyMessages } from "./early-messages.ts";
import type {
  AsyncMessageVerifier,
  ExecutedReport,
  ExecutorPort,
  LoopListener,
  MempoolPort,
  PeersPort,
  WalPort,
  WitnessesPort,
} from "./ports.ts";
import { checkElections } from "./protocol-file.ts";
import { VerificationQueue } from "./verification-queue.ts";

/**
 * Creates the consensus state machine that the node runs. A fork of this project can supply a different
 * factory to replace the consensus protocol.
 */
export type ReplicaFactory = NonNullable<Fork["createReplica"]>;

export interface ConsensusLoopOptions extends Fork {
  readonly clock: Clock;
  readonly wal: WalPort;
  readonly executor: ExecutorPort;
  readonly mempool: MempoolPort;
  readonly peers: PeersPort;
  readonly verifier: SignatureVerifier;
  readonly verifierPool: AsyncMessageVerifier;
  readonly listener: LoopListener;
  /** N-64: the first set change from this epoch on that peers have proved, while this node is behind. */
  missedChange?(epoch: Epoch): FinalityCertificate | undefined;
  /** N-622: by the stored state, because `committees` has only the genesis validators before the replay. */
  isMember?(key: PeerKey): boolean;
  witnesses?(): WitnessesPort | undefined;
  /** N-701: while this is true, the replica neither requests nor receives snapshots. */
  prefersBlocks?(): boolean;
  /** N-47: further peers to ask for a snapshot, and a filter for the verified offers. */
  readonly snapshots?: {
    readonly witnesses: readonly PeerKey[];
    accepts(from: PeerKey, height: Height, signers: readonly PeerKey[]): boolean;
  };
}

/** The state recovered at startup. */
export interface LoopStart {
  readonly records: readonly WalRecord[];
  /** The latest height whose state is durable. */
  readonly stateHeight: Height;
  readonly observeOnly: boolean;
}

type InputBody = Input extends infer I ? (I extends unknown ? Omit<I, "now"> : never) : never;

/** Longer waits are split, because the node's clock may be adjusted in the meantime. */
const WAIT_MAX_MS = 10_000;

/** N-624: messages up to this size have no time limit. They include every vote, proposal and batch. */
const SMALL_MESSAGE_BYTES_MAX = 64 * 1024;

/** A checkpoint that replaces the WAL records before it, once the state at its height is durable. */
interface Truncation {
  readonly height: Height;
  readonly position: number;
}

/** The messages with which validators agree on a block. A replica needs none of them to catch up. */
const AGREEMENT_KINDS: ReadonlySet<Message["kind"]> = new Set([
  "preprepare",
  "prepare",
  "commit",
  "committed",
  "final",
  "complaint",
  "viewChange",
  "newView",
]);

/** N-536: this node left a view. */
export interface ObservedViewChange {
  readonly time: Nanos;
  readonly epoch: Epoch;
  readonly height: Height;
  readonly view: View;
  readonly previousLeader: PeerKey;
  readonly reason: string;
}

export class ConsensusLoop {
  private readonly options: ConsensusLoopOptions;
  private readonly replica: StateMachine<Input, Effect>;
  private readonly messages: MessageVerifier;
  readonly committees: CommitteeRegistry;
  readonly peerHeights = new PeerHeights();
  /** N-536: newest first. */
  viewChanges: readonly ObservedViewChange[] = [];
  /** The height of the latest checkpoint that is durable together with its state, or zero. */
  checkpointHeight = 0;
  /** N-538: the certificate for another result that has halted the replica, if any. */
  contradictingFinality: FinalityCertificate | undefined;
  /** N-538: the highest height for which the WAL has this validator's FINAL, or zero. Undefined before `start`. */
  lastSignedHeight: Height | undefined;
  private readonly ownKey: PeerKey;
  /** The cuts for which the replica has signed PREPARE, by undelivered height. */
  private readonly prepared = new Map<Height, Digest>();
  /** The blocks that a verifier thread is checking, by height. Each promise resolves to whether it was valid. */
  private readonly blockChecks = new Map<Height, Promise<boolean>>();
  private readonly verifications = new VerificationQueue();
  private readonly largeMessages = new TimeBudgets();
  /** The number of effects that wait for the WAL. */
  private waitingEffects = 0;
  /** The finality certificate that became durable most recently. */
  private durableFinality: FinalityCertificate | undefined;
  private truncation: Truncation | undefined;
  private wakeTimer: NodeJS.Timeout | undefined;
  private executedHeight = 0;
  /** The latest height that the replica has delivered or adopted. The replay ends when the executor reports it. */
  private deliveredHeight = 0;
  /** Undefined after the replay. */
  private early: EarlyMessages | undefined = new EarlyMessages();
  private running = false;

  constructor(config: ReplicaConfig, ownKey: PeerKey, options: ConsensusLoopOptions) {
    this.options = options;
    this.ownKey = ownKey;
    const { rules = RULES } = options;
    this.replica = options.createReplica?.(config, rules) ?? new Replica(config, rules);
    this.committees = new CommitteeRegistry(ownKey, config.genesis, rules);
    checkElections(rules, this.replica, this.committees.current);
    this.messages = new MessageVerifier(
      config.chain,
      (epoch) => this.committees.committeeOf(epoch),
      options.verifier,
    );
  }

  /** True from `start` until `stop`, or until the replica halts. */
  get isRunning(): boolean {
    return this.running;
  }

  /** The replica's report on its view and leader. Undefined if it is not running or makes no such report. */
  get leadership() {
    return this.running ? this.replica.leadership?.() : undefined;
  }

  /** Undefined if the replica is not running or makes no such report. */
  diagnose(): Diagnosis | undefined {
    return this.running ? this.replica.diagnose?.() : undefined;
  }

  /** E-11: undefined unless the replica runs and reports its settings. */
  get inForce() {
    return this.running ? this.replica.inForce?.() : undefined;
  }

  /** N-620: whether the peer is a validator and a block is needed. A replica that does not say always needs one. */
  needsPeer(key: PeerKey): boolean {
    const { current, hasLane } = this.committees;
    const areBothValidators = hasLane && current.indexOf(key) !== undefined;
    return this.running && areBothValidators && (this.replica.needsBlock?.() ?? true);
  }

  start(recovered: LoopStart): void {
    this.running = true;
    this.executedHeight = recovered.stateHeight;
    const { checkpoint, records: later } = startingPoint(recovered);
    this.checkpointHeight = checkpoint?.finality.height ?? 0;
    this.lastSignedHeight = Height.min;
    for (const record of later) this.trackSignedHeight(record);
    const missing = this.options.mempool.restore(later);
    // S-2: a "body" record tells the replica that the body is stored, so omit those whose body was deleted.
    const isUsable = (it: WalRecord) => it.kind !== "body" || !missing.has(bytesToKey(it.transaction.txid));
    const records = recovered.records.filter(isUsable).map((it): WalRecord => {
      if (it.kind !== "checkpoint") return it;
      return { ...it, checkpoint: { ...it.checkpoint, retained: it.checkpoint.retained.filter(isUsable) } };
    });
    this.step({ kind: "start", recovered: { ...recovered, records, admission: this.admission } });
    if (this.deliveredHeight === 0) this.receiveEarlyMessages();
  }

  /** Nothing is sent after this call. Records already appended to the WAL still become durable. */
  stop(): void {
    this.running = false;
    this.early = undefined;
    clearTimeout(this.wakeTimer);
  }

  step(input: InputBody): void {
    if (!this.running) return;
    for (const effect of this.effectsOf(input)) this.perform(effect);
  }

  /** N-102: runs one replica step. If signing fails, the loop stops and the step has no effects. */
  private effectsOf(input: InputBody): readonly Effect[] {
    try {
      return this.replica.step({ ...input, now: this.options.clock.now() });
    } catch (error) {
      if (!(error instanceof NodeError)) throw error;
      this.stop();
      this.options.listener.signerFailed(error);
      return [];
    }
  }

  /** N-624: the largest message can occupy this thread for about a second, so a limit on bytes is not enough. */
  receive(from: PeerKey, bytes: Uint8Array): void {
    if (bytes.length <= SMALL_MESSAGE_BYTES_MAX) {
      this.decodeAndVerify(from, bytes);
      return;
    }

    if (this.largeMessages.isExhausted(from)) {
      this.options.listener.rejected(from, "DECODER_BUSY");
      return;
    }

    this.largeMessages.charge(from, () => this.decodeAndVerify(from, bytes));
  }

  /** M-2: decodes a peer's frame strictly and verifies its signatures before the replica sees it. */
  private decodeAndVerify(from: PeerKey, bytes: Uint8Array): void {
    if (this.early !== undefined && this.options.isMember?.(from) !== false && isAgreementMessage(bytes)) {
      this.early.add(from, bytes, this.options.clock.now());
    }
    if (!this.running) return;

    const decoded = decode(messageSchema, bytes);
    if (isRejection(decoded)) {
      this.options.listener.rejected(from, decoded.code);
      // N-56: a newer version may send message kinds that this one does not know.
      if (decoded.code !== "CODEC_UNKNOWN_KIND") this.options.listener.fault(from, "MALFORMED");
      return;
    }
    this.options.listener.observed?.(from, decoded);

    const message = this.screen(decoded);
    if (message === undefined) return;
    if (message.kind === "snapshot" && this.options.prefersBlocks?.()) return;

    if (isCostlyToVerify(message)) {
      // N-2: screening can replace the message, and a thread must verify the one that the replica will see.
      const encoded = message === decoded ? bytes : encode(messageSchema, message);
      void this.receiveCostly(from, message, encoded);
      return;
    }

    const verified = this.messages.verify(message);
    if (isRejection(verified)) {
      this.reject(from, message, verified.code, this.committees.current.epoch);
      return;
    }

    if (message.kind === "ping" && this.committees.current.indexOf(from) !== undefined) {
      this.peerHeights.record(from, message.height);
    }
    void this.accept(from, verified);
  }

  /** N-623: a dropped message is like one that the network has lost, so the protocol repeats it if necessary. */
  private async receiveCostly(from: PeerKey, message: Message, bytes: Uint8Array): Promise<void> {
    if (!this.verifications.reserve(from, bytes.length)) {
      this.options.listener.rejected(from, "VERIFIER_BUSY");
      this.receiveWithoutBatches(from, message);
      return;
    }

    if (message.kind === "block") await this.verifyBlock(from, message, bytes);
    else await this.verifyOffThread(from, message, bytes);
    this.verifications.release(from, bytes.length);
  }

  /**
   * N-623: every copy of a large block could be dropped while other peers fill the queue. Without its batches, the
   * block fits in its sender's guaranteed share, and the replica requests the batches by id.
   */
  private receiveWithoutBatches(from: PeerKey, message: Message): void {
    if (message.kind !== "block" || message.batches.length === 0) return;

    this.decodeAndVerify(from, encode(messageSchema, { ...message, batches: [] }));
  }

  /**
   * N-622: during the replay, the replica discards the votes of the current height as too far ahead. A stalled chain
   * would otherwise wait for their next retransmission.
   */
  private receiveEarlyMessages(): void {
    const messages = this.early?.recent(this.options.clock.now()) ?? [];
    this.early = undefined;
    for (const { from, bytes } of messages) this.receive(from, bytes);
  }

  /**
   * M-5: in an epoch that has ended elsewhere, this node's vote could complete a quorum of faulty and retired keys.
   * The epoch's last certificate replaces such a message, because correct validators may still be waiting for it.
   */
  private screen(message: Message): Message | undefined {
    const isOpen = AGREEMENT_KINDS.has(message.kind) && !this.isOfEndedEpoch(message);
    const epoch = isOpen ? signingEpoch(message) : undefined;
    const finality = epoch === undefined ? undefined : this.options.missedChange?.(epoch);
    if (finality !== undefined) return finality.epoch === epoch ? { kind: "finality", finality } : undefined;
    return this.replica.screen === undefined ? message : this.replica.screen(message);
  }

  /**
   * N-621: the replica repeats its request while a block waits for a verifier thread. Verifying every copy would
   * lengthen that wait, and cause still more copies.
   */
  private async verifyBlock(from: PeerKey, block: MessageOf<"block">, bytes: Uint8Array): Promise<void> {
    if (this.isOfEndedEpoch(block)) return;
    const { height } = block.cut;
    const earlier = this.blockChecks.get(height);
    if (earlier !== undefined && (await earlier)) return;
    const check = this.verifyOffThread(from, block, bytes);
    this.blockChecks.set(height, check);
    await check;
    if (this.blockChecks.get(height) === check) this.blockChecks.delete(height);
  }

  /**
   * N-2: resolves to the rejection code, if any. The next epoch can start while a thread verifies one of its
   * messages, with other validators or another leader than were predicted. The message is then verified again.
   */
  async verifyInPool(message: Message, bytes: Uint8Array): Promise<string | undefined> {
    const { committees, options } = this;
    const epoch = signingEpoch(message);
    const committee = () => (epoch === undefined ? undefined : committees.committeeOf(epoch));
    const used = committee();
    const code = await options.verifierPool.verifyMessage(
      bytes,
      used === undefined ? [] : [used],
      committees.leaderFor(message),
    );
    return committee() === used ? code : this.verifyInPool(message, bytes);
  }

  /** Whether a certificate is valid for an epoch that has not ended. M-5: the keys of earlier ones may have leaked. */
  async isValidFinality(finality: FinalityCertificate): Promise<boolean> {
    const message = { kind: "finality", finality } as const;
    if (this.isOfEndedEpoch(message)) return false;

    return (await this.verifyInPool(message, encode(messageSchema, message))) === undefined;
  }

  /** M-5: only the replica may see such a message, to tell the sender that it is behind. */
  private isOfEndedEpoch(message: Message): boolean {
    const epoch = signingEpoch(message);
    return epoch !== undefined && epoch < this.committees.openEpoch;
  }

  private async verifyOffThread(from: PeerKey, message: Message, bytes: Uint8Array): Promise<boolean> {
    const currentEpoch = this.committees.current.epoch;
    const code = await this.verifications.run(from, () => this.verifyInPool(message, bytes));
    // biome-ignore lint/nursery/noUnsafeTypeAssertion: the verifier thread has checked its signatures
    if (code === undefined) return this.accept(from, message as Verified);
    this.reject(from, message, code, currentEpoch);
    return false;
  }

  /** N-64: false while the validators that this node knows may have been replaced. */
  get trustsOpenEpoch(): boolean {
    return this.options.witnesses?.()?.trusts(this.committees.openEpoch) ?? true;
  }

  /** Passes a peer's verified message to the replica. N-64: returns false if retired keys may have forged it. */
  accept(from: PeerKey, message: Verified): boolean | Promise<boolean> {
    const epoch = signingEpoch(message);
    const witnesses = this.options.witnesses?.();
    const { openEpoch } = this.committees;
    // N-2: the next committee is only a prediction, which may consist of the retired keys.
    const isPredicted = epoch !== undefined && epoch > openEpoch && !("knownEpoch" in message);
    if (isPredicted && !this.trustsOpenEpoch) return false;
    if (epoch !== undefined && witnesses?.trusts(epoch) === false && !this.isOfEndedEpoch(message)) {
      const certificates = certificatesOf(message);
      if (certificates.length > 0) {
        return this.passIfConfirmed(from, message, epoch, witnesses.confirm(from, epoch, certificates));
      }
      // S-7: forged pongs and batches could move this node's lane into the future, which cannot be undone.
      if (AGREEMENT_KINDS.has(message.kind) || message.kind === "pong") return false;
    }
    this.pass(from, message);
    return true;
  }

  private async passIfConfirmed(
    from: PeerKey,
    message: Verified,
    epoch: Epoch,
    confirmed: Promise<boolean>,
  ): Promise<boolean> {
    const committee = this.committees.committeeOf(epoch);
    // N-2: the committee that verified the message may have been a wrong prediction.
    if (!(await confirmed) || this.committees.committeeOf(epoch) !== committee) return false;
    this.pass(from, message);
    return true;
  }

  private pass(from: PeerKey, message: Verified): void {
    if (message.kind === "snapshot") {
      const signers =
        message.changes.at(-1)?.validators ?? this.committees.committeeOf(message.knownEpoch)?.keys;
      if (!signers || this.options.snapshots?.accepts(from, message.manifest.height, signers) === false) {
        return;
      }
    }
    if ((message.kind === "finality" || message.kind === "block") && !this.isOfEndedEpoch(message)) {
      this.options.listener.certified?.(message.finality);
    }
    if (message.kind === "pong" && this.trustsOpenEpoch) this.options.listener.pong(from, message);
    this.step({ kind: "message", from, message });
  }

  /** S-2 (b): tells the replica which keys may send transactions in the latest executed state. */
  private get admission(): Admission {
    const { executor, mempool } = this.options;
    return { accepts: (sender, txid) => executor.accepts(sender) && mempool.isWithinBudget(txid) };
  }

  private reject(from: PeerKey, message: Message, code: string, currentEpoch: Epoch): void {
    const { listener } = this.options;
    listener.rejected(from, code);
    if (isSendersFault(message, code, currentEpoch)) listener.fault(from, "SIGNATURE");
  }

  /** Passes the executor's result for a block to the replica. */
  executed(report: ExecutedReport): void {
    const { listener } = this.options;
    this.committees.update(report);
    this.executedHeight = Math.max(this.executedHeight, report.height);
    listener.executed(report);
    this.step({ kind: "executed", executed: { ...report, admission: this.admission } });
    this.truncate();
    if (report.height >= this.deliveredHeight) this.receiveEarlyMessages();
  }

  private perform(effect: Effect): void {
    const { mempool, executor, listener } = this.options;
    switch (effect.kind) {
      case "persist":
        this.persist(effect.record);
        break;
      case "send":
        this.whenDurable(() => this.send([effect.to], effect.message));
        break;
      case "broadcast":
        this.whenDurable(() => this.broadcast(effect.message));
        break;
      case "wake":
        this.wakeAt(effect.at);
        break;
      case "fetch":
        mempool.fetch(effect.txids, effect.from);
        break;
      case "release":
        // This frees only memory. The WAL keeps the bodies until a checkpoint's state is durable (N-384).
        mempool.release(effect.txids);
        break;
      case "dropped":
        mempool.dropped(effect.refs);
        break;
      case "trust":
        this.committees.registerAhead(effect.epoch, effect.validators);
        break;
      case "adopt":
        this.deliveredHeight = effect.finality.height;
        this.committees.adopt(effect.finality.epoch, effect.validators, effect.version);
        this.committees.finalized(effect.finality);
        this.whenDurable(() => executor.adopt(effect.finality));
        break;
      case "deliver":
        this.deliveredHeight = effect.block.height;
        this.deliver(effect.block);
        break;
      case "speculate":
        // P-11: nothing is stored or sent, so this does not wait for the WAL.
        executor.speculate(effect.block, this.bodiesOf(effect.block));
        break;
      case "final":
        this.peerHeights.ownHeight = effect.height;
        this.committees.finalized(effect.finality);
        this.whenCertified(effect.finality, () => {
          executor.final(effect.height, effect.finality);
          listener.final(effect.height, effect.finality);
        });
        break;
      case "archive":
        this.whenCertified(effect.block.finality, () => {
          executor.archive(effect.block);
          listener.archived?.(effect.block);
        });
        break;
      case "archiveBodies":
        executor.archiveBodies(
          effect.height,
          effect.txids.flatMap((txid) => mempool.bodyOf(txid) ?? []),
        );
        break;
      case "serve":
        this.whenDurable(() => void this.serve(effect));
        break;
      case "evidence":
        listener.evidence(effect.against, effect.evidence);
        break;
      case "observe":
        if (effect.event.kind === "viewChange") this.recordViewChange(effect.event);
        listener.event(effect.event);
        break;
      case "halt":
        this.stop();
        this.contradictingFinality ??= effect.finality;
        listener.halted(effect.diagnosis);
        break;
      default:
        assertNever(effect);
    }
  }

  private whenDurable(run: () => void): void {
    this.waitingEffects++;
    this.options.wal.whenDurable(() => {
      this.waitingEffects--;
      run();
    });
  }

  /** N-1: an executed block's cut and batches are durable, so its finality needs only the certificate. */
  private whenCertified(finality: FinalityCertificate, run: () => void): void {
    if (this.waitingEffects === 0 && finality === this.durableFinality) run();
    else this.whenDurable(run);
  }

  /** Gives the replica a "tick" input at `deadline`. Each call replaces the previous deadline. */
  private wakeAt(deadline: Nanos): void {
    const { clock } = this.options;
    const wait = deadline - clock.now();
    // Round up: an early tick would find nothing to do and request another.
    const ms = wait <= 0n ? 0 : Number((wait + MILLISECOND - 1n) / MILLISECOND);
    const fire = () => (clock.now() < deadline ? this.wakeAt(deadline) : this.step({ kind: "tick" }));
    clearTimeout(this.wakeTimer);
    this.wakeTimer = setTimeout(fire, Math.min(ms, WAIT_MAX_MS));
  }

  private trackSignedHeight(record: WalRecord): void {
    if (record.kind !== "sent" || record.message.kind !== "final") return;
    this.lastSignedHeight = Height.of(Math.max(this.lastSignedHeight ?? 0, record.message.height));
  }

  private persist(record: WalRecord): void {
    const { wal, mempool } = this.options;
    const position = wal.append(record);
    this.trackSignedHeight(record);
    if (record.kind === "sent" && record.message.kind === "prepare") {
      this.prepared.set(record.message.height, record.message.digest);
    }
    // P-11: a certificate often arrives before the block's execution ends, and is then written meanwhile.
    if (record.kind === "finality") {
      wal.whenDurable(() => {
        this.durableFinality = record.finality;
      });
    }
    if (record.kind !== "checkpoint") return;
    // N-384: truncation discards every body before the checkpoint, so store the pending ones again.
    for (const retained of record.checkpoint.retained) {
      const bytes = retained.kind === "body" ? mempool.bodyOf(retained.transaction.txid) : undefined;
      if (bytes !== undefined) wal.storeBody(bytes);
    }
    const { height } = record.checkpoint.finality;
    this.whenDurable(() => {
      this.truncation = { height, position };
      this.truncate();
    });
  }

  /** Y-1: truncates the WAL once the checkpoint's state and all earlier archive writes are durable. */
  private truncate(): void {
    const { truncation } = this;
    if (truncation === undefined || this.executedHeight < truncation.height) return;
    this.truncation = undefined;
    const { executor, wal } = this.options;
    executor.whenDurable(() => {
      // A node that is stopping closes the WAL before the executor.
      if (!this.running) return;
      wal.truncateBefore(truncation.position);
      executor.allowPruning(truncation.height);
      this.checkpointHeight = truncation.height;
    });
  }

  /** Passes a block to the executor. Bodies are collected now, before a later effect can delete them. */
  private deliver(block: Block): void {
    const { wal, executor, listener } = this.options;
    wal.storeChunks(this.replica.completeChunks?.() ?? []);

    const isNew = block.height > this.executedHeight;
    const prepared = this.prepared.get(block.height);
    const isPrepared = prepared !== undefined && equalBytes(prepared, block.digest);
    for (const height of this.prepared.keys()) if (height <= block.height) this.prepared.delete(height);

    // N-396: the replica persists only the cuts that it votes for, but a restart must find every delivered one.
    if (isNew && !isPrepared) wal.append({ kind: "cut", epoch: block.epoch, cut: block.cut });

    const bodies = isNew ? this.bodiesOf(block) : [];
    const execute = (): void => {
      listener.delivered(block);
      executor.execute(block, bodies);
    };
    // V-1: the cut, its batches and its bodies were all durable before this replica's PREPARE was sent.
    if (this.waitingEffects === 0 && isPrepared) execute();
    else this.whenDurable(execute);
  }

  private recordViewChange({ view, reason }: Pick<ObservedViewChange, "view" | "reason">): void {
    const committee = this.committees.committeeOf(this.committees.openEpoch);
    if (committee === undefined) return;
    const change = {
      time: this.options.clock.now(),
      epoch: committee.epoch,
      height: Height.of(this.peerHeights.ownHeight),
      view,
      previousLeader: committee.keyOf(committee.leaderOf(view - 1)),
      reason,
    };
    this.viewChanges = [change, ...this.viewChanges].slice(0, VIEW_CHANGES_MAX);
  }

  private bodiesOf({ transactions }: Block): readonly Uint8Array[] {
    const { mempool } = this.options;
    return transactions.map(({ txid }) =>
      must(mempool.bodyOf(txid), "V-1: the body of a block's transaction"),
    );
  }

  private async serve(effect: Extract<Effect, { readonly kind: "serve" }>): Promise<void> {
    const { executor, peers } = this.options;
    const isOwn = equalBytes(effect.to, this.ownKey);
    for (const bytes of await executor.readArchive(effect.request, isOwn ? undefined : effect.to)) {
      // S-5: the replica requests a settled batch for itself to prove that a later one conflicts with it.
      if (isOwn) this.receive(this.ownKey, bytes);
      else if (this.running) peers.send(effect.to, bytes);
    }
  }

  private broadcast(message: Message): void {
    if (!this.running) return;
    this.send(this.committees.others, message);
    this.options.listener.observed?.(this.ownKey, message);
    if (message.kind === "batch") this.options.listener.sighted(message.batch);
    // P-7: the node's own message takes the same path as a peer's, once it is durable.
    this.step({ kind: "message", from: this.ownKey, message: ownMessage(message) });
  }

  private send(to: readonly PeerKey[], message: Message): void {
    if (!this.running || to.length === 0) return;
    if (message.kind === "getSnapshot" && this.options.prefersBlocks?.()) return;
    if (message.kind === "snapshot") this.options.listener.offered?.(message.manifest.height);
    const bytes = encode(messageSchema, message);
    this.options.listener.sent?.(message.kind, to.length);
    for (const key of to) this.options.peers.send(key, bytes);
    if (message.kind === "getSnapshot") {
      for (const key of this.options.snapshots?.witnesses ?? []) this.options.peers.send(key, bytes);
    }
  }
}

function isAgreementMessage(bytes: Uint8Array): boolean {
  const decoded = decode(messageSchema, bytes);
  return !isRejection(decoded) && AGREEMENT_KINDS.has(decoded.kind);
}

/** The certificates with which the message can advance a replica that is catching up. */
function certificatesOf(message: Message): readonly FinalityCertificate[] {
  switch (message.kind) {
    case "block":
    case "finality":
      return [message.finality];
    case "setChanges":
      return message.changes.map((it) => it.finality);
    case "snapshot":
      return [...message.changes, message].map((it) => it.finality);
    default:
      return [];
  }
}

/** Messages with more signatures are verified on another thread. One signature takes about 50 µs. */
const SIGNATURES_MAX = 4;

/** N-2: whether verifying the message inline would block the consensus loop for too long. */
export function isCostlyToVerify(message: Message): boolean {
  switch (message.kind) {
    case "preprepare":
      return (message.parentCertificate?.signers.length ?? 0) >= SIGNATURES_MAX;
    case "committed":
    case "custom":
      return message.signers.length > SIGNATURES_MAX;
    case "finality":
      return message.finality.signers.length > SIGNATURES_MAX;
    case "viewChange":
      return message.finality !== undefined || message.prepared.length > 0;
    case "newView":
    case "block":
    case "snapshot":
    case "setChanges":
      return true;
    default:
      return false;
  }
}

/**
 * N-56: whether the sender is to blame for a message with an invalid signature or certificate. Honest nodes
 * verify what they relay. But the next epoch's committee is only a prediction until the current epoch ends,
 * so a peer that is ahead may send valid messages that fail here.
 */
export function isSendersFault(message: Message, code: string, currentEpoch: Epoch): boolean {
  return code !== "UNKNOWN_EPOCH" && (signingEpoch(message) ?? currentEpoch) <= currentEpoch;
}
