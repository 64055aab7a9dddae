/**
 * Extends the transaction order by one cut. A transaction is "due" if the horizon has reached its consensus
 * timestamp and it is neither ordered nor expired. A "point" is the ordering state after one cut.
 */
import { assert, type Duration, must, Nanos } from "@touchmark/core";
import type { OrderedTransaction } from "../protocol/block.ts";
import type { OrderRules } from "../protocol/rules.ts";
import type { Cursor } from "./cursor.ts";
import {
  type CutAdvance,
  countsDifferently,
  type LaneAdvance,
  type MissingBodies,
  type NewLane,
  type Point,
  type PointResult,
} from "./point.ts";
import { type Ranked, type Ranking, sortByTimestamp } from "./ranking.ts";
import { LANE_IDS_MAX } from "./sighting-pool.ts";
import type { Departure, Step } from "./step.ts";
import { type Entry, NONE } from "./transaction-table.ts";

export interface ExtenderLimits extends BlockLimits {
  readonly ttl: Duration;
}

/** The inputs for ordering one cut. */
interface OrderJob {
  readonly from: Point;
  readonly advance: CutAdvance;
  /** The horizon that the lanes' heads allow, before block size limits apply. */
  readonly tipsHorizon: bigint;
  readonly step: Step;
  readonly ranked: Ranked;
}

interface BlockChoice extends HorizonChoice {
  /** The block's transactions, as indexes into `Ranked`. */
  readonly included: Int32Array;
}

/** The transactions eligible for the block before size limits apply, as indexes into `Ranked`. */
class DueSet {
  readonly due: Int32Array;
  count = 0;
  /** The sizes of the due transactions. */
  readonly bytes: Float64Array;
  /** Transactions whose bodies are missing, so that it is unknown whether they are due. */
  readonly unknown: number[] = [];

  constructor(capacity: number) {
    this.due = new Int32Array(capacity);
    this.bytes = new Float64Array(capacity);
  }
}

interface Leftover {
  readonly timestamped: readonly Entry[];
  readonly stillDue: number;
}

/** Computes one cut's horizon, its block and the sightings that remain pending (C-2, O-1 to O-4). */
export class Extender {
  private readonly limits: ExtenderLimits;
  private readonly rules: OrderRules;
  private readonly cursor: Cursor;
  private readonly ranking: Ranking;

  constructor(limits: ExtenderLimits, rules: OrderRules, cursor: Cursor, ranking: Ranking) {
    this.limits = limits;
    this.rules = rules;
    this.cursor = cursor;
    this.ranking = ranking;
  }

  /** Orders a cut whose new sightings are already stored. `sighted` lists their transactions. */
  extend(
    from: Point,
    advance: CutAdvance,
    tipsHorizon: bigint,
    step: Step,
    lanes: readonly NewLane[],
    sighted: readonly Entry[],
  ): PointResult | MissingBodies {
    const counting = lanes.filter(({ counts }) => counts).map(({ lane }) => lane);
    this.ranking.setUp(counting, advance.f, this.ignoredUpTo(from.horizon));
    const isRecovery = advance.recoveryHorizon !== undefined;
    const ranked = this.ranking.rank(isRecovery ? [] : this.candidates(from, advance.f, lanes, sighted));

    const job: OrderJob = { from, advance, tipsHorizon, step, ranked };
    const chosen = this.choose(job);
    if ("missing" in chosen) return chosen;

    const result = this.result(job, chosen, lanes);
    // K-2: a recovery cut ranks no transaction, so the next cut must rank all of them.
    return isRecovery ? { ...result, f: undefined, timestamped: undefined } : result;
  }

  private ignoredUpTo(horizon: bigint): bigint {
    return this.rules.ignoredUpTo(horizon, this.limits.ttl);
  }

  /**
   * The unordered transactions that already had a consensus timestamp, plus the transactions that this cut
   * adds sightings for.
   */
  private candidates(
    from: Point,
    f: number,
    lanes: readonly NewLane[],
    sighted: readonly Entry[],
  ): readonly Entry[] {
    if (from.timestamped === undefined || countsDifferently(from, f, lanes)) return this.everyEntry(lanes);
    const [first] = sighted;
    if (first === undefined) return from.timestamped;
    return [...from.timestamped.filter(({ visitedBy }) => visitedBy !== first.visitedBy), ...sighted];
  }

  /** E-1: all transactions with stored sightings, for re-ranking after the validator set changes. */
  private everyEntry(lanes: readonly NewLane[]): readonly Entry[] {
    const { sightings } = this.cursor;
    const visit = this.cursor.nextVisit();
    const entries: Entry[] = [];
    for (const { lane } of lanes) {
      for (let at = lane.oldest; at !== NONE; at = sightings.nextInLane(at)) {
        const entry = sightings.entryOf(at);
        if (entry.visitedBy === visit) continue;
        entry.visitedBy = visit;
        entries.push(entry);
      }
    }
    return entries;
  }

