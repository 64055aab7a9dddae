import { type Digest, Duration, Height, Nanos } from "@touchmark/core";
import type { LaneSet } from "../lanes/lane-set.ts";
import type { PeerClocks } from "../lanes/peer-clocks.ts";
import { isAnyBodyMissing, type TransactionRecord } from "../order/transaction-table.ts";
import type { ValidatorKey } from "../protocol/committee.ts";
import { maxTime, minTime } from "../protocol/time.ts";
import type { ReplicaState } from "../state/replica-state.ts";
import type { Instances } from "./instance.ts";
import { isPermanentlyUseful, isUseful, type OpenChain } from "./open-chain.ts";

/**
 * A `Prospect` records whether this replica could itself propose a useful cut, in which case the leader
 * should be proposing too. This type says what invalidates a cached prospect: the next delivery, the next
 * executed or final block ("states"), any change, or the arrival of the listed transactions' bodies. A stale
 * prospect could time out an honest leader, for example if a missing transaction turns out to be expired.
 */
type ValidUntil = "delivery" | "states" | "anything" | readonly TransactionRecord[];

interface Prospect {
  readonly isUseful: boolean;
  readonly until: ValidUntil;
}

/**
 * Computing a `Prospect` costs as much as ordering a block, so under load it is done at most this many times
 * per view timeout. A working leader delivers the next block before the next check is due.
 */
const CHECKS_PER_TIMEOUT = 16n;

/** With at most this many undelivered batches and sightings per lane, a `Prospect` is computed on every input. */
const CHEAP_BATCHES = 8;
const CHEAP_SIGHTINGS = 32;

/** P-5: a backlog extends the view timer by this many base timeouts. */
const BACKLOG_TIMEOUTS = 4n;

const NO_PROSPECT: Prospect = { isUseful: false, until: "anything" };

/** Monotonic counters of everything that a prospect depends on. */
interface Versions {
  readonly epoch: number;
  readonly delivered: number;
  readonly bodies: number;
  readonly executed: number;
  readonly final: number;
  readonly lanes: number;
}

export interface PacemakerContext {
  readonly state: ReplicaState;
  readonly lanes: LaneSet;
  readonly clocks: PeerClocks;
  readonly instances: Instances;
  readonly open: Pick<OpenChain, "candidate" | "discard">;
}

/**
 * P-5: the view timer. It runs only while there is work for a block and voting is not waiting for execution
 * (P-2), so neither an idle network nor slow execution causes a view change.
 */
export class Pacemaker {
  private readonly context: PacemakerContext;
  private timeout: Duration;
  private deadline: Nanos | undefined;
  /** The part of the deadline that is due to local lag (P-9) or a backlog. */
  private grace = 0n;
  private lastTimeoutChangeHeight = 0;
  private prospect: (Prospect & { readonly versions: Versions }) | undefined;
  /** The prospect is not recomputed before this time. */
  private nextCheckAt = 0n;

  constructor(context: PacemakerContext) {
    this.context = context;
    this.timeout = context.state.params.viewTimeout;
  }

  get viewTimeout(): Duration {
    return this.timeout;
  }

  get deadlineAt(): Nanos | undefined {
    return this.deadline;
  }

  get nextAt(): Nanos | undefined {
    const { now, viewActive } = this.context.state;
    // An expired timer stays expired until there is progress, and needs no further wake.
    const deadline = this.deadline !== undefined && now < this.deadline ? this.deadline : undefined;
    // Wake for the next check even while the view timer runs, to stop the timer if the work has gone.
    const isNext = deadline === undefined || this.nextCheckAt < deadline;
    return viewActive && now < this.nextCheckAt && isNext ? Nanos.of(this.nextCheckAt) : deadline;
  }

  restart(): void {
    if (this.deadline !== undefined) this.deadline = this.newDeadline();
  }

  /** P-9: the timeout is extended while this replica's host is overloaded. */
  private newDeadline(): Nanos {
    const { lag, now } = this.context.state;
    this.grace = lag.grace(now);
    return Nanos.of(now + this.timeout + this.grace);
  }

  /** P-9: lag that began after the timer started counts too, because the awaited messages may be queued. */
  private extended(deadline: Nanos): Nanos {
    const { lag, now, params, viewActive } = this.context.state;
    const forBacklog = viewActive && this.hasBacklog ? BACKLOG_TIMEOUTS * params.viewTimeout : 0n;
    const added = maxTime(lag.grace(now) + forBacklog - this.grace, 0n);
    this.grace += added;
    return Nanos.of(deadline + added);
  }

  /**
   * P-5: whether f + 1 lanes are ahead by more than one cut can cover, as after an outage. Returning validators
   * must fetch all of that cut before they vote. Byzantine lanes alone cannot make this true.
   */
  private get hasBacklog(): boolean {
    const { state, lanes } = this.context;
    const isAhead = (key: ValidatorKey) => (lanes.get(key)?.backlog ?? 0) > state.params.laneAheadBatches;
    return state.committee.keys.filter(isAhead).length > state.committee.f;
  }

  viewLeft(): void {
    this.timeout = Duration.of(minTime(this.timeout * 2n, this.context.state.params.viewTimeoutMax));
    this.deadline = undefined;
    this.lastTimeoutChangeHeight = this.context.state.delivered.height;
  }

  resetTimeout(): void {
    this.timeout = this.context.state.params.viewTimeout;
  }

  viewEntered(): void {
    this.deadline = undefined;
    this.nextCheckAt = 0n;
  }

