/**
 * N-61: the mempool, which stores transaction bodies (their signed bytes) and gossips them in "bundles".
 * Peers and clients take turns to have a waiting transaction "read" (S-2): it gets its timestamp (S-1) and is
 * verified on another thread. It is then stored in memory and in the WAL. Only once it is durable does the
 * node acknowledge it to the client or publish it in its lane.
 */
import {
  mayBeSighted,
  type Params,
  type PeerKey,
  type QueuedBody,
  type WalEntry,
} from "@touchmark/consensus";
import {
  assert,
  bytesToKey,
  decode,
  encode,
  equalBytes,
  type Hasher,
  type Height,
  isRejection,
  MILLISECOND,
  must,
  type Nanos,
  type Txid,
  toTxid,
} from "@touchmark/core";
import { senderOf, transactionPrefix } from "@touchmark/state";
import type { Clock } from "../clock/clock.ts";
import type { DeliveredBlock } from "../telemetry/stages.ts";
import type { VerificationResult } from "../verify/verifier-pool.ts";
import { UNKNOWN_SENDERS } from "./admission.ts";
import { createIncoming, IntakeBuffer } from "./intake-buffer.ts";
import {
  type BlockBodies,
  type BodyWal,
  BUNDLE_MAX,
  bodiesRequest,
  bundle,
  type Incoming,
  type MempoolInput,
  type MempoolPeers,
  type Origin,
  type StageTracker,
  type SubmitResult,
  type TransactionVerifier,
} from "./ports.ts";

export interface MempoolOptions {
  readonly chainId: string;
  readonly params: Params;
  readonly hasher: Hasher;
  readonly clock: Clock;
  readonly wal: BodyWal;
  readonly verifier: TransactionVerifier;
  readonly peers: MempoolPeers;
  readonly blocks: BlockBodies;
  readonly stages: StageTracker;
  /** S-2 (b): whether the latest executed state allows this key to send transactions. */
  accepts(sender: Uint8Array): boolean;
  /** Passes an input to the replica and performs the resulting effects. */
  step(input: MempoolInput): void;
}

/** A transaction that has a timestamp and is being verified. */
interface Verification {
  readonly unread: QueuedBody<Incoming>;
  /** When it was read. The replica's timestamp for it is this time or slightly later. */
  readonly at: Nanos;
  /** S-1: verification took too long, so the replica has discarded the timestamp. */
  isOverdue: boolean;
}

interface FinishedVerification extends Pick<Verification, "at" | "isOverdue"> {
  readonly ref: number;
  readonly item: Incoming;
  readonly result: VerificationResult;
}

/** Maximum number of submissions that can wait for the result of one transaction. */
const WAITERS_MAX = 16;
/** N-56: the codes that count against a peer. It may run a newer version or be ahead, so no others do. */
const PENALISED_CODES: ReadonlySet<string> = new Set(["BAD_SIGNATURE", "WRONG_CHAIN"]);
/** Maximum size of a response to a request for bodies. */
const RESPONSE_BYTES_MAX = 4 * 1024 * 1024;

export class Mempool {
  private readonly options: MempoolOptions;
  private readonly bundler: Bundler;
  private readonly intake: IntakeBuffer;
  private readonly verificationLimit: VerificationLimit;
  private readonly bodies = new Map<string, Uint8Array>();
  private readonly verifying = new Map<number, Verification>();
  private lastRef = 0;
  private isReadScheduled = false;
  private isStopped = false;
  private timer: NodeJS.Timeout | undefined;
  private readonly chainPrefix: Uint8Array;
  /** Results received in the current event loop iteration. */
  private readonly finished: FinishedVerification[] = [];
  /** Collects the replica's reasons for declining transactions during one step. */
  private declineReasons: Map<string, string> | undefined;

  constructor(options: MempoolOptions) {
    this.options = options;
    this.bundler = new Bundler(options.peers);
    this.intake = new IntakeBuffer(options);
    this.verificationLimit = new VerificationLimit(options.params);
    this.chainPrefix = transactionPrefix(options.chainId);
  }

  stop(): void {
    this.isStopped = true;
    clearTimeout(this.timer);
  }

  /**
   * Loads the bodies that the WAL records refer to, and returns the keys of those that are missing. A record
   * can outlive a body that is no longer needed, such as an expired one. The WAL itself detects lost bodies
   * (N-31).
   */
  restore(records: readonly WalEntry[], recovered: ReadonlyMap<string, Uint8Array>): ReadonlySet<string> {
    const missing = new Set<string>();
    for (const record of records) {
      if (record.kind !== "body") continue;
      const { txid } = record.transaction;
      const key = bytesToKey(txid);
      const bytes = recovered.get(key) ?? this.options.blocks.bodyOf(txid);
      if (bytes === undefined) missing.add(key);
      else this.bodies.set(key, bytes);
    }
    return missing;
  }

