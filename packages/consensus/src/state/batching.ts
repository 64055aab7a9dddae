import type { Nanos } from "@touchmark/core";
import type { Params } from "../protocol/params.ts";
import { maxTime, minTime } from "../protocol/time.ts";

interface Progress {
  readonly params: Params;
  readonly finalHeight: number;
  readonly highestFinalHeight: number;
}

/**
 * P-10: a block and a lane batch each have a fixed cost in signatures, packets and disk writes. While a block is
 * in flight, the next batch waits for its execution and the next proposal for its finality. A slow host
 * therefore makes fewer and larger blocks. Neither waits longer than `batchingDelay`, so slow links still
 * carry several heights at once.
 */
export class Batching {
  private readonly state: Progress;
  private preparedHeight = 0;
  private finalAt = 0n;

  constructor(state: Progress) {
    this.state = state;
  }

  onPrepare(height: number): void {
    this.preparedHeight = height;
  }

  onFinal(now: Nanos): void {
    this.finalAt = now;
  }

  /**
   * The earliest time for the batch after one sent at `last`. If no block covers that one yet (`isUncovered`),
   * a proposal probably follows the latest final block, and gets one batch interval to arrive.
   */
  batchAt(last: bigint, isUncovered: boolean): bigint {
    const { finalHeight, params } = this.state;
    const held = last + maxTime(params.batchingDelay, params.batchInterval);
    if (this.preparedHeight > finalHeight) return held;
    const at = (isUncovered ? maxTime(last, this.finalAt) : last) + params.batchInterval;
    return minTime(at, held);
  }

  /** The earliest time for a proposal at this height, after one made at `last`. */
  proposalAt(last: bigint, height: number): bigint {
    const { highestFinalHeight, params } = this.state;
    return height > highestFinalHeight + 1 ? last + params.batchingDelay : last;
  }
}
