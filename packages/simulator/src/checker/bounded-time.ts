import type { OrderedTransaction } from "@touchmark/consensus";
import { bytesToKey, MICROSECOND } from "@touchmark/core";
import type { DeliveredBlock } from "./deliveries.ts";
import { latest, nameOfTransaction } from "./helpers.ts";
import { atEnd, type Property } from "./property.ts";
import type { RunLog } from "./run-log.ts";
import { boundsOf } from "./timestamps.ts";
import type { ValidatorSet } from "./validator-sets.ts";

/** A head can exceed the clock by 1 ns for each timestamp assigned in the same nanosecond (S-1). */
const HEAD_SLACK = MICROSECOND;

/**
 * O-4: block and transaction times are monotonic and bounded by correct clocks.
 * - Horizons never decrease, and increase whenever a block orders a transaction. A block's horizon equals its
 *   cut's.
 * - `timersUntil` is the later of the horizon and the last transaction's time.
 * - Transaction times strictly increase along the chain and exceed the parent's horizon and `timersUntil`.
 * - A transaction's time lies within `TimestampBounds`, unless it had to be raised to keep times increasing.
 * - A horizon is never ahead of simulated time by more than the largest clock error.
 */
export function boundedTime(log: RunLog): Property {
  return atEnd("bounded-time", () => {
    const check = new TimeCheck(log);
    for (const delivered of log.deliveries.chain) {
      const set = log.sets.of(delivered.block.epoch);
      if (set !== undefined) check.checkBlock(delivered, set);
    }
    return check.violations;
  });
}

class TimeCheck {
  readonly violations: string[] = [];
  private readonly log: RunLog;
  private horizon: bigint;
  private timersUntil: bigint;
  private lastTime: bigint;

  constructor(log: RunLog) {
    this.log = log;
    this.horizon = log.setup.genesis.time;
    this.timersUntil = this.horizon;
    this.lastTime = 0n;
  }

  checkBlock({ block, at }: DeliveredBlock, set: ValidatorSet): void {
    const { height, horizon, cut, timersUntil, transactions } = block;
    if (horizon !== cut.horizon) {
      this.report(height, `horizon ${horizon} differs from the cut's horizon ${cut.horizon}`);
    }
    if (horizon < this.horizon) this.report(height, `horizon ${horizon} is before ${this.horizon}`);
    // C-2: a block that cannot advance the horizon must be empty.
    if (horizon === this.horizon && transactions.length > 0) {
      this.report(height, `transactions are ordered at the parent's horizon ${horizon}`);
    }
    if (horizon > at + this.log.setup.clockErrorMax + HEAD_SLACK) {
      this.report(height, `horizon ${horizon} is ahead of every correct clock at time ${at}`);
    }

    for (const transaction of transactions) this.checkTime(set, height, transaction);
    const expected = latest(horizon, transactions.at(-1)?.time ?? 0n);
    if (timersUntil !== expected) this.report(height, `timersUntil is ${timersUntil}, not ${expected}`);

    this.horizon = horizon;
    this.timersUntil = timersUntil;
  }

  private checkTime(set: ValidatorSet, height: number, transaction: OrderedTransaction): void {
    const reason = this.timeViolation(set, transaction);
    this.lastTime = transaction.time;
    if (reason === undefined) return;
    this.report(height, `the time ${transaction.time} of ${nameOfTransaction(transaction.txid)} ${reason}`);
  }

  private timeViolation(set: ValidatorSet, { txid, time }: OrderedTransaction): string | undefined {
    const lowerBound = latest(this.horizon, this.timersUntil, this.lastTime);
    if (time <= lowerBound) return `is not after ${lowerBound}`;
    if (set.byzantine > set.f) return undefined;
    const { early, late } = boundsOf(set, this.log.timestamps, bytesToKey(txid));
    // A sole validator can order a batch and crash before sending it, so the checker never sees that batch.
    if (early === undefined) return set.n > 1 ? "is based on too few correct timestamps" : undefined;
    if (time < early) {
      return `is too early: at most f validators can have received it before ${early}, and they could all be lying`;
    }
    if (late === undefined || time <= late || time === lowerBound + 1n) return undefined;
    return `is too late: 2f + 1 correct validators had received it by ${late}`;
  }

  private report(height: number, detail: string): void {
    this.violations.push(`height ${height}: ${detail}`);
  }
}
