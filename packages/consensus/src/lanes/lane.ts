import { assert, bytesToKey, type Digest, equalBytes, type Nanos, Seq, ZERO_DIGEST } from "@touchmark/core";
import type { SightedBatch } from "../order/step.ts";
import type { ValidatorKey } from "../protocol/committee.ts";
import type { BatchId, LaneBatch, Tip } from "../protocol/messages.ts";
import type { Params } from "../protocol/params.ts";
import type { BatchInfo } from "../protocol/signing.ts";
import { SettledDigests } from "./settled-digests.ts";

/** A verified batch that is linked to its predecessors, with its txids resolved to records. */
export interface HeldBatch extends BatchInfo, SightedBatch {
  readonly batch: LaneBatch;
  /** V-2: when the batch was linked. */
  readonly heldAt: Nanos;
}

/** The limit per lane on batches waiting for a predecessor. The highest are evicted first. */
export const UNLINKED_MAX = 1_024;

/** S-5: how many settled batches a lane keeps the digests of: 1 MiB, or 5 minutes at 100 per second. */
const SETTLED_DIGESTS_MAX = 32_768;

/** Memory limits for one lane, so that its owner cannot exhaust other replicas' memory. */
export interface LaneCapacity {
  /**
   * Limits on undelivered batches across all branches. Batches that wait for a predecessor are counted
   * separately, against a second budget of the same size.
   */
  readonly batches: number;
  readonly bytes: number;
  /** S-5: the number of delivered batches whose digests are kept to detect late equivocation. */
  readonly settledDigests: number;
}

/**
 * C-3: a lane can hold as many batches as `window` + 1 consecutive cuts may add, where `window` is the number
 * of heights in flight. Own batches, and batches that a cut needs, are exempt (V-1).
 */
export function laneCapacity(params: Params): LaneCapacity {
  const { window, laneAheadBatches, laneAheadBytes } = params;
  const heights = window + 1;
  const capacity = { batches: heights * laneAheadBatches, bytes: heights * laneAheadBytes };
  return { ...capacity, settledDigests: SETTLED_DIGESTS_MAX };
}

export interface LanePosition {
  readonly seq: Seq;
  readonly digest: Digest;
  readonly key: string;
  readonly head: Nanos;
}

export function positionOf(held: HeldBatch): LanePosition {
  return { seq: held.batch.seq, digest: held.digest, key: held.key, head: held.batch.head };
}

export type AddResult =
  | { readonly kind: "held"; readonly held: HeldBatch }
  | { readonly kind: "known" }
  /** S-5: a different batch has settled with the same sequence number. */
  | { readonly kind: "conflict"; readonly lane: Lane; readonly settled: BatchId }
  /** S-3: the batch is waiting for its predecessor. */
  | { readonly kind: "unlinked"; readonly lane: Lane }
  | { readonly kind: "invalid"; readonly reason: string };

interface Unlinked {
  readonly batch: LaneBatch;
  readonly key: string;
  readonly bytes: number;
}

/**
 * The local copy of one validator's lane. The batches form a tree, because a Byzantine owner may sign two
 * with the same sequence number. The root is the last "settled" batch, meaning covered by a delivered cut. A
 * batch is "held" once it is linked into the tree, and "unlinked" while its predecessor is missing.
 */
export class Lane {
  readonly key: ValidatorKey;
  /** The lane's tip in the last delivered cut. */
  settled: LanePosition;
  /** S-5: this replica has evidence that the owner is faulty. */
  private proven = false;
  /** E-1: the chain has suspended the owner, and the lane no longer counts. */
  dead = false;
  private readonly byKey = new Map<string, HeldBatch>();
  /** The first batch held for each sequence number. A different second one is evidence (S-5). */
  private readonly bySeq = new Map<number, HeldBatch>();
  /**
   * S-3: batches waiting for a predecessor, by the predecessor's digest. `unlinkedByKey` has the same batches
   * by their own digest.
   */
  private readonly unlinked = new Map<string, Unlinked>();
  private readonly unlinkedByKey = new Map<string, LaneBatch>();
  /** V-1: the digests and sequence numbers of the batches that undelivered cuts depend on. */
  private readonly needed = new Map<string, number>();
  private readonly capacity: LaneCapacity;
  private heldBytes = 0;
  private waitingBytes = 0;
  /** An upper bound on the sequence numbers of evictable unlinked batches. Avoids futile searches. */
  private farthestWaiting = 0;
  /** The highest sequence number that has arrived without its predecessor. */
  private highestUnlinkedSeq = 0;
  readonly settledDigests: SettledDigests;
  /** The path from the settled position to the newest batch. Without a fork, it contains every held batch. */
  private mainBranch: HeldBatch[] = [];

