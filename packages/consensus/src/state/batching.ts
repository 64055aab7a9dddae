import type { Nanos } from "@touchmark/core";
import type { Params } from "../protocol/params.ts";
import { maxTime, minTime } from "../protocol/time.ts";
import type { LagMonitor } from "./lag-monitor.ts";

interface Progress {
  readonly params: Params;
  readonly lag: LagMonitor;
  readonly now: Nanos;
  readonly finalHeight: number;
  readonly highestFinalHeight: number;
}

/** On an overloaded host, a batch or a proposal waits for at most this many block times. */
const DELAY_BLOCKS = 2n;
/** While no block is in flight, an overloaded host sends at most this many batches per block time. */
const BATCHES_PER_BLOCK_TIME = 4n;

/**
 * P-10: a block and a lane batch each have a fixed cost in signatures, packets and disk writes. While a block is
 * in flight, the next batch waits for its execution and the next proposal for its finality. A slow host
 * therefore makes fewer and larger blocks. A host without lag waits at most `batchingDelay`, so slow links still
 * carry several heights at once.
 */
export class Batching {
  private readonly state: Progress;
  private preparedHeight = 0;
  private finalAt = 0n;
  /** Set only at finality, or a stalled block would keep postponing its own retransmission. */
  private overdueAt = 0n;
  /** P-9: a copy of the current value, so that the next wake does not move with every input. */
  private blockTime = 0n;

  constructor(state: Progress) {
    this.state = state;
  }

  onPrepare(height: number): void {
    const { lag, now } = this.state;
    this.preparedHeight = height;
    lag.onBlockStarted(now);
    this.refresh();
  }

  onFinal(): void {
    const { lag, now, finalHeight } = this.state;
    this.finalAt = now;
    lag.onBlockFinal(now);
    if (this.preparedHeight > finalHeight) lag.onBlockStarted(now);
    this.refresh();
    this.overdueAt = now + this.delay;
  }

  refresh(): void {
    this.blockTime = this.state.lag.blockTime(this.state.now);
  }

  /** How much longer than `batchingDelay` an overloaded host waits. Offers and requests also wait this long. */
  get extension(): bigint {
    const { batchingDelay } = this.state.params;
    return batchingDelay === 0n ? 0n : maxTime(DELAY_BLOCKS * this.blockTime - batchingDelay, 0n);
  }

  /** P-6: whether a height became final so recently that the next one is not overdue. */
  get isProgressing(): boolean {
    return this.state.now < this.overdueAt;
  }

  private get delay(): bigint {
    return this.state.params.batchingDelay + this.extension;
  }

  /**
   * The earliest time for the batch after one sent at `last`. If no block covers that one yet (`isUncovered`),
   * a proposal probably follows the latest final block, and gets one batch interval to arrive.
   */
  batchAt(last: bigint, isUncovered: boolean): bigint {
    const { finalHeight, params } = this.state;
    const held = last + maxTime(this.delay, params.batchInterval);
    if (this.preparedHeight > finalHeight) return held;
    const interval = maxTime(params.batchInterval, this.blockTime / BATCHES_PER_BLOCK_TIME);
    const at = (isUncovered ? maxTime(last, this.finalAt) : last) + interval;
    return minTime(at, held);
  }

  /** The earliest time for a proposal at this height, after one made at `last`. */
  proposalAt(last: bigint, height: number): bigint {
    return height > this.state.highestFinalHeight + 1 ? last + this.delay : last;
  }
}