  /** Submits a client's transaction. `from` is the follower that forwarded it (N-67), if any. */
  submit(bytes: Uint8Array, from?: PeerKey): Promise<SubmitResult> {
    return new Promise((resolve) => this.receive(bytes, "client", from, resolve));
  }

  /** S-2 (c): handles a frame of the content channel. Returns false if it is not a valid bundle. */
  receiveBundle(from: PeerKey, frame: Uint8Array): boolean {
    const transactions = decode(bundle, frame);
    if (isRejection(transactions)) return false;
    for (const bytes of transactions) this.receive(bytes, "bundle", from);
    return true;
  }

  /** S-2 (d): serves a peer's request for bodies. Returns undefined if the request is malformed. */
  serveBodies(body: Uint8Array): Uint8Array | undefined {
    const txids = decode(bodiesRequest, body);
    if (isRejection(txids)) return undefined;
    const bodies: Uint8Array[] = [];
    let size = 0;
    for (const txid of txids) {
      const bytes = this.bodyOf(txid) ?? this.options.blocks.bodyOf(txid);
      if (bytes === undefined) continue;
      size += bytes.length;
      if (size > RESPONSE_BYTES_MAX) break;
      bodies.push(bytes);
    }
    return encode(bundle, bodies);
  }

  bodyOf(txid: Txid): Uint8Array | undefined {
    return this.bodies.get(bytesToKey(txid));
  }

  fetch(txids: readonly Txid[], from: readonly PeerKey[]): void {
    const missing = txids.filter((txid) => !this.intake.prioritise(txid) && !this.offerAgain(txid));
    if (missing.length < txids.length) this.scheduleRead();
    const [peer] = from;
    if (missing.length === 0 || peer === undefined) return;
    const wanted = new Set(missing.map(bytesToKey));
    // Failures are ignored: the replica retries with the next peer.
    this.options.peers.request(peer, encode(bodiesRequest, missing)).then(
      (response) => this.receiveBodies(peer, response, wanted),
      () => undefined,
    );
  }

  /** The replica may forget a body that is still stored here. If it then requests that body, resend it. */
  private offerAgain(txid: Txid): boolean {
    const bytes = this.bodyOf(txid);
    if (bytes === undefined) return false;
    const item = { bytes, txid, origin: "fetched", senderKey: UNKNOWN_SENDERS, from: undefined } as const;
    setImmediate(() => this.put(createIncoming(item), true));
    return true;
  }

  private receiveBodies(from: PeerKey, response: Uint8Array, wanted: ReadonlySet<string>): void {
    const transactions = decode(bundle, response);
    if (isRejection(transactions)) {
      this.options.peers.fault(from, "MALFORMED");
      return;
    }
    for (const bytes of transactions) {
      if (wanted.has(bytesToKey(this.txidOf(bytes)))) this.receive(bytes, "fetched", from);
    }
  }

  release(txids: readonly Txid[]): void {
    for (const txid of txids) {
      this.bodies.delete(bytesToKey(txid));
      this.options.stages.forget(txid);
    }
  }

  /** S-1: these verifications were too slow and lost their timestamps. They get new ones on finishing. */
  dropped(refs: readonly number[]): void {
    for (const ref of refs) {
      const verification = this.verifying.get(ref);
      if (verification !== undefined) verification.isOverdue = true;
    }
  }

  ordered(block: DeliveredBlock): void {
    this.intake.ordered(block);
  }

  executed(height: Height): void {
    this.intake.executed(height, this.options.clock.now());
    this.scheduleRead();
  }

  /** The replica declined a transaction. The client gets the reason only if `passToReplica` is running. */
  declined(txid: Txid, reason: string): void {
    this.intake.abandon(txid);
    this.declineReasons?.set(bytesToKey(txid), reason);
  }

  private txidOf(bytes: Uint8Array): Txid {
    return toTxid(this.options.hasher.sha256(bytes));
  }

