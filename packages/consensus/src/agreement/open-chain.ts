import {
  bytesToKey,
  type Digest,
  equalBytes,
  type Height,
  isRejection,
  must,
  type Nanos,
} from "@touchmark/core";
import { type HeldBatch, type Lane, type LanePosition, positionOf } from "../lanes/lane.ts";
import type { LaneSet } from "../lanes/lane-set.ts";
import type { OrderEngine } from "../order/order-engine.ts";
import type { Extension, LaneAdvance, OrderPoint } from "../order/point.ts";
import { isAnyBodyMissing, type TransactionRecord } from "../order/transaction-table.ts";
import type { ValidatorKey } from "../protocol/committee.ts";
import type { BatchId, Cut, Tip } from "../protocol/messages.ts";
import { CATCH_UP_FRACTION } from "../protocol/params.ts";
import { cutDigest } from "../protocol/signing.ts";
import type { ReplicaState } from "../state/replica-state.ts";

/** A cut that is proposed but not yet delivered, with the results of validating it. */
export interface OpenCut {
  readonly cut: Cut;
  readonly digest: Digest;
  readonly key: string;
  /** The cut's block and order state. Set, with the four fields below, once the cut is found valid. */
  point: OrderPoint | undefined;
  positions: readonly LanePosition[];
  /** Lane positions at the parent cut. */
  from: readonly LanePosition[];
  /** V-3: the largest advance of any lane, as a fraction of the most that one cut may add (C-3). */
  tipsAdvance: number;
  /** The size of the batches that the cut covers and its parent does not. */
  bytes: number;
  /** Caches the last evaluation that lacked data. `since` identifies the inputs that it was based on. */
  missing: { readonly since: string; readonly evaluation: Evaluation } | undefined;
  /** The rule that the cut violates. Every correct replica reaches the same result. */
  invalid: string | undefined;
  /** Whether the WAL has this cut. */
  isPersisted: boolean;
}

export type Evaluation =
  | { readonly kind: "ready"; readonly point: OrderPoint }
  | { readonly kind: "needsParent" }
  | { readonly kind: "needsBatches"; readonly ids: readonly BatchId[] }
  | { readonly kind: "needsBodies"; readonly records: readonly TransactionRecord[] }
  | { readonly kind: "invalid"; readonly reason: string };

/** A cut that the leader could propose now. */
export interface Candidate {
  readonly cut: Cut;
  readonly point: OrderPoint;
  readonly tipsAdvance: number;
}

interface Parent {
  readonly height: Height;
  readonly digest: Digest;
  readonly horizon: Nanos;
  readonly point: OrderPoint;
  readonly positions: readonly LanePosition[];
}

/**
 * Stores and validates open cuts: those that are proposed or certified but not yet delivered. Validity (C-1,
 * C-2, C-3) depends only on the cut, its ancestors and the lanes, so all correct replicas agree on it.
 */
export class OpenChain {
  private readonly state: ReplicaState;
  private readonly lanes: LaneSet;
  readonly engine: OrderEngine;
  private readonly cuts = new Map<string, OpenCut>();
  /** Incremented when a cut is added or discarded. */
  private version = 0;

  constructor(state: ReplicaState, lanes: LaneSet, engine: OrderEngine) {
    this.state = state;
    this.lanes = lanes;
    this.engine = engine;
  }

  add(cut: Cut, digest: Digest = this.digestOf(cut)): OpenCut {
    const key = bytesToKey(digest);
    const known = this.cuts.get(key);
    if (known !== undefined) return known;
    const open: OpenCut = {
      cut,
      digest,
      key,
      point: undefined,
      positions: [],
      from: [],
      tipsAdvance: 0,
      bytes: 0,
      missing: undefined,
      invalid: undefined,
      isPersisted: false,
    };
    this.cuts.set(key, open);
    this.version++;
    return open;
  }

  digestOf(cut: Cut): Digest {
    return cutDigest(this.state.chain, this.state.committee.epoch, cut);
  }

