/** Simulated time: its units, the event scheduler, and each host's imperfect clock and timer. */
import { assert, Duration, must, Nanos } from "@touchmark/core";

/**
 * Simulated time in nanoseconds since the start of the run. Replicas see only their host's clock. A `number`
 * holds 104 days exactly and is much faster than a bigint.
 */
export type SimTime = number;

/** The reading of an exact clock at the start of a run. */
export const RUN_EPOCH: Nanos = Nanos.of(1_760_000_000_000_000_000n);

export const MICROS = 1_000;
export const MILLIS = 1_000_000;
export const SECONDS = 1_000_000_000;

/** Like `Nanos.of`, but does not build an error message on every call. This is a hot path. */
function inRange(value: bigint): Nanos {
  if (!Nanos.is(value)) throw new RangeError("A clock reading must be between 0 and 2^64 - 1.");
  return value;
}

/** The reading of an exact clock at this simulated time. */
export function toNanos(at: SimTime): Nanos {
  return inRange(RUN_EPOCH + BigInt(at));
}

export function toDuration(length: SimTime): Duration {
  assert(length >= 0, "a duration must not be negative");
  return Duration.of(BigInt(length));
}

export function toSimTime(duration: Duration): SimTime {
  return Number(duration);
}

interface Entry {
  readonly at: SimTime;
  /** Breaks ties: entries with the same time run in the order in which they were scheduled. */
  readonly order: number;
  readonly run: () => void;
}

function isBefore(a: Entry, b: Entry): boolean {
  return a.at < b.at || (a.at === b.at && a.order < b.order);
}

/** The event loop of a run: a binary heap of callbacks, ordered deterministically by simulated time. */
export class Scheduler {
  private readonly heap: Entry[] = [];
  private order = 0;
  private time: SimTime = 0;
  private runCount = 0;

  get now(): SimTime {
    return this.time;
  }

  /** The number of entries that have run. */
  get count(): number {
    return this.runCount;
  }

  get pendingCount(): number {
    return this.heap.length;
  }

  at(at: SimTime, run: () => void): void {
    assert(
      Number.isSafeInteger(at) && at >= this.time,
      "an entry must be scheduled in whole nanoseconds and not in the past",
    );
    this.order += 1;
    this.siftUp({ at, order: this.order, run });
  }

  after(delay: SimTime, run: () => void): void {
    this.at(this.time + delay, run);
  }

  /** Runs the next entry if it is due by `until`. */
  step(until: SimTime): boolean {
    const [first] = this.heap;
    if (first === undefined || first.at > until) return false;
    const last = must(this.heap.pop(), "the heap's last entry");
    if (last !== first) this.siftDown(last);
    this.time = first.at;
    this.runCount += 1;
    first.run();
    return true;
  }

  /** Runs all entries up to `until` and advances the time to it. Stops early once `done` returns true. */
  run(until: SimTime, done: () => boolean = () => false): void {
    while (!done()) {
      if (this.step(until)) continue;
      this.time = Math.max(this.time, until);
      return;
    }
  }

  private siftUp(entry: Entry): void {
    const heap = this.heap;
    let index = heap.length;
    while (index > 0) {
      const parentIndex = (index - 1) >> 1;
      const parent = heap[parentIndex];
      if (parent === undefined || !isBefore(entry, parent)) break;
      heap[index] = parent;
      index = parentIndex;
    }
    heap[index] = entry;
  }

  /** Replaces the root of the heap. */
  private siftDown(entry: Entry): void {
    const heap = this.heap;
    const size = heap.length;
    let index = 0;
    for (;;) {
      let childIndex = 2 * index + 1;
      let child = heap[childIndex];
      if (childIndex >= size || child === undefined) break;
      const right = heap[childIndex + 1];
      if (right !== undefined && isBefore(right, child)) {
        childIndex += 1;
        child = right;
      }
      if (!isBefore(child, entry)) break;
      heap[index] = child;
      index = childIndex;
    }
    heap[index] = entry;
  }
}

const PPM = 1_000_000;

/** A host's clock, with an offset, a constant drift and occasional jumps. */
export class Clock {
  /** Offset from simulated time at `anchor`. */
  private offset: number;
  private readonly driftPpm: number;
  private anchor: SimTime = 0;

  constructor(offset: number, driftPpm: number) {
    this.offset = offset;
    this.driftPpm = driftPpm;
  }

  /** How far the clock is ahead of simulated time. Negative if it is behind. */
  ahead(at: SimTime): number {
    return this.offset + Math.floor(((at - this.anchor) * this.driftPpm) / PPM);
  }

  read(at: SimTime): Nanos {
    return toNanos(at + this.ahead(at));
  }

  jump(at: SimTime, by: number): void {
    this.offset = this.ahead(at) + by;
    this.anchor = at;
  }

  /** The earliest time, not before `now`, at which the clock reads at least `local`. */
  whenReads(local: Nanos, now: SimTime): SimTime {
    const target = Number(local - RUN_EPOCH);
    const sinceAnchor = ((target - this.offset - this.anchor) * PPM) / (PPM + this.driftPpm);
    let at = Math.max(now, this.anchor + Math.floor(sinceAnchor));
    // Drift is rounded to whole nanoseconds, so the estimate can be off by a few.
    while (at + this.ahead(at) < target) at += 1;
    while (at > now && at - 1 + this.ahead(at - 1) >= target) at -= 1;
    return at;
  }
}

/** Minimum delay, so that a replica that requests a tick in the past cannot stop time from advancing. */
const MIN_WAIT = 10 * MICROS;
/** Later wake times are not scheduled, because the run ends long before. */
const MAX_WAKE_TIME = 1e15;

/**
 * A replica's single timer, driven by its host's clock. Most `wake` effects postpone it, so a new scheduler
 * entry is added only when the timer must fire earlier.
 */
export class WakeTimer {
  private readonly scheduler: Scheduler;
  private readonly clock: Clock;
  private readonly onFire: () => void;
  private wakeAt: Nanos | undefined;
  private scheduledAt: SimTime | undefined;

  constructor(scheduler: Scheduler, clock: Clock, onFire: () => void) {
    this.scheduler = scheduler;
    this.clock = clock;
    this.onFire = onFire;
  }

  set(at: Nanos): void {
    this.wakeAt = at;
    this.schedule();
  }

  cancel(): void {
    this.wakeAt = undefined;
    this.scheduledAt = undefined;
  }

  /** Reschedules the timer after the clock has jumped. */
  clockJumped(): void {
    this.scheduledAt = undefined;
    if (this.wakeAt !== undefined) this.schedule();
  }

  private schedule(): void {
    const { wakeAt } = this;
    if (wakeAt === undefined) return;
    const { now } = this.scheduler;
    const at = Math.max(this.clock.whenReads(wakeAt, now), now + MIN_WAIT);
    if (at > MAX_WAKE_TIME || (this.scheduledAt !== undefined && this.scheduledAt <= at)) return;
    this.scheduledAt = at;
    this.scheduler.at(at, () => {
      // Skip if an earlier entry replaced this one or the timer was cancelled.
      if (this.scheduledAt === at) this.fire();
    });
  }

  private fire(): void {
    this.scheduledAt = undefined;
    if (this.wakeAt === undefined) return;
    if (this.clock.read(this.scheduler.now) < this.wakeAt) {
      this.schedule();
      return;
    }
    this.wakeAt = undefined;
    this.onFire();
  }
}
