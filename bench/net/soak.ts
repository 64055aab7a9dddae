import { join } from "node:path";
import { Measurements, type Sample as Result, runLoad, steadyStage } from "@touchmark/cli/load";
import { must } from "@touchmark/core";
import { directorySize } from "@touchmark/node";
import { median } from "@touchmark/report";
import type { Bench, Context, Measured } from "../figure.ts";
import { until } from "../until.ts";
import { type MethodSetup, withNetwork } from "./baselines.ts";
import { openFactory } from "./factory.ts";
import type { Load } from "./load.ts";
import { handlesOf, readNodes } from "./node-figures.ts";
import { type SteadyLoad, steadyTransfers } from "./offer.ts";
import { viewChangesKind } from "./view-changes.ts";

/**
 * Runs validators under steady load to find leaks. Memory and handles at the end are compared with their
 * values after warm-up.
 */
const MS_PER_MINUTE = 60_000;
const SEND_EVERY_MS = 50;
/** Below the nodes' limits on requests in flight. */
const CONCURRENCY = 2_000;
/** Samples per run, regardless of its length. */
const SAMPLES = 60;
const BYTES_PER_MB = 1e6;
/** The second quarter of the run is compared with the last. The first is warm-up. */
const QUARTERS = 4;
/** The validators delete old batches, so that the run also covers the pruner. */
const PRUNING = { flags: ["--storage-archive", "false"] };

interface Sample {
  readonly sent: number;
  /** The maximum over all nodes. */
  readonly megabytes: number;
  readonly handles: number;
  readonly diskBytes: number;
}

/** Samples the nodes while a steady load runs. */
class Soak {
  readonly samples: Sample[] = [];
  readonly measurements: Measurements;
  /** The longest time in which no transaction became final. */
  longestGapMs = 0;
  private lastFinalAt: number | undefined;
  private readonly load: Load;
  private readonly steady: SteadyLoad;

  constructor(load: Load, steady: SteadyLoad) {
    this.load = load;
    this.steady = steady;
    this.measurements = new Measurements([steady.stage]);
  }

  async run(): Promise<void> {
    const [{ stage, request }, stop] = [this.steady, new AbortController()];
    const startedAt = performance.now();
    const sample = async () => {
      for (let i = 1; i <= SAMPLES && !stop.signal.aborted; i++) {
        await until(startedAt + (i * stage.ms) / SAMPLES);
        await this.takeSample((performance.now() - startedAt) / MS_PER_MINUTE);
      }
    };
    const sending = runLoad({ stages: [stage], concurrency: CONCURRENCY }, request, this.record, stop.signal);
    const [summary] = await Promise.all([sending, sample()]).finally(() => stop.abort());
    this.measurements.addSummary(summary);
    // An outage that lasts until the end has no final transaction after it.
    this.longestGapMs = Math.max(this.longestGapMs, stage.ms - (this.lastFinalAt ?? 0));
  }

  private readonly record = (result: Result): void => {
    this.measurements.record(result);
    const { code, isRead, endedAt } = result;
    if (code !== "ok" || isRead) return;
    this.longestGapMs = Math.max(this.longestGapMs, endedAt - (this.lastFinalAt ?? endedAt));
    this.lastFinalAt = endedAt;
  };

  private async takeSample(minutes: number): Promise<void> {
    const { network } = this.load;
    const { measurements } = this;
    const nodes = await readNodes(this.load);
    const maxOf = (select: (node: number) => number) => Math.max(...nodes.map((_, node) => select(node)));
    const sample = {
      sent: Math.round(measurements.total.succeeded * this.steady.itemsPerRequest),
      megabytes: Math.max(...nodes.map((it) => it.megabytes)),
      handles: maxOf((node) => handlesOf(network.pidOf(node))),
      diskBytes: maxOf((node) => directorySize(join(network.homeOf(node), "data"))),
    };
    this.samples.push(sample);
    const { sent, megabytes, handles, diskBytes } = sample;
    const disk = (diskBytes / BYTES_PER_MB).toFixed(1);
    const { transactions } = measurements.takeRecent();
    const latency = transactions.count === 0 ? "-" : transactions.quantile(0.5).toFixed(0);
    process.stderr.write(
      `${minutes.toFixed(1)} min: ${sent} done, ${measurements.total.failed} failed, latency ${latency} ms, ${megabytes.toFixed(0)} MB, ${handles} handles, ${disk} MB on disk\n`,
    );
  }

