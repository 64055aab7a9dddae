/** Measures validator processes on this host: throughput, latency, memory and CPU time. */
import { must } from "@touchmark/core";
import { median, quantile } from "@touchmark/report";
import {
  type Bench,
  type Context,
  type FigureKind,
  type Measured,
  measureIfWanted,
  namesOf,
} from "../figure.ts";
import { until } from "../until.ts";
import { type MethodSetup, SIX_MESSAGES, VERIFIED_BY_TWO, withNetwork } from "./baselines.ts";
import { breakdown, scrape } from "./breakdown.ts";
import { delayBench } from "./delay.ts";
import { readNodes, threadSecondsOf, WORKERS } from "./node-figures.ts";
import { outageBench } from "./outage.ts";
import { saturationBenches } from "./saturation.ts";
import { singleNodeBench } from "./single-node.ts";
import { viewChangesKind } from "./view-changes.ts";

/** 1.45 times the 302 MB of a CometBFT validator. */
const MEMORY_MB_MAX = 437;
const NS_PER_SECOND = 1e9;
/** The time allowed for one scrape of all nodes. */
const SCRAPE_MS = 500;
const [IDLE_MS, IDLE_MS_TINY] = [8_000, 100];

async function measurePeak({ load, baselines, method, sizes }: MethodSetup): Promise<readonly Measured[]> {
  const peak = method.preparePeak();
  const rates = [await baselines.verified()];
  await baselines.delay();
  const first = await scrape(load);
  const before = await readNodes(load);
  const pids = before.map((_, i) => load.network.pidOf(i));
  const [threadsBefore, clientBefore] = [pids.map(threadSecondsOf), process.cpuUsage()];
  const rate = await peak();
  const [threadsAfter, client] = [pids.map(threadSecondsOf), process.cpuUsage(clientBefore)];
  const after = await readNodes(load);
  const idleDelay = await baselines.delay();
  process.stderr.write(`\n${breakdown("At peak load", first, await scrape(load))}\n`);
  rates.push(await baselines.verified());
  const signature = await baselines.signatureNanos();
  const perTransfer = (seconds: number) => ({
    value: (seconds * NS_PER_SECOND) / sizes.transfers,
    baseline: signature,
  });
  return [
    { value: rate, baseline: median(rates) },
    { value: Math.max(...after.map((it) => it.megabytes)), baseline: await baselines.memory() },
    perTransfer(median(after.map((it, i) => it.cpuSeconds - must(before[i], "a node").cpuSeconds))),
    ...WORKERS.map((name) =>
      perTransfer(
        median(threadsAfter.map((it, i) => (it.get(name) ?? 0) - (threadsBefore[i]?.get(name) ?? 0))),
      ),
    ),
    perTransfer((client.user + client.system) / 1e6),
    { value: Math.max(...after.map((it) => it.delayMs)), baseline: idleDelay },
  ];
}

/** Prints the breakdown of the phase. No scrape overlaps a measured transfer. */
async function latenciesAt100({ load, method, sizes }: MethodSetup): Promise<readonly number[]> {
  const first = await scrape(load);
  // The method pauses first. A scrape near the end of the pause excludes the work left over from the peak.
  const scrapeAfterPause = async () => {
    if (sizes.settleMs < SCRAPE_MS) return first;
    await until(performance.now() + sizes.settleMs - SCRAPE_MS);
    return await scrape(load);
  };
  const [latencies, before] = await Promise.all([method.latenciesAt100(), scrapeAfterPause()]);
  process.stderr.write(`\n${breakdown("At 100 per second", before, await scrape(load))}\n\n`);
  return latencies.ms;
}

async function medianAndP99({ baselines }: MethodSetup, ms: readonly number[]): Promise<readonly Measured[]> {
  const baseline = await baselines.medianFinality();
  return [0.5, 0.99].map((share) => ({ value: quantile(ms, share), baseline }));
}

async function measureIdle({ load, baselines }: MethodSetup, ms: number): Promise<readonly Measured[]> {
  const [before, startedAt] = [await readNodes(load), performance.now()];
  const baselineBefore = await baselines.cpuSeconds();
  await until(startedAt + ms);
  const seconds = (performance.now() - startedAt) / 1_000;
  const after = await readNodes(load);
  const shares = after.map(
    (it, i) => (100 * (it.cpuSeconds - must(before[i], "a node").cpuSeconds)) / seconds,
  );
  const baseline = (100 * ((await baselines.cpuSeconds()) - baselineBefore)) / seconds;
  return [{ value: median(shares), baseline }];
}

export function cpuKind(bench: string): FigureKind {
  return { bench, unit: "ns", per: "tx", baselineLabel: "the CPU time of one signature verification" };
}

const PEAK_KINDS: readonly FigureKind[] = [
  { bench: "net.four-validators", unit: "tx/s", baselineLabel: VERIFIED_BY_TWO },
  {
    bench: "net.memory",
    unit: "MB",
    baselineLabel: "an idle process",
    target: { of: "value", max: MEMORY_MB_MAX },
  },
  cpuKind("net.transfers.cpu"),
  ...WORKERS.map((name) => cpuKind(`net.transfers.cpu.${name}`)),
  // The load generator, which shares the cores.
  cpuKind("net.transfers.cpu.client"),
  { bench: "net.transfers.loop-delay-p99", unit: "ms", baselineLabel: "an idle process" },
];
const AT_100 = ["net.latency-100", "net.latency-100-p99"];
const AT_REST = ["net.latency-unloaded", "net.latency-unloaded-p99"];

async function measureHeadlines(setup: MethodSetup, context: Context): Promise<readonly Measured[]> {
  const { method } = setup;
  context.progress.step("Warming up");
  await method.warmUp();

  const peak = await measureIfWanted(context, namesOf(PEAK_KINDS), () => measurePeak(setup));
  const at100 = await measureIfWanted(context, AT_100, async () =>
    medianAndP99(setup, await latenciesAt100(setup)),
  );
  const atRest = await measureIfWanted(context, AT_REST, async () =>
    medianAndP99(setup, (await method.latenciesAtRest()).ms),
  );
  return [...peak, ...at100, ...atRest];
}

/** The headline figures. `pnpm bench net --quick` runs only this benchmark. */
export const headlineBench: Bench = {
  isOnce: true,
  isQuick: true,
  kinds: [
    ...PEAK_KINDS,
    ...[...AT_100, ...AT_REST].map(
      (bench): FigureKind => ({ bench, unit: "ms", baselineLabel: SIX_MESSAGES }),
    ),
    viewChangesKind("net"),
  ],
  run: (context) => withNetwork(context, (setup) => measureHeadlines(setup, context)),
};

const idleBench: Bench = {
  isOnce: true,
  kinds: [
    { bench: "net.idle.cpu", unit: "%", baselineLabel: "an idle process", target: { of: "value", max: 2 } },
    viewChangesKind("net.idle"),
  ],
  run: (context) =>
    withNetwork(context, (setup) => measureIdle(setup, context.isTiny ? IDLE_MS_TINY : IDLE_MS)),
};

export const netBenches: readonly Bench[] = [
  headlineBench,
  idleBench,
  ...saturationBenches,
  outageBench,
  delayBench,
  singleNodeBench,
];
