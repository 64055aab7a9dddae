import { equalBytes, type Height, must, type Nanos, type Rejection } from "@touchmark/core";
import type { OrderedTransaction } from "../protocol/block.ts";
import type { ValidatorKey } from "../protocol/committee.ts";
import type { Tip } from "../protocol/messages.ts";
import type { Step } from "./cursor.ts";
import type { Entry, OrderLane } from "./sighting-pool.ts";
import type { TransactionRecord } from "./transaction-table.ts";

/** The parts of a batch that ordering uses: one record and one timestamp per sighting. */
export interface SightedBatch {
  readonly records: readonly TransactionRecord[];
  readonly timestamps: BigUint64Array;
}

/** What a cut adds to one lane. */
export interface LaneAdvance {
  readonly key: ValidatorKey;
  readonly tip: Tip;
  /** The head of the tip's batch, or the genesis time for an empty lane. */
  readonly head: Nanos;
  /** The batches after the parent's tip, up to and including this tip. */
  readonly batches: readonly SightedBatch[];
  /** E-1: false for joiners' lanes and dead lanes, which do not affect the order. */
  readonly counts: boolean;
}

/** A cut without its horizon, which is computed from the rest (C-2). */
export interface CutAdvance {
  readonly height: Height;
  /** O-3: the parent cut's digest, used to break ties. */
  readonly parentDigest: Uint8Array;
  /** The maximum number of faulty lanes. */
  readonly f: number;
  /** A lane of the parent that is absent here has left, and its sightings no longer count. */
  readonly lanes: readonly LaneAdvance[];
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
  /** O-4: the time of the last transaction in the chain. */
  readonly lastTime: Nanos;
  /** O-4: state timers due up to this time run in this block. */
  readonly timersUntil: Nanos;
  /** Due transactions left for later blocks. Zero at genesis and for an imported state. */
  readonly stillDue: number;
  /** C-3: per lane, the live sightings up to its tip, evaluated in the parent's state. */
  readonly liveCounts: readonly number[];
  /** S-6: per lane, the live sightings after this point. */
  readonly liveAfter: readonly number[];
}

/** V-1: transactions whose bodies are needed to compute the order. Retry once all of them have arrived. */
export interface MissingBodies {
  readonly missing: readonly TransactionRecord[];
}

type ExtendCode =
  /** C-1, C-2: the lanes do not reach past the parent's horizon. */
  | "HORIZON_NOT_LATER"
  /** The parent conflicts with a cut that has since been delivered. */
  | "PARENT_GONE";

export type Extension = OrderPoint | MissingBodies | Rejection<ExtendCode>;

/** A lane's state at a point. */
export interface PointLane {
  readonly lane: OrderLane;
  readonly tip: Tip;
  readonly head: Nanos;
  readonly counts: boolean;
  /** S-6: the number of live sightings. */
  readonly live: number;
}

export interface PointResult extends Omit<OrderPoint, "liveAfter"> {
  readonly lanes: readonly PointLane[];
  /** The fault threshold of this point's cut. Undefined at genesis and for an imported state. */
  readonly f: number | undefined;
  /** The live transactions that have a consensus timestamp. Undefined whenever `f` is. */
  readonly timestamped: readonly Entry[] | undefined;
}

/** A node in the tree of open points, with the links that the cursor needs to move through it. */
export class Point implements OrderPoint {
  readonly height: Height;
  readonly horizon: Nanos;
  readonly parentHorizon: Nanos;
  readonly full: boolean;
  readonly transactions: readonly OrderedTransaction[];
  readonly lastTime: Nanos;
  readonly timersUntil: Nanos;
  readonly stillDue: number;
  readonly liveCounts: readonly number[];
  readonly lanes: readonly PointLane[];
  readonly f: number | undefined;
  readonly timestamped: readonly Entry[] | undefined;
  /** Undefined once the point is settled or dropped. */
  link: PointLink | undefined;
  readonly children: Point[] = [];

  constructor(result: PointResult, link: PointLink | undefined) {
    this.height = result.height;
    this.horizon = result.horizon;
    this.parentHorizon = result.parentHorizon;
    this.full = result.full;
    this.transactions = result.transactions;
    this.lastTime = result.lastTime;
    this.timersUntil = result.timersUntil;
    this.stillDue = result.stillDue;
    this.liveCounts = result.liveCounts;
    this.lanes = result.lanes;
    this.f = result.f;
    this.timestamped = result.timestamped;
    this.link = link;
    link?.parent.children.push(this);
  }

  get liveAfter(): readonly number[] {
    return this.lanes.map(({ live }) => live);
  }

  /** Whether this is `point` or a descendant of it. */
  descendsFrom(point: Point): boolean {
    let at: Point | undefined = this;
    while (at !== undefined && at.height > point.height) at = at.link?.parent;
    return at === point;
  }

  /** Finds a lane by key. `index` is a hint, since lanes rarely move between cuts. */
  laneOf(key: ValidatorKey, index: number): OrderLane | undefined {
    const same = this.lanes[index]?.lane;
    if (same !== undefined && equalBytes(same.key, key)) return same;
    return this.lanes.find(({ lane }) => equalBytes(lane.key, key))?.lane;
  }

  /** Returns the child that the same cut produced earlier, if any. */
  findChild(advance: CutAdvance): Point | undefined {
    return this.children.find((child) => child.isResultOf(advance));
  }

  private isResultOf({ parentDigest, f, lanes }: CutAdvance): boolean {
    if (this.link === undefined || this.f !== f || this.lanes.length !== lanes.length) return false;
    if (!equalBytes(this.link.parentDigest, parentDigest)) return false;
    return this.lanes.every(({ lane, tip, head, counts }, i) => {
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

  /** C-2, O-1: whether f or the counting lanes differ, so that any consensus timestamp may have changed. */
  countsDifferently(f: number, lanes: readonly Pick<PointLane, "lane" | "counts">[]): boolean {
    if (this.f !== f || this.lanes.length !== lanes.length) return true;
    return this.lanes.some(({ lane, counts }, i) => lane !== lanes[i]?.lane || counts !== lanes[i].counts);
  }
}

export interface PointLink {
  readonly parent: Point;
  readonly parentDigest: Uint8Array;
  readonly step: Step;
}
