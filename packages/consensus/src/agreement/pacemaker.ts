import { type Digest, Height, Nanos } from "@touchmark/core";
import { isBodyMissing, type TransactionRecord } from "../order/transaction-table.ts";
import { maxTime, minTime } from "../protocol/time.ts";
import type { ReplicaContext } from "../state/replica-state.ts";
import type { Instances } from "./instance.ts";
import { isPermanentlyUseful, isUseful, type OpenChain } from "./open-chain.ts";

/**
 * How long a cached `Prospect` stays valid: until the next delivery, the next execution or finality, any
 * change, or the arrival of the listed bodies. A pending state timer may run, and a missing body may turn out
 * to be expired. Caching those results until the next delivery would time out honest leaders over a block
 * that is not needed.
 */
type ValidUntil = "delivery" | "states" | "anything" | readonly TransactionRecord[];

interface Prospect {
  readonly isUseful: boolean;
  readonly until: ValidUntil;
}

/**
 * Computing a prospect costs as much as ordering a block, so under load it is done at most once per this
 * fraction of the view timeout. A working leader delivers the next block sooner than that.
 */
const CHECKS_PER_TIMEOUT = 16n;

/** Up to this many unsettled batches per lane, a prospect is cheap enough to compute on every input. */
const CHEAP_BATCHES = 8;

const NO_PROSPECT: Prospect = { isUseful: false, until: "anything" };

/** Monotonic counters of everything that a prospect depends on. */
interface Versions {
  readonly epoch: number;
  readonly onDelivered: number;
  readonly bodies: number;
  readonly executed: number;
  readonly final: number;
  readonly lanes: number;
}

/**
 * P-5: the view timer. It runs only while a useful block is pending and the window is open, so neither an
 * idle network nor slow execution causes a view change.
 */
export class Pacemaker {
  private readonly context: ReplicaContext;
  private readonly open: OpenChain;
  private readonly instances: Instances;
  private timeout: Nanos;
  private deadline: Nanos | undefined;
  private lastTimeoutChangeHeight = 0;
  private prospect: (Prospect & { readonly versions: Versions }) | undefined;
  /** The prospect is not recomputed before this time. */
  private nextCheckAt = 0n;

  constructor(context: ReplicaContext, open: OpenChain, instances: Instances) {
    this.context = context;
    this.open = open;
    this.instances = instances;
    this.timeout = context.state.params.viewTimeout;
  }

  get deadlineAt(): Nanos | undefined {
    return this.deadline;
  }

  /** The next time at which the pacemaker needs a tick. */
  get nextAt(): Nanos | undefined {
    const { now, viewActive } = this.context.state;
    // Recheck a running timer too, or later work would inherit the deadline of finished work.
    const isNext = this.deadline === undefined || this.nextCheckAt < this.deadline;
    return viewActive && now < this.nextCheckAt && isNext ? Nanos.of(this.nextCheckAt) : this.deadline;
  }

  restart(): void {
    if (this.deadline !== undefined) this.deadline = this.newDeadline();
  }

  /** P-9: the timeout is extended by an allowance for local lag. */
  private newDeadline(): Nanos {
    const { lag, now } = this.context.state;
    return Nanos.of(now + this.timeout + lag.grace(now));
  }

  viewLeft(): void {
    this.timeout = Nanos.of(minTime(this.timeout * 2n, this.context.state.params.viewTimeoutMax));
    this.deadline = undefined;
    this.lastTimeoutChangeHeight = this.context.state.delivered.height;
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
    this.timeout = Nanos.of(maxTime(this.timeout / 2n, params.viewTimeout));
  }

