import { assert, type Nanos, SECOND } from "@touchmark/core";
import { LANES_MAX } from "../protocol/messages.ts";
import type { Params } from "../protocol/params.ts";

/** S-2 (c): a transaction body waiting to be read. It gets its timestamp when it is read (S-1). */
export interface QueuedBody<T> {
  readonly item: T;
  readonly bytes: number;
  /** The transport peer that sent it. */
  readonly peer: string;
  /** The node that first submitted it to the network. The peer may only have relayed it. */
  readonly introducer: string;
  /** S-2 (b): whether the ledger state accepts the sender. */
  readonly isKnown: boolean;
}

export interface ReaderLimits {
  /** S-1: the limit on queued plus unverified bytes per peer. At the limit, the peer's stream is paused. */
  readonly peerBytesMax: number;
  /** The limit on bytes under verification, so that verification ends within `verifyTimeout`. */
  readonly checkingBytesMax: number;
  /** The maximum number of queues. There is one queue per introducer. */
  readonly introducersMax: number;
  /** S-2 (c): the rate limit per introducer for transactions from unknown senders. */
  readonly unknownPerSecond: number;
  readonly unknownWaitingMax: number;
  readonly transactionBytesMax: number;
}

const MIB = 1_024 * 1_024;
/** Local clients, followers and fetched bodies each have a queue, like an introducer. */
const RESERVED_QUEUES = 3;

export function readerLimits({ transactionBytesMax }: Params): ReaderLimits {
  return {
    peerBytesMax: MIB,
    checkingBytesMax: 8 * MIB,
    introducersMax: LANES_MAX + RESERVED_QUEUES,
    unknownPerSecond: 10,
    unknownWaitingMax: 64,
    transactionBytesMax,
  };
}

class Queue<T> {
  readonly known: QueuedBody<T>[] = [];
  readonly unknown: QueuedBody<T>[] = [];
  /** The bytes this queue may still read in the current round. */
  credit = 0;
  /** The earliest time at which the next transaction from an unknown sender may be read. */
  unknownAt = 0n;

  get isEmpty(): boolean {
    return this.known.length === 0 && this.unknown.length === 0;
  }
}

/**
 * S-2 (c), S-1: decides which transaction body is read next, by deficit round robin over introducers (the
 * nodes that first submitted the bodies).
 *
 * Reading assigns timestamps, so an introducer that monopolises it delays all other transactions. A FIFO
 * queue would allow that, and so would a queue per peer, because one introducer can send through many peers.
 * Memory is bounded per peer by backpressure. Unknown senders cost nothing to create, so they have a separate
 * low rate limit.
 */
export class FairReader<T> {
  private readonly limits: ReaderLimits;
  private readonly queues = new Map<string, Queue<T>>();
  /** Introducers with non-empty queues, in round-robin order. */
  private turns: string[] = [];
  /** Queued plus unverified bytes per peer. */
  private readonly byPeer = new Map<string, number>();
  private checkingBytes = 0;
  private readonly reserved: ReadonlySet<string>;
  private lastTakeAt = 0n;

  /** The queues named in `reserved` always exist. */
  constructor(limits: ReaderLimits, reserved: readonly string[] = []) {
    assert(
      limits.peerBytesMax >= limits.transactionBytesMax,
      "S-1: peerBytesMax must be at least transactionBytesMax",
    );
    assert(
      limits.checkingBytesMax >= limits.transactionBytesMax,
      "S-1: checkingBytesMax must be at least transactionBytesMax",
    );
    assert(limits.unknownPerSecond > 0, "S-2: unknownPerSecond must be positive");
    this.limits = limits;
    this.reserved = new Set(reserved);
    for (const name of reserved) this.queues.set(name, new Queue());
  }

  /** S-1: whether there is capacity to read more from this peer's stream. */
  mayRead(peer: string): boolean {
    return (this.byPeer.get(peer) ?? 0) + this.limits.transactionBytesMax <= this.limits.peerBytesMax;
  }

