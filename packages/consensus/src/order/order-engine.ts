import {
  assert,
  type Digest,
  type Epoch,
  type Hasher,
  Height,
  must,
  Nanos,
  reject,
  Seq,
  type Txid,
  ZERO_DIGEST,
} from "@touchmark/core";
import type { ValidatorKey } from "../protocol/committee.ts";
import type { PackedChunk } from "../protocol/packed-chunk.ts";
import { FAIR_ORDER, type OrderRules } from "../protocol/rules.ts";
import type { LaneState, OrderState } from "../protocol/snapshot.ts";
import { Cursor } from "./cursor.ts";
import { Extender, type ExtenderLimits, horizonOf } from "./extender.ts";
import {
  type CutAdvance,
  createPoint,
  descendsFrom,
  type Extension,
  findChild,
  isPoint,
  type LaneAdvance,
  laneOf,
  type NewLane,
  type OrderPoint,
  type Point,
  type PointLane,
} from "./point.ts";
import { Ranking } from "./ranking.ts";
import { Remembered } from "./remembered.ts";
import { type OrderLane, SightingPool } from "./sighting-pool.ts";
import { type SightedBatch, Step } from "./step.ts";
import { Entries, type Entry, NONE, type TransactionTable } from "./transaction-table.ts";

export interface OrderOptions {
  readonly limits: ExtenderLimits;
  readonly table: TransactionTable;
  readonly hasher: Hasher;
  readonly rules?: OrderRules;
}

/**
 * Computes the transaction order as a pure function of the chain of cuts (docs/spec/chain/order.md). A
 * "point" is the result after one cut. It is "open" until the cut is delivered, and "settled" afterwards.
 *
 * Several cuts can be open at once, and any of them may be replaced. Copying the state for each would be too
 * slow, so it is stored once, at the point that the `Cursor` is on. Each cut is a reversible `Step`. The cost
 * of a cut is proportional to the sightings it adds plus the transactions that have a consensus timestamp.
 *
 * Memory is freed only when a point settles. The settled state holds at most `liveMax` sightings per lane
 * (C-3), an entry per transaction that expired within the last TTL, and the txids ordered within 2 TTL.
 */
export class OrderEngine {
  private readonly hasher: Hasher;
  private limits: ExtenderLimits;
  private rules: OrderRules;
  private readonly stores: OrderStores;
  private readonly cursor: Cursor;
  private extender: Extender;
  private settledPoint: Point;
  /** Lanes of former validators whose sightings cannot be freed yet, because open points refer to them. */
  private leaving: readonly OrderLane[] = [];

  private constructor(options: OrderOptions, initialize: (stores: OrderStores) => Point) {
    const { limits, table, hasher, rules = FAIR_ORDER } = options;
    const sightings = new SightingPool();
    const entries = new Entries(table);
    this.hasher = hasher;
    this.limits = limits;
    this.rules = rules;
    this.stores = {
      sightings,
      entries,
      remembered: new Remembered(entries, table.ordered, rules, limits.ttl),
    };
    this.settledPoint = initialize(this.stores);
    this.cursor = new Cursor(sightings, entries, rules, limits.ttl, this.settledPoint);
    this.extender = new Extender(limits, rules, this.cursor, new Ranking(sightings, rules, hasher));
  }

  static atGenesis(options: OrderOptions, time: Nanos, lanes: readonly ValidatorKey[]): OrderEngine {
    return new OrderEngine(options, ({ sightings }) => {
      const opened: OrderLane[] = [];
      for (const key of lanes) opened.push(sightings.openLane(key, opened));
      const tip = { seq: Seq.min, digest: ZERO_DIGEST };
      const at = { height: Height.min, horizon: time, lastTime: time };
      return settledPoint(
        at,
        opened.map((lane) => ({ lane, tip, head: time, counts: true, live: 0 })),
      );
    });
  }

  static fromState(options: OrderOptions, state: OrderState): OrderEngine {
    return new OrderEngine(options, (stores) => importState(stores, options.table, state));
  }

  /** E-10: orders all later cuts with these limits and rules, and discards what the old ones computed ahead. */
  startEpoch(limits: ExtenderLimits, rules: OrderRules): void {
    assert(limits.ttl === this.limits.ttl, "E-12: the TTL must be the same in every epoch");
    for (const child of [...this.settledPoint.children]) this.drop(child);
    this.settledPoint.timestamped = undefined;
    this.limits = limits;
    this.rules = rules;
    this.extender = new Extender(
      limits,
      rules,
      this.cursor,
      new Ranking(this.stores.sightings, rules, this.hasher),
    );
  }

  /** Y-1: the snapshot chunks of recently ordered txids that will not change any more, newest first. */
  get completeChunks(): Iterable<PackedChunk> {
    return this.stores.remembered.completeChunks();
  }