  constructor(key: ValidatorKey, settled: LanePosition, capacity: LaneCapacity) {
    this.key = key;
    this.settled = settled;
    this.capacity = capacity;
    this.settledDigests = new SettledDigests(settled.seq + 1, capacity.settledDigests);
  }

  /** S-5: whether the owner is proven faulty, locally or on chain. */
  get forked(): boolean {
    return this.proven || this.dead;
  }

  prove(): void {
    this.proven = true;
  }

  static genesisPosition(time: Nanos): LanePosition {
    return { seq: Seq.of(0), digest: ZERO_DIGEST, key: bytesToKey(ZERO_DIGEST), head: time };
  }

  /** The position of the highest held batch (the first received, if tied), or the settled position. */
  get newest(): LanePosition {
    const last = this.mainBranch[this.mainBranch.length - 1];
    return last === undefined ? this.settled : positionOf(last);
  }

  get newestSeq(): Seq {
    return this.mainBranch[this.mainBranch.length - 1]?.batch.seq ?? this.settled.seq;
  }

  /** How far the owner is known to be ahead of the settled position, including batches that are missing. */
  get backlog(): number {
    return Math.max(this.newestSeq, this.highestUnlinkedSeq) - this.settled.seq;
  }

  find(key: string): HeldBatch | undefined {
    return this.byKey.get(key);
  }

  firstAt(seq: number): HeldBatch | undefined {
    return this.bySeq.get(seq);
  }

  isNeeded(key: string): boolean {
    return this.needed.has(key);
  }

  hasCapacityFor({ key, bytes }: Pick<BatchInfo, "key" | "bytes">): boolean {
    if (this.needed.has(key)) return true;
    return this.byKey.size < this.capacity.batches && this.heldBytes + bytes <= this.capacity.bytes;
  }

  /** S-3: missing batches are requested only while at least half the capacity is free to store them. */
  get isHalfFree(): boolean {
    return 2 * this.byKey.size <= this.capacity.batches && 2 * this.heldBytes <= this.capacity.bytes;
  }

  positionAt(key: string): LanePosition | undefined {
    if (key === this.settled.key) return this.settled;
    const held = this.byKey.get(key);
    return held === undefined ? undefined : positionOf(held);
  }

  hold(held: HeldBatch): void {
    this.byKey.set(held.key, held);
    this.heldBytes += held.bytes;
    if (!this.bySeq.has(held.batch.seq)) this.bySeq.set(held.batch.seq, held);
    const last = this.mainBranch[this.mainBranch.length - 1];
    if (held.prevKey === (last?.key ?? this.settled.key)) this.mainBranch.push(held);
    else if (held.batch.seq > this.newest.seq) this.mainBranch = this.branchTo(held);
  }

  /**
   * Queues an unlinked batch. Returns any different batch with the same predecessor, as possible evidence.
   * The first of the two stays queued unless a cut needs the second.
   */
  addUnlinked(batch: LaneBatch, { key, prevKey, bytes }: BatchInfo): LaneBatch | undefined {
    this.highestUnlinkedSeq = Math.max(this.highestUnlinkedSeq, batch.seq);
    const known = this.unlinked.get(prevKey);
    const isNeeded = this.needed.has(key);
    if (isNeeded) this.needed.set(prevKey, batch.seq - 1);
    if (known?.key === key) return undefined;
    if (known !== undefined && (!isNeeded || this.needed.has(known.key))) return known.batch;
    this.takeSuccessor(prevKey);
    while (!isNeeded && this.isWaitingFull(bytes)) if (!this.dropFartherThan(batch.seq)) return undefined;
    this.farthestWaiting = Math.max(this.farthestWaiting, batch.seq);
    this.unlinked.set(prevKey, { batch, key, bytes });
    this.unlinkedByKey.set(key, batch);
    this.waitingBytes += bytes;
    return known?.batch;
  }

