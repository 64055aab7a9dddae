import { bytesToKey, type Duration, Nanos, SECOND } from "@touchmark/core";
import type { HeldBatch, Lane, LanePosition } from "../lanes/lane.ts";
import type { LaneSet } from "../lanes/lane-set.ts";
import type { OrderPoint } from "../order/point.ts";
import type { ValidatorKey } from "../protocol/committee.ts";
import { BATCH_IDS_MAX, type BatchId, type Cut, type Tip } from "../protocol/messages.ts";
import { maxTime, minTime } from "../protocol/time.ts";
import type { ReplicaState } from "../state/replica-state.ts";
import type { Backoff } from "./backoff.ts";
import type { OpenCut } from "./open-chain.ts";

/** Lower than every batch sequence number. */
const NO_SEQ = -1;
/** V-2: a validator offers only the batches that this many cuts can add to the delivered ones. */
const OFFERED_CUTS = 2;
/** V-2: the most that a pause of the leader adds to the inclusion delay. */
const PAUSE_MAX = SECOND;
/** A pause is longer than Λ/4 and counts for 2Λ, so no more than this many count at once. */
const PAUSES_MAX = 8;

/** The time between two consecutive proposals. */
interface Pause {
  readonly length: bigint;
  readonly endedAt: Nanos;
}

interface Offered {
  readonly seq: number;
  readonly at: Nanos;
}

/** The cached arrival time of the next batch to offer, with the inputs that it was computed from. */
interface NextOffer {
  readonly at: bigint | undefined;
  readonly lanes: number;
  readonly offers: number;
  readonly roster: readonly ValidatorKey[];
}

/**
 * Tracks which batches of one lane the current leader knows about. The leader knows about a batch if this
 * replica offered it, or if the leader's own proposal covered it.
 */
interface LaneOffers {
  /** In ascending sequence order. */
  readonly offered: Offered[];
  /** The highest sequence number offered since the last retransmission. */
  sentUpTo: number;
  /** The highest sequence number covered by a proposal in this view. */
  covered: number;
}

export interface InclusionContext {
  readonly state: ReplicaState;
  readonly lanes: LaneSet;
  readonly backoff: Pick<Backoff, "failedViews" | "inclusionDelay">;
}

/**
 * V-2: censorship resistance. A validator offers the leader each batch that it holds, by sending the batch's
 * id. One inclusion delay (Λ) later, it rejects cuts that omit the batch. Without the offer, a Byzantine lane
 * could hide a batch from an honest leader and make that leader look unfair.
 */
export class Inclusion {
  private readonly context: InclusionContext;
  private readonly offersByLane = new Map<Lane, LaneOffers>();
  /** Incremented on every change that invalidates `nextOfferCache`. */
  private version = 0;
  /** Cached because `nextOffer` is read after every input. */
  private nextOfferCache: NextOffer | undefined;
  private lastOfferAt = 0n;
  private lastProposalAt: Nanos;
  private pauses: readonly Pause[] = [];
  /** After 2n failed views at one height, the inclusion rule is waived until this height. */
  private waivedUntil = -1;

  constructor(context: InclusionContext) {
    this.context = context;
    this.lastProposalAt = context.state.now;
  }

  private get delay(): Duration {
    return this.context.backoff.inclusionDelay;
  }

  /** A proposal usually covers a batch within this time, which makes an offer unnecessary. */
  private get offerDelay(): bigint {
    return this.delay / 4n + this.context.state.batching.extension;
  }

  enterView(): void {
    this.version++;
    this.lastProposalAt = this.context.state.now;
    this.pauses = [];
    this.offersByLane.clear();
  }

  /** P-6: makes batches that no proposal covers eligible to be offered again. */
  offerAgain(): void {
    this.version++;
    for (const offers of this.offersByLane.values()) offers.sentUpTo = NO_SEQ;
  }

  viewFailed(): void {
    this.version++;
    const { params, committee, delivered } = this.context.state;
    const { failedViews } = this.context.backoff;
    if (failedViews >= 2 * committee.n) this.waivedUntil = delivered.height + params.backoffDecayHeights;
  }

  onDelivered(): void {
    this.version++;
    for (const [lane, { offered }] of this.offersByLane) {
      while ((offered[0]?.seq ?? Number.POSITIVE_INFINITY) <= lane.settled.seq) offered.shift();
    }
  }

