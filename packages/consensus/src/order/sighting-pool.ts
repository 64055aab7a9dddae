/**
 * Storage for the sightings that ordering uses. A sighting has "departed" if an undelivered cut has ordered
 * its transaction or made it impossible to order. It stays stored in case that cut is undone.
 */
import { assert, must } from "@touchmark/core";
import type { ValidatorKey } from "../protocol/committee.ts";
import { type Entries, type Entry, NONE } from "./transaction-table.ts";

/** The maximum number of lanes at once, including former validators' lanes that still have sightings. */
export const LANE_IDS_MAX = 256;

const INITIAL_CAPACITY = 1_024;

/** A lane's stored sightings, as a linked list from oldest to newest. */
export class OrderLane {
  readonly key: ValidatorKey;
  /** A small integer, unique among the lanes in use. */
  readonly id: number;
  oldest = NONE;
  newest = NONE;

  constructor(key: ValidatorKey, id: number) {
    assert(id < LANE_IDS_MAX, `too many lanes: the limit is ${LANE_IDS_MAX}`);
    this.key = key;
    this.id = id;
  }
}

/**
 * Stores sightings in typed-array columns, so that a sighting is just an index. Each sighting is in two
 * linked lists: its lane's, by ascending timestamp (S-1), and its transaction's, newest first.
 *
 * One object per sighting would cost about 100 bytes and heavy garbage collection. A lanes × transactions
 * matrix would cost a full row for every junk txid that a Byzantine lane reports.
 */
export class SightingPool {
  timestamps = new BigUint64Array(INITIAL_CAPACITY);
  laneIds = new Uint8Array(INITIAL_CAPACITY);
  /** The next older sighting of the same transaction. For a free slot, the next free slot. */
  older = new Int32Array(INITIAL_CAPACITY);
  /** 1 if the sighting has departed, and otherwise 0. */
  departed = new Uint8Array(INITIAL_CAPACITY);
  private beforeInLane = new Int32Array(INITIAL_CAPACITY);
  private afterInLane = new Int32Array(INITIAL_CAPACITY);
  private readonly entries: (Entry | undefined)[] = [];
  private readonly laneById: OrderLane[] = [];
  private firstFree = NONE;
  private used = 0;

  timestampOf(at: number): bigint {
    return must(this.timestamps[at], "timestamp");
  }

  olderOf(at: number): number {
    return this.older[at] ?? NONE;
  }

  nextInLane(at: number): number {
    return this.afterInLane[at] ?? NONE;
  }

  isDeparted(at: number): boolean {
    return this.departed[at] === 1;
  }

  entryOf(at: number): Entry {
    return must(this.entries[at], "entry");
  }

  /** Creates a lane with the smallest unused id. */
  openLane(key: ValidatorKey, inUse: Iterable<OrderLane>): OrderLane {
    const ids = new Set(Array.from(inUse, (it) => it.id));
    let id = 0;
    while (ids.has(id)) id++;
    const lane = new OrderLane(key, id);
    this.laneById[id] = lane;
    return lane;
  }

  /** Appends a sighting to its lane's and its transaction's lists. */
  push(entry: Entry, lane: OrderLane, timestamp: bigint): void {
    const at = this.allocate();
    const before = lane.newest;
    // S-1: `LaneSet` has already checked this. Freeing old sightings in list order depends on it.
    assert(
      before === NONE || timestamp > this.timestampOf(before),
      "S-1: timestamps in a lane must strictly increase",
    );

    this.timestamps[at] = timestamp;
    this.laneIds[at] = lane.id;
    this.departed[at] = 0;
    this.entries[at] = entry;
    this.older[at] = entry.newest;
    this.beforeInLane[at] = before;
    this.afterInLane[at] = NONE;

    if (before === NONE) lane.oldest = at;
    else this.afterInLane[before] = at;
    lane.newest = at;
    entry.newest = at;
    entry.refCount++;
  }

  private allocate(): number {
    const free = this.firstFree;
    if (free !== NONE) {
      this.firstFree = this.olderOf(free);
      return free;
    }
    if (this.used === this.timestamps.length) this.grow();
    return this.used++;
  }

