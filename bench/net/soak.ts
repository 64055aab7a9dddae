import { join } from "node:path";
import { must } from "@touchmark/core";
import { directorySize } from "@touchmark/node";
import type { Bench, Context, Measured } from "../figure.ts";
import { median } from "../harness.ts";
import { until } from "../until.ts";
import { type MethodSetup, withNetwork } from "./baselines.ts";
import type { Load } from "./load.ts";
import { handlesOf, quantile, readNodes } from "./node-figures.ts";
import { SteadyLoad } from "./steady.ts";

/**
 * Runs four validators under steady load to find leaks. Memory and handles at the end are compared with their
 * values after warm-up.
 */
const MS_PER_MINUTE = 60_000;
const SEND_EVERY_MS = 50;
/** Samples per run, regardless of its length. */
const SAMPLES = 60;
const BYTES_PER_MB = 1e6;
/** The second quarter of the run is compared with the last. The first is warm-up. */
const QUARTERS = 4;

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
  readonly steady: SteadyLoad;
  private readonly load: Load;

  constructor(load: Load, { rate }: Pick<Context, "rate">) {
    this.load = load;
    this.steady = new SteadyLoad(load, rate, SEND_EVERY_MS);
  }

  async run(ms: number): Promise<void> {
    const startedAt = performance.now();
    try {
      for (let i = 1; i <= SAMPLES; i++) {
        const at = startedAt + (i * ms) / SAMPLES;
        await until(at);
        await this.takeSample((performance.now() - startedAt) / MS_PER_MINUTE);
      }
    } finally {
      await this.steady.stop();
    }
  }

  private async takeSample(minutes: number): Promise<void> {
    const { network } = this.load;
    const { latencies } = this.steady;
    const nodes = await readNodes(this.load);
    const maxOf = (select: (node: number) => number) => Math.max(...nodes.map((_, node) => select(node)));
    const sample = {
      sent: this.steady.sent,
      megabytes: Math.max(...nodes.map((it) => it.megabytes)),
      handles: maxOf((node) => handlesOf(network.pidOf(node))),
      diskBytes: maxOf((node) => directorySize(join(network.homeOf(node), "data"))),
    };
    this.samples.push(sample);
    const { sent, megabytes, handles, diskBytes } = sample;
    const disk = (diskBytes / BYTES_PER_MB).toFixed(1);
    const recent = latencies.slice(-SAMPLES);
    const latency = recent.length === 0 ? "-" : quantile(recent, 0.5).toFixed(0);
    process.stderr.write(
      `${minutes.toFixed(1)} min: ${sent} transfers, latency ${latency} ms, ${megabytes.toFixed(0)} MB, ${handles} handles, ${disk} MB on disk\n`,
    );
  }

  /** The median over one quarter of the run, counted from 0. */
  medianIn(quarter: number, select: (sample: Sample) => number): number {
    const size = this.samples.length / QUARTERS;
    return median(this.samples.slice(quarter * size, (quarter + 1) * size).map(select));
  }

  /** Disk growth per transfer between two quarters. */
  growth(from: number, to: number): number {
    const bytes = this.medianIn(to, (it) => it.diskBytes) - this.medianIn(from, (it) => it.diskBytes);
    return bytes / (this.medianIn(to, (it) => it.sent) - this.medianIn(from, (it) => it.sent));
  }
}

async function measure(
  { load, baselines, method }: MethodSetup,
  context: Context,
): Promise<readonly Measured[]> {
  await method.warmUp();
  const viewChanges = async () => Math.max(...(await readNodes(load)).map((it) => it.viewChanges));
  const viewChangesBefore = await viewChanges();
  const soak = new Soak(load, context);
  await soak.run(context.minutes * MS_PER_MINUTE);
  const finality = await baselines.medianFinality();
  const levels = (["megabytes", "handles"] as const).map((name) => {
    return {
      value: soak.medianIn(QUARTERS - 1, (it) => it[name]),
      baseline: soak.medianIn(1, (it) => it[name]),
    };
  });
  return [
    ...[0.5, 0.99].map((share) => ({ value: quantile(soak.steady.latencies, share), baseline: finality })),
    { value: soak.steady.longestGapMs, baseline: finality },
    { value: (await viewChanges()) - viewChangesBefore, baseline: 1 },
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
        bench: "soak.longest-gap",
        unit: "ms",
        baselineLabel: "the same",
        target: { of: "value", max: 1_000 },
      },
      {
        bench: "soak.view-changes",
        unit: "views",
        baselineLabel: "one view change",
        isRelative: true,
        isCounted: true,
        target: { of: "value", max: 0 },
      },
      { bench: "soak.memory", unit: "MB", baselineLabel: EARLIER, target: FLAT },
      { bench: "soak.handles", unit: "handles", baselineLabel: EARLIER, target: FLAT },
      { bench: "soak.disk-per-transfer", unit: "B", baselineLabel: "the size of a transfer" },
    ],
    run: (context) => withNetwork(context, (setup) => measure(setup, context)),
  },
];