  private isWaitingFull(extraBytes: number): boolean {
    return this.unlinked.size >= UNLINKED_MAX || this.waitingBytes + extraBytes > this.capacity.bytes;
  }

  /** The missing predecessor of the lowest unlinked batch. */
  lowestGap(): BatchId | undefined {
    let lowest: LaneBatch | undefined;
    for (const { batch } of this.unlinked.values()) {
      if (lowest === undefined || batch.seq < lowest.seq) lowest = batch;
    }
    if (lowest === undefined) return undefined;
    return { lane: this.key, seq: Seq.of(lowest.seq - 1), digest: lowest.prev };
  }

  /** Evicts the highest unlinked batch above `seq` that no cut needs. Returns false if there is none. */
  private dropFartherThan(seq: number): boolean {
    // Fast path for a replica that is far behind, where each new batch is higher than all queued ones.
    if (seq >= this.farthestWaiting) return false;

    let farthest: string | undefined;
    let highestSeq = 0;
    for (const [prevKey, { batch, key }] of this.unlinked) {
      if (batch.seq > highestSeq && !this.needed.has(key)) {
        farthest = prevKey;
        highestSeq = batch.seq;
      }
    }

    this.farthestWaiting = highestSeq;
    return farthest !== undefined && highestSeq > seq && this.takeSuccessor(farthest) !== undefined;
  }

  /** Removes and returns the unlinked batch that follows `prevKey`. */
  takeSuccessor(prevKey: string): LaneBatch | undefined {
    const successor = this.unlinked.get(prevKey);
    if (successor === undefined) return undefined;
    this.unlinked.delete(prevKey);
    this.unlinkedByKey.delete(successor.key);
    this.waitingBytes -= successor.bytes;
    return successor.batch;
  }

  /** The batches in (from, to] in ascending order, or undefined if they are not all held on one branch. */
  path(from: Tip, to: Tip): readonly HeldBatch[] | undefined {
    return this.pathOnMainBranch(from, to) ?? this.walk(from, to);
  }

  private pathOnMainBranch(from: Tip, to: Tip): readonly HeldBatch[] | undefined {
    const start = from.seq - this.settled.seq;
    const end = to.seq - this.settled.seq;
    if (start < 0 || end < start) return undefined;
    if (!this.isOnMainBranch(start, from) || !this.isOnMainBranch(end, to)) return undefined;
    return this.mainBranch.slice(start, end);
  }

  private isOnMainBranch(offset: number, tip: Tip): boolean {
    const digest = offset === 0 ? this.settled.digest : this.mainBranch[offset - 1]?.digest;
    return digest !== undefined && equalBytes(digest, tip.digest);
  }

  private walk(from: Tip, to: Tip): readonly HeldBatch[] | undefined {
    const path: HeldBatch[] = [];
    const fromKey = bytesToKey(from.digest);
    let key = bytesToKey(to.digest);
    while (key !== fromKey) {
      const held = this.byKey.get(key);
      if (held === undefined || held.batch.seq <= from.seq) return undefined;
      path.push(held);
      key = held.prevKey;
    }
    const isComplete = path.length === 0 ? to.seq === from.seq : path[0]?.batch.seq === to.seq;
    return isComplete ? path.reverse() : undefined;
  }

  private branchTo(held: HeldBatch): HeldBatch[] {
    return [...(this.walk(this.settled, positionOf(held)) ?? [])];
  }

  /** V-1: marks the batches up to `to` as needed. Returns the highest missing one, to be requested. */
  markNeeded(to: Tip): BatchId | undefined {
    let { seq, digest } = to;
    while (seq > this.settled.seq) {
      const key = bytesToKey(digest);
      this.needed.set(key, seq);
      const batch = this.byKey.get(key)?.batch ?? this.unlinkedByKey.get(key);
      if (batch === undefined) return { lane: this.key, seq, digest };
      digest = batch.prev;
      seq = Seq.of(batch.seq - 1);
    }
    return undefined;
  }

