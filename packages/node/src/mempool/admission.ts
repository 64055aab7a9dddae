/**
 * N-68: admission control. A client's transaction is "in flight" from when it is admitted to the mempool
 * until it is executed. The number in flight is limited. Further transactions wait in queues, unverified and
 * without a timestamp. Each turn admits one transaction, and the senders in a queue take turns.
 */
import { bytesToKey, type Height, MILLISECOND, must, type Nanos } from "@touchmark/core";
import type { Incoming } from "./ports.ts";

export interface QueueEntry {
  readonly item: Incoming;
  readonly isKnown: boolean;
  readonly since: Nanos;
}

/** Maximum wait before the client receives "busy". A forwarding follower does not wait much longer (N-67). */
const QUEUE_WAIT_MAX = 1_500n * MILLISECOND;
/** New transactions are rejected immediately if they would queue behind one that has waited this long. */
const SHED_AFTER = QUEUE_WAIT_MAX / 2n;
const QUEUE_BYTES_MAX = 1_024 * 1_024;
/** A sender with few transactions queued may add small ones until the queue is at twice its capacity. */
const [LIGHT_SENDER_MAX, SMALL_BYTES] = [4, 4_096];

/** The sub-queue that all unknown senders share, so that creating keys gains an attacker no turns. */
export const UNKNOWN_SENDERS = "";

/** The queue of one source of clients. Senders, as named in the still unverified transactions, take turns. */
class AdmissionQueue {
  /** By txid, oldest first. */
  readonly entries = new Map<string, QueueEntry>();
  /** The txids of each sender, oldest first. */
  private readonly bySender = new Map<string, Set<string>>();
  /** In turn order: `fresh` senders are waiting for their first turn, `served` senders have had one. */
  private readonly fresh = new Set<string>();
  private readonly served = new Set<string>();
  /**
   * The fresh senders that never had a turn. A sender that is fresh again after `refundTurn` is left out, so
   * that forgeries in its name cannot make the wait look long and get new senders rejected.
   */
  private readonly untried = new Set<string>();
  /** Consecutive turns that went to fresh senders. */
  private freshInARow = 0;
  private bytes = 0;

  /** Never empty: empty queues are removed. */
  get oldest(): QueueEntry {
    const [first] = this.entries.values();
    return must(first, "the oldest entry of a non-empty queue");
  }

  /** Returns false if the queue is full, or if the transaction would have to wait too long. */
  put(txid: string, entry: QueueEntry): boolean {
    const { senderKey, bytes } = entry.item;
    const txids = this.bySender.get(senderKey) ?? new Set();
    // Estimate the wait from the age of the sender's oldest queued transaction. If it has none, use that of
    // the sender that has waited longest for a first turn.
    const [ahead = senderKey] = txids.size === 0 ? this.untried : [];
    const [first = ""] = this.bySender.get(ahead) ?? [];
    const since = this.entries.get(first)?.since ?? entry.since;
    if (entry.since - since > SHED_AFTER) return false;
    const isLight = txids.size < LIGHT_SENDER_MAX && bytes.length <= SMALL_BYTES;
    if (this.bytes + bytes.length > (isLight ? 2 * QUEUE_BYTES_MAX : QUEUE_BYTES_MAX)) return false;
    this.bytes += bytes.length;
    this.entries.set(txid, entry);
    if (txids.size === 0) for (const senders of [this.fresh, this.untried]) senders.add(senderKey);
    this.bySender.set(senderKey, txids.add(txid));
    return true;
  }

  remove({ item: { txid, senderKey, bytes } }: QueueEntry): void {
    const key = bytesToKey(txid);
    this.entries.delete(key);
    this.bytes -= bytes.length;
    const txids = must(this.bySender.get(senderKey), "the sub-queue of a queued transaction");
    txids.delete(key);
    if (txids.size > 0) return;
    for (const senders of [this.bySender, this.fresh, this.served, this.untried]) senders.delete(senderKey);
  }

  /**
   * Picks the next transaction. Fresh senders get turns in proportion to their number, and at least every
   * second turn, so a new sender is served soon however many others keep submitting.
   */
  takeTurn(): QueueEntry {
    const isFresh = this.freshInARow * this.served.size < this.fresh.size;
    this.freshInARow = isFresh ? this.freshInARow + 1 : 0;
    const [senderKey = UNKNOWN_SENDERS] = isFresh ? this.fresh : this.served;
    for (const senders of [this.fresh, this.served, this.untried]) senders.delete(senderKey);
    this.served.add(senderKey);
    const [txid = ""] = this.bySender.get(senderKey) ?? [];
    return must(this.entries.get(txid), "the next transaction of a non-empty queue");
  }

  refundTurn(senderKey: string): void {
    if (senderKey !== UNKNOWN_SENDERS && this.served.delete(senderKey)) this.fresh.add(senderKey);
  }
}

/**
 * One queue for this node's clients and one for each forwarding follower (N-67). Admission is round-robin
 * over the queues, and within a queue over the senders, so a heavy sender delays only itself.
 */
export class AdmissionQueues {
  /** The queues by source (local clients or a follower), in turn order. */
  private readonly bySource = new Map<string, AdmissionQueue>();