  private grow(): void {
    const capacity = 2 * this.timestamps.length;
    this.timestamps = copyInto(new BigUint64Array(capacity), this.timestamps);
    this.laneIds = copyInto(new Uint8Array(capacity), this.laneIds);
    this.departed = copyInto(new Uint8Array(capacity), this.departed);
    this.older = copyInto(new Int32Array(capacity), this.older);
    this.beforeInLane = copyInto(new Int32Array(capacity), this.beforeInLane);
    this.afterInLane = copyInto(new Int32Array(capacity), this.afterInLane);
  }

  /** Undoes the lane's last `push`. The sighting's reference to the entry passes to the caller. */
  pop(lane: OrderLane): Entry {
    const at = lane.newest;
    const entry = this.entryOf(at);
    assert(entry.newest === at, "sightings must be popped in reverse order");
    entry.newest = this.olderOf(at);
    this.free(at, lane);
    return entry;
  }

  private free(at: number, lane: OrderLane): void {
    const before = this.beforeInLane[at] ?? NONE;
    const after = this.nextInLane(at);
    if (before === NONE) lane.oldest = after;
    else this.afterInLane[before] = after;
    if (after === NONE) lane.newest = before;
    else this.beforeInLane[after] = before;
    this.entries[at] = undefined;
    this.older[at] = this.firstFree;
    this.firstFree = at;
  }

  /** Marks a transaction's sightings as departed. Those after `ignoredUpTo` are subtracted from `live`. */
  markDeparted(newest: number, live: Int32Array, ignoredUpTo: bigint): void {
    for (let at = newest; at !== NONE; at = this.olderOf(at)) {
      this.departed[at] = 1;
      if (this.timestampOf(at) <= ignoredUpTo) continue;
      const lane = this.laneIds[at] ?? 0;
      live[lane] = (live[lane] ?? 0) - 1;
    }
  }

  unmarkDeparted(newest: number): void {
    for (let at = newest; at !== NONE; at = this.olderOf(at)) this.departed[at] = 0;
  }

  /** Counts the lane's sightings with timestamps in (from, to], except departed ones. */
  countBetween(lane: OrderLane, from: bigint, to: bigint): number {
    let count = 0;
    for (let at = lane.oldest; at !== NONE; at = this.nextInLane(at)) {
      const timestamp = this.timestampOf(at);
      if (timestamp > to) break;
      if (timestamp > from && !this.isDeparted(at)) count++;
    }
    return count;
  }

  /** Frees a list of sightings that has been detached from its entry. */
  freeChain(newest: number, entries: Entries): void {
    let at = newest;
    while (at !== NONE) {
      const older = this.olderOf(at);
      const entry = this.entryOf(at);
      this.free(at, must(this.laneById[this.laneIds[at] ?? NONE], "lane"));
      entries.drop(entry);
      at = older;
    }
  }

  /**
   * Frees the lane's sightings up to `timestamp`. Departed sightings are skipped, because the undelivered cut
   * that removed them may be undone. They are freed when it is delivered, or by a later call otherwise.
   */
  freeUpTo(lane: OrderLane, timestamp: bigint, entries: Entries): void {
    let at = lane.oldest;
    while (at !== NONE && this.timestampOf(at) <= timestamp) {
      const after = this.nextInLane(at);
      if (!this.isDeparted(at)) {
        const entry = this.entryOf(at);
        this.unlink(entry, at);
        this.free(at, lane);
        entries.drop(entry);
      }
      at = after;
    }
  }

  private unlink(entry: Entry, at: number): void {
    const older = this.olderOf(at);
    if (entry.newest === at) {
      entry.newest = older;
      return;
    }
    let newer = entry.newest;
    while (this.olderOf(newer) !== at) newer = this.olderOf(newer);
    this.older[newer] = older;
  }
}

function copyInto<T extends { set(source: T): void }>(target: T, source: T): T {
  target.set(source);
  return target;
}
