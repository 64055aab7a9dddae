import type { DurableRecord } from "@touchmark/consensus";
import {
  type Admission,
  type Block,
  type Effect,
  type Input,
  type Message,
  MessageVerifier,
  message as messageSchema,
  ownMessage,
  type PeerKey,
  Replica,
  type ReplicaConfig,
  type StateMachine,
  startingPoint,
  type Verified,
} from "@touchmark/consensus";
import {
  assertNever,
  bytesToKey,
  decode,
  type Epoch,
  encode,
  type Height,
  isRejection,
  must,
  type SignatureVerifier,
} from "@touchmark/core";
import type { Clock } from "../clock/clock.ts";
import { NodeError } from "../runtime/errors.ts";
import { isSendersFault } from "./blame.ts";
import { CommitteeBook } from "./committee-book.ts";
import { isHeavy } from "./heavy.ts";
import type {
  ContentPort,
  ExecutedReport,
  ExecutorPort,
  HeavyVerifier,
  LogPort,
  LoopListener,
  PeersPort,
} from "./ports.ts";
import { ToldHeights } from "./told-heights.ts";
import { WakeTimer } from "./wake-timer.ts";

export interface LoopParts {
  readonly clock: Clock;
  readonly log: LogPort;
  readonly executor: ExecutorPort;
  readonly content: ContentPort;
  readonly peers: PeersPort;
  readonly verifier: SignatureVerifier;
  readonly heavy: HeavyVerifier;
  readonly listener: LoopListener;
}

/** What a start finds. */
export interface LoopStart {
  readonly records: readonly DurableRecord[];
  /** The newest height whose state is durable. */
  readonly stateHeight: Height;
  readonly observeOnly: boolean;
}

type InputBody = Input extends infer I ? (I extends unknown ? Omit<I, "now"> : never) : never;

/** A checkpoint that takes over from what stands in front of it as soon as the state after its height is durable. */
interface Truncation {
  readonly height: Height;
  readonly place: number;
}

/**
 * N-1: the replica on a real clock, disk and network. One thread gives it its inputs, one at a time, and does
 * what it asks for, in the order in which it asks. What leaves the node waits for the log (P-7).
 */
export class Loop {
  private readonly parts: LoopParts;
  private readonly replica: StateMachine<Input, Effect>;
  private readonly messages: MessageVerifier;
  private readonly wake: WakeTimer;
  readonly book: CommitteeBook;
  readonly told = new ToldHeights();
  private readonly self: PeerKey;
  private truncation: Truncation | undefined;
  private executedHeight = 0;
  private isRunning = false;

  constructor(config: ReplicaConfig, self: PeerKey, parts: LoopParts) {
    this.parts = parts;
    this.self = self;
    this.replica = new Replica(config);
    this.book = new CommitteeBook(self, config.genesis.validators);
    this.messages = new MessageVerifier(
      config.chain,
      (epoch) => this.book.committeeOf(epoch),
      parts.verifier,
    );
    this.wake = new WakeTimer(parts.clock, () => this.step({ kind: "tick" }));
  }

  /** From the start until it is stopped, or the replica halts. */
  get isAtWork(): boolean {
    return this.isRunning;
  }

  start(recovered: LoopStart): void {
    this.isRunning = true;
    this.executedHeight = recovered.stateHeight;
    const gone = this.parts.content.restore(startingPoint(recovered).records);
    // S-2: what the replica takes for held, it may name and must serve.
    const records = recovered.records.filter(
      (it) => it.kind !== "content" || !gone.has(bytesToKey(it.transaction.txid)),
    );
    this.step({ kind: "start", recovered: { ...recovered, records, admission: this.admission } });
  }

  /** Nothing leaves after this; what is appended to the log still becomes durable. */
  stop(): void {
    this.isRunning = false;
    this.wake.cancel();
  }

  step(input: InputBody): void {
    if (!this.isRunning) return;
    for (const effect of this.effectsOf(input)) this.perform(effect);
  }

  /** N-102: where the signer fails in the middle of a step, nothing of it has happened: a start repeats it from the log. */
  private effectsOf(input: InputBody): readonly Effect[] {
    try {
      return this.replica.step({ ...input, now: this.parts.clock.now() });
    } catch (error) {
      if (!(error instanceof NodeError)) throw error;
      this.stop();
      this.parts.listener.unsigned(error);
      return [];
    }
  }

  /** M-2: a frame of a peer: decoded strictly, its signatures judged, and only then given to the replica. */
  receive(from: PeerKey, bytes: Uint8Array): void {
    if (!this.isRunning) return;
    const message = decode(messageSchema, bytes);
    if (isRejection(message)) {
      this.parts.listener.refused(from, message.code);
      // N-56: a newer version may say more than this one knows.
      if (message.code !== "CODEC_UNKNOWN_KIND") this.parts.listener.fault(from, "MALFORMED");
    } else if (isHeavy(message)) void this.receiveHeavy(from, message, bytes);
    else {
      const verified = this.messages.verify(message);
      if (isRejection(verified)) {
        this.refused(from, message, verified.code, this.book.newest.epoch);
        return;
      }
      if (message.kind === "ping" && this.book.newest.indexOf(from) !== undefined)
        this.told.note(from, message.height);
      if (message.kind === "pong") this.parts.listener.pong(from, message);
      this.step({ kind: "message", from, message: verified });
    }
  }