  find(digest: Digest): OpenCut | undefined {
    return this.cuts.get(bytesToKey(digest));
  }

  private get settledParent(): Parent {
    const { height, digest, horizon } = this.state.delivered;
    const positions = this.state.rosterAt(height).map((key) => this.laneOf(key).settled);
    return { height, digest, horizon, point: this.engine.settled, positions };
  }

  private laneOf(key: ValidatorKey): Lane {
    return must(this.lanes.get(key), "lane of the roster");
  }

  /** The lane's position at the parent. Its index there may differ if joiners were admitted in between. */
  private positionAtParent(parent: Parent, key: ValidatorKey, i: number): LanePosition {
    const roster = this.state.rosterAt(parent.height);
    const at = roster[i] === key ? i : roster.findIndex((other) => equalBytes(other, key));
    return parent.positions[at] ?? this.laneOf(key).settled;
  }

  private parentOf(height: number, digest: Digest): Parent | undefined {
    const { delivered } = this.state;
    const key = bytesToKey(digest);
    if (height === delivered.height + 1) {
      return key === bytesToKey(delivered.digest) ? this.settledParent : undefined;
    }
    const open = this.cuts.get(key);
    if (open === undefined) return undefined;
    const { kind } = this.evaluate(open);
    if (kind !== "ready" || open.point === undefined || open.cut.height !== height - 1) return undefined;
    const { cut, point, positions } = open;
    return { height: cut.height, digest, horizon: cut.horizon, point, positions };
  }

  /** Validates the cut (C-1, C-2, C-3), or reports the data needed to do so (V-1). */
  evaluate(open: OpenCut): Evaluation {
    if (open.point !== undefined) return { kind: "ready", point: open.point };
    if (open.invalid !== undefined) return { kind: "invalid", reason: open.invalid };
    const since = `${this.state.executedHeight}/${this.state.delivered.height}/${this.lanes.version}/${this.state.table.bodyVersion}/${this.version}`;
    if (open.missing?.since === since) return open.missing.evaluation;
    // Recompute the order only when all missing bodies have arrived, not after each one.
    const known = open.missing?.evaluation;
    if (known?.kind === "needsBodies" && isAnyBodyMissing(known.records)) return known;
    const evaluation = this.validate(open);
    const isMissing = evaluation.kind !== "ready" && evaluation.kind !== "invalid";
    open.missing = isMissing ? { since, evaluation } : undefined;
    return evaluation;
  }

  private validate(open: OpenCut): Evaluation {
    const { cut } = open;

    // E-1: which lanes a cut contains is known only after executing the block `window` heights below it.
    if (this.state.executedHeight < cut.height - this.state.params.window) return { kind: "needsParent" };
    const parent = this.parentOf(cut.height, cut.parent);
    if (parent === undefined) return { kind: "needsParent" };

    // C-1: a cut lists exactly one tip (last covered batch) for each lane.
    const roster = this.state.rosterAt(cut.height);
    if (cut.tips.length !== roster.length) return this.reject(open, "C-1 TIPS");

    const advances = this.advances(roster, parent, cut.tips);
    if (Array.isArray(advances.missing)) return { kind: "needsBatches", ids: advances.missing };
    if (advances.reason !== undefined) return this.reject(open, advances.reason);

    const isRecovery = cut.recovery !== undefined;
    if (isRecovery && advances.farthest > 0) return this.reject(open, "K-2 TIPS");

    const point = this.extend(parent, cut.height, advances.lanes, isRecovery ? cut.horizon : undefined);
    if (isRejection(point)) return this.reject(open, `C-2 ${point}`);
    if ("missing" in point) return { kind: "needsBodies", records: point.missing };

    // C-2: the horizon is determined by the tips. The leader cannot choose it.
    if (point.horizon !== cut.horizon) return this.reject(open, "C-2 HORIZON");
    if (this.tooManyLive(point)) return this.reject(open, "C-3 LIVE");

    open.point = point;
    open.positions = advances.positions;
    open.tipsAdvance = advances.farthest;
    open.bytes = advances.bytes;
    open.from = roster.map((key, i) => this.positionAtParent(parent, key, i));
    return { kind: "ready", point };
  }

