import { type Nanos, SECOND } from "@touchmark/core";
import type { Committee, ValidatorIndex } from "../protocol/committee.ts";
import { minTime } from "../protocol/time.ts";

/** After a smaller block, lanes often have nothing to send. Storing a larger one should overlap with the next. */
const TRANSACTIONS = { min: 2, max: 16 } as const;
/** The least span, in batch intervals. All validators see the same span, so they decide alike. */
const SPAN_INTERVALS_MIN = 2n;
/** If a span is more than this many block times, the validators were mostly idle. */
const SPAN_BLOCKS_MAX = 2n;
/** A validator is near if its disk write and its link take less than this fraction of the block time. */
const NEAR_DIVISOR = 5n;
/** Most batches wait in queues on a busy host, so one fast batch counts for this long. */
const NEAR_TTL = 10n * SECOND;

export interface BlockSize {
  readonly transactions: number;
  /** How far the block advances the horizon. */
  readonly span: bigint;
}

interface Timing {
  readonly now: Nanos;
  readonly blockTime: bigint;
  readonly batchInterval: bigint;
}

/**
 * P-14: decides whether a lane batch follows finality instead of the FINAL vote. It then holds newer sightings,
 * but needs its own disk write and message delay. That pays only if computing takes most of the block time.
 */
export class LateBatches {
  private readonly nearUntil = new Map<ValidatorIndex, bigint>();

  onBatch(owner: ValidatorIndex, head: Nanos, { now, blockTime, batchInterval }: Timing): void {
    const isNear = head <= now && now - head < minTime(blockTime / NEAR_DIVISOR, batchInterval);
    if (isNear) this.nearUntil.set(owner, now + NEAR_TTL);
  }

  /** Returns whether the batch after this block is late. */
  decide(
    { transactions, span }: BlockSize,
    { quorum }: Committee,
    leader: ValidatorIndex,
    timing: Timing,
  ): boolean {
    const { now, blockTime, batchInterval } = timing;
    for (const [owner, until] of this.nearUntil) if (until <= now) this.nearUntil.delete(owner);
    const isBusy = span >= SPAN_INTERVALS_MIN * batchInterval && span <= SPAN_BLOCKS_MAX * blockTime;
    const isSmall = transactions >= TRANSACTIONS.min && transactions <= TRANSACTIONS.max;
    return isBusy && isSmall && this.nearUntil.size >= quorum && this.nearUntil.has(leader);
  }
}
