import type { Nanos, View } from "@touchmark/core";
import type { Committee, ValidatorKey } from "../protocol/committee.ts";
import type { Params } from "../protocol/params.ts";
import { maxTime, minTime } from "../protocol/time.ts";
import type { LagMonitor } from "./lag-monitor.ts";
import { type BlockSize, LateBatches } from "./late-batches.ts";

interface Progress {
  readonly params: Params;
  readonly lag: LagMonitor;
  readonly committee: Committee;
  readonly view: View;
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
  private readonly lateBatches = new LateBatches();
  /** P-14: whether the next batch follows finality instead of the FINAL vote. */
  isLate = false;
  /** When the latest block with late batches got its finality certificate. */
  private certifiedAt = 0n;

  constructor(state: Progress) {
    this.state = state;
  }

  onPrepare(height: number, size: BlockSize): void {
    const { lag, now, params, committee, view } = this.state;
    this.preparedHeight = height;
    lag.onBlockStarted(now);
    this.refresh();
    if (params.batchingDelay > 0n) {
      this.isLate = this.lateBatches.decide(size, committee, committee.leaderOf(view), this.timing);
    }
  }

  onBatchHeld(lane: ValidatorKey, head: Nanos): void {
    const owner = this.state.committee.indexOf(lane);
    if (owner !== undefined) this.lateBatches.onBatch(owner, head, this.timing);
  }

  private get timing() {
    const { now, params } = this.state;
    return { now, blockTime: this.blockTime, batchInterval: params.batchInterval };
  }

  onCertified(): void {
    if (this.isLate) this.certifiedAt = this.state.now;
  }

  onFinal(): void {
    const { lag, now, finalHeight } = this.state;
    this.finalAt = now;
    // A replica that is catching up would otherwise send a batch for every height.
    if (finalHeight > this.preparedHeight) this.isLate = false;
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
    const { finalHeight, now, params } = this.state;
    if (this.isLate && now === this.finalAt && last < now) return now;
    const held = last + maxTime(this.delay, params.batchInterval);
    if (this.preparedHeight > finalHeight) return held;
    // P-14: the proposal that covers a late batch first waits for the other lanes.
    const awaitsProposal = this.isLate && isUncovered && last <= this.finalAt;
    const pause = awaitsProposal ? this.blockTime : this.blockTime / BATCHES_PER_BLOCK_TIME;
    const interval = maxTime(params.batchInterval, pause);
    const at = (isUncovered ? maxTime(last, this.finalAt) : last) + interval;
    return minTime(at, held);
  }

  /** The earliest time for a proposal at this height, after one made at `last`. */
  proposalAt(last: bigint, height: number, headOf: (lane: ValidatorKey) => bigint): bigint {
    const { committee, highestFinalHeight } = this.state;
    if (height > highestFinalHeight + 1) return last + this.delay;
    if (!this.isLate) return last;
    // P-14: a batch from the first half of the previous block's time followed the block before that one.
    const halfway = (last + this.certifiedAt) / 2n;
    const recent = committee.keys.filter((key) => headOf(key) > halfway);
    if (recent.length >= committee.quorum) return last;
    return minTime(this.certifiedAt + this.blockTime, last + this.delay);
  }
}
