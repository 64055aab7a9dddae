import { must } from "@touchmark/core";
import type { Bench, Context, Measured } from "../figure.ts";
import { median } from "../harness.ts";
import { Baselines, VERIFIED_BY_TWO } from "./baselines.ts";
import { delayBench } from "./delay.ts";
import { Load, NODES } from "./load.ts";
import { quantile, readNodes, threadSecondsOf, WORKERS } from "./node-figures.ts";
import { measureSaturation, saturationKinds } from "./saturation.ts";
import { singleNodeBench } from "./single-node.ts";

/**
 * Measures four validator processes on this host: latency at rest, throughput, CPU and memory under load, and
 * idle cost.
 */

/** Sample sizes, scaled by the number of inputs. */
function sizesOf({ inputs }: Context) {
  return { unloadedSamples: Math.ceil(inputs / 4), transfers: 5 * inputs, idleMs: 2 * inputs };
}

async function measureUnloaded(
  load: Load,
  baselines: Baselines,
  count: number,
): Promise<readonly Measured[]> {
  const [ours, baseline]: [number[], number[]] = [[], []];
  // Alternate with the baseline. The first quarter is warm-up.
  for (let i = -Math.ceil(count / 4); i < count; i++) {
    const [elapsedMs, baselineMs] = [
      await load.submit(load.transfer(count + i), Math.abs(i)),
      await baselines.finality(),
    ];
    if (i < 0) continue;
    ours.push(elapsedMs);
    baseline.push(baselineMs);
  }
  return [0.5, 0.99].map((share) => ({ value: quantile(ours, share), baseline: quantile(baseline, share) }));
}

async function measureLoad(load: Load, baselines: Baselines, count: number): Promise<readonly Measured[]> {
  await load.sustain(Math.ceil(count / 4));
  const rates = [await baselines.verified()];
  await baselines.delay();
  const before = await readNodes(load.network, NODES);
  const pids = before.map((_, i) => load.network.pidOf(i));
  const threadsBefore = pids.map(threadSecondsOf);
  const rate = await load.sustain(count);
  const threadsAfter = pids.map(threadSecondsOf);
  const after = await readNodes(load.network, NODES);
  const idleDelay = await baselines.delay();
  rates.push(await baselines.verified());
  const verified = median(rates);
  const cpu = median(after.map((it, i) => it.cpuSeconds - must(before[i], "a node").cpuSeconds));
  const signature = await baselines.signatureNanos();
  const parts = WORKERS.map((name) => {
    const perNode = threadsAfter.map((it, i) => (it.get(name) ?? 0) - (threadsBefore[i]?.get(name) ?? 0));
    return { value: (median(perNode) * 1e9) / count, baseline: signature };
  });
  return [
    { value: rate, baseline: verified },
    { value: (cpu * 1e9) / count, baseline: signature },
    ...parts,
    { value: (load.sendingSeconds * 1e9) / count, baseline: signature },
    { value: Math.max(...after.map((it) => it.delayMs)), baseline: idleDelay },
    { value: Math.max(...after.map((it) => it.megabytes)), baseline: await baselines.memory() },
  ];
}

async function measureIdle(load: Load, baselines: Baselines, ms: number): Promise<Measured> {
  const [before, startedAt] = [await readNodes(load.network, NODES), performance.now()];
  const baselineBefore = await baselines.cpuSeconds();
  await new Promise((resolve) => setTimeout(resolve, ms));
  const seconds = (performance.now() - startedAt) / 1_000;
  const after = await readNodes(load.network, NODES);
  const shares = after.map(
    (it, i) => (100 * (it.cpuSeconds - must(before[i], "a node").cpuSeconds)) / seconds,
  );
  return {
    value: median(shares),
    baseline: (100 * ((await baselines.cpuSeconds()) - baselineBefore)) / seconds,
  };
}

export const netBenches: readonly Bench[] = [
  {
    isOnce: true,
    kinds: [
      {
        bench: "net.latency-unloaded",
        unit: "ms",
        baselineLabel: "six consecutive durable messages between two processes",
        target: { of: "value", max: 25 },
      },
      {
        bench: "net.latency-unloaded-p99",
        unit: "ms",
        baselineLabel: "the same",
        target: { of: "value", max: 60 },
      },
      {
        bench: "net.four-validators",
        unit: "tx/s",
        baselineLabel: VERIFIED_BY_TWO,
        target: { of: "ratio", min: 0.1 },
      },
      {
        bench: "net.transfers.cpu",
        unit: "ns",
        baselineLabel: "the CPU time of one signature verification",
      },
      ...WORKERS.map((name) => ({
        bench: `net.transfers.cpu.${name}`,
        unit: "ns" as const,
        baselineLabel: "the same",
      })),
      // The load generator, which shares the cores.
      { bench: "net.transfers.cpu.client", unit: "ns", baselineLabel: "the same" },
      {
        bench: "net.transfers.loop-delay-p99",
        unit: "ms",
        baselineLabel: "an idle process",
      },
      {
        bench: "net.memory",
        unit: "MB",
        baselineLabel: "an idle process",
        target: { of: "value", max: 450 },
      },
      {
        bench: "net.idle.cpu",
        unit: "%",
        baselineLabel: "an idle process",
        target: { of: "value", max: 2 },
      },
      ...saturationKinds,
    ],
    async run(context) {
      const { unloadedSamples, transfers, idleMs } = sizesOf(context);
      const load = await Load.start();
      const baselines = new Baselines(load.network.directory, context);
      try {
        const idle = await measureIdle(load, baselines, idleMs);
        const finality = await measureUnloaded(load, baselines, unloadedSamples);
        const full = await measureLoad(load, baselines, transfers);
        return [...finality, ...full, idle, ...(await measureSaturation({ load, baselines }, context))];
      } finally {
        baselines.close();
        await load.stop();
      }
    },
  },
  delayBench,
  singleNodeBench,
];
