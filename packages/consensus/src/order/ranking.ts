import { compareBytes, concatBytes, type Hasher, must } from "@touchmark/core";
import type { OrderRules } from "../protocol/rules.ts";
import { LANE_IDS_MAX, type OrderLane, type SightingPool } from "./sighting-pool.ts";
import { type Entry, NONE } from "./transaction-table.ts";

/** O-3: a missing timestamp sorts last. */
const NO_TIMESTAMP = 0xffff_ffff_ffff_ffffn;

/** Transactions and their consensus timestamps, as parallel arrays. */
export interface Ranked {
  readonly entries: readonly Entry[];
  readonly timestamps: BigUint64Array;
}

/** A transaction that shares its consensus timestamp with another. */
interface Tied {
  readonly index: number;
  readonly entry: Entry;
  readonly sortKey: BigUint64Array;
  salted: Uint8Array | undefined;
}

/**
 * O-1, O-3: computes consensus timestamps and sorts transactions, for one cut at a time. All replicas get the
 * same order, because it depends only on covered timestamps, txids and the parent digest.
 */
export class Ranking {
  private readonly sightings: SightingPool;
  private readonly rules: OrderRules;
  private readonly hasher: Hasher;
  private readonly counts = new Uint8Array(LANE_IDS_MAX);
  private f = 0;
  private ignoredUpTo = 0n;
  /** Scratch space: the current transaction's timestamps in ascending order, one per lane. */
  private readonly sorted = new BigUint64Array(LANE_IDS_MAX);
  private present = 0;
  /** Scratch space: each lane's timestamp. Valid only if the lane's `passOfLane` equals `pass`. */
  private readonly timestampOfLane = new BigUint64Array(LANE_IDS_MAX);
  private readonly passOfLane = new Float64Array(LANE_IDS_MAX);
  private pass = 0;

  constructor(sightings: SightingPool, rules: OrderRules, hasher: Hasher) {
    this.sightings = sightings;
    this.rules = rules;
    this.hasher = hasher;
  }

  /** Selects the lanes whose timestamps count, and the time up to which timestamps are too old to count. */
  setUp(lanes: readonly OrderLane[], f: number, ignoredUpTo: bigint): void {
    this.counts.fill(0);
    for (const lane of lanes) this.counts[lane.id] = 1;
    this.f = f;
    this.ignoredUpTo = ignoredUpTo;
  }

  ignore(upTo: bigint): void {
    this.ignoredUpTo = upTo;
  }

  /** Returns the candidates that have a consensus timestamp. */
  rank(candidates: readonly Entry[]): Ranked {
    const timestamps = new BigUint64Array(candidates.length);
    const entries: Entry[] = [];
    for (const entry of candidates) this.rankOne(entry, entries, timestamps);
    return { entries, timestamps };
  }

  private rankOne(entry: Entry, entries: Entry[], timestamps: BigUint64Array): void {
    const at = this.locateConsensusTimestamp(entry);
    if (at < 0) return;
    timestamps[entries.length] = must(this.sorted[at], "timestamp");
    entries.push(entry);
  }

  /** O-1: undefined if too few lanes have sighted the transaction. */
  consensusTimestamp(entry: Entry): bigint | undefined {
    const at = this.locateConsensusTimestamp(entry);
    return at < 0 ? undefined : this.sorted[at];
  }

  /** Loads the entry's timestamps into `sorted`. Returns the index of its consensus timestamp, or -1. */
  private locateConsensusTimestamp(entry: Entry): number {
    // Fast path: `refCount` is an upper bound on the entry's sightings. If it is too low, skip the search.
    if (this.rules.timestampsBelow(entry.refCount, this.f) >= entry.refCount) return -1;
    this.gather(entry);
    const at = this.rules.timestampsBelow(this.present, this.f);
    return at < this.present ? at : -1;
  }

  private gather(entry: Entry): void {
    const { timestamps, laneIds, older } = this.sightings;
    const pass = ++this.pass;
    this.present = 0;
    for (let at = entry.newest; at !== NONE; at = older[at] ?? NONE) {
      const lane = laneIds[at] ?? 0;
      const timestamp = timestamps[at] ?? NO_TIMESTAMP;
      if (this.counts[lane] === 0 || timestamp <= this.ignoredUpTo) continue;
      // O-1: of two sightings by one lane, the smaller timestamp counts. It is visited last.
      if (this.passOfLane[lane] === pass) this.remove(this.timestampOfLane[lane] ?? NO_TIMESTAMP);
      this.passOfLane[lane] = pass;
      this.timestampOfLane[lane] = timestamp;
      this.insert(timestamp);
    }
  }

