import { Duration, MILLISECOND, type Nanos, SECOND } from "@touchmark/core";
import { maxTime, minTime } from "../protocol/time.ts";

/** Caps the measured lag, so that a suspended process is not mistaken for an overloaded one. */
const LAG_MAX = 250n * MILLISECOND;
/** The cap on a host that stalls repeatedly. */
const STALL_MAX = SECOND;
/** Without further stalls, the cap halves once in this time. */
const STALL_HALF_LIFE = 8n * SECOND;
/** A block needs a batch, a proposal and two votes, and each can wait for a stall. */
const STALLS_PER_BLOCK = 4n;
/** Timeouts grow by four times the lag: a request and its response are each delayed at both ends. */
const GRACE_FACTOR = 4n;
/** A leader can make blocks slow at no cost, so the block time counts only up to this multiple of the lag. */
const BLOCK_TIME_LAGS_MAX = 8n;
/** A transaction waits for the block in flight, and then for its own. */
const GRACE_BLOCKS = 2n;
/** The most that an overloaded host adds to a timeout. */
export const GRACE_MAX = GRACE_BLOCKS * BLOCK_TIME_LAGS_MAX * STALL_MAX;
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

/** Tracks the wakes that are more than `LAG_MAX` late. Each can double the level, so one stall changes nothing. */
class Stalls {
  private level = 0n;
  private since = 0n;

  record(now: Nanos, delay: bigint): void {
    if (delay <= LAG_MAX) return;
    const before = this.levelAt(now - delay);
    const level = minTime(maxTime(2n * before, LAG_MAX), minTime(delay, STALL_MAX));
    if (level < before) return;
    this.level = level;
    this.since = now;
  }

  /** Zero unless the host stalls repeatedly. */
  at(now: Nanos): bigint {
    const level = this.levelAt(now);
    return level > LAG_MAX ? level : 0n;
  }

  private levelAt(time: bigint): bigint {
    return this.level >> (maxTime(time - this.since, 0n) / STALL_HALF_LIFE);
  }
}

/**
 * P-9: measures how overloaded this replica's host is. Under lag, messages wait in local queues and an honest
 * leader appears slow. The replica then extends its timeouts, and makes fewer and larger blocks (P-10).
 */
export class LagMonitor {
  private readonly wakes = new RecentMax();
  private readonly stalls = new Stalls();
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
    this.stalls.record(now, now - scheduledAt);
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
    // Between blocks there may be no measurement, and a host that stalls must still send few batches (P-10).
    return minTime(
      maxTime(slowest, STALLS_PER_BLOCK * this.stalls.at(now)),
      BLOCK_TIME_LAGS_MAX * this.at(now),
    );
  }

  /**
   * The time to add to the view timeout and the inclusion delay, so that local lag is not blamed on peers.
   */
  grace(now: Nanos): bigint {
    return maxTime(GRACE_FACTOR * this.at(now), GRACE_BLOCKS * this.blockTime(now));
  }

  /** S-7, P-6: the grace of a host that stalls repeatedly, and zero on any other host. */
  stallGrace(now: Nanos): bigint {
    return this.stalls.at(now) > 0n ? this.grace(now) : 0n;
  }

  at(now: Nanos): Duration {
    const waited = this.inFlight === undefined ? 0n : now - this.inFlight.since;
    const worst = [this.wakes.at(now), this.loopbacks.at(now), waited].reduce(maxTime);
    return Duration.of(maxTime(minTime(worst, LAG_MAX), this.stalls.at(now)));
  }
}
