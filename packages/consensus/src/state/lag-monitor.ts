import { Duration, MILLISECOND, type Nanos, SECOND } from "@touchmark/core";
import { maxTime, minTime } from "../protocol/time.ts";

/** Caps the measured lag, so that a suspended process is not mistaken for an overloaded one. */
const LAG_MAX = 250n * MILLISECOND;
/** Timeouts grow by four times the lag: a request and its response are each delayed at both ends. */
const GRACE_FACTOR = 4n;
/** A leader can make blocks slow at no cost, so the block time counts only up to this multiple of the lag. */
const BLOCK_TIME_LAGS_MAX = 8n;
/** A transaction waits for the block in flight, and then for its own. */
const GRACE_BLOCKS = 2n;
/** The most that an overloaded host adds to a timeout. */
export const GRACE_MAX = GRACE_BLOCKS * BLOCK_TIME_LAGS_MAX * LAG_MAX;
/** Large and small blocks often alternate under load, so the slowest of several counts. */
const RECENT_BLOCKS = 4;
/** A replica that is idle or catching up measures no blocks, so its old measurements must expire. */
const BLOCK_TIMES_TTL = 10n * SECOND;

/** The maximum delay in the current and the previous second. */
class RecentMax {
  private second = 0n;
  private current = 0n;
  private previous = 0n;

  record(now: Nanos, delay: bigint): void {
    const second = now / SECOND;
    if (second !== this.second) {
      this.previous = second === this.second + 1n ? this.current : 0n;
      this.current = 0n;
      this.second = second;
    }
    if (delay > this.current) this.current = minTime(delay, LAG_MAX);
  }

  at(now: Nanos): bigint {
    const elapsed = now / SECOND - this.second;
    if (elapsed > 1n) return 0n;
    return elapsed === 0n && this.previous > this.current ? this.previous : this.current;
  }
}

/**
 * P-9: measures how overloaded this replica's host is. Under lag, messages wait in local queues and an honest
 * leader appears slow. The replica then extends its timeouts, and makes fewer and larger blocks (P-10).
 */
export class LagMonitor {
  private readonly wakes = new RecentMax();
  /** The time the replica's own batches take to loop back through the WAL and the event loop. */
  private readonly loopbacks = new RecentMax();
  /** The oldest own batch that has not looped back yet. */
  private inFlight: { readonly seq: number; readonly since: Nanos } | undefined;
  /** When the replica started to wait for the next final block. Undefined if no block is in flight. */
  private blockSince: Nanos | undefined;
  private blockTimes: readonly bigint[] = [];
  private measuredAt = 0n;

  onWake(now: Nanos, scheduledAt: Nanos): void {
    this.wakes.record(now, now - scheduledAt);
  }

  onBatchSent(seq: number, now: Nanos): void {
    this.inFlight ??= { seq, since: now };
  }

  onBatchReturned(seq: number, now: Nanos): void {
    if (this.inFlight === undefined || seq < this.inFlight.seq) return;
    this.loopbacks.record(now, now - this.inFlight.since);
    this.inFlight = undefined;
  }

  onBlockStarted(now: Nanos): void {
    this.blockSince ??= now;
  }

  onBlockFinal(now: Nanos): void {
    if (this.blockSince === undefined) return;
    this.blockTimes = [...this.recentBlockTimes(now), now - this.blockSince].slice(-RECENT_BLOCKS);
    this.measuredAt = now;
    this.blockSince = undefined;
  }

  private recentBlockTimes(now: Nanos): readonly bigint[] {
    return now - this.measuredAt > BLOCK_TIMES_TTL ? [] : this.blockTimes;
  }

  /** The time of the slowest recent block, including the one in flight, as far as local lag explains it. */
  blockTime(now: Nanos): bigint {
    const slowest = this.recentBlockTimes(now).reduce(maxTime, now - (this.blockSince ?? now));
    return minTime(slowest, BLOCK_TIME_LAGS_MAX * this.at(now));
  }

  /**
   * The time to add to the view timeout and the inclusion delay, so that local lag is not blamed on peers.
   */
  grace(now: Nanos): bigint {
    return maxTime(GRACE_FACTOR * this.at(now), GRACE_BLOCKS * this.blockTime(now));
  }

  at(now: Nanos): Duration {
    const waited = this.inFlight === undefined ? 0n : now - this.inFlight.since;
    const worst = [this.wakes.at(now), this.loopbacks.at(now), waited].reduce(maxTime);
    return Duration.of(minTime(worst, LAG_MAX));
  }
}