  /** Starts or stops the timer. Returns true if the view has timed out. */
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
    return state.now >= this.deadline;
  }

  /** Whether a due transaction, a state timer or an idle block is waiting for the leader. */
  get hasPendingWork(): boolean {
    return this.isIdleBlockDue || this.isTimerDue || this.hasProspect;
  }

  /** Like `hasPendingWork`, but keeps the timer's current state until the next scheduled check. */
  private get shouldTimerRun(): boolean {
    const { now } = this.context.state;
    const isCheckDue = now >= this.nextCheckAt || (this.deadline !== undefined && now >= this.deadline);
    return (
      this.isIdleBlockDue || this.isTimerDue || (isCheckDue ? this.hasProspect : this.deadline !== undefined)
    );
  }

  /** Uses peers' clocks: the local clock may be wrong, and lane heads stand still on an idle chain. */
  get isIdleBlockDue(): boolean {
    const { state, clocks } = this.context;
    const { f, n } = state.committee;
    if (clocks.ahead(f, state.now) !== undefined) return false;
    const reference = n === 1 ? state.now : clocks.reference(f, state.now);
    return reference !== undefined && reference - state.delivered.horizon >= state.params.idleInterval;
  }

  /** The local clock is not trusted while S-7 has paused the lane. */
  get isTimerDue(): boolean {
    const { state, clocks } = this.context;
    const due = state.timerDueAt(state.executedHeight);
    return due !== undefined && due <= state.now && clocks.ahead(state.committee.f, state.now) === undefined;
  }

  /** Whether this replica could itself propose a useful cut on the last delivered height. */
  private get hasProspect(): boolean {
    const { state } = this.context;
    // V-3: a cut that this replica voted for in this view is useful.
    if (this.instances.find(state.delivered.height + 1)?.preparedIn === state.view) return true;
    const known = this.prospect;
    if (known !== undefined && this.isCacheValid(known.until, known.versions)) return known.isUseful;
    const { height, digest } = state.delivered;
    const prospect = this.computeProspect(Height.of(height + 1), digest);
    if (this.isCheckExpensive) this.nextCheckAt = state.now + state.params.viewTimeout / CHECKS_PER_TIMEOUT;
    this.prospect = { ...prospect, versions: this.versions };
    return prospect.isUseful;
  }

  /** The cost of computing a prospect grows with the number of unsettled batches. */
  private get isCheckExpensive(): boolean {
    const { state, lanes } = this.context;
    let batches = 0;
    for (const key of state.roster) {
      const lane = lanes.get(key);
      if (lane !== undefined) batches += lane.newestSeq - lane.settled.seq;
    }
    return batches > CHEAP_BATCHES * state.roster.length;
  }

  private get versions(): Versions {
    const { state, lanes } = this.context;
    return {
      epoch: state.committee.epoch,
      onDelivered: state.delivered.height,
      bodies: state.table.bodyVersion,
      executed: state.executedHeight,
      final: state.finalHeight,
      lanes: lanes.version,
    };
  }

  private isCacheValid(until: ValidUntil, cached: Versions): boolean {
    const { state, lanes } = this.context;
    if (state.committee.epoch !== cached.epoch || state.delivered.height !== cached.onDelivered) return false;
    if (until === "delivery") return true;
    if (typeof until === "object") return until.some(isBodyMissing);
    const sameBodies = state.table.bodyVersion === cached.bodies;
    const sameStates = state.executedHeight === cached.executed && state.finalHeight === cached.final;
    return sameStates && (until === "states" || (sameBodies && lanes.version === cached.lanes));
  }

  private computeProspect(height: Height, digest: Digest): Prospect {
    const { state } = this.context;
    const candidate = this.open.candidate(height, digest);
    if (candidate === undefined) return NO_PROSPECT;
    // f + 1 lanes have sighted a transaction whose body is missing. Assume that it is due.
    if (!("cut" in candidate))
      return candidate.length > 0 ? { isUseful: true, until: candidate } : NO_PROSPECT;
    const { point, tipsAdvance } = candidate;
    this.open.discard(point);
    if (isPermanentlyUseful(state, point, tipsAdvance)) return { isUseful: true, until: "delivery" };
    return isUseful(state, point, tipsAdvance) ? { isUseful: true, until: "states" } : NO_PROSPECT;
  }
}