  findIn(source: string, txid: string): QueueEntry | undefined {
    return this.bySource.get(source)?.entries.get(txid);
  }

  /** Searches all queues. */
  find(txid: string): QueueEntry | undefined {
    for (const { entries } of this.bySource.values()) {
      const entry = entries.get(txid);
      if (entry !== undefined) return entry;
    }
    return undefined;
  }

  /** Returns false if the queue is full, or if the transaction would have to wait too long. */
  put(source: string, txid: string, entry: QueueEntry): boolean {
    const queue = this.bySource.get(source) ?? new AdmissionQueue();
    const isQueued = queue.put(txid, entry);
    if (isQueued) this.bySource.set(source, queue);
    return isQueued;
  }

  take(txid: string): QueueEntry | undefined {
    for (const [source, queue] of this.bySource) {
      const entry = queue.entries.get(txid);
      if (entry === undefined) continue;
      this.remove(source, queue, entry);
      return entry;
    }
    return undefined;
  }

  private remove(source: string, queue: AdmissionQueue, entry: QueueEntry): void {
    queue.remove(entry);
    if (queue.entries.size === 0) this.bySource.delete(source);
  }

  /** Refunds the turn that a forged transaction took from the sender it named. */
  refundTurn(source: string, senderKey: string): void {
    this.bySource.get(source)?.refundTurn(senderKey);
  }

  /** Removes and yields the transactions that there is capacity to admit, and those that timed out. */
  *drain(
    now: Nanos,
    hasCapacity: () => boolean,
  ): Iterable<QueueEntry & { readonly source: string; readonly isAdmitted: boolean }> {
    for (const [source, queue] of this.bySource) {
      const isAdmitted = hasCapacity();
      if (!isAdmitted && now - queue.oldest.since < QUEUE_WAIT_MAX) continue;
      const entry = isAdmitted ? queue.takeTurn() : queue.oldest;
      this.remove(source, queue, entry);
      // Moves the queue to the end of the map, where this loop reaches it again.
      if (this.bySource.delete(source)) this.bySource.set(source, queue);
      yield { ...entry, source, isAdmitted };
    }
  }

  /** When the next transaction times out. */
  get nextAt(): bigint | undefined {
    let oldest: bigint | undefined;
    for (const { oldest: first } of this.bySource.values())
      if (oldest === undefined || first.since < oldest) oldest = first.since;
    return oldest === undefined ? undefined : oldest + QUEUE_WAIT_MAX;
  }
}

/** The minimum in-flight limit, so that an idle validator can still admit transactions. */
const HEADROOM = 64;
/** Target latency from admission to execution. Above it, the in-flight limit shrinks. */
const TARGET_LATENCY = 750n * MILLISECOND;
/** Blocks arrive in bursts, so throughput is averaged over this many times the target latency. */
const WINDOW_FACTOR = 2;
/** A transaction that is not in a block after this time no longer counts as in flight. */
const STALE_AFTER = 4_000n * MILLISECOND;

/**
 * N-68: limits the client transactions between admission and execution to recent throughput times the target
 * latency (Little's law). If a node admits more than the network can execute, validators fall behind in
 * receiving bodies, and honest leaders appear to be leaving transactions out (V-2).
 */
export class InFlightLimit {
  /** Admission times of the transactions that are not in a block yet, oldest first. */
  private readonly unordered = new Map<string, Nanos>();
  /** Transaction counts of the blocks that are ordered but not executed. */
  private readonly unexecuted = new Map<Height, number>();
  /** Recent executions, oldest first. */
  private readonly executions: { readonly at: Nanos; readonly count: number }[] = [];
  private recentlyExecuted = 0;

  /**
   * Whether another transaction may be admitted. On an overloaded machine the limit is roughly halved. A
   * higher one would cause bursts of work that delay the leader's proposals (docs/performance.md).
   */
  hasCapacity(now: Nanos, isOverloaded = false): boolean {
    const { unordered, executions } = this;
    for (const [key, since] of unordered) {
      if (now - since <= STALE_AFTER) break;
      unordered.delete(key);
    }
    const windowStart = now - BigInt(WINDOW_FACTOR) * TARGET_LATENCY;
    for (let [first] = executions; first !== undefined && first.at < windowStart; [first] = executions) {
      this.recentlyExecuted -= first.count;
      executions.shift();
    }
    let total = unordered.size;
    for (const count of this.unexecuted.values()) total += count;
    return total < HEADROOM + this.recentlyExecuted / WINDOW_FACTOR / (isOverloaded ? 2 : 1);
  }

  add(key: string, now: Nanos): void {
    this.unordered.set(key, now);
  }

  /** Stops counting a transaction that will not be ordered soon. */
  remove(key: string): void {
    this.unordered.delete(key);
  }

  /** Marks a block's transactions as ordered. Those that this node did not admit are ignored. */
  ordered(height: Height, keys: readonly string[]): void {
    this.unexecuted.set(height, keys.filter((key) => this.unordered.delete(key)).length);
  }

  executed(height: Height, now: Nanos): void {
    const count = this.unexecuted.get(height) ?? 0;
    this.unexecuted.delete(height);
    if (count === 0) return;
    this.recentlyExecuted += count;
    this.executions.push({ at: now, count });
  }
}