  /** Queues a body. Returns false if a peer, queue or size limit would be exceeded. */
  put(body: QueuedBody<T>): boolean {
    const { peer, introducer, bytes, isKnown } = body;
    const peerBytes = (this.byPeer.get(peer) ?? 0) + bytes;
    if (peerBytes > this.limits.peerBytesMax || bytes > this.limits.transactionBytesMax) return false;
    const queue = this.queues.get(introducer) ?? new Queue<T>();
    if (!this.queues.has(introducer) && !this.tryFreeQueueSlot()) return false;
    if (!isKnown && queue.unknown.length >= this.limits.unknownWaitingMax) return false;
    if (queue.isEmpty) this.turns.push(introducer);
    this.queues.set(introducer, queue);
    (isKnown ? queue.known : queue.unknown).push(body);
    this.byPeer.set(peer, peerBytes);
    return true;
  }

  /** Returns whether another queue fits. At the limit, first evicts idle queues that are not rate limited. */
  private tryFreeQueueSlot(): boolean {
    if (this.queues.size < this.limits.introducersMax) return true;
    for (const [name, queue] of this.queues) {
      if (queue.isEmpty && queue.unknownAt <= this.lastTakeAt && !this.reserved.has(name))
        this.queues.delete(name);
    }
    return this.queues.size < this.limits.introducersMax;
  }

  /** Returns the next body to read. It counts as under verification until it is passed to `checked`. */
  take(now: Nanos): QueuedBody<T> | undefined {
    this.lastTakeAt = now;
    // Each round adds credit for a maximum-size transaction, so two rounds find any readable body.
    for (let turn = 2 * this.turns.length; turn > 0; turn--) {
      const introducer = this.turns[0];
      const queue = introducer === undefined ? undefined : this.queues.get(introducer);
      if (introducer === undefined || queue === undefined) return undefined;
      const next = this.nextOf(queue, now);
      if (next !== undefined && this.checkingBytes + next.bytes > this.limits.checkingBytesMax)
        return undefined;
      if (next !== undefined && next.bytes <= queue.credit) {
        this.read(introducer, queue, next, now);
        return next;
      }
      if (next !== undefined) queue.credit += this.limits.transactionBytesMax;
      this.turns.push(...this.turns.splice(0, 1));
    }
    return undefined;
  }

  private nextOf(queue: Queue<T>, now: Nanos): QueuedBody<T> | undefined {
    const [unknown] = queue.unknown;
    // An eligible unknown sender goes first, or a full queue of known senders would starve it.
    if (unknown !== undefined && now >= queue.unknownAt) return unknown;
    return queue.known[0];
  }

  private read(introducer: string, queue: Queue<T>, next: QueuedBody<T>, now: Nanos): void {
    (next.isKnown ? queue.known : queue.unknown).shift();
    queue.credit -= next.bytes;
    if (!next.isKnown) queue.unknownAt = now + SECOND / BigInt(this.limits.unknownPerSecond);
    this.checkingBytes += next.bytes;
    if (!queue.isEmpty) return;
    queue.credit = 0;
    this.turns = this.turns.filter((it) => it !== introducer);
  }

  /** Releases a body's capacity after its verification succeeded, failed or timed out. */
  checked({ peer, bytes }: QueuedBody<T>): void {
    this.checkingBytes -= bytes;
    const remaining = (this.byPeer.get(peer) ?? 0) - bytes;
    assert(remaining >= 0 && this.checkingBytes >= 0, "a body must be taken before it is marked as checked");
    if (remaining === 0) this.byPeer.delete(peer);
    else this.byPeer.set(peer, remaining);
  }

  /** When the rate limit next allows a transaction from an unknown sender. */
  get nextAt(): bigint | undefined {
    let next: bigint | undefined;
    for (const { unknown, unknownAt } of this.queues.values()) {
      if (unknown.length > 0 && (next === undefined || unknownAt < next)) next = unknownAt;
    }
    return next;
  }
}
