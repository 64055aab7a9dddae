/**
 * A prom-client registry that applies the node's conventions. Label values must come from a small fixed set,
 * because a value that an attacker can choose would grow memory without bound.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { Counter, Gauge, Histogram, Registry } from "prom-client";

const SECONDS_BUCKETS = [
  0.0001, 0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10, 30,
];

export const METRICS_TYPE = "text/plain; version=0.0.4; charset=utf-8";

const SCRAPE_DELAY_MS = 50;

/** N-661: scrapes wait briefly and share one result, so their number does not decide the work of `render`. */
export function sharedScrapes(render: () => Promise<string>): () => Promise<string> {
  let next: Promise<string> | undefined;
  return () => {
    next ??= sleep(SCRAPE_DELAY_MS).then(() => {
      next = undefined;
      return render();
    });
    return next;
  };
}

export class Metrics {
  private readonly registry = new Registry();
  private readonly updates: (() => Promise<void> | void)[] = [];

  counter<Label extends string = never>(
    name: string,
    help: string,
    labels: readonly Label[] = [],
  ): Counter<Label> {
    return new Counter(this.configOf(name, help, labels));
  }

  gauge<Label extends string = never>(
    name: string,
    help: string,
    labels: readonly Label[] = [],
  ): Gauge<Label> {
    return new Gauge(this.configOf(name, help, labels));
  }

  /** A gauge whose value is read on each scrape. */
  sampledGauge(name: string, help: string, sample: () => number): void {
    const gauge: Gauge = new Gauge({ ...this.configOf(name, help, []), collect: () => gauge.set(sample()) });
  }

  /** A counter whose totals by kind are read on each scrape, so that counting costs only an addition. */
  sampledCounter(name: string, help: string, sample: () => Iterable<readonly [string, number]>): void {
    const counter: Counter<"kind"> = new Counter({
      ...this.configOf(name, help, ["kind"]),
      collect() {
        counter.reset();
        for (const [kind, total] of sample()) counter.inc({ kind }, total);
      },
    });
  }

  histogram<Label extends string = never>(
    name: string,
    help: string,
    labels: readonly Label[] = [],
  ): Histogram<Label> {
    return new Histogram({ ...this.configOf(name, help, labels), buckets: SECONDS_BUCKETS });
  }

  /** For gauges that come from one read. */
  beforeScrape(update: () => Promise<void> | void): void {
    this.updates.push(update);
  }

  async toText(): Promise<string> {
    for (const update of this.updates) await update();
    return await this.registry.metrics();
  }

  private configOf<Label extends string>(name: string, help: string, labelNames: readonly Label[]) {
    return { name: `touchmark_${name}`, help, labelNames, registers: [this.registry] };
  }
}
