import { type LogRecord, mayBeSighted, type Params, type PeerKey, type Unread } from "@touchmark/consensus";
import {
  bytesToKey,
  decode,
  encode,
  equalBytes,
  type Hasher,
  type Height,
  isRejection,
  keyToBytes,
  must,
  type Nanos,
  type Txid,
  toTxid,
} from "@touchmark/core";
import { headOfTransactions, senderOf } from "@touchmark/state";
import type { Clock } from "../clock/clock.ts";
import type { DeliveredBlock } from "../telemetry/stages.ts";
import type { TransactionVerdict } from "../verify/verifier-pool.ts";
import { Bundler } from "./bundler.ts";
import { CheckingPace } from "./checking-pace.ts";
import { STRANGERS } from "./doors.ts";
import { bundle, contentAsk } from "./formats.ts";
import type {
  BlockContents,
  ContentInput,
  ContentLog,
  ContentPeers,
  ContentStages,
  SubmitAnswer,
  TransactionVerifier,
} from "./ports.ts";
import { type Incoming, incomingOf, type Origin, WaitingRoom } from "./waiting-room.ts";

export interface IngressParts {
  readonly chainId: string;
  readonly params: Params;
  readonly hasher: Hasher;
  readonly clock: Clock;
  readonly log: ContentLog;
  readonly verifier: TransactionVerifier;
  readonly peers: ContentPeers;
  readonly blocks: BlockContents;
  readonly stages: ContentStages;
  /** S-2 (b): whether the newest state accepts the sender. */
  accepts(sender: Uint8Array): boolean;
  /** Gives it to the replica, and performs what that asks for. */
  step(input: ContentInput): void;
}

/** Content that is being checked. */
interface Timestamped {
  readonly unread: Unread<Incoming>;
  /** When it was stamped, or hardly before. */
  readonly at: Nanos;
  /** S-1: it takes too long, so its stamp is gone. */
  isOverdue: boolean;
}

interface Judged extends Pick<Timestamped, "at" | "isOverdue"> {
  readonly ref: number;
  readonly item: Incoming;
  readonly verdict: TransactionVerdict;
}

/** So many wait for what becomes of one transaction. */
const ANSWERS_MAX = 16;
/** N-56: whoever holds a transaction has judged these. What an older program can't read a newer one may. */
const PROVEN: ReadonlySet<string> = new Set(["BAD_SIGNATURE", "WRONG_CHAIN"]);
const NANOS_PER_MS = 1_000_000n;
/** What an answer to a request for contents may have. */
const ANSWER_BYTES_MAX = 4 * 1024 * 1024;

/**
 * N-61: contents on their way in. Each is read when it is its introducer's turn (S-2), stamped then (S-1), checked by
 * another thread, and held: in memory, and in the log, which has it before anything is said about it.
 */
export class Ingress {
  private readonly parts: IngressParts;
  private readonly bundler: Bundler;
  private readonly room: WaitingRoom;
  private readonly pace: CheckingPace;
  private readonly held = new Map<string, Uint8Array>();
  private readonly checking = new Map<number, Timestamped>();
  private lastRef = 0;
  private readsSoon = false;
  private isOver = false;
  private timer: NodeJS.Timeout | undefined;
  private readonly head: Uint8Array;
  /** What the threads have judged within this turn. */
  private readonly newlyJudged: Judged[] = [];
  /** While the replica is being given contents: why it turns some of them away. */
  private turnedAway: Map<string, string> | undefined;

  constructor(parts: IngressParts) {
    this.parts = parts;
    this.bundler = new Bundler(parts.peers);
    this.room = new WaitingRoom(parts);
    this.pace = new CheckingPace(parts.params);
    this.head = headOfTransactions(parts.chainId);
  }

  stop(): void {
    this.isOver = true;
    clearTimeout(this.timer);
  }

  /**
   * What the log says was held. A record outlives its content where nobody can need that any more, as of a transaction
   * that expired in no cut; the log itself would have noticed one that is missing (N-31). Gives those that are gone.
   */
  restore(records: readonly LogRecord[], found: ReadonlyMap<string, Uint8Array>): ReadonlySet<string> {
    const gone = new Set<string>();
    for (const record of records) {
      if (record.kind !== "content") continue;
      const { txid } = record.transaction;
      const key = bytesToKey(txid);
      const bytes = found.get(key) ?? this.parts.blocks.contentOf(txid);
      if (bytes === undefined) gone.add(key);
      else this.held.set(key, bytes);
    }
    // What a crash left behind between a record's end and its content's.
    const unnamed = [...found.keys()].filter((key) => !this.held.has(key));
    this.parts.log.dropContents(unnamed.map((key) => toTxid(keyToBytes(key))));
    return gone;
  }

  /** A client hands bytes in, here or at a node without a seat (N-67); it hears what became of them once that is certain. */
  submit(bytes: Uint8Array, from?: PeerKey): Promise<SubmitAnswer> {
    return new Promise((resolve) => this.arrive(bytes, "client", from, resolve));
  }

