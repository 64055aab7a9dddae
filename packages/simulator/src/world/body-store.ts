/**
 * Models how a simulated host receives, verifies, stores and forwards *bodies*: complete transactions, as
 * opposed to the txids in batches. Incoming bodies wait in one queue per *introducer*, the host that first
 * received them from a client, so that one introducer cannot crowd out the others.
 */
import {
  FairReader,
  type Input,
  type QueuedBody,
  type ReaderLimits,
  type ValidatorKey,
  type WalRecord,
} from "@touchmark/consensus";
import type { Nanos, Prng, Txid } from "@touchmark/core";
import { MILLIS, type SimTime } from "./time.ts";
import type { SimTransaction, TransactionRegistry } from "./transactions.ts";

export interface BodyTiming {
  /** Minimum time to verify a transaction's format and signature. */
  readonly checkMin: SimTime;
  /** Maximum additional verification time. */
  readonly checkSpread: SimTime;
  /** How many peers a host forwards a body to if it came from a peer rather than a client. */
  readonly forwardTo: number;
}

/** The replica inputs that the store produces. The host adds the time. */
type BodyInput =
  | Omit<Extract<Input, { readonly kind: "arrived" }>, "now">
  | Omit<Extract<Input, { readonly kind: "checked" }>, "now">;

export interface BodyStorePorts {
  readonly pool: TransactionRegistry;
  readonly prng: Prng;
  /** Runs after a delay, unless the host crashes first. */
  after(delay: SimTime, run: () => void): void;
  input(input: BodyInput): void;
  arrived(transaction: SimTransaction): void;
  now(): Nanos;
  /** S-2 (b): whether the newest executed state accepts the transaction's sender. */
  isKnown(transaction: SimTransaction): boolean;
  /** S-2 (a): whether the transaction could be sighted with the current time as its timestamp. */
  isTimely(transaction: SimTransaction): boolean;
  /** The hosts that bodies can be forwarded to. */
  peers(): readonly number[];
  hostsOf(key: ValidatorKey): readonly number[];
  send(to: number, transaction: SimTransaction, introducer: number): void;
  request(of: number, transaction: SimTransaction): void;
}

export type BodyOrigin = "client" | "bundle" | "fetched";

/** S-2 (c): the peer that sent a body, and the body's introducer. */
export interface BodySource {
  readonly peer: number;
  readonly introducer: number;
}

interface IncomingBody {
  readonly transaction: SimTransaction;
  readonly origin: BodyOrigin;
  readonly source: BodySource;
}

/** The source of transactions from the host's own clients. */
const CLIENTS: BodySource = { peer: -1, introducer: -1 };
/** Requested bodies have their own queue, so that a flood cannot delay the validation of a cut. */
const REQUESTED_QUEUE = "asked";
/** Retry interval for a stream that is paused by backpressure. */
const READ_RETRY_INTERVAL = 5 * MILLIS;
const FETCH_TIMEOUT = 150 * MILLIS;

/** The transaction bodies of one host, with their arrival (S-1), forwarding and fetching (S-2). */
export class BodyStore {
  private readonly ports: BodyStorePorts;
  private readonly timing: BodyTiming;
  private readonly limits: ReaderLimits;
  /** A planted fault sets this to false, so the replica learns of a body only after verification. */
  private readonly timestampsArrival: boolean;
  private readonly stored = new Map<string, SimTransaction>();
  /** Bodies under verification, by the reference number that the replica knows them by. */
  private readonly checking = new Map<number, QueuedBody<IncomingBody>>();
  private readonly checkingKeys = new Set<string>();
  /** S-2 (c): bodies that wait in `reader`, which serves the introducers in turn. */
  private readonly queuedKeys = new Set<string>();
  private reader: FairReader<IncomingBody>;
  private readonly fetching = new Set<string>();
  private readonly released = new Set<string>();
  /** Bodies in delivered blocks stay available to peers that are catching up (Y-1). */
  private readonly inBlocks = new Set<string>();
  private lastRef = 0;
  private drainScheduledAt: bigint | undefined;