  /** The median over one quarter of the run, counted from 0. */
  medianIn(quarter: number, select: (sample: Sample) => number): number {
    const size = this.samples.length / QUARTERS;
    return median(this.samples.slice(quarter * size, (quarter + 1) * size).map(select));
  }

  /** Disk growth per request between two quarters. Each transfer in a batch counts as a request. */
  growth(from: number, to: number): number {
    const bytes = this.medianIn(to, (it) => it.diskBytes) - this.medianIn(from, (it) => it.diskBytes);
    return bytes / (this.medianIn(to, (it) => it.sent) - this.medianIn(from, (it) => it.sent));
  }
}

async function steadyLoadOf(
  load: Load,
  { workload, rate, minutes, combineSubmissions }: Context,
): Promise<SteadyLoad> {
  const ms = minutes * MS_PER_MINUTE;
  if (workload === "transfers") return steadyTransfers(load, rate, SEND_EVERY_MS, ms);
  const factory = await openFactory(load, combineSubmissions);
  return { stage: steadyStage(rate, ms), itemsPerRequest: 1, request: (seq) => factory.request(seq) };
}

async function measure(
  { load, baselines, method }: MethodSetup,
  context: Context,
): Promise<readonly Measured[]> {
  await method.warmUp();
  const soak = new Soak(load, await steadyLoadOf(load, context));
  await soak.run();
  const { total, failedPercent, results } = soak.measurements;
  process.stderr.write(`Results: ${[...results].map(([code, count]) => `${count} ${code}`).join(", ")}\n`);
  const finality = await baselines.medianFinality();
  const levels = (["megabytes", "handles"] as const).map((name) => {
    return {
      value: soak.medianIn(QUARTERS - 1, (it) => it[name]),
      baseline: soak.medianIn(1, (it) => it[name]),
    };
  });
  return [
    ...[0.5, 0.99].map((share) => ({ value: total.transactions.quantile(share), baseline: finality })),
    { value: failedPercent, baseline: 100 },
    { value: soak.longestGapMs, baseline: finality },
    ...levels,
    { value: soak.growth(2, QUARTERS - 1), baseline: must(load.transfer(0).bytes, "a transfer").length },
  ];
}

const EARLIER = "the same in the second quarter of the run";
/** Allows for noise and for caches that are still filling. */
const FLAT = { of: "ratio", max: 1.1 } as const;

export const soakBenches: readonly Bench[] = [
  {
    isOnce: true,
    kinds: [
      { bench: "soak.finality.p50", unit: "ms", baselineLabel: "six consecutive durable messages" },
      { bench: "soak.finality.p99", unit: "ms", baselineLabel: "the same" },
      {
        bench: "soak.failed",
        unit: "%",
        baselineLabel: "all requests",
        isRelative: true,
        isCounted: true,
        target: { of: "value", max: 0 },
      },
      {
        bench: "soak.longest-gap",
        unit: "ms",
        baselineLabel: "six consecutive durable messages",
        target: { of: "value", max: 1_000 },
      },
      { bench: "soak.memory", unit: "MB", baselineLabel: EARLIER, target: FLAT },
      { bench: "soak.handles", unit: "handles", baselineLabel: EARLIER, target: FLAT },
      { bench: "soak.disk-per-request", unit: "B", baselineLabel: "the size of a transfer" },
      viewChangesKind("soak"),
    ],
    run: (context) => withNetwork(context, (setup) => measure(setup, context), PRUNING),
  },
];
