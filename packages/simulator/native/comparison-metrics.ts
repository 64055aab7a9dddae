/** The figures of `sim compare`. Transactions of one run depend on each other, so each seed is one sample. */
import { type Estimate, estimateMean, estimateProportion, estimateQuantile, mean } from "@touchmark/report";
import type { Leader, Measurement } from "../src/index.ts";

export interface Case {
  readonly network: string;
  readonly leader: Leader;
  readonly validators: number;
}

export interface Run extends Measurement {
  readonly seed: number;
  /** Undefined if the leader is Byzantine. */
  readonly recoveryMs: number | undefined;
}

export interface Metric {
  /** Names the CSV column and the SVG files. */
  readonly name: string;
  readonly label: string;
  readonly description: string;
  /** Undefined if the runs did not measure it. */
  estimate(runs: readonly Run[]): Estimate | undefined;
}

/** The results of one protocol in one case. */
export interface Point extends Case {
  readonly protocol: string;
  readonly runs: readonly Run[];
  readonly estimates: ReadonlyMap<Metric, Estimate | undefined>;
}

const PERCENT = 100;
/** With fewer pairs above a percentile, its interval would be much too narrow. */
const TAIL_PAIRS_MIN = 3;

/** The pairs of all seeds together that a percentile needs for an interval. */
export function pairsForInterval(percentile: number): number {
  return Math.ceil((TAIL_PAIRS_MIN * PERCENT) / (PERCENT - percentile));
}

/** The interval is cut at 0. */
function meanOf(valueIn: (run: Run) => number | undefined): Metric["estimate"] {
  return (runs) => {
    const samples = runs.flatMap((it) => valueIn(it) ?? []);
    if (samples.length === 0) return undefined;
    const { value, interval } = estimateMean(samples);
    if (interval === undefined || !Number.isFinite(value)) return { value, interval: undefined };
    return { value, interval: [Math.max(0, interval[0]), interval[1]] };
  };
}

/** The interval is cut at 0 and 100. */
function percentOfPairs(countIn: (run: Run) => number): Metric["estimate"] {
  const percent = (share: number) => PERCENT * Math.min(Math.max(share, 0), 1);
  return (runs) => {
    const { value, interval } = estimateProportion(
      runs.map((it) => ({ count: countIn(it), total: it.pairs })),
    );
    return { value: percent(value), interval: interval && [percent(interval[0]), percent(interval[1])] };
  };
}

function latencyPercentile(percentile: number): Metric {
  return {
    name: `latency_p${percentile}_ms`,
    label: `Latency, p${percentile} (ms)`,
    description: `The ${percentile}th percentile of that time, over the transactions of all seeds.`,
    estimate: (runs) => {
      const { value, interval } = estimateQuantile(
        runs.map((it) => it.latenciesMs),
        percentile / PERCENT,
      );
      const pairs = runs.reduce((sum, it) => sum + it.pairs, 0);
      return { value, interval: pairs < pairsForInterval(percentile) ? undefined : interval };
    },
  };
}

export const METRICS: readonly Metric[] = [
  {
    name: "latency_mean_ms",
    label: "Latency, mean (ms)",
    description: "The time from submission until a correct validator has the finality certificate.",
    estimate: meanOf((it) => mean(it.latenciesMs)),
  },
  latencyPercentile(50),
  latencyPercentile(90),
  latencyPercentile(99),
  {
    name: "messages_per_tx",
    label: "Messages per transaction",
    description:
      "All messages between validators, including transaction bodies. Under load, more transactions share a block.",
    estimate: meanOf((it) => it.messages),
  },
  {
    name: "bytes_per_tx",
    label: "Bytes per transaction",
    description: "The encoded size of those messages.",
    estimate: meanOf((it) => it.bytes),
  },
  {
    name: "unfair_percent",
    label: "Pairs ordered unfairly (%)",
    description:
      "Every correct validator received one transaction before any received the other, but it was ordered second.",
    estimate: percentOfPairs((it) => it.unfair),
  },
  {
    name: "swapped_percent",
    label: "Pairs swapped (%)",
    description:
      "The transaction that was submitted second was ordered first. This is fair if their arrival times overlap.",
    estimate: percentOfPairs((it) => it.flipped),
  },
  {
    name: "recovery_ms",
    label: "Recovery from a crash (ms)",
    description:
      "The longest time in which no transaction becomes final, after the first leader crashes under a steady load. Where leaders take turns, this pause begins at that validator's turn, and repeats.",
    estimate: meanOf((it) => it.recoveryMs),
  },
];

export function pointOf(it: Case, protocol: string, runs: readonly Run[]): Point {
  return {
    ...it,
    protocol,
    runs,
    estimates: new Map(METRICS.map((metric) => [metric, metric.estimate(runs)])),
  };
}