  private receive(
    bytes: Uint8Array,
    origin: Origin,
    from: PeerKey | undefined,
    onResult?: (it: SubmitResult) => void,
  ): void {
    const isTooLong = bytes.length > this.options.params.transactionBytesMax;
    const sender = isTooLong ? undefined : senderOf(this.chainPrefix, bytes);
    if (sender === undefined) {
      onResult?.({ status: "rejected", code: isTooLong ? "TRANSACTION_TOO_LONG" : "NO_TRANSACTION" });
      if (from !== undefined && origin !== "client") this.options.peers.fault(from, "TRANSACTION");
      return;
    }
    const txid = this.txidOf(bytes);
    const incoming = this.intake.find(txid) ?? (onResult && this.intake.findQueued(txid, from));
    if (incoming !== undefined) {
      // Join the earlier submission's wait for a result. Beyond `WAITERS_MAX` waiters, respond "busy".
      if (incoming.waiters.length < WAITERS_MAX && onResult !== undefined) incoming.waiters.push(onResult);
      else onResult?.({ status: "busy" });
    } else if (this.bodies.has(bytesToKey(txid))) {
      // Already stored, but perhaps not durable yet, so wait for the WAL before acknowledging.
      if (onResult !== undefined) this.options.wal.whenDurable(() => onResult({ status: "received", txid }));
    } else {
      const isKnown = this.options.accepts(sender);
      const senderKey = isKnown && origin === "client" ? bytesToKey(sender) : UNKNOWN_SENDERS;
      this.put(createIncoming({ bytes, txid, origin, senderKey, from }, onResult), isKnown);
    }
  }

  private put(item: Incoming, isKnown: boolean): void {
    if (!this.intake.put(item, isKnown, this.options.clock.now())) return;
    this.options.stages.begin(item.txid);
    this.scheduleRead();
  }

  /** Transactions that arrive in the same event loop iteration are read together, in arrival order. */
  private scheduleRead(): void {
    if (this.isReadScheduled) return;
    this.isReadScheduled = true;
    setImmediate(() => {
      this.isReadScheduled = false;
      this.readAvailable();
    });
  }

  /** Reads as many transactions as the limits allow. Reading assigns the timestamp. */
  private readAvailable(): void {
    if (this.isStopped) return;
    const { clock } = this.options;
    const now = clock.now();
    const taken = new Map<number, Incoming>();
    const mayRead = () => this.verificationLimit.hasCapacity(this.verifying.size);
    for (const unread of this.intake.take(now, mayRead, this.verificationLimit.isOverloaded)) {
      this.lastRef += 1;
      taken.set(this.lastRef, unread.item);
      this.verifying.set(this.lastRef, { unread, at: now, isOverdue: false });
    }
    if (taken.size > 0) this.verify(taken);
    const { nextAt } = this.intake;
    clearTimeout(this.timer);
    if (nextAt === undefined) return;
    const wait = nextAt - clock.now();
    const ms = wait <= 0n ? 1 : Number(wait / MILLISECOND) + 1;
    this.timer = setTimeout(() => this.readAvailable(), ms);
  }

  private verify(itemsByRef: ReadonlyMap<number, Incoming>): void {
    const { stages, step, verifier } = this.options;
    for (const { txid } of itemsByRef.values()) stages.passed(txid, "arrive");
    step({ kind: "arrived", refs: [...itemsByRef.keys()] });
    for (const [ref, { bytes }] of itemsByRef)
      verifier.verifyTransaction(bytes, (result) => this.onVerified(ref, result));
  }

  /** A verifier thread returns many results at once. They are collected into one replica step. */
  private onVerified(ref: number, result: VerificationResult): void {
    const { unread, at, isOverdue } = must(this.verifying.get(ref), "a transaction that is being verified");
    this.verifying.delete(ref);
    this.intake.verified(unread);
    this.verificationLimit.record(this.options.clock.now() - at);
    this.penalise(unread.item, result.code);
    this.finished.push({ ref, item: unread.item, result, at, isOverdue });
    if (this.finished.length === 1) queueMicrotask(() => this.processFinished());
  }

  /** N-56: a validator must verify a transaction before relaying it. */
  private penalise({ from, origin }: Incoming, code: string | undefined): void {
    // N-67: followers forward client transactions unverified.
    if (from === undefined || origin === "client") return;
    if (code !== undefined && PENALISED_CODES.has(code)) this.options.peers.fault(from, "TRANSACTION");
  }

  private processFinished(): void {
    const batch = this.finished.splice(0);
    for (const it of batch) this.store(it);
    this.passToReplica(batch.filter((it) => !it.isOverdue));
    const late = batch.filter((it) => it.isOverdue);
    if (late.length > 0) {
      // S-1: transactions that lost their timestamp get a new one now that they are verified.
      this.options.step({ kind: "arrived", refs: late.map(({ ref }) => ref) });
      this.passToReplica(late);
    }
    this.readAvailable();
  }