  constructor(ports: BodyStorePorts, timing: BodyTiming, limits: ReaderLimits, timestampsArrival: boolean) {
    this.ports = ports;
    this.timing = timing;
    this.limits = limits;
    this.timestampsArrival = timestampsArrival;
    this.reader = new FairReader(limits);
  }

  holds(transaction: SimTransaction): boolean {
    return this.stored.has(transaction.key);
  }

  /** Whether the body has arrived and is still queued or being verified. */
  isVerifying({ key }: SimTransaction): boolean {
    return this.queuedKeys.has(key) || this.checkingKeys.has(key);
  }

  /** Ignores a body that is already stored, queued or being verified. */
  arrive(transaction: SimTransaction, origin: BodyOrigin, source = CLIENTS): void {
    const { key, metadata } = transaction;
    if (this.checkingKeys.has(key) || this.queuedKeys.has(key)) return;
    // A fetched body is always processed, because the replica requests only what it lacks.
    if (origin !== "fetched" && this.stored.has(key)) return;
    const isRequested = origin === "fetched";
    const isQueued = this.reader.put({
      item: { transaction, origin, source },
      bytes: metadata.bytes,
      peer: String(source.peer),
      introducer: isRequested ? REQUESTED_QUEUE : String(source.introducer),
      isKnown: isRequested || this.ports.isKnown(transaction),
    });
    if (isQueued) {
      this.queuedKeys.add(key);
      this.drainQueue();
    } else if (!this.reader.mayRead(String(source.peer))) {
      // S-1: the peer's queue is full. Retry later, as a real node would leave the body unread in the stream.
      this.ports.after(READ_RETRY_INTERVAL, () => this.arrive(transaction, origin, source));
    }
  }

  /** S-2 (c): reads as many queued bodies as the limits allow. */
  private drainQueue(): void {
    for (let next = this.read(); next !== undefined; next = this.read()) this.check(next);
    const { nextAt } = this.reader;
    if (nextAt === undefined || nextAt === this.drainScheduledAt) return;
    this.drainScheduledAt = nextAt;
    this.ports.after(Math.max(Number(nextAt - this.ports.now()), 0), () => this.drainQueue());
  }

  private read(): QueuedBody<IncomingBody> | undefined {
    return this.reader.take(this.ports.now());
  }

  /** S-1: timestamps the body, then verifies it. */
  private check(unread: QueuedBody<IncomingBody>): void {
    const { transaction, origin, source } = unread.item;
    const { key } = transaction;
    this.queuedKeys.delete(key);
    this.lastRef += 1;
    const ref = this.lastRef;
    this.checking.set(ref, unread);
    this.checkingKeys.add(key);
    this.ports.arrived(transaction);
    // S-2 (c): check expiry as of the arrival time. If the replica sights the body with this timestamp, peers
    // will need the body, even if it expires during verification.
    const isTimely = this.ports.isTimely(transaction);
    if (this.timestampsArrival) this.ports.input({ kind: "arrived", refs: [ref] });
    const sample = this.ports.prng.fraction();
    const delay = this.timing.checkMin + Math.ceil(this.timing.checkSpread * sample * sample * sample);
    this.ports.after(delay, () => {
      if (!this.endCheck(ref)) return;
      if (!this.timestampsArrival) this.ports.input({ kind: "arrived", refs: [ref] });
      this.finishCheck({ transaction, origin, source }, ref, isTimely);
      this.drainQueue();
    });
  }

  /** Returns false if verification had already ended. */
  private endCheck(ref: number): boolean {
    const unread = this.checking.get(ref);
    if (unread === undefined) return false;
    this.checking.delete(ref);
    this.checkingKeys.delete(unread.item.transaction.key);
    this.reader.checked(unread);
    return true;
  }