  /** Y-1: exports the settled state for `fromState`. The cost is proportional to its size. */
  exportState(id: SettledId): OrderState {
    this.moveToSettled();
    return exportState(this.stores, this.settledPoint, id);
  }

  /** Undoes all open points and frees old sightings, so that the stores hold exactly the settled state. */
  private moveToSettled(): void {
    this.cursor.moveTo(this.settledPoint);
    this.freeIgnored(this.settledPoint);
  }

  /** The point after the last delivered cut. */
  get settled(): OrderPoint {
    return this.settledPoint;
  }

  /** Applies a cut to a parent point. Applying the same cut again returns the same point. */
  extend(parent: OrderPoint, advance: CutAdvance): Extension {
    assert(isPoint(parent), "the point must come from an order engine");
    if (!this.isOpen(parent)) return reject("PARENT_GONE", { height: parent.height });
    assert(advance.height === parent.height + 1, "a cut's height must be its parent's height plus one");

    const { recoveryHorizon } = advance;
    const isRecovery = recoveryHorizon !== undefined;
    // K-2: an ordinary cut can have the same tips as a recovery cut.
    const known = isRecovery ? undefined : findChild(parent, advance);
    if (known !== undefined) return known;

    // C-2: the horizon must advance, unless the cut lets slower lanes catch up.
    const reached = recoveryHorizon ?? horizonOf(advance.lanes, advance.f, this.rules);
    const isCatchingUp = this.rules.catchesUp && advance.lanes.some(({ batches }) => batches.length > 0);
    if (reached <= parent.horizon && !isCatchingUp && !isRecovery) {
      return reject("HORIZON_NOT_LATER", { got: reached, parent: parent.horizon });
    }
    const tipsHorizon = reached > parent.horizon ? reached : parent.horizon;

    this.cursor.moveTo(parent);
    const lanes = this.lanesOf(parent, advance.lanes);
    const step = this.stepOf(parent, lanes, advance.lanes);
    const entered = this.cursor.enter(step);
    const result = this.extender.extend(parent, advance, tipsHorizon, step, lanes, entered);
    if ("missing" in result) {
      this.cursor.abandon(step);
      return result;
    }

    const point = createPoint(result, { parent, parentDigest: advance.parentDigest, step });
    this.cursor.arrive(point);
    return point;
  }

  /** Whether the point is the settled point or a descendant of it. */
  private isOpen(point: Point): boolean {
    return descendsFrom(point, this.settledPoint);
  }

  private lanesOf(parent: Point, advances: readonly LaneAdvance[]): readonly NewLane[] {
    const opened: OrderLane[] = [];
    return advances.map(({ key, tip, head, counts }, i) => {
      let lane = laneOf(parent, key, i);
      if (lane === undefined) {
        lane = this.stores.sightings.openLane(key, [...this.lanesInUse(), ...opened]);
        opened.push(lane);
      }
      return { lane, tip, head, counts };
    });
  }

  private *lanesInUse(): Iterable<OrderLane> {
    yield* this.leaving;
    const points = [this.settledPoint];
    for (const point of points) {
      for (const { lane } of point.lanes) yield lane;
      points.push(...point.children);
    }
  }

  private stepOf(parent: Point, lanes: readonly NewLane[], advances: readonly LaneAdvance[]): Step {
    const steps = lanes.map(({ lane, counts }, i) => {
      // E-1: a joiner's sightings are stored so that they count once it becomes a validator.
      const batches = counts || this.rules.keepsUncounted ? (advances[i]?.batches ?? []) : [];
      return { lane, batches, added: 0 };
    });
    return new Step(parent.horizon, steps);
  }

  /** C-3: counts the sightings in these batches that would count towards `liveMax` at the point. */
  countLive(point: OrderPoint, batches: readonly SightedBatch[]): number {
    assert(isPoint(point) && this.isOpen(point), "the point must be open in this order engine");
    this.cursor.moveTo(point);
    const ignoredUpTo = this.rules.ignoredUpTo(point.horizon, this.limits.ttl);
    let count = 0;
    for (const { records, timestamps } of batches) {
      records.forEach((record, i) => {
        if (must(timestamps[i], "timestamp") <= ignoredUpTo) return;
        if (!this.cursor.isRemembered(record, point.horizon)) count++;
      });
    }
    return count;
  }

  /** Settles a delivered cut's point and discards its siblings. */
  settle(point: OrderPoint): void {
    assert(isPoint(point), "the point must come from an order engine");
    const { parent, step } = must(point.link, "parent link of the point being settled");
    assert(parent === this.settledPoint, "points must settle in order");

    if (!descendsFrom(this.cursor.current, point)) this.cursor.moveTo(point);
    for (const sibling of parent.children) if (sibling !== point) this.release(sibling);

    const { sightings, entries, remembered } = this.stores;
    remembered.advance(step.departures, point.horizon);
    for (const { newest } of step.departures) sightings.freeChain(newest, entries);

    const remaining = new Set(point.lanes.map(({ lane }) => lane));
    const departed = parent.lanes.map(({ lane }) => lane).filter((lane) => !remaining.has(lane));
    this.leaving = [...this.leaving, ...departed];
    this.freeIgnored(point);

    point.link = undefined;
    this.settledPoint = point;
  }