  /** P-6: called after cuts are discarded. Remaining cuts mark their batches again when evaluated. */
  forgetNeeds(): void {
    this.needed.clear();
    this.farthestWaiting = Number.POSITIVE_INFINITY;
  }

  /**
   * S-5: batches that a cut needs bypass the limit, so a forked lane can remain over its capacity after that
   * cut is discarded. Removes and returns all batches except the ancestors of `tips` and as much of the main
   * branch as fits.
   */
  trim(tips: readonly Tip[]): readonly HeldBatch[] {
    const { capacity } = this;
    if (!this.forked || (this.byKey.size <= capacity.batches && this.heldBytes <= capacity.bytes)) return [];
    const retained = new Set(tips.flatMap((tip) => this.path(this.settled, tip) ?? []));
    let bytes = 0;
    for (const held of this.mainBranch.slice(0, capacity.batches)) {
      bytes += held.bytes;
      if (bytes <= capacity.bytes) retained.add(held);
    }
    const dropped = [...this.byKey.values()].filter((held) => !retained.has(held));
    for (const held of dropped) this.remove(held);
    const firstDropped = this.mainBranch.findIndex((held) => !retained.has(held));
    if (firstDropped >= 0) this.mainBranch.length = firstDropped;
    return dropped;
  }

  private remove(held: HeldBatch): void {
    this.byKey.delete(held.key);
    this.heldBytes -= held.bytes;
    if (this.bySeq.get(held.batch.seq) === held) this.bySeq.delete(held.batch.seq);
  }

  /** Settles the lane up to a delivered tip. Removes and returns covered and conflicting batches. */
  settle(tip: Tip): readonly HeldBatch[] {
    const covered = this.path(this.settled, tip);
    if (covered === undefined) return [];

    for (const { digest } of covered) this.settledDigests.push(digest);
    const last = covered[covered.length - 1];
    if (last !== undefined) {
      assert(last.batch.seq === this.settled.seq + covered.length, "C-1: a lane must settle without gaps");
      assert(last.batch.head > this.settled.head, "S-1: the heads of a lane must strictly increase");
      this.settled = positionOf(last);
    }

    for (const [key, seq] of this.needed) if (seq <= tip.seq) this.needed.delete(key);
    const dropped = this.forked ? this.obsoleteBatches(tip) : covered;
    for (const held of dropped) this.remove(held);
    for (const [prevKey, { batch }] of this.unlinked) {
      // If this batch followed the tip, it would be linked by now. So it is obsolete or on another branch.
      if (batch.seq <= tip.seq + 1) this.takeSuccessor(prevKey);
    }

    const isPrefix = covered.every((held, i) => this.mainBranch[i] === held);
    this.mainBranch = isPrefix ? this.mainBranch.slice(covered.length) : this.longestBranch();
    return dropped;
  }

  /** S-5: the batches of a forked lane that are covered by `tip` or do not descend from it. */
  private obsoleteBatches(tip: Tip): readonly HeldBatch[] {
    const descendants = this.descendants();
    return [...this.byKey.values()].filter((held) => held.batch.seq <= tip.seq || !descendants.has(held.key));
  }

  private longestBranch(): HeldBatch[] {
    let farthest: HeldBatch | undefined;
    for (const held of this.byKey.values()) {
      if (farthest === undefined || held.batch.seq > farthest.batch.seq) farthest = held;
    }
    return farthest === undefined ? [] : this.branchTo(farthest);
  }

  /** S-5: finds the settled position's descendants in one pass. A walk per batch would be quadratic. */
  private descendants(): ReadonlySet<string> {
    const descendants = new Set([this.settled.key]);
    const ascending = [...this.byKey.values()].sort((a, b) => a.batch.seq - b.batch.seq);
    for (const held of ascending) if (descendants.has(held.prevKey)) descendants.add(held.key);
    return descendants;
  }

  /** The batches after `from` on the main branch. */
  beyond(from: Tip): readonly HeldBatch[] {
    return this.path(from, this.newest) ?? [];
  }
}