  /**
   * Chooses the horizon and the block's transactions (C-2, O-2, O-3): sorts the due transactions by timestamp, and
   * takes what fits within the limits. If the choice depends on bodies that have not arrived, it lists those instead.
   */
  private choose({ from, advance, tipsHorizon, ranked }: OrderJob): BlockChoice | MissingBodies {
    const { entries, timestamps } = ranked;
    const dueSet = new DueSet(entries.length);
    for (let i = 0; i < entries.length; i++) {
      if ((timestamps[i] ?? 0n) <= tipsHorizon) this.classify(ranked, i, from.horizon, dueSet);
    }

    const order = sortByTimestamp(dueSet.due.subarray(0, dueSet.count), timestamps);
    const bytesAt = (position: number): number => dueSet.bytes[order[position] ?? NONE] ?? 0;
    const timestampAt = (position: number): bigint => timestamps[order[position] ?? NONE] ?? 0n;
    const list = { length: order.length, timestampAt, bytesAt };

    // C-2: if the horizon cannot advance, the block is empty, because sightings may still be missing.
    const choice =
      tipsHorizon > from.horizon
        ? chooseHorizon(list, from.horizon, tipsHorizon, this.limits)
        : { horizon: tipsHorizon, due: 0, full: false };

    // V-1: a body is needed to tell whether its transaction is due. Bodies beyond the chosen horizon are not
    // needed, because more due transactions could only lower that horizon.
    const missing = dueSet.unknown.filter((i) => must(timestamps[i], "timestamp") <= choice.horizon);
    if (missing.length > 0) return { missing: missing.map((i) => must(entries[i], "entry").record) };

    this.ranking.breakTies(ranked, order, choice.due, advance.parentDigest);
    const fitting = prefixThatFits(choice.due, bytesAt, this.limits);
    const included = order.subarray(0, fitting < choice.due && !this.rules.takesPrefix ? 0 : fitting);
    return { ...choice, included };
  }

  private classify(
    { entries, timestamps }: Ranked,
    index: number,
    parentHorizon: bigint,
    dueSet: DueSet,
  ): void {
    const metadata = entries[index]?.record.metadata;
    if (metadata === undefined) {
      dueSet.unknown.push(index);
      return;
    }
    const timestamp = must(timestamps[index], "timestamp");
    if (!this.rules.isInTime(timestamp, parentHorizon, metadata.validUntil, this.limits.ttl)) return;
    dueSet.bytes[index] = metadata.bytes;
    dueSet.due[dueSet.count++] = index;
  }

  private result(job: OrderJob, chosen: BlockChoice, lanes: readonly NewLane[]): PointResult {
    const { from, advance, step, ranked } = job;
    const departures: Departure[] = [];
    const transactions = this.block(job, chosen.included, departures);
    const records = departures.map(({ entry }) => entry.record);
    const horizon = asNanos(chosen.horizon);
    const { timestamped, stillDue } = this.leftover(ranked, chosen, departures);

    const live = this.liveCounts(from, step);
    const liveBefore = lanes.map(({ lane }) => live[lane.id] ?? 0);
    this.depart(from, horizon, step, departures, live);

    const last = transactions.at(-1)?.time;
    return {
      height: advance.height,
      horizon,
      parentHorizon: from.horizon,
      full: chosen.full,
      transactions,
      records,
      lastTime: last ?? from.lastTime,
      timersUntil: last !== undefined && last > horizon ? last : horizon,
      stillDue,
      liveBefore,
      lanes: lanes.map((it) => ({ ...it, live: live[it.lane.id] ?? 0 })),
      f: advance.f,
      timestamped,
    };
  }

  /** O-4: assigns times to the block's transactions. */
  private block(job: OrderJob, included: Int32Array, departures: Departure[]): readonly OrderedTransaction[] {
    const { from, ranked } = job;
    const transactions: OrderedTransaction[] = [];
    let time: bigint = from.lastTime;
    for (const index of included) {
      const entry = must(ranked.entries[index], "entry");
      const { txid, validUntil } = must(entry.record.metadata, "metadata of a due transaction");
      time = this.rules.time(must(ranked.timestamps[index], "timestamp"), from.horizon, time);
      transactions.push({ txid, time: asNanos(time), expired: time > validUntil });
      departures.push({ entry, orderedUntil: validUntil, newest: NONE, orderedBefore: undefined });
    }
    return transactions;
  }