  /** S-2 (c): a frame of the content channel. False where it is no bundle. */
  receiveBundle(from: PeerKey, frame: Uint8Array): boolean {
    const transactions = decode(bundle, frame);
    if (isRejection(transactions)) return false;
    for (const bytes of transactions) this.arrive(bytes, "bundle", from);
    return true;
  }

  /** S-2 (d): a peer asks for contents. */
  answer(body: Uint8Array): Uint8Array | undefined {
    const asked = decode(contentAsk, body);
    if (isRejection(asked)) return undefined;
    const found: Uint8Array[] = [];
    let size = 0;
    for (const txid of asked) {
      const bytes = this.contentOf(txid) ?? this.parts.blocks.contentOf(txid);
      if (bytes === undefined) continue;
      size += bytes.length;
      if (size > ANSWER_BYTES_MAX) break;
      found.push(bytes);
    }
    return encode(bundle, found);
  }

  contentOf(txid: Txid): Uint8Array | undefined {
    return this.held.get(bytesToKey(txid));
  }

  fetch(txids: readonly Txid[], from: readonly PeerKey[]): void {
    const missing = txids.filter((txid) => !this.room.hurry(txid) && !this.offerAgain(txid));
    if (missing.length < txids.length) this.readSoon();
    const [peer] = from;
    if (missing.length === 0 || peer === undefined) return;
    const wanted = new Set(missing.map(bytesToKey));
    // Whoever doesn't answer is asked no more; the replica asks the next one.
    this.parts.peers.ask(peer, encode(contentAsk, missing)).then(
      (reply) => this.receiveAnswer(peer, reply, wanted),
      () => undefined,
    );
  }

  /** The replica asks only for what it doesn't hold, whatever stands here. */
  private offerAgain(txid: Txid): boolean {
    const bytes = this.contentOf(txid);
    if (bytes === undefined) return false;
    const item = { bytes, txid, origin: "fetched", line: STRANGERS, from: undefined } as const;
    setImmediate(() => this.put(incomingOf(item), true));
    return true;
  }

  private receiveAnswer(from: PeerKey, reply: Uint8Array, wanted: ReadonlySet<string>): void {
    const transactions = decode(bundle, reply);
    if (isRejection(transactions)) {
      this.parts.peers.fault(from, "MALFORMED");
      return;
    }
    for (const bytes of transactions) {
      if (wanted.has(bytesToKey(this.txidOf(bytes)))) this.arrive(bytes, "fetched", from);
    }
  }

  release(txids: readonly Txid[]): void {
    for (const txid of txids) {
      this.held.delete(bytesToKey(txid));
      this.parts.stages.forget(txid);
    }
    this.parts.log.dropContents(txids);
  }

  /** S-1: not checked in time, so until it is checked it counts as never held. */
  dropped(refs: readonly number[]): void {
    for (const ref of refs) {
      const timestamped = this.checking.get(ref);
      if (timestamped !== undefined) timestamped.isOverdue = true;
    }
  }

  /** These are in a block now. */
  ordered(block: DeliveredBlock): void {
    this.room.ordered(block);
  }

  executed(height: Height): void {
    this.room.executed(height, this.parts.clock.now());
    this.readSoon();
  }

  /** The replica turned a transaction away; whoever brings one in is told if that is in the same step. */
  declined(txid: Txid, why: string): void {
    this.room.ended(txid);
    this.turnedAway?.set(bytesToKey(txid), why);
  }

  private txidOf(bytes: Uint8Array): Txid {
    return toTxid(this.parts.hasher.sha256(bytes));
  }

  private arrive(
    bytes: Uint8Array,
    origin: Origin,
    from: PeerKey | undefined,
    answer?: (it: SubmitAnswer) => void,
  ): void {
    const isLong = bytes.length > this.parts.params.transactionBytesMax;
    const sender = isLong ? undefined : senderOf(this.head, bytes);
    if (sender === undefined) {
      answer?.({ status: "refused", code: isLong ? "TRANSACTION_TOO_LONG" : "NO_TRANSACTION" });
      if (from !== undefined && origin !== "client") this.parts.peers.fault(from, "CONTENT");
      return;
    }
    const txid = this.txidOf(bytes);
    const incoming = this.room.find(txid) ?? (answer && this.room.findOutside(txid, from));
    if (incoming !== undefined) {
      // Whoever asks about the same again and again hears of it once it is held.
      if (incoming.answers.length < ANSWERS_MAX && answer !== undefined) incoming.answers.push(answer);
      else answer?.({ status: "busy" });
    } else if (this.held.has(bytesToKey(txid))) {
      // What a peer brought may be here and not durable yet.
      if (answer !== undefined) this.parts.log.whenDurable(() => answer({ status: "received", txid }));
    } else {
      const isKnown = this.parts.accepts(sender);
      const line = isKnown && origin === "client" ? bytesToKey(sender) : STRANGERS;
      this.put(incomingOf({ bytes, txid, origin, line, from }, answer), isKnown);
    }
  }

  private put(item: Incoming, isKnown: boolean): void {
    if (!this.room.put(item, isKnown, this.parts.clock.now())) return;
    this.parts.stages.begin(item.txid);
    this.readSoon();
  }

