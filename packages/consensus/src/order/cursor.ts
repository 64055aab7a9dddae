/**
 * Applies and undoes cuts on the single copy of the ordering state. A "point" is the state after one cut, a
 * "step" is the change that one cut makes, and an "entry" is the state of one transaction.
 */
import { must } from "@touchmark/core";
import type { OrderRules } from "../protocol/rules.ts";
import type { Point } from "./point.ts";
import { LANE_IDS_MAX, type SightingPool } from "./sighting-pool.ts";
import type { Departure, LaneStep, SightedBatch, Step } from "./step.ts";
import { type Entries, type Entry, NONE, type TransactionRecord } from "./transaction-table.ts";

/** The state of one `enter` call. */
interface Pass {
  readonly horizon: bigint;
  readonly ignoredUpTo: bigint;
  readonly visit: number;
  readonly sighted: Entry[];
}

/**
 * Tracks which point the state is at. Moving to another point undoes and replays the steps in between. The
 * state moves back only when needed, such as when a cut is discarded or two cuts compete for a height.
 */
export class Cursor {
  readonly sightings: SightingPool;
  readonly entries: Entries;
  private readonly rules: OrderRules;
  private readonly ttl: bigint;
  private point: Point;
  private visit = 0;

  constructor(sightings: SightingPool, entries: Entries, rules: OrderRules, ttl: bigint, point: Point) {
    this.sightings = sightings;
    this.entries = entries;
    this.rules = rules;
    this.ttl = ttl;
    this.point = point;
  }

  get current(): Point {
    return this.point;
  }

  /** Returns a number that no entry's `visitedBy` has yet. */
  nextVisit(): number {
    return ++this.visit;
  }

  moveTo(target: Point): void {
    const forward: Point[] = [];
    let source = this.point;
    let destination = target;
    while (source !== destination) {
      if (source.height >= destination.height) {
        const { parent, step } = must(source.link, "parent of the current point");
        this.undo(step);
        source = parent;
      } else {
        forward.push(destination);
        destination = must(destination.link, "parent of the target point").parent;
      }
    }
    for (const { link } of forward.reverse()) this.replay(must(link, "link of the target point").step);
    this.point = target;
  }

  /** Records that the state is now at `point`, after `enter` has applied that point's step. */
  arrive(point: Point): void {
    this.point = point;
  }

  /** Stores the step's sightings. Returns their transactions, each once and marked as visited. */
  enter(step: Step): readonly Entry[] {
    const ignoredUpTo = this.rules.ignoredUpTo(step.parentHorizon, this.ttl);
    const pass: Pass = { horizon: step.parentHorizon, ignoredUpTo, visit: this.nextVisit(), sighted: [] };
    for (const lane of step.lanes) {
      lane.added = 0;
      for (const batch of lane.batches) this.enterBatch(lane, batch, pass);
    }
    return pass.sighted;
  }

  // Hot loop bodies in `order/` are separate functions. V8 optimises a long loop poorly in a function that
  // runs only once per cut.
  private enterBatch(step: LaneStep, { records, timestamps }: SightedBatch, pass: Pass): void {
    for (let i = 0; i < records.length; i++) {
      // O-2: skip timestamps that are too old to count. No later cut will count them either.
      if ((timestamps[i] ?? 0n) > pass.ignoredUpTo) {
        this.enterOne(step, must(records[i], "record"), timestamps, i, pass);
      }
    }
  }

  private enterOne(
    step: LaneStep,
    record: TransactionRecord,
    timestamps: BigUint64Array,
    index: number,
    pass: Pass,
  ): void {
    if (this.isRemembered(record, pass.horizon)) return;
    const entry = this.entries.at(record);
    this.sightings.push(entry, step.lane, must(timestamps[index], "timestamp"));
    step.added++;
    if (entry.visitedBy === pass.visit) return;
    entry.visitedBy = pass.visit;
    pass.sighted.push(entry);
  }

  /** O-2: whether an earlier block contains the transaction and its replay protection is still in force. */
  isRemembered({ orderedUntil }: TransactionRecord, horizon: bigint): boolean {
    return orderedUntil !== undefined && horizon < this.rules.rememberedUntil(orderedUntil, this.ttl);
  }

  private replay(step: Step): void {
    this.enter(step);
    this.unpark(step);
    // The point already knows how many sightings each lane has, so these new counts are discarded.
    const uncounted = new Int32Array(LANE_IDS_MAX);
    for (const departure of step.departures) this.depart(departure, uncounted, 0n);
  }

  /** Detaches the transaction's sightings, and subtracts them from the per-lane counts in `live`. */
  depart(departure: Departure, live: Int32Array, ignoredUpTo: bigint): void {
    const { entry, orderedUntil } = departure;
    departure.newest = entry.newest;
    departure.orderedBefore = entry.record.orderedUntil;
    this.sightings.markDeparted(entry.newest, live, ignoredUpTo);
    entry.newest = NONE;
    if (orderedUntil !== undefined) entry.record.orderedUntil = orderedUntil;
  }

  undo(step: Step): void {
    for (const { entry, newest, orderedBefore } of step.departures) {
      entry.newest = newest;
      entry.record.orderedUntil = orderedBefore;
      this.sightings.unmarkDeparted(newest);
    }
    for (const { lane, added } of step.lanes.toReversed()) {
      for (let i = 0; i < added; i++) step.parked.push(this.sightings.pop(lane));
    }
  }

  /** Undoes a step whose cut could not be ordered, because transaction bodies were missing. */
  abandon(step: Step): void {
    this.undo(step);
    this.unpark(step);
  }

  unpark(step: Step): void {
    for (const entry of step.parked) this.entries.drop(entry);
    step.parked = [];
  }
}