  private reject(open: OpenCut, reason: string): Evaluation {
    open.invalid = reason;
    return { kind: "invalid", reason };
  }

  private extend(
    parent: Parent,
    height: Height,
    lanes: readonly LaneAdvance[],
    recoveryHorizon?: Nanos,
  ): Extension {
    const { f } = this.state.committee;
    return this.engine.extend(parent.point, {
      height,
      parentDigest: parent.digest,
      f,
      lanes,
      recoveryHorizon,
    });
  }

  private tooManyLive(point: OrderPoint): boolean {
    return point.liveBefore.some((count) => count > this.state.params.liveMax);
  }

  private advances(roster: readonly ValidatorKey[], parent: Parent, tips: readonly Tip[]): Advances {
    const lanes: LaneAdvance[] = [];
    const positions: LanePosition[] = [];
    const missing: BatchId[] = [];
    let reason: string | undefined;
    let farthest = 0;
    let bytes = 0;

    roster.forEach((key, i) => {
      const tip = tips[i];
      const from = this.positionAtParent(parent, key, i);
      const lane = this.lanes.get(key);
      if (tip === undefined || lane === undefined) return;

      // C-3: the lane advances too far. Checking this first avoids requesting batches for an invalid cut.
      if (tip.seq > from.seq + this.state.params.laneAheadBatches) {
        reason = "C-3 AHEAD";
        return;
      }

      const path = lane.path(from, tip);
      if (path === undefined) {
        const id = tip.seq > from.seq ? lane.markNeeded(tip) : undefined;
        // C-1: with no batch left to fetch, the tip is behind the parent's tip or on another branch. Rejecting
        // it ensures that the chain covers each batch once, and only one branch of a forked lane (S-5).
        if (id === undefined) reason = "C-1 CHAIN";
        else missing.push(id);
        return;
      }

      const pathBytes = path.reduce((sum, held) => sum + held.bytes, 0);
      bytes += pathBytes;
      const share = this.fractionOfLimit(path.length, pathBytes);
      farthest = Math.max(farthest, share);
      if (share > 1) reason = "C-3 AHEAD";

      const last = path[path.length - 1];
      const position = last === undefined ? from : positionOf(last);
      positions.push(position);

      const counts = i < this.state.committee.n && !lane.dead;
      if (lane.dead && path.length > 0) reason = "E-1 DEAD LANE";
      lanes.push({ key, tip, head: position.head, batches: path, counts });
    });

    return { lanes, positions, missing: missing.length > 0 ? missing : undefined, reason, farthest, bytes };
  }

  /** C-3: the fraction of a lane's per-cut limit that these batches use. */
  private fractionOfLimit(batches: number, bytes: number): number {
    const { laneAheadBatches, laneAheadBytes } = this.state.params;
    return Math.max(batches / laneAheadBatches, bytes / laneAheadBytes);
  }

  /**
   * O-5: builds the cut to propose on this parent, advancing every lane as far as held batches and limits
   * allow. Returns the transactions whose bodies are missing if the order cannot be computed.
   */
  candidate(height: Height, parentDigest: Digest): Candidate | readonly TransactionRecord[] | undefined {
    const parent = this.parentOf(height, parentDigest);
    if (parent === undefined) return undefined;

    const roster = this.state.rosterAt(height);
    const tips = roster.map((key, i) => {
      const from = this.positionAtParent(parent, key, i);
      return tipAt(this.allowedPath(key, from).at(-1), from);
    });
    const longest = this.candidateOf(parent, height, tips);
    if (longest === undefined || "length" in longest || !this.tooManyLive(longest.point)) return longest;

    this.discard(longest.point);
    // C-3: cover fewer batches of each lane that would have more than `liveMax` pending sightings.
    const { liveBefore } = longest.point;
    const shorter = roster.map((key, i) => {
      const from = this.positionAtParent(parent, key, i);
      return this.tipWithinLiveLimit(key, from, parent.point, liveBefore[i] ?? 0);
    });
    return this.candidateOf(parent, height, shorter);
  }