  /** S-1: drops bodies whose verification timed out, as if they had never arrived. */
  drop(refs: readonly number[]): readonly SimTransaction[] {
    this.ports.after(0, () => this.drainQueue());
    return refs.flatMap((ref) => {
      const transaction = this.checking.get(ref)?.item.transaction;
      if (transaction === undefined || !this.endCheck(ref)) return [];
      this.fetching.delete(transaction.key);
      return transaction.isInvalid ? [] : [transaction];
    });
  }

  private finishCheck(incoming: IncomingBody, ref: number, isTimely: boolean): void {
    const { transaction } = incoming;
    if (transaction.isInvalid) {
      this.ports.input({ kind: "checked", bodies: [{ ref, transaction: undefined }] });
      return;
    }
    this.fetching.delete(transaction.key);
    this.released.delete(transaction.key);
    this.stored.set(transaction.key, transaction);
    this.ports.input({ kind: "checked", bodies: [{ ref, transaction: transaction.metadata }] });
    if (isTimely) this.forward(incoming);
  }

  /** S-2 (c): forwards a verified body to all peers if it came from a client, and otherwise to a few. */
  private forward({ transaction, origin, source }: IncomingBody): void {
    if (origin === "fetched") return;
    const peers = this.ports.peers();
    const chosen =
      origin === "client" || peers.length <= this.timing.forwardTo
        ? peers
        : this.ports.prng.shuffle(peers).slice(0, this.timing.forwardTo);
    for (const peer of chosen) this.ports.send(peer, transaction, source.introducer);
  }

  release(txids: readonly Txid[]): void {
    for (const txid of txids) {
      const transaction = this.ports.pool.find(txid);
      if (transaction === undefined) continue;
      this.stored.delete(transaction.key);
      this.released.add(transaction.key);
    }
  }

  delivered(txids: readonly Txid[]): void {
    for (const txid of txids) {
      const transaction = this.ports.pool.find(txid);
      if (transaction !== undefined) this.inBlocks.add(transaction.key);
    }
  }

  serves(transaction: SimTransaction): boolean {
    return this.holds(transaction) || this.inBlocks.has(transaction.key);
  }

  /** S-2 (d): requests each body from one peer after another. Txids that do not exist are skipped. */
  fetch(txids: readonly Txid[], from: readonly ValidatorKey[]): void {
    const hosts = from.flatMap((key) => this.ports.hostsOf(key));
    for (const txid of txids) {
      const transaction = this.ports.pool.find(txid);
      if (transaction === undefined || this.fetching.has(transaction.key)) continue;
      if (this.stored.has(transaction.key)) {
        this.ports.after(0, () => this.arrive(transaction, "fetched"));
        continue;
      }
      this.fetching.add(transaction.key);
      this.tryFetch(transaction, hosts, 0);
    }
  }

  private tryFetch(transaction: SimTransaction, hosts: readonly number[], attempt: number): void {
    if (!this.fetching.has(transaction.key)) return;
    const peer = hosts[attempt];
    if (peer === undefined) {
      this.fetching.delete(transaction.key);
      return;
    }
    this.ports.request(peer, transaction);
    this.ports.after(FETCH_TIMEOUT, () => this.tryFetch(transaction, hosts, attempt + 1));
  }

  crash(): void {
    this.stored.clear();
    this.checking.clear();
    this.checkingKeys.clear();
    this.queuedKeys.clear();
    this.reader = new FairReader(this.limits);
    this.drainScheduledAt = undefined;
    this.fetching.clear();
  }

  wipe(): void {
    this.crash();
    this.released.clear();
    this.inBlocks.clear();
  }

  /** A body survives a restart if it is in the WAL and the replica has not told the host to free it. */
  private isRetained(record: WalRecord): boolean {
    if (record.kind !== "body") return false;
    const transaction = this.ports.pool.find(record.transaction.txid);
    return transaction !== undefined && !this.released.has(transaction.key);
  }

  restore(records: readonly WalRecord[]): void {
    for (const record of records) {
      if (record.kind !== "body" || !this.isRetained(record)) continue;
      const transaction = this.ports.pool.find(record.transaction.txid);
      if (transaction !== undefined) this.stored.set(transaction.key, transaction);
    }
  }
}
