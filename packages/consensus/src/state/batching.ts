import { type Nanos, SECOND } from "@touchmark/core";
import type { Params } from "../protocol/params.ts";
import { maxTime, minTime } from "../protocol/time.ts";

const PERIODS_PER_SECOND = 4;
/** Load is counted in periods of this length. */
const PERIOD = SECOND / BigInt(PERIODS_PER_SECOND);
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
  private readonly params: Params;
  /** The end of the current period. */
  private endsAt = 0n;
  private current = 0;
  private previous = 0;

  constructor(params: Params) {
    this.params = params;
  }

  /** Counts transactions that arrived now. */
  record(count: number, now: Nanos): void {
    this.advance(now);
    this.current += count;
  }

  /** The minimum time between two proposals. `lagDelay` is the delay that an overloaded host needs (P-9). */
  blockDelay(now: Nanos, lagDelay = 0n): bigint {
    this.advance(now);
    const { batchingDelayMax, batchingRateMin, batchingRateMax } = this.params;
    const excess = PERIODS_PER_SECOND * Math.max(this.current, this.previous) - batchingRateMin;
    const loadDelay =
      excess <= 0 ? 0n : (batchingDelayMax * BigInt(excess)) / BigInt(batchingRateMax - batchingRateMin);
    return maxTime(minTime(loadDelay, batchingDelayMax), lagDelay);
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