  /**
   * O-5: builds a shorter cut that stops before the batches containing `missing` transactions. Returns
   * undefined if that omits a batch held before `requiredBefore`, which validators may reject (V-2).
   */
  candidateBefore(
    missing: readonly TransactionRecord[],
    height: Height,
    parentDigest: Digest,
    requiredBefore: bigint,
  ): Candidate | undefined {
    const parent = this.parentOf(height, parentDigest);
    if (parent === undefined) return undefined;

    const missingSet = new Set(missing);
    const tips: Tip[] = [];
    for (const [i, key] of this.state.rosterAt(height).entries()) {
      const from = this.positionAtParent(parent, key, i);
      const path = this.allowedPath(key, from);
      const end = path.findIndex(({ records }) => records.some((it) => missingSet.has(it)));
      if ((path[end]?.heldAt ?? requiredBefore) < requiredBefore) return undefined;
      tips.push(tipAt(end < 0 ? path.at(-1) : path[end - 1], from));
    }

    const shorter = this.candidateOf(parent, height, tips);
    if (shorter === undefined || "length" in shorter) return undefined;
    if (!this.tooManyLive(shorter.point)) return shorter;
    this.discard(shorter.point);
    return undefined;
  }

  /** Drops batches from the end until the lane has at most `liveMax` pending sightings. */
  private tipWithinLiveLimit(key: ValidatorKey, from: LanePosition, parent: OrderPoint, live: number): Tip {
    const path = this.allowedPath(key, from);
    let excess = live - this.state.params.liveMax;
    while (excess > 0) {
      const last = path.pop();
      if (last === undefined) break;
      excess -= this.engine.countLive(parent, [last]);
    }
    return tipAt(path.at(-1), from);
  }

  private candidateOf(
    parent: Parent,
    height: Height,
    tips: readonly Tip[],
  ): Candidate | readonly TransactionRecord[] | undefined {
    const advances = this.advances(this.state.rosterAt(height), parent, tips);
    if (advances.missing !== undefined || advances.reason !== undefined) return undefined;
    const point = this.extend(parent, height, advances.lanes);
    if (isRejection(point)) return undefined;
    if ("missing" in point) return point.missing;
    const cut: Cut = { height, parent: parent.digest, horizon: point.horizon, tips };
    return { cut, point, tipsAdvance: advances.farthest };
  }

  /** C-3: the held batches after `from` that one cut may cover. */
  private allowedPath(key: ValidatorKey, from: LanePosition): HeldBatch[] {
    const lane = this.laneOf(key);
    const { laneAheadBatches, laneAheadBytes } = this.state.params;
    const path: HeldBatch[] = [];
    let bytes = 0;
    for (const held of lane.dead ? [] : lane.beyond(from)) {
      bytes += held.bytes;
      if (path.length >= laneAheadBatches || bytes > laneAheadBytes) break;
      path.push(held);
    }
    return path;
  }

  /** Frees the order computed for a candidate, unless an open cut uses it. */
  discard(point: OrderPoint): void {
    for (const open of this.cuts.values()) if (open.point === point) return;
    this.engine.drop(point);
  }

  /** P-6: discards every cut that is neither referenced nor an ancestor of a referenced cut. */
  retain(isReferenced: (open: OpenCut) => boolean): void {
    const needed = new Set<string>();
    for (const open of [...this.cuts.values()].sort((a, b) => b.cut.height - a.cut.height)) {
      if (needed.has(open.key) || isReferenced(open)) {
        needed.add(bytesToKey(open.cut.parent));
        continue;
      }
      this.cuts.delete(open.key);
      this.version++;
      if (open.point !== undefined) this.discard(open.point);
    }
    this.lanes.trim((lane) => this.tipsOn(lane.key));
  }

