import { join } from "node:path";
import { must } from "@touchmark/core";
import { bytesIn } from "@touchmark/node";
import type { Bench, Context, Measured } from "../figure.ts";
import { median } from "../harness.ts";
import { until } from "../until.ts";
import { Floors } from "./floors.ts";
import { Load, NODES } from "./load.ts";
import { handlesOf, quantile, readNodes } from "./node-figures.ts";
import { Steady } from "./steady.ts";

/**
 * Four validators under a steady load for as long as is wanted. What leaks shows itself here: so memory, handles and disk
 * at the end stand beside what they were early in the same run, once everything was warm.
 */
const MS_PER_MINUTE = 60_000;
const SEND_EVERY_TINY_MS = 50;
/** So often in a run, whatever its length. */
const SAMPLES = 60;
const BYTES_PER_MB = 1e6;
/** A run is judged by its second quarter and its last: the first one warms it up. */
const QUARTERS = 4;

interface Sample {
  readonly sent: number;
  /** Of the node that has most of it. */
  readonly megabytes: number;
  readonly handles: number;
  readonly diskBytes: number;
}

/** Looks at the nodes while a steady load goes on. */
class Soak {
  readonly samples: Sample[] = [];
  readonly steady: Steady;
  private readonly load: Load;

  constructor(load: Load, { rate, isTiny }: Pick<Context, "rate" | "isTiny">) {
    this.load = load;
    this.steady = isTiny ? new Steady(load, rate, SEND_EVERY_TINY_MS) : new Steady(load, rate);
  }

  async run(ms: number): Promise<void> {
    const startedAt = performance.now();
    try {
      for (let i = 1; i <= SAMPLES; i++) {
        const at = startedAt + (i * ms) / SAMPLES;
        await until(at);
        await this.look((performance.now() - startedAt) / MS_PER_MINUTE);
      }
    } finally {
      await this.steady.stop();
    }
  }

  private async look(minutes: number): Promise<void> {
    const { network } = this.load;
    const { latencies } = this.steady;
    const nodes = await readNodes(network, NODES);
    const most = (of: (node: number) => number) => Math.max(...nodes.map((_, node) => of(node)));
    const sample = {
      sent: this.steady.sent,
      megabytes: Math.max(...nodes.map((it) => it.megabytes)),
      handles: most((node) => handlesOf(network.pidOf(node))),
      diskBytes: most((node) => bytesIn(join(network.homeOf(node), "data"))),
    };
    this.samples.push(sample);
    const { sent, megabytes, handles, diskBytes } = sample;
    const disk = (diskBytes / BYTES_PER_MB).toFixed(1);
    const recent = latencies.slice(-SAMPLES);
    const late = recent.length === 0 ? "-" : quantile(recent, 0.5).toFixed(0);
    process.stderr.write(
      `${minutes.toFixed(1)} min: ${sent} transfers, final after ${late} ms, ${megabytes.toFixed(0)} MB, ${handles} handles, ${disk} MB on disk\n`,
    );
  }

  /** The middle one of a quarter of the run, from 0 on. */
  in(quarter: number, of: (sample: Sample) => number): number {
    const size = this.samples.length / QUARTERS;
    return median(this.samples.slice(quarter * size, (quarter + 1) * size).map(of));
  }

  /** On the disk, for each transfer from one quarter to another. */
  growth(from: number, to: number): number {
    const bytes = this.in(to, (it) => it.diskBytes) - this.in(from, (it) => it.diskBytes);
    return bytes / (this.in(to, (it) => it.sent) - this.in(from, (it) => it.sent));
  }
}

async function measure(context: Context): Promise<readonly Measured[]> {
  const load = await Load.begin();
  const floors = new Floors(load.network.directory, context);
  try {
    const soak = new Soak(load, context);
    await soak.run(context.minutes * MS_PER_MINUTE);
    const finality = await floors.usualFinality();
    const levels = (["megabytes", "handles"] as const).map((name) => {
      return { value: soak.in(QUARTERS - 1, (it) => it[name]), floor: soak.in(1, (it) => it[name]) };
    });
    return [
      ...[0.5, 0.99].map((share) => ({ value: quantile(soak.steady.latencies, share), floor: finality })),
      ...levels,
      { value: soak.growth(2, QUARTERS - 1), floor: must(load.transfer(0).bytes, "a transfer").length },
    ];
  } finally {
    floors.close();
    await load.stop();
  }
}

const EARLIER = "the same in the second quarter of the run";
/** What may be left to chance and to caches that fill. */
const FLAT = { of: "ratio", most: 1.1 } as const;

export const soakBenches: readonly Bench[] = [
  {
    isOnce: true,
    kinds: [
      { bench: "soak.finality.p50", unit: "ms", floorIs: "six durable messages in a row" },
      { bench: "soak.finality.p99", unit: "ms", floorIs: "the same" },
      { bench: "soak.memory", unit: "MB", floorIs: EARLIER, target: FLAT },
      { bench: "soak.handles", unit: "handles", floorIs: EARLIER, target: FLAT },
      { bench: "soak.disk-per-transfer", unit: "B", floorIs: "a transfer's own bytes" },
    ],
    run: measure,
  },
];