  private insert(timestamp: bigint): void {
    const { sorted } = this;
    let at = this.present++;
    while (at > 0) {
      const before = sorted[at - 1] ?? 0n;
      if (before <= timestamp) break;
      sorted[at] = before;
      at--;
    }
    sorted[at] = timestamp;
  }

  private remove(timestamp: bigint): void {
    const at = this.sorted.indexOf(timestamp);
    this.sorted.copyWithin(at, at + 1, this.present);
    this.present--;
  }

  /** O-3: among the first `count` elements of `order`, sorts those with equal consensus timestamps. */
  breakTies(ranked: Ranked, order: Int32Array, count: number, parentDigest: Uint8Array): void {
    let start = 0;
    while (start < count) {
      const timestamp = ranked.timestamps[order[start] ?? 0];
      let end = start + 1;
      while (end < count && ranked.timestamps[order[end] ?? 0] === timestamp) end++;
      // A lane never repeats a timestamp, so at most n transactions are tied.
      if (end - start > 1) order.set(this.tieOrder(ranked, order.subarray(start, end), parentDigest), start);
      start = end;
    }
  }

  private tieOrder(ranked: Ranked, tied: Int32Array, parentDigest: Uint8Array): readonly number[] {
    const members = Array.from(tied, (index): Tied => {
      const entry = must(ranked.entries[index], "tied transaction");
      return { index, entry, sortKey: this.sortKey(entry), salted: undefined };
    });
    // O-3: hash lazily, since it is needed only if all timestamps are equal.
    const salted = (member: Tied): Uint8Array => {
      member.salted ??= this.hasher.sha256(concatBytes(parentDigest, member.entry.record.txid));
      return member.salted;
    };
    members.sort((a, b) => compareTimestamps(a.sortKey, b.sortKey) || compareBytes(salted(a), salted(b)));
    return members.map(({ index }) => index);
  }

  /** O-3: the transaction's timestamps in ascending order, starting at its consensus timestamp. */
  private sortKey(entry: Entry): BigUint64Array {
    const at = this.locateConsensusTimestamp(entry);
    return this.sorted.slice(at, this.present);
  }
}

function compareTimestamps(a: BigUint64Array, b: BigUint64Array): number {
  const longer = Math.max(a.length, b.length);
  for (let i = 0; i < longer; i++) {
    const x = a[i] ?? NO_TIMESTAMP;
    const y = b[i] ?? NO_TIMESTAMP;
    if (x !== y) return x < y ? -1 : 1;
  }
  return 0;
}

/** Runs up to this length use insertion sort. */
const RUN = 8;

/** A stable merge sort. The built-in sort's comparison callback would dominate the cost of ordering. */
export function sortByTimestamp(indexes: Int32Array, timestamps: BigUint64Array): Int32Array {
  let from = indexes.slice();
  for (let start = 0; start < from.length; start += RUN) {
    insertRun(from, timestamps, start, Math.min(start + RUN, from.length));
  }
  let to = new Int32Array(from.length);
  for (let width = RUN; width < from.length; width *= 2) {
    for (let start = 0; start < from.length; start += 2 * width) {
      mergeRuns(from, to, timestamps, start, width);
    }
    [from, to] = [to, from];
  }
  return from;
}

function insertRun(indexes: Int32Array, timestamps: BigUint64Array, start: number, end: number): void {
  for (let i = start + 1; i < end; i++) {
    const index = indexes[i] ?? 0;
    const timestamp = timestamps[index] ?? 0n;
    let at = i;
    while (at > start && (timestamps[indexes[at - 1] ?? 0] ?? 0n) > timestamp) {
      indexes[at] = indexes[at - 1] ?? 0;
      at--;
    }
    indexes[at] = index;
  }
}

function mergeRuns(
  from: Int32Array,
  to: Int32Array,
  timestamps: BigUint64Array,
  start: number,
  width: number,
): void {
  const middle = Math.min(start + width, from.length);
  const end = Math.min(middle + width, from.length);
  let left = start;
  let right = middle;
  for (let at = start; at < end; at++) {
    const a = from[left] ?? 0;
    const b = from[right] ?? 0;
    const takesLeft = right >= end || (left < middle && (timestamps[a] ?? 0n) <= (timestamps[b] ?? 0n));
    to[at] = takesLeft ? a : b;
    if (takesLeft) left++;
    else right++;
  }
}