  private offersFor(lane: Lane): LaneOffers {
    let offers = this.offersByLane.get(lane);
    if (offers === undefined) {
      offers = { offered: [], sentUpTo: NO_SEQ, covered: NO_SEQ };
      this.offersByLane.set(lane, offers);
    }
    return offers;
  }

  /**
   * Records that the leader holds the batches that its proposal covers. A tip is ignored if this replica does
   * not hold its batch. Otherwise one proposal with invented sequence numbers would suppress all further
   * offers.
   */
  onProposal(cut: Cut): void {
    this.version++;
    const { state, lanes } = this.context;
    const length = minTime(state.now - this.lastProposalAt, PAUSE_MAX);
    if (length > this.delay / 4n) {
      this.pauses = [...this.pauses, { length, endedAt: state.now }].slice(-PAUSES_MAX);
    }
    this.lastProposalAt = state.now;
    state.rosterAt(cut.height).forEach((key, i) => {
      const tip = cut.tips[i];
      const lane = lanes.get(key);
      if (tip === undefined || lane === undefined) return;
      if (lane.find(bytesToKey(tip.digest))?.batch.seq !== tip.seq) return;
      const offers = this.offersFor(lane);
      offers.covered = Math.max(offers.covered, tip.seq);
      this.recordOffer(offers, tip.seq);
    });
  }

  private recordOffer({ offered }: LaneOffers, seq: number): void {
    const last = offered[offered.length - 1];
    if (last === undefined || seq > last.seq) offered.push({ seq, at: this.context.state.now });
  }

  /**
   * Returns the ids of the batches to offer now, and records them as offered. A batch is due once this
   * replica has held it for `offerDelay`, unless it was already proposed or offered in this view.
   */
  takeDueOffers(): readonly BatchId[] {
    const { state, lanes } = this.context;
    const ids: BatchId[] = [];
    const next = this.nextOffer;
    if (next === undefined || next > state.now) return ids;
    for (const key of state.roster) {
      const lane = lanes.get(key);
      if (lane === undefined || lane.forked) continue;
      for (const held of this.batchesToOffer(lane)) {
        if (ids.length >= BATCH_IDS_MAX) break;
        ids.push({ lane: key, seq: held.batch.seq, digest: held.digest });
        const offers = this.offersFor(lane);
        this.recordOffer(offers, held.batch.seq);
        offers.sentUpTo = held.batch.seq;
      }
    }
    this.lastOfferAt = state.now;
    this.version++;
    return ids;
  }

  private batchesToOffer(lane: Lane): readonly HeldBatch[] {
    const { now } = this.context.state;
    const offers = this.offersByLane.get(lane);
    const knownSeq = Math.max(offers?.sentUpTo ?? NO_SEQ, offers?.covered ?? NO_SEQ);
    const lastSeq = this.lastSeqToOffer(lane);
    if (lastSeq <= knownSeq) return [];
    const heldBefore = now - this.offerDelay;
    const isDue = ({ batch: { seq }, heldAt }: HeldBatch) =>
      seq > knownSeq && seq <= lastSeq && heldAt <= heldBefore;
    return lane.beyond(lane.settled).filter(isDue);
  }

  /**
   * After a long outage, a lane has more batches than the leader can hold (C-3). If all were offered, the leader
   * would fetch and discard them again after every retransmission.
   */
  private lastSeqToOffer(lane: Lane): number {
    return Math.min(
      lane.newestSeq,
      lane.settled.seq + OFFERED_CUTS * this.context.state.params.laneAheadBatches,
    );
  }

  get nextOffer(): Nanos | undefined {
    const { state, lanes } = this.context;
    const cached = this.nextOfferCache;
    const isCached =
      cached?.lanes === lanes.version && cached.offers === this.version && cached.roster === state.roster;
    const next = isCached ? cached.at : this.earliestUnoffered();
    if (!isCached) {
      this.nextOfferCache = {
        lanes: lanes.version,
        offers: this.version,
        roster: state.roster,
        at: next,
      };
    }
    if (next === undefined) return undefined;
    // Leave a gap between offers, so that one message lists several batches. Otherwise every heartbeat during
    // an outage would produce its own offer.
    return Nanos.of(maxTime(next + this.offerDelay, this.lastOfferAt + this.offerDelay / 2n));
  }