  /** O-2: frees sightings that all later cuts ignore, and the sightings of lanes that have left. */
  private freeIgnored(point: Point): void {
    const { sightings, entries } = this.stores;
    const ignoredUpTo = this.rules.ignoredUpTo(point.horizon, this.limits.ttl);
    for (const { lane } of point.lanes) sightings.freeUpTo(lane, ignoredUpTo, entries);
    for (const lane of this.leaving) sightings.freeUpTo(lane, Nanos.max, entries);
    this.leaving = this.leaving.filter((lane) => lane.oldest !== NONE);
  }

  /** Discards an open point and its descendants. */
  drop(point: OrderPoint): void {
    assert(isPoint(point), "the point must come from an order engine");
    if (!this.isOpen(point) || point.link === undefined) return;
    const { parent } = point.link;
    if (descendsFrom(this.cursor.current, point)) this.cursor.moveTo(parent);
    parent.children.splice(parent.children.indexOf(point), 1);
    this.release(point);
    point.link = undefined;
  }

  /** Frees the undone steps of a point and its descendants. The cursor must not be on any of them. */
  private release(point: Point): void {
    for (const child of point.children) this.release(child);
    if (point.link !== undefined) this.cursor.unpark(point.link.step);
  }
}

/** Identifies the settled point in the chain. Ordering itself does not use these values. */
export interface SettledId {
  readonly epoch: Epoch;
  readonly digest: Digest;
  readonly blockHash: Digest;
  /** S-5: whether the lane's owner was proven faulty on chain. */
  readonly isDead?: (lane: ValidatorKey) => boolean;
}

interface OrderStores {
  readonly sightings: SightingPool;
  readonly entries: Entries;
  readonly remembered: Remembered;
}

/** Y-1, S-6: each lane's pending sightings, oldest first. Lanes are in the same order as in the cut. */
function liveLanes(
  { sightings }: OrderStores,
  settled: Point,
  isDead: (lane: ValidatorKey) => boolean,
): readonly LaneState[] {
  return settled.lanes.map(({ lane, tip, head }) => {
    const live: LaneState["live"][number][] = [];
    for (let at = lane.oldest; at !== NONE; at = sightings.nextInLane(at)) {
      live.push({ txid: sightings.entryOf(at).record.txid, timestamp: Nanos.of(sightings.timestampOf(at)) });
    }
    return { key: lane.key, tip, head, live, dead: isDead(lane.key) };
  });
}

/** Y-1: exports all state that later blocks depend on. The result is identical on every replica. */
function exportState(stores: OrderStores, settled: Point, id: SettledId): OrderState {
  const { horizon, height, lastTime } = settled;
  const remembered = stores.remembered.at(horizon);
  const { epoch, digest, blockHash, isDead = () => false } = id;
  const lanes = liveLanes(stores, settled, isDead);
  return { epoch, height, digest, blockHash, horizon, lastTime, lanes, remembered };
}

/** Loads an exported state into empty data structures and returns its settled point. */
function importState(stores: OrderStores, table: TransactionTable, state: OrderState): Point {
  const entryOf = (txid: Txid): Entry => {
    const record = table.use(txid);
    const entry = stores.entries.at(record);
    // The entry now holds its own reference to the record.
    table.release(record);
    return entry;
  };
  for (const chunk of state.remembered) stores.remembered.restore(chunk);
  const lanes: PointLane[] = [];
  for (const { key, tip, head, live } of state.lanes) {
    const lane = stores.sightings.openLane(
      key,
      lanes.map((it) => it.lane),
    );
    for (const { txid, timestamp } of live) stores.sightings.push(entryOf(txid), lane, timestamp);
    lanes.push({ lane, tip, head, counts: true, live: live.length });
  }
  return settledPoint(state, lanes);
}

/** A point created from genesis or an exported state. The next cut supplies f and says which lanes count. */
function settledPoint(
  { height, horizon, lastTime }: Pick<OrderState, "height" | "horizon" | "lastTime">,
  lanes: readonly PointLane[],
): Point {
  const result = {
    height,
    horizon,
    parentHorizon: horizon,
    full: false,
    transactions: [],
    records: [],
    lastTime,
    timersUntil: lastTime > horizon ? lastTime : horizon,
    stillDue: 0,
    liveBefore: lanes.map(({ live }) => live),
    lanes,
    f: undefined,
    timestamped: undefined,
  };
  return createPoint(result, undefined);
}
