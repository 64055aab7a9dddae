import { MILLISECOND, type Nanos } from "@touchmark/core";
import type { Params } from "../protocol/params.ts";
import { maxTime, minTime } from "../protocol/time.ts";

/** Load is counted in periods of this length. */
const PERIOD = 250n * MILLISECOND;
/** Up to this many transactions per period (200 per second), nothing is delayed. */
const IDLE_COUNT_MAX = 50;
/** At this many transactions per period (1,500 per second), the delay reaches `batchingDelayMax`. */
const FULL_COUNT = 375;
/** A lane sends two batches per block, so that a proposal finds a recent one. */
const LANE_DIVISOR = 2n;
/** A bundle waits least, because its delay also shifts the other validators' timestamps (O-1). */
const BUNDLE_DIVISOR = 16n;

/**
 * P-10: adaptive batching. A block, a lane batch and a bundle each have a fixed cost in signatures, packets
 * and disk writes. Under load, one delay lengthens all three intervals, so that more transactions share that
 * cost. Each interval is measured from the previous send, so nothing waits after a quiet period.
 */
export class Batching {
  private readonly delayMax: bigint;
  /** The end of the current period. */
  private endsAt = 0n;
  private current = 0;
  private previous = 0;

  constructor({ batchingDelayMax }: Pick<Params, "batchingDelayMax">) {
    this.delayMax = batchingDelayMax;
  }

  /** Counts transactions that arrived now. */
  record(count: number, now: Nanos): void {
    this.advance(now);
    this.current += count;
  }

  /** The minimum time between two proposals. `lagDelay` is the delay that an overloaded host needs (P-9). */
  blockDelay(now: Nanos, lagDelay = 0n): bigint {
    this.advance(now);
    const excess = Math.max(this.current, this.previous) - IDLE_COUNT_MAX;
    const loadDelay =
      excess <= 0 ? 0n : (this.delayMax * BigInt(excess)) / BigInt(FULL_COUNT - IDLE_COUNT_MAX);
    return minTime(maxTime(loadDelay, lagDelay), this.delayMax);
  }

  /** The time added to the interval between lane batches (S-4). */
  laneDelay(now: Nanos, lagDelay: bigint): bigint {
    return this.blockDelay(now, lagDelay) / LANE_DIVISOR;
  }

  /** The minimum time between two bundles (S-2 (c)). */
  bundleDelay(now: Nanos): bigint {
    return this.blockDelay(now) / BUNDLE_DIVISOR;
  }

  private advance(now: Nanos): void {
    if (now < this.endsAt) return;
    const isNext = now < this.endsAt + PERIOD;
    this.previous = isNext ? this.current : 0;
    this.current = 0;
    this.endsAt = (isNext ? this.endsAt : now) + PERIOD;
  }
}