  /** S-6: of the transactions left out of the block, keeps those that a later block could still contain. */
  private leftover({ entries, timestamps }: Ranked, chosen: BlockChoice, departures: Departure[]): Leftover {
    const { horizon, included } = chosen;
    const isIncluded = new Uint8Array(entries.length);
    for (const index of included) isIncluded[index] = 1;
    this.ranking.ignore(this.ignoredUpTo(horizon));
    const timestamped: Entry[] = [];
    let stillDue = 0;

    entries.forEach((entry, i) => {
      if (isIncluded[i] === 1) return;
      // Ignoring old timestamps can only raise a consensus timestamp, so one above the horizon stays there.
      const timestamp =
        must(timestamps[i], "timestamp") > horizon ? undefined : this.ranking.consensusTimestamp(entry);
      if (timestamp === undefined || timestamp > horizon) {
        timestamped.push(entry);
        return;
      }
      const { validUntil } = must(entry.record.metadata, "metadata of a transaction within the horizon");
      if (this.rules.isInTime(timestamp, horizon, validUntil, this.limits.ttl)) {
        stillDue++;
        timestamped.push(entry);
      } else {
        departures.push({ entry, orderedUntil: undefined, newest: NONE, orderedBefore: undefined });
      }
    });

    return { timestamped, stillDue };
  }

  /** C-3: by lane id, the parent's live sightings plus those that this cut adds. */
  private liveCounts(from: Point, step: Step): Int32Array {
    const live = new Int32Array(LANE_IDS_MAX);
    for (const { lane, live: before } of from.lanes) live[lane.id] = before;
    for (const { lane, added } of step.lanes) live[lane.id] = (live[lane.id] ?? 0) + added;
    return live;
  }

  /** S-6: subtracts from `live` the sightings that are too old, or whose transaction is no longer pending. */
  private depart(
    from: Point,
    horizon: bigint,
    step: Step,
    departures: readonly Departure[],
    live: Int32Array,
  ): void {
    const before = this.ignoredUpTo(from.horizon);
    const after = this.ignoredUpTo(horizon);
    step.departures = departures;
    for (const departure of departures) this.cursor.depart(departure, live, before);
    for (const { lane } of step.lanes) {
      live[lane.id] = (live[lane.id] ?? 0) - this.cursor.sightings.countBetween(lane, before, after);
    }
  }
}

/** Clamps instead of throwing, so that a Byzantine head near the end of the range cannot crash the node. */
function asNanos(value: bigint): Nanos {
  return Nanos.is(value) ? value : Nanos.max;
}

interface BlockLimits {
  readonly blockTransactionsMax: number;
  readonly blockBytesMax: number;
}

/** C-2: the time up to which n − f lanes have reported all sightings. f slow lanes cannot hold it back. */
export function horizonOf(lanes: readonly LaneAdvance[], f: number, rules: OrderRules): bigint {
  const heads = new BigUint64Array(lanes.filter(({ counts }) => counts).map(({ head }) => head));
  assert(heads.length > f, "C-2: more than f lanes must count");
  return must(heads.sort()[rules.lanesBehind(heads.length, f)], "head");
}

/** The transactions that are due at `tipsHorizon`, by ascending consensus timestamp. */
interface DueList {
  readonly length: number;
  timestampAt(position: number): bigint;
  bytesAt(position: number): number;
}

interface HorizonChoice {
  readonly horizon: bigint;
  /** How many transactions at the start of the list are due at that horizon. */
  readonly due: number;
  readonly full: boolean;
}

function prefixThatFits(length: number, bytesAt: (position: number) => number, limits: BlockLimits): number {
  let bytes = 0;
  for (let position = 0; position < length; position++) {
    bytes += bytesAt(position);
    if (position >= limits.blockTransactionsMax || bytes > limits.blockBytesMax) return position;
  }
  return length;
}

/**
 * C-2: chooses the horizon. It is `tipsHorizon` if all due transactions fit in a block, and otherwise the
 * largest horizon at which they do. The horizon must advance by at least 1 ns. If even that makes too many
 * transactions due, the block takes as many as fit, in order (O-3).
 */
function chooseHorizon(
  list: DueList,
  parentHorizon: bigint,
  tipsHorizon: bigint,
  limits: BlockLimits,
): HorizonChoice {
  const fits = prefixThatFits(list.length, (position) => list.bytesAt(position), limits);
  if (fits === list.length) {
    return { horizon: tipsHorizon, due: list.length, full: false };
  }
  // The first timestamp that overflows the block. All transactions with this timestamp are excluded together.
  const overflowAt = list.timestampAt(fits);
  const minHorizon = parentHorizon + 1n;
  if (overflowAt > minHorizon) {
    return { horizon: overflowAt - 1n, due: countBelow(list, overflowAt), full: true };
  }
  return { horizon: minHorizon, due: countBelow(list, minHorizon + 1n), full: true };
}

function countBelow(list: DueList, timestamp: bigint): number {
  let low = 0;
  let high = list.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if (list.timestampAt(middle) < timestamp) low = middle + 1;
    else high = middle;
  }
  return low;
}
