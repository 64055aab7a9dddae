/** Measures the peak rate of the manufacturing workload, and its latency at shares of that rate. */
import { type Manufacturing, Measurements, runLoad, type Stage, steadyStage } from "@touchmark/cli/load";
import { type Bench, type Context, type FigureKind, type Measured, measureIfWanted } from "../figure.ts";
import { type MethodSetup, SIX_MESSAGES, VERIFIED_BY_TWO, withNetwork } from "./baselines.ts";
import { increaseOf, scrape } from "./breakdown.ts";
import { openFactory } from "./factory.ts";
import { cpuKind } from "./network.ts";
import { readNodes, WORKERS } from "./node-figures.ts";
import { viewChangesKind } from "./view-changes.ts";

/** The requests in flight that are tried when searching for the peak. */
const DEPTHS = [64, 256] as const;
const PERCENTS = [10, 25, 50, 75, 90] as const;
/** Below the nodes' limits on requests in flight. */
const OPEN_LOOP_CONCURRENCY = 2_000;
/** Each run must last for several orders, so that it has the whole mix of actions. */
const [WARM_UP_MS, PEAK_MS, STAGE_MS, TINY_MS] = [30_000, 60_000, 20_000, 500];
const NS_PER_SECOND = 1e9;

/** Completes the open orders afterwards, so that the next run does not inherit them. */
async function measureStage(
  workload: Manufacturing,
  stage: Stage,
  concurrency: number,
): Promise<Measurements> {
  const run = new Measurements([stage]);
  run.addSummary(await runLoad({ stages: [stage], concurrency }, (seq) => workload.request(seq), run.record));
  const open = await workload.finish();
  if (open > 0) process.stderr.write(`Orders not completed so far: ${open}\n`);
  const results = [...run.results].map(([code, count]) => `${count} ${code}`).join(", ");
  const load =
    stage.rates === undefined ? `${concurrency} in flight` : `target ${stage.rates.to.toFixed(0)}/s`;
  process.stderr.write(
    `${load}: ${run.rate?.toFixed(0)} requests/s, ${run.orderRate?.toFixed(1)} orders/s, generator CPU ${run.clientCpuPercent} %, ${results}\n`,
  );
  return run;
}

function figuresAt(percent: number): readonly string[] {
  return ["p50", "p99"].map((part) => `manufacturing.at-${percent}-percent.${part}`);
}

const USAGE_KINDS: readonly FigureKind[] = [
  { bench: "manufacturing.memory", unit: "MB", baselineLabel: "an idle process" },
  cpuKind("manufacturing.cpu"),
  ...WORKERS.map((name) => cpuKind(`manufacturing.cpu.${name}`)),
];

/** Measures the validators' mean CPU time per transaction during `work`, and their largest memory after it. */
async function measureUsage(
  { load, baselines }: MethodSetup,
  work: () => Promise<void>,
): Promise<readonly Measured[]> {
  const before = await scrape(load);
  await work();
  const increase = increaseOf(before, await scrape(load));
  const megabytes = (await readNodes(load)).map((it) => it.megabytes);

  const signature = await baselines.signatureNanos();
  const perTransaction = (series: string): Measured => ({
    value: (NS_PER_SECOND * increase(series)) / increase("transactions_total"),
    baseline: signature,
  });
  return [
    { value: Math.max(...megabytes), baseline: await baselines.memory() },
    perTransaction("cpu_seconds_total"),
    ...WORKERS.map((name) => perTransaction(`thread_seconds{kind="${name}"}`)),
  ];
}

async function measure(setup: MethodSetup, context: Context): Promise<readonly Measured[]> {
  const { load, baselines } = setup;
  const { isTiny, combineSubmissions } = context;
  const workload = await openFactory(load, combineSubmissions);
  const closedLoop = (ms: number, depth: number) =>
    measureStage(workload, { ms: isTiny ? TINY_MS : ms, rates: undefined }, isTiny ? 2 : depth);
  await closedLoop(WARM_UP_MS, DEPTHS[0]);

  let peak = 1;
  const usage = await measureUsage(setup, async () => {
    for (const depth of DEPTHS) peak = Math.max(peak, (await closedLoop(PEAK_MS, depth)).rate ?? 0);
  });
  const results: Measured[] = [{ value: peak, baseline: await baselines.verified() }, ...usage];
  const baseline = await baselines.medianFinality();

  const measureAt = async (percent: number): Promise<readonly Measured[]> => {
    const stage = steadyStage((peak * percent) / 100, isTiny ? TINY_MS : STAGE_MS);
    const { total } = await measureStage(workload, stage, OPEN_LOOP_CONCURRENCY);
    return [0.5, 0.99].map((share) => ({ value: total.transactions.quantile(share), baseline }));
  };
  for (const percent of PERCENTS)
    results.push(...(await measureIfWanted(context, figuresAt(percent), () => measureAt(percent))));
  return results;
}

export const manufacturingBench: Bench = {
  isOnce: true,
  kinds: [
    { bench: "manufacturing.peak", unit: "req/s", baselineLabel: VERIFIED_BY_TWO },
    ...USAGE_KINDS,
    ...PERCENTS.flatMap(figuresAt).map(
      (bench): FigureKind => ({ bench, unit: "ms", baselineLabel: SIX_MESSAGES }),
    ),
    viewChangesKind("manufacturing"),
  ],
  run: (context) => withNetwork(context, (setup) => measure(setup, context)),
};