  private tipsOn(key: ValidatorKey): readonly Tip[] {
    return [...this.cuts.values()].flatMap(({ cut }) => {
      const index = this.state.rosterAt(cut.height).findIndex((other) => equalBytes(other, key));
      return cut.tips[index] ?? [];
    });
  }

  /** Applies a delivered cut and discards all open cuts at or below its height. */
  settle(open: OpenCut, point: OrderPoint): void {
    this.engine.settle(point);
    for (const record of point.records) record.orderedAt = open.cut.height;
    this.state.rosterAt(open.cut.height).forEach((key, i) => {
      const tip = open.cut.tips[i];
      if (tip !== undefined) this.lanes.settle(key, tip);
    });
    for (const [key, other] of this.cuts) if (other.cut.height <= open.cut.height) this.cuts.delete(key);
  }

  clear(): void {
    this.cuts.clear();
    this.lanes.trim(() => []);
  }
}

function tipAt(last: HeldBatch | undefined, from: Tip): Tip {
  const { seq, digest } = last === undefined ? from : positionOf(last);
  return { seq, digest };
}

interface Advances {
  readonly lanes: readonly LaneAdvance[];
  readonly positions: readonly LanePosition[];
  readonly missing: readonly BatchId[] | undefined;
  readonly reason: string | undefined;
  readonly farthest: number;
  readonly bytes: number;
}

/** P-8: whether the cut works off a backlog in f + 1 lanes. Byzantine lanes alone cannot make it so. */
export function coversBacklog({ committee, params }: ReplicaState, { cut, from }: OpenCut): boolean {
  const batchesMin = CATCH_UP_FRACTION * params.laneAheadBatches;
  const tips = cut.tips.slice(0, committee.n);
  return tips.filter(({ seq }, i) => seq - (from[i]?.seq ?? seq) >= batchesMin).length > committee.f;
}

/** V-3: whether a ledger timer is due in (from, to], after the last final block or any later one. */
function timerDue(state: ReplicaState, parentHeight: number, from: bigint, to: bigint): boolean {
  // A timer that the parent's block had no room to run is overdue, so it counts even if due before `from`.
  return state.timersDue.some(
    ({ height, due }) => height >= state.finalHeight && due <= to && (due > from || height === parentHeight),
  );
}

/**
 * V-3: whether a block is worth voting for. An empty block must serve a purpose, such as running a ledger
 * timer. Otherwise a leader could fill the chain with empty blocks.
 */
export function isWorthVoting(state: ReplicaState, point: OrderPoint, tipsAdvance: number): boolean {
  return state.isNeededForEpochChange(point.height) || isUseful(state, point, tipsAdvance);
}

/** P-5: whether the leader must propose the block. An epoch change alone never starts the view timer. */
export function isUseful(state: ReplicaState, point: OrderPoint, tipsAdvance: number): boolean {
  if (isPermanentlyUseful(state, point, tipsAdvance)) return true;
  return timerDue(state, point.height - 1, point.parentHorizon, point.horizon);
}

/** V-3: like `isUseful`, but ignores ledger timers, so later execution cannot change the result. */
export function isPermanentlyUseful(state: ReplicaState, point: OrderPoint, tipsAdvance: number): boolean {
  // C-2: `full` means that size limits lowered the horizon. Such a block makes progress even if empty.
  if (point.transactions.length > 0 || point.full) return true;
  if (point.horizon - point.parentHorizon >= state.params.idleInterval) return true;
  // After an outage, it can take several empty blocks to reach the transactions in a lane's backlog.
  return state.rules.agreement.acceptsLaneCatchUp && tipsAdvance >= CATCH_UP_FRACTION;
}