  /** A doubled timeout is kept after progress resumes, and halves every `backoffDecayHeights` heights. */
  onDelivered(): void {
    const { now, params, delivered } = this.context.state;
    this.restart();
    this.nextCheckAt = now + params.viewTimeout / CHECKS_PER_TIMEOUT;
    if (delivered.height - this.lastTimeoutChangeHeight < params.backoffDecayHeights) return;
    this.lastTimeoutChangeHeight = delivered.height;
    this.timeout = Duration.of(maxTime(this.timeout / 2n, params.viewTimeout));
  }

  /** Starts or stops the timer. Returns true for as long as the timer is expired. */
  tick(quorumHasLeft: boolean): boolean {
    const { state } = this.context;
    const runs = state.viewActive
      ? this.shouldTimerRun && state.windowOpen(state.delivered.height + 1)
      : quorumHasLeft;
    if (!runs) {
      this.deadline = undefined;
      return false;
    }
    this.deadline ??= this.newDeadline();
    if (state.now >= this.deadline) this.deadline = this.extended(this.deadline);
    return state.now >= this.deadline;
  }

  /** Whether a block is needed: for a transaction, for a ledger timer, or after a long idle period. */
  get hasPendingWork(): boolean {
    return this.isIdleBlockDue || this.isTimerDue || this.hasProspect;
  }

  /** Like `hasPendingWork`, but between scheduled checks it assumes that the prospect is unchanged. */
  private get shouldTimerRun(): boolean {
    const { now } = this.context.state;
    const isCheckDue = now >= this.nextCheckAt || (this.deadline !== undefined && now >= this.deadline);
    return (
      this.isIdleBlockDue || this.isTimerDue || (isCheckDue ? this.hasProspect : this.deadline !== undefined)
    );
  }

  /** Whether `idleInterval` has passed since the last block, by peers' clocks. The local one may be wrong. */
  get isIdleBlockDue(): boolean {
    const { state, clocks } = this.context;
    const { f, n } = state.committee;
    if (!clocks.isConfirmed) return false;
    const reference = n === 1 ? state.now : clocks.reference(f, state.now);
    return reference !== undefined && reference - state.delivered.horizon >= state.params.idleInterval;
  }

  /** Whether a ledger timer is due. Always false while the local clock is not confirmed (S-7). */
  get isTimerDue(): boolean {
    const { state, clocks } = this.context;
    const due = state.timerDueAt(state.executedHeight);
    return due !== undefined && due <= state.now && clocks.isConfirmed;
  }

  /** Whether this replica could itself propose a useful cut on the last delivered height. */
  private get hasProspect(): boolean {
    const { state, instances } = this.context;
    // V-3: this replica has already voted for a cut at the next height, so a useful one exists.
    if (instances.find(state.delivered.height + 1)?.preparedIn === state.view) return true;
    const known = this.prospect;
    if (known !== undefined && this.isCacheValid(known.until, known.versions)) return known.isUseful;
    const { height, digest } = state.delivered;
    const prospect = this.computeProspect(Height.of(height + 1), digest);
    if (this.isCheckExpensive) this.nextCheckAt = state.now + state.params.viewTimeout / CHECKS_PER_TIMEOUT;
    this.prospect = { ...prospect, versions: this.versions };
    return prospect.isUseful;
  }

  private get isCheckExpensive(): boolean {
    const { state, lanes } = this.context;
    let batches = 0;
    let sightings = 0;
    for (const key of state.roster) {
      const lane = lanes.get(key);
      if (lane === undefined) continue;
      batches += lane.newestSeq - lane.settled.seq;
      if (batches > CHEAP_BATCHES * state.roster.length) return true;
      for (const { records } of lane.beyond(lane.settled)) sightings += records.length;
    }
    return sightings > CHEAP_SIGHTINGS * state.roster.length;
  }

  private get versions(): Versions {
    const { state, lanes } = this.context;
    return {
      epoch: state.committee.epoch,
      delivered: state.delivered.height,
      bodies: state.table.bodyVersion,
      executed: state.executedHeight,
      final: state.finalHeight,
      lanes: lanes.version,
    };
  }

  private isCacheValid(until: ValidUntil, cached: Versions): boolean {
    const { state, lanes } = this.context;
    if (state.committee.epoch !== cached.epoch || state.delivered.height !== cached.delivered) return false;
    if (until === "delivery") return true;
    if (typeof until === "object") return isAnyBodyMissing(until);
    const sameBodies = state.table.bodyVersion === cached.bodies;
    const sameStates = state.executedHeight === cached.executed && state.finalHeight === cached.final;
    return sameStates && (until === "states" || (sameBodies && lanes.version === cached.lanes));
  }

  private computeProspect(height: Height, digest: Digest): Prospect {
    const { state, open } = this.context;
    const candidate = open.candidate(height, digest);
    if (candidate === undefined) return NO_PROSPECT;
    // f + 1 lanes sighted a transaction whose body is missing. Assume that it needs a block.
    if (!("cut" in candidate)) {
      return candidate.length > 0 ? { isUseful: true, until: candidate } : NO_PROSPECT;
    }
    const { point, tipsAdvance } = candidate;
    open.discard(point);
    if (isPermanentlyUseful(state, point, tipsAdvance)) return { isUseful: true, until: "delivery" };
    return isUseful(state, point, tipsAdvance) ? { isUseful: true, until: "states" } : NO_PROSPECT;
  }
}