  /** What comes in one turn of the loop is read together, in the order in which it came. */
  private readSoon(): void {
    if (this.readsSoon) return;
    this.readsSoon = true;
    setImmediate(() => {
      this.readsSoon = false;
      this.readOn();
    });
  }

  /** Reads whatever may be read now: each is stamped by that. */
  private readOn(): void {
    if (this.isOver) return;
    const { clock } = this.parts;
    const now = clock.now();
    const read: number[] = [];
    const mayRead = () => this.pace.mayRead(this.checking.size);
    for (const unread of this.room.take(now, mayRead, this.pace.isStrained)) {
      this.lastRef += 1;
      read.push(this.lastRef);
      this.checking.set(this.lastRef, { unread, at: now, isOverdue: false });
    }
    if (read.length > 0) this.check(read);
    const { nextAt } = this.room;
    clearTimeout(this.timer);
    if (nextAt === undefined) return;
    const wait = nextAt - clock.now();
    const ms = wait <= 0n ? 1 : Number(wait / NANOS_PER_MS) + 1;
    this.timer = setTimeout(() => this.readOn(), ms);
  }

  private check(refs: readonly number[]): void {
    const { stages, step, verifier } = this.parts;
    const items = refs.map((ref) => must(this.checking.get(ref), "what was read").unread.item);
    for (const { txid } of items) stages.passed(txid, "arrive");
    step({ kind: "arrived", refs });
    for (const [i, item] of items.entries()) {
      const ref = must(refs[i], "a reference");
      verifier.transaction(item.bytes, (verdict) => this.judged(ref, verdict));
    }
  }

  /** A thread answers for many at once, and all of that is one step of the replica. */
  private judged(ref: number, verdict: TransactionVerdict): void {
    const { unread, at, isOverdue } = must(this.checking.get(ref), "what is being checked");
    this.checking.delete(ref);
    this.room.checked(unread);
    this.pace.checked(this.parts.clock.now() - at);
    this.blame(unread.item, verdict.code);
    this.newlyJudged.push({ ref, item: unread.item, verdict, at, isOverdue });
    if (this.newlyJudged.length === 1) queueMicrotask(() => this.takeJudged());
  }

  /** N-56: whoever hands something on has judged it. */
  private blame({ from, origin }: Incoming, code: string | undefined): void {
    // N-67: a node without a seat hands on what its clients bring, and judges none of it.
    if (from === undefined || origin === "client") return;
    if (code !== undefined && PROVEN.has(code)) this.parts.peers.fault(from, "CONTENT");
  }

  private takeJudged(): void {
    const judged = this.newlyJudged.splice(0);
    for (const it of judged) this.keep(it);
    this.give(judged.filter((it) => !it.isOverdue));
    const late = judged.filter((it) => it.isOverdue);
    if (late.length > 0) {
      // S-1: what lost its stamp gets another one, now that nothing holds it back.
      this.parts.step({ kind: "arrived", refs: late.map(({ ref }) => ref) });
      this.give(late);
    }
    this.readOn();
  }

  private keep({ item, verdict: { facts } }: Judged): void {
    const { log, stages } = this.parts;
    if (facts === undefined) {
      this.room.forged(item);
      stages.forget(item.txid);
      return;
    }
    must(equalBytes(facts.txid, item.txid) ? facts : undefined, "a verdict on what was asked about");
    this.held.set(bytesToKey(item.txid), item.bytes);
    stages.passed(item.txid, "verify");
    // In the same turn as the record that names it, so both are durable together.
    log.keepContent(item.txid, item.bytes);
  }

  private give(judged: readonly Judged[]): void {
    if (judged.length === 0) return;
    const { log, params, step } = this.parts;
    const turnedAway = new Map<string, string>();
    this.turnedAway = turnedAway;
    const contents = judged.map(({ ref, verdict }) => ({ ref, transaction: verdict.facts }));
    step({ kind: "checked", contents });
    this.turnedAway = undefined;
    const received: (() => void)[] = [];
    const now = this.parts.clock.now();
    for (const { item, verdict, at, isOverdue } of judged) {
      if (verdict.facts === undefined) {
        for (const answer of item.answers) answer({ status: "refused", code: verdict.code });
        continue;
      }
      // S-2 (c): by the time of its stamp: where this node sights it, the others must have it.
      const isTimely = mayBeSighted(verdict.facts.validUntil, isOverdue ? now : at, params);
      if (item.origin === "client" && isTimely) this.bundler.add(item.bytes);
      const said = answerFor(turnedAway.get(bytesToKey(item.txid)), item.txid);
      for (const answer of item.answers) received.push(() => answer(said));
    }
    if (received.length === 0) return;
    log.whenDurable(() => {
      for (const answer of received) answer();
    });
  }
}

/** S-2, S-6: what waits for its sender or for room is received; what is outside its window never comes in. */
function answerFor(why: string | undefined, txid: Txid): SubmitAnswer {
  if (why === "WINDOW") return { status: "refused", code: "OUTSIDE_WINDOW" };
  return why === "BUSY" ? { status: "busy" } : { status: "received", txid };
}