  private store({ item, result: { metadata } }: FinishedVerification): void {
    const { wal, stages } = this.options;
    if (metadata === undefined) {
      this.intake.invalid(item);
      stages.forget(item.txid);
      return;
    }
    assert(equalBytes(metadata.txid, item.txid), "the verification result must belong to this transaction");
    this.bodies.set(bytesToKey(item.txid), item.bytes);
    stages.passed(item.txid, "verify");
    // The replica's record for this body is appended in the same iteration, so both become durable together.
    wal.storeBody(item.bytes);
  }

  private passToReplica(batch: readonly FinishedVerification[]): void {
    if (batch.length === 0) return;
    const { wal, params, step } = this.options;
    const declineReasons = new Map<string, string>();
    this.declineReasons = declineReasons;
    const checked = batch.map(({ ref, result }) => ({ ref, transaction: result.metadata }));
    step({ kind: "checked", bodies: checked });
    this.declineReasons = undefined;
    const received: (() => void)[] = [];
    const now = this.options.clock.now();
    for (const { item, result, at, isOverdue } of batch) {
      if (result.metadata === undefined) {
        for (const onResult of item.waiters) onResult({ status: "rejected", code: result.code });
        continue;
      }
      // S-2 (c): peers need every body in this lane, so gossip it unless its validity period rules that out.
      const isTimely = mayBeSighted(result.metadata.validUntil, isOverdue ? now : at, params);
      if (item.origin === "client" && isTimely) this.bundler.add(item.bytes);
      const submitResult = submitResultFor(declineReasons.get(bytesToKey(item.txid)), item.txid);
      for (const onResult of item.waiters) received.push(() => onResult(submitResult));
    }
    if (received.length === 0) return;
    wal.whenDurable(() => {
      for (const onResult of received) onResult();
    });
  }
}

/** S-2, S-6: the client's result. A transaction still waiting to enter the lane counts as "received". */
function submitResultFor(reason: string | undefined, txid: Txid): SubmitResult {
  if (reason === "WINDOW") return { status: "rejected", code: "OUTSIDE_WINDOW" };
  return reason === "BUSY" ? { status: "busy" } : { status: "received", txid };
}

/** A bundle is sent when it reaches this size, or at the end of the event loop iteration. */
const BUNDLE_BYTES = 64 * 1024;

/**
 * S-2 (c): gossips client transactions to the other validators in bundles. It adds no delay, so bundles hold
 * several transactions only under load.
 */
class Bundler {
  private readonly peers: MempoolPeers;
  private queue: Uint8Array[] = [];
  private bytes = 0;
  private isScheduled = false;

  constructor(peers: MempoolPeers) {
    this.peers = peers;
  }

  add(transaction: Uint8Array): void {
    this.queue.push(transaction);
    this.bytes += transaction.length;
    if (this.bytes >= BUNDLE_BYTES || this.queue.length >= BUNDLE_MAX) this.flush();
    else if (!this.isScheduled) {
      this.isScheduled = true;
      setImmediate(() => this.flush());
    }
  }

  private flush(): void {
    this.isScheduled = false;
    if (this.queue.length === 0) return;
    const encoded = encode(bundle, this.queue);
    this.queue = [];
    this.bytes = 0;
    for (const peer of this.peers.others) this.peers.send(peer, encoded);
  }
}

const [CONCURRENCY_MIN, CONCURRENCY_MAX] = [64, 8_192];
/** A limit below this indicates overload: with a CPU core to itself, a verifier keeps the limit higher. */
const OVERLOADED_BELOW = 256;

/**
 * S-1: an adaptive limit on concurrent verifications. A transaction that is not verified within `verifyTimeout`
 * loses its timestamp, so starting more than the verifiers can finish is wasted work.
 *
 * The limit grows by one for each verification faster than a quarter of `verifyTimeout`, and shrinks by one for
 * each that is slower than half of it.
 */
export class VerificationLimit {
  private readonly timeout: bigint;
  private limit = CONCURRENCY_MIN;

  constructor({ verifyTimeout }: Pick<Params, "verifyTimeout">) {
    this.timeout = verifyTimeout;
  }

  /** True under overload, and at startup until about 200 fast verifications have raised the limit. */
  get isOverloaded(): boolean {
    return this.limit < OVERLOADED_BELOW;
  }

  hasCapacity(verifying: number): boolean {
    return verifying < this.limit;
  }

  record(duration: bigint): void {
    if (4n * duration <= this.timeout) this.limit = Math.min(CONCURRENCY_MAX, this.limit + 1);
    else if (2n * duration > this.timeout) this.limit = Math.max(CONCURRENCY_MIN, this.limit - 1);
  }
}
