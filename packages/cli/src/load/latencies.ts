/** Each bucket is 1% wider than the last, which keeps memory bounded on long runs. */
const LOG_BUCKET_RATIO = Math.log(1.01);
const MIN_MS = 0.1;
/** Upper bounds of the printed histogram's bars, in milliseconds. */
const BARS = [5, 10, 20, 50, 100, 200, 500, 1_000, 2_000, 5_000, Number.POSITIVE_INFINITY];
const BAR_WIDTH = 40;

/** A latency histogram. It also counts exactly how many samples exceeded each given limit. */
export class Latencies {
  private readonly counts: number[] = [];
  private readonly overLimit = new Map<number, number>();
  private longest = 0;
  count = 0;

  constructor(limits: readonly number[] = []) {
    for (const limit of limits) this.overLimit.set(limit, 0);
  }

  /** The fraction of samples above one of the constructor's limits. */
  fractionAbove(limit: number): number {
    return (this.overLimit.get(limit) ?? 0) / Math.max(1, this.count);
  }

  add(ms: number): void {
    for (const [limit, count] of this.overLimit) {
      if (ms > limit) this.overLimit.set(limit, count + 1);
    }

    const bucket = Math.max(0, Math.ceil(Math.log(ms / MIN_MS) / LOG_BUCKET_RATIO));
    this.counts[bucket] = (this.counts[bucket] ?? 0) + 1;
    this.count++;
    this.longest = Math.max(this.longest, ms);
  }

  /** The latency in milliseconds at a quantile from 0 to 1, or 0 without samples. */
  quantile(fraction: number): number {
    let remaining = fraction * this.count;
    for (const [bucket, count] of this.counts.entries()) {
      remaining -= count ?? 0;
      if ((count ?? 0) > 0 && remaining <= 0) return this.upperBoundMs(bucket);
    }
    return this.longest;
  }

  private upperBoundMs(bucket: number): number {
    return Math.min(this.longest, MIN_MS * Math.exp(bucket * LOG_BUCKET_RATIO));
  }

  /** The non-empty buckets, each with its upper bound. */
  get buckets(): readonly { readonly ms: number; readonly count: number }[] {
    return this.counts.flatMap((count, bucket) =>
      count > 0 ? [{ ms: Number(this.upperBoundMs(bucket).toFixed(1)), count }] : [],
    );
  }

  /** Renders one bar per non-empty range. */
  render(): readonly string[] {
    const ranges = BARS.map((max, at) => ({ min: BARS[at - 1] ?? 0, max, count: 0 }));
    for (const { ms, count } of this.buckets) {
      const range = ranges.find(({ max }) => ms <= max);
      if (range !== undefined) range.count += count;
    }
    const highest = Math.max(...ranges.map((it) => it.count));
    return ranges
      .filter((it) => it.count > 0)
      .map(({ min, max, count }) => {
        const name = max === Number.POSITIVE_INFINITY ? `> ${min}` : `<= ${max}`;
        const bar = "█".repeat(Math.max(1, Math.round((BAR_WIDTH * count) / highest)));
        return `${name.padStart(10)} ms  ${bar} ${count}`;
      });
  }
}
