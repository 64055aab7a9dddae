/** Recent throughput and latency, in memory. It runs on the API thread, so consensus never waits for it. */
import type { ActivityInterval, ActivityPeriod, ActivityResponse } from "@touchmark/api";
import { Duration, MILLISECOND, Nanos } from "@touchmark/core";
import type { BlockRecord } from "@touchmark/node/execution/tables";

interface Totals {
  blocks: number;
  transactions: number;
  latencySumMs: number;
  latencyMaxMs: number;
}

const NO_ACTIVITY: Readonly<Totals> = { blocks: 0, transactions: 0, latencySumMs: 0, latencyMaxMs: 0 };

function durationOf(ms: number): Duration {
  return Duration.of(BigInt(Math.round(ms)) * MILLISECOND);
}

/** The totals of the latest `length` intervals. Interval `n` starts `n × stepMs` after 1970. */
class Series {
  private readonly stepMs: number;
  private readonly length: number;
  private readonly totals = new Map<number, Totals>();

  constructor(stepMs: number, length: number) {
    this.stepMs = stepMs;
    this.length = length;
  }

  add(atMs: number, block: Readonly<Totals>): void {
    const interval = Math.floor(atMs / this.stepMs);
    const totals = this.totals.get(interval) ?? { ...NO_ACTIVITY };
    totals.blocks += block.blocks;
    totals.transactions += block.transactions;
    totals.latencySumMs += block.latencySumMs;
    totals.latencyMaxMs = Math.max(totals.latencyMaxMs, block.latencyMaxMs);
    if (this.totals.has(interval)) return;
    this.totals.set(interval, totals);
    for (const old of this.totals.keys()) if (old <= interval - this.length) this.totals.delete(old);
  }

  report(sinceMs: number, nowMs: number): ActivityResponse {
    const last = Math.floor(nowMs / this.stepMs);
    const first = Math.max(Math.floor(sinceMs / this.stepMs), last - this.length + 1);
    const items = Array.from({ length: Math.max(0, last - first + 1) }, (_, at) =>
      this.intervalOf(first + at),
    );
    return { step: durationOf(this.stepMs), items };
  }

  private intervalOf(interval: number): ActivityInterval {
    const { blocks, transactions, latencySumMs, latencyMaxMs } = this.totals.get(interval) ?? NO_ACTIVITY;
    const latency =
      transactions === 0
        ? undefined
        : { mean: durationOf(latencySumMs / transactions), max: durationOf(latencyMaxMs) };
    return { start: Nanos.of(BigInt(interval * this.stepMs) * MILLISECOND), blocks, transactions, latency };
  }
}

export class ActivityLog {
  private readonly nowMs: () => number;
  private readonly sinceMs: number;
  private readonly series: Readonly<Record<ActivityPeriod, Series>> = {
    "5m": new Series(5_000, 60),
    "1h": new Series(60_000, 60),
    "24h": new Series(1_200_000, 72),
  };

  constructor(nowMs: () => number) {
    this.nowMs = nowMs;
    this.sinceMs = nowMs();
  }

  /** Records a block at the moment that it becomes final on this node. */
  add({ horizon, transactions }: Pick<BlockRecord, "horizon" | "transactions">): void {
    const horizonMs = Number(horizon / MILLISECOND);
    // The latency of a block from before the start would be this node's downtime.
    if (horizonMs < this.sinceMs) return;
    const nowMs = this.nowMs();
    const totals = { ...NO_ACTIVITY, blocks: 1, transactions: transactions.length };
    for (const { time } of transactions) {
      // This host's clock can be behind the consensus time.
      const latencyMs = Math.max(0, nowMs - Number(time / MILLISECOND));
      totals.latencySumMs += latencyMs;
      totals.latencyMaxMs = Math.max(totals.latencyMaxMs, latencyMs);
    }
    for (const series of Object.values(this.series)) series.add(Math.min(horizonMs, nowMs), totals);
  }

  report(period: ActivityPeriod): ActivityResponse {
    return this.series[period].report(this.sinceMs, this.nowMs());
  }
}
