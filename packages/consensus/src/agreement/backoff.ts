/**
 * P-16: the backoff of the view timeout and of the inclusion delay.
 *
 * A view fails either because its leader is faulty, or because the network is slower than these two delays
 * allow. Only the second cause needs longer delays. Longer delays have a cost: the next faulty leader pauses
 * the chain for longer. The delays therefore double after a failed view unless its leader was absent, and
 * halve again while views succeed.
 *
 * The delays never follow measured block times, because a leader controls those.
 */
import { Duration, MINUTE, type Nanos, type View } from "@touchmark/core";
import type { LaneSet } from "../lanes/lane-set.ts";
import type { ValidatorKey } from "../protocol/committee.ts";
import { compareTimes, maxTime, minTime } from "../protocol/time.ts";
import type { ReplicaState } from "../state/replica-state.ts";

/** A quiet chain needs hours for `backoffDecayHeights` heights, so the delays also halve after this time. */
const DECAY_INTERVAL = 2n * MINUTE;

interface BackoffContext {
  readonly state: ReplicaState;
  readonly lanes: LaneSet;
}

export class Backoff {
  private readonly context: BackoffContext;
  viewTimeout: Duration;
  inclusionDelay: Duration;
  /** The number of views that have failed since the last delivered block. */
  failedViews = 0;
  /** The delivered height and the time at which the delays last doubled or halved. */
  private changedAtHeight = 0;
  private changedAt: Nanos;

  constructor(context: BackoffContext) {
    const { params, now } = context.state;
    this.context = context;
    this.viewTimeout = params.viewTimeout;
    this.inclusionDelay = params.inclusionDelay;
    this.changedAt = now;
  }

  reset(): void {
    const { params } = this.context.state;
    this.viewTimeout = params.viewTimeout;
    this.inclusionDelay = params.inclusionDelay;
  }

  /**
   * Only the first failure is excused. A slow network can make a leader appear absent, and so can that
   * leader itself, but neither can then prevent the delays from growing until a block is delivered.
   */
  viewFailed(view: View): void {
    this.failedViews++;

    const isExcused = this.failedViews === 1 && this.wasLeaderAbsent(view);
    if (!isExcused) this.double();
  }

  onDelivered(): void {
    const { params, delivered } = this.context.state;
    this.failedViews = 0;

    if (delivered.height - this.changedAtHeight >= params.backoffDecayHeights) this.halve();
  }

  tick(): void {
    const { now, viewActive } = this.context.state;
    // The time that a view change takes does not show that shorter delays would suffice.
    if (viewActive && now - this.changedAt >= DECAY_INTERVAL) this.halve();
  }

  /** Whether the leader's lane lags behind the lanes of a quorum by more than half of the timeout. */
  private wasLeaderAbsent(view: View): boolean {
    const { state } = this.context;
    const { committee } = state;
    const leader = committee.keyOf(committee.leaderOf(view));

    // At least one correct lane has reached this head, so Byzantine lanes cannot move it forward.
    const heads = committee.keys.map((key) => this.headOf(key)).sort((a, b) => compareTimes(b, a));
    const quorumHead = heads[committee.quorum - 1] ?? 0n;

    // A leader that was cut off learns of the view change late. From its side, the other lanes lag.
    const lag = state.isSelf(leader) ? state.now - quorumHead : quorumHead - this.headOf(leader);
    return lag > this.viewTimeout / 2n;
  }

  private headOf(key: ValidatorKey): bigint {
    return this.context.lanes.get(key)?.newest.head ?? 0n;
  }

  private double(): void {
    const { params } = this.context.state;
    this.viewTimeout = Duration.of(minTime(2n * this.viewTimeout, params.viewTimeoutMax));
    this.inclusionDelay = Duration.of(minTime(2n * this.inclusionDelay, params.inclusionDelayMax));
    this.noteChange();
  }

  private halve(): void {
    const { params } = this.context.state;
    this.viewTimeout = Duration.of(maxTime(this.viewTimeout / 2n, params.viewTimeout));
    this.inclusionDelay = Duration.of(maxTime(this.inclusionDelay / 2n, params.inclusionDelay));
    this.noteChange();
  }

  private noteChange(): void {
    const { delivered, now } = this.context.state;
    this.changedAtHeight = delivered.height;
    this.changedAt = now;
  }
}