  private async receiveHeavy(from: PeerKey, message: Message, bytes: Uint8Array): Promise<void> {
    const newest = this.book.newest.epoch;
    const code = await this.parts.heavy.message(bytes, this.book.known);
    if (code !== undefined) this.refused(from, message, code, newest);
    // biome-ignore lint/nursery/noUnsafeTypeAssertion: its signatures were judged by the verifier thread
    else this.step({ kind: "message", from, message: message as Verified });
  }

  /** S-2 (b): the newest state's, whenever it is asked. */
  private get admission(): Admission {
    const { executor } = this.parts;
    return { accepts: (sender) => executor.accepts(sender) };
  }

  private refused(from: PeerKey, message: Message, code: string, newest: Epoch): void {
    const { listener } = this.parts;
    listener.refused(from, code);
    if (isSendersFault(message, code, newest)) listener.fault(from, "SIGNATURE");
  }

  /** The executor's answer. */
  executed(report: ExecutedReport): void {
    const { listener } = this.parts;
    this.book.learn(report);
    this.executedHeight = Math.max(this.executedHeight, report.height);
    listener.executed(report);
    this.step({ kind: "executed", executed: { ...report, admission: this.admission } });
    this.truncate();
  }

  private perform(effect: Effect): void {
    const { log, content, executor, listener } = this.parts;
    switch (effect.kind) {
      case "persist":
        this.persist(effect.record);
        break;
      case "send":
        log.whenDurable(() => this.send([effect.to], effect.message));
        break;
      case "broadcast":
        log.whenDurable(() => this.broadcast(effect.message));
        break;
      case "wake":
        this.wake.set(effect.at);
        break;
      case "fetch":
        content.fetch(effect.txids, effect.from);
        break;
      case "release":
        // Before that is durable which makes the content needless, a restart would still look for it.
        log.whenDurable(() => content.release(effect.txids));
        break;
      case "dropped":
        content.dropped(effect.refs);
        break;
      case "adopt":
        this.book.learnSet(effect.finality.epoch, effect.validators);
        log.whenDurable(() => executor.adopt(effect.finality));
        break;
      case "deliver":
        this.deliver(effect.block);
        break;
      case "final":
        log.whenDurable(() => {
          executor.final(effect.height, effect.finality);
          listener.final(effect.height, effect.finality);
        });
        break;
      case "archive":
        log.whenDurable(() => executor.archive(effect.block));
        break;
      case "serve":
        void this.serve(effect);
        break;
      case "evidence":
        listener.evidence(effect.against, effect.evidence);
        break;
      case "observe":
        listener.fact(effect.fact);
        break;
      case "halt":
        this.stop();
        listener.halted(effect.diagnosis);
        break;
      default:
        assertNever(effect);
    }
  }

  private persist(record: DurableRecord): void {
    const { log } = this.parts;
    const place = log.append(record);
    if (record.kind !== "checkpoint") return;
    const { height } = record.checkpoint.finality;
    log.whenDurable(() => {
      this.truncation = { height, place };
      this.truncate();
    });
  }

  /** Y-1: once the state after the checkpoint's height is durable, and with it all that was archived before. */
  private truncate(): void {
    const { truncation } = this;
    if (truncation === undefined || this.executedHeight < truncation.height) return;
    this.truncation = undefined;
    const { executor, log } = this.parts;
    executor.whenDurable(() => {
      log.truncateBefore(truncation.place);
      executor.settled(truncation.height);
    });
  }

  /** Its contents are taken now: they may be released later. What was executed before a restart needs none. */
  private deliver(block: Block): void {
    const { log, content, executor, listener } = this.parts;
    const isNew = block.height > this.executedHeight;
    const contents = (isNew ? block.transactions : []).map(({ txid }) =>
      must(content.contentOf(txid), "V-1: the content of a delivered transaction"),
    );
    log.whenDurable(() => {
      listener.delivered(block);
      executor.execute(block, contents);
    });
  }

  private async serve(effect: Extract<Effect, { readonly kind: "serve" }>): Promise<void> {
    const { executor, peers } = this.parts;
    for (const bytes of await executor.answer(effect.ask)) if (this.isRunning) peers.send(effect.to, bytes);
  }

  private broadcast(message: Message): void {
    if (!this.isRunning) return;
    this.send(this.book.others, message);
    if (message.kind === "batch") this.parts.listener.sighted(message.batch);
    // P-7: one's own word counts by the same path as anybody's, as soon as it is durable.
    this.step({ kind: "message", from: this.self, message: ownMessage(message) });
  }

  private send(to: readonly PeerKey[], message: Message): void {
    if (!this.isRunning || to.length === 0) return;
    const bytes = encode(messageSchema, message);
    for (const key of to) this.parts.peers.send(key, bytes);
  }
}
