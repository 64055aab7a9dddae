/**
 * The inputs and results of transaction ordering. A "point" is the result of ordering the chain up to one
 * cut. Points form a tree, because undelivered cuts can compete for a height. A transaction is "due" when it
 * is eligible for the block, and a lane "counts" when its timestamps affect the order.
 */
import { equalBytes, type Height, must, type Nanos, type Rejection } from "@touchmark/core";
import type { OrderedTransaction } from "../protocol/block.ts";
import type { ValidatorKey } from "../protocol/committee.ts";
import type { Tip } from "../protocol/messages.ts";
import type { OrderLane } from "./sighting-pool.ts";
import type { SightedBatch, Step } from "./step.ts";
import type { Entry, TransactionRecord } from "./transaction-table.ts";

/** What a cut adds to one lane. */
export interface LaneAdvance {
  readonly key: ValidatorKey;
  readonly tip: Tip;
  /** The time up to which the lane has reported all sightings, as of this tip. */
  readonly head: Nanos;
  /** The batches after the parent's tip, up to and including this tip. */
  readonly batches: readonly SightedBatch[];
  /** E-1: false for the lanes of future and suspended validators, which do not affect the order. */
  readonly counts: boolean;
}

/** A cut without its horizon, which is computed from the rest (C-2). */
export interface CutAdvance {
  readonly height: Height;
  /** O-3: the parent cut's digest, used to break ties. */
  readonly parentDigest: Uint8Array;
  /** The maximum number of faulty lanes. */
  readonly f: number;
  /** If a lane of the parent is missing here, its validator has left, and its sightings stop counting. */
  readonly lanes: readonly LaneAdvance[];
  /** K-2: set for a recovery cut, which states its own horizon and orders nothing. */
  readonly recoveryHorizon?: Nanos | undefined;
}

/** The immutable result of ordering the chain up to and including one cut. */
export interface OrderPoint {
  readonly height: Height;
  readonly horizon: Nanos;
  readonly parentHorizon: Nanos;
  /** C-2: more transactions were due than fit in the block. */
  readonly full: boolean;
  /** O-3, O-4: the block's transactions. */
  readonly transactions: readonly OrderedTransaction[];
  /** The records of those transactions. */
  readonly records: readonly TransactionRecord[];
  /** O-4: the time of the last transaction in the chain. */
  readonly lastTime: Nanos;
  /** O-4: ledger timers due up to this time run in this block. */
  readonly timersUntil: Nanos;
  /** How many due transactions did not fit. Zero at genesis and after loading a snapshot. */
  readonly stillDue: number;
  /** C-3: the number of live sightings per lane, including sightings of this block's transactions. */
  readonly liveBefore: readonly number[];
  /** S-6: `liveBefore` without the sightings that this cut orders or makes obsolete. */
  readonly liveAfter: readonly number[];
}

/** V-1: transactions whose bodies are needed to compute the order. Retry once all of them have arrived. */
export interface MissingBodies {
  readonly missing: readonly TransactionRecord[];
}

type ExtendCode =
  /** C-1, C-2: the cut advances neither the horizon nor any lane. */
  | "HORIZON_NOT_LATER"
  /** The parent conflicts with a cut that has since been delivered. */
  | "PARENT_GONE";

export type Extension = OrderPoint | MissingBodies | Rejection<ExtendCode>;

export interface PointLane {
  readonly lane: OrderLane;
  readonly tip: Tip;
  readonly head: Nanos;
  readonly counts: boolean;
  /** S-6: the number of the lane's sightings that are still pending. */
  readonly live: number;
}

/** A lane of a new point, before its pending sightings are counted. */
export type NewLane = Omit<PointLane, "live">;

export interface PointResult extends Omit<OrderPoint, "liveAfter"> {
  readonly lanes: readonly PointLane[];
  /** The value of f for this point's cut. Undefined at genesis, after a snapshot and after a recovery. */
  readonly f: number | undefined;
  /** The unordered transactions that f + 1 lanes have sighted. Undefined if `f` is undefined. */
  readonly timestamped: readonly Entry[] | undefined;
}

/** A point with links to its parent and children, so that cuts can be undone and applied again. */
export interface Point extends PointResult, OrderPoint {
  /** The link to the parent. Undefined once this point's cut is delivered or discarded. */
  link: PointLink | undefined;
  readonly children: Point[];
  /** Cleared at the start of an epoch, whose rules may rank the transactions differently. */
  timestamped: PointResult["timestamped"];
}

export function createPoint(result: PointResult, link: PointLink | undefined): Point {
  const point = { ...result, liveAfter: result.lanes.map(({ live }) => live), link, children: [] };
  link?.parent.children.push(point);
  return point;
}

export function isPoint(point: OrderPoint): point is Point {
  return "children" in point;
}

export function descendsFrom(point: Point, ancestor: Point): boolean {
  let at: Point | undefined = point;
  while (at !== undefined && at.height > ancestor.height) at = at.link?.parent;
  return at === ancestor;
}

/** Finds a lane by key. `index` is a hint, since lanes rarely move between cuts. */
export function laneOf(point: Point, key: ValidatorKey, index: number): OrderLane | undefined {
  const same = point.lanes[index]?.lane;
  if (same !== undefined && equalBytes(same.key, key)) return same;
  return point.lanes.find(({ lane }) => equalBytes(lane.key, key))?.lane;
}

/** If this cut has already been applied to the point, returns the resulting child point. */
export function findChild(point: Point, advance: CutAdvance): Point | undefined {
  return point.children.find((child) => isResultOf(child, advance));
}

function isResultOf(point: Point, { parentDigest, f, lanes }: CutAdvance): boolean {
  if (point.link === undefined || point.f !== f || point.lanes.length !== lanes.length) return false;
  if (!equalBytes(point.link.parentDigest, parentDigest)) return false;
  return point.lanes.every(({ lane, tip, head, counts }, i) => {
    const other = must(lanes[i], "lane");
    return (
      counts === other.counts &&
      head === other.head &&
      tip.seq === other.tip.seq &&
      equalBytes(tip.digest, other.tip.digest) &&
      equalBytes(lane.key, other.key)
    );
  });
}

/** C-2, O-1: whether f or the lanes that count have changed, which may change any consensus timestamp. */
export function countsDifferently(point: Point, f: number, lanes: readonly NewLane[]): boolean {
  if (point.f !== f || point.lanes.length !== lanes.length) return true;
  return point.lanes.some(({ lane, counts }, i) => lane !== lanes[i]?.lane || counts !== lanes[i].counts);
}

export interface PointLink {
  readonly parent: Point;
  readonly parentDigest: Uint8Array;
  readonly step: Step;
}