  /** When the oldest batch that awaits an offer arrived. */
  private earliestUnoffered(): bigint | undefined {
    const { state, lanes } = this.context;
    let earliest: bigint | undefined;
    for (const key of state.roster) {
      const lane = lanes.get(key);
      if (lane === undefined || lane.forked) continue;
      const at = this.unofferedSince(lane);
      if (at !== undefined && (earliest === undefined || at < earliest)) earliest = at;
    }
    return earliest;
  }

  /** When the lane's next batch to offer arrived, or undefined if none is waiting. */
  private unofferedSince(lane: Lane): bigint | undefined {
    const offers = this.offersByLane.get(lane);
    const knownSeq = Math.max(offers?.sentUpTo ?? NO_SEQ, offers?.covered ?? NO_SEQ, lane.settled.seq);
    if (this.lastSeqToOffer(lane) <= knownSeq) return undefined;
    return lane.firstAt(knownSeq + 1)?.heldAt;
  }

  /**
   * V-2: checks whether the cut leaves out a batch that the leader had time to include, and returns the key
   * of that batch's lane. The leader had time if the batch was offered at least one inclusion delay before
   * the proposal arrived.
   */
  findOmittedLane(open: OpenCut, point: OrderPoint, arrivedAt: Nanos): ValidatorKey | undefined {
    const { state, lanes } = this.context;
    if (point.full || state.delivered.height < this.waivedUntil) return undefined;
    const before = arrivedAt - this.delay - this.graceAt(arrivedAt);
    return state.rosterAt(open.cut.height).find((key, i) => {
      const lane = lanes.get(key);
      const tip = open.cut.tips[i];
      const from = open.from[i];
      // The leader may leave out batches of future validators (E-1) and of validators proven faulty.
      if (lane === undefined || tip === undefined || from === undefined) return false;
      if (lane.forked || i >= state.committee.n) return false;
      if (this.highestRequiredSeq(lane, before) <= tip.seq) return false;
      return !this.isAtLimit(lane, from, tip, point.liveBefore[i] ?? 0);
    });
  }

  /**
   * V-2, P-9: the extension of the inclusion delay. A leader that has stalled proposes before it has read all
   * its queued messages. A rejection would add a view timeout to the stall, and P-8 already limits stalls.
   */
  private graceAt(arrivedAt: Nanos): bigint {
    const { lag, now } = this.context.state;
    return this.pauses
      .filter(({ endedAt }) => endedAt <= arrivedAt && arrivedAt - endedAt <= 2n * this.delay)
      .reduce((grace, { length }) => maxTime(grace, length), lag.grace(now));
  }

  /** The highest sequence number that was both held locally and known to the leader at time `before`. */
  private highestRequiredSeq(lane: Lane, before: bigint): number {
    if (!this.context.state.rules.agreement.blamesAfterOffer) return newestSeqHeldAt(lane, before);
    const offered = this.offersByLane.get(lane)?.offered ?? [];
    for (let i = offered.length - 1; i >= 0; i--) {
      const entry = offered[i];
      if (entry === undefined || entry.at > before) continue;
      const held = lane.firstAt(entry.seq);
      if (held !== undefined && held.heldAt <= before) return entry.seq;
    }
    return NO_SEQ;
  }

  /** C-3: whether the per-cut limits prevent this tip from advancing further. */
  private isAtLimit(lane: Lane, from: LanePosition, tip: Tip, live: number): boolean {
    const { laneAheadBatches, laneAheadBytes, liveMax } = this.context.state.params;
    const covered = lane.path(from, tip) ?? [];
    const bytes = covered.reduce((sum, held) => sum + held.bytes, 0);
    const next = lane.firstAt(tip.seq + 1);
    return (
      covered.length >= laneAheadBatches ||
      bytes + (next?.bytes ?? 0) > laneAheadBytes ||
      live + (next?.records.length ?? 0) > liveMax
    );
  }
}

function newestSeqHeldAt(lane: Lane, before: bigint): number {
  const held = lane.beyond(lane.settled).filter((it) => it.heldAt <= before);
  return held.at(-1)?.batch.seq ?? NO_SEQ;
}
