/** Enough for a small network, and few enough that a short test completes most of its orders. */
const INITIAL_CONCURRENCY = 32;

/**
 * Limits the requests in flight to the most transactions that became final within `stepMs`. By Little's law, a
 * saturated network then takes about that long for each. Each request in flight is an open order, so without the
 * limit an overloaded network would receive new orders instead of the later steps.
 */
export class ConcurrencyLimit {
  private readonly max: number;
  private readonly stepMs: number;
  private highestCount: number;
  private interval = { index: 0, count: 0 };

  constructor(max: number, stepMs: number, processes: number) {
    this.max = max;
    this.stepMs = stepMs;
    this.highestCount = Math.ceil(INITIAL_CONCURRENCY / processes);
  }

  get value(): number {
    return Math.min(this.max, this.highestCount);
  }

  recordFinal(atMs: number): void {
    const index = Math.floor(atMs / this.stepMs);
    if (index !== this.interval.index) this.interval = { index, count: 0 };
    this.highestCount = Math.max(this.highestCount, ++this.interval.count);
  }
}
