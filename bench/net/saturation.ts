import type { Context, FigureKind, Measured } from "../figure.ts";
import { mean } from "../harness.ts";
import { until } from "../until.ts";
import { type Setup, VERIFIED_BY_TWO } from "./baselines.ts";
import { type Load, type MakeTransaction, NODES } from "./load.ts";
import { quantile, readNodes } from "./node-figures.ts";
import { type Offer, type OfferResult, offer } from "./offer.ts";

/** Measures latency at increasing load, up to peak throughput and beyond, with an open-loop generator. */
interface Shape {
  readonly name: string;
  /** Operations per transaction. */
  readonly ops: number;
  readonly make: (load: Load) => MakeTransaction;
}

/** Transactions with 1, 8 and 64 transfers (0.2 to 6 kB), and with one operation of 0.9 kB. */
const SHAPES: readonly Shape[] = [
  ...[1, 8, 64].map((ops) => ({
    name: ops === 1 ? "one-op" : `${ops}-ops`,
    ops,
    make: (load: Load) => (number: number) => load.transfer(number, ops),
  })),
  { name: "large-op", ops: 1, make: (load) => (number) => load.largeUpdate(number) },
];
/** Load levels, as shares of peak throughput. */
export const SHARES = [0.25, 0.5, 0.75, 0.9, 1] as const;
const OVERLOAD_FACTOR = 3;
/**
 * Overload runs last this many times longer. Short runs defer database compaction and overstate throughput.
 */
const OVERLOAD_DURATION_FACTOR = 5;
/** The number of overload runs. They alternate with peak measurements, because the host's speed drifts. */
const TURNS = 3;
/** Runs with a target last this many times longer, so that p99 is more than the single slowest sample. */
const TARGET_DURATION_FACTOR = 10;
const OFFER_MS_TINY = 200;
const MS_PER_SECOND = 1_000;
/** The response time target under overload. A node rejects transactions that have queued for 1.5 s (N-68). */
const RESPONSE_TARGET_MS = 5_000;

const PEAK = "peak throughput, measured in alternating runs of the same length";

/** Only single transfers at half of peak throughput have latency targets. */
function hasTarget(share: number, { name }: Shape): boolean {
  return share === 0.5 && name === "one-op";
}

/** The figure for a node's p99 event loop delay. */
export function delayKind(bench: string, max: number): FigureKind {
  return { bench, unit: "ms", baselineLabel: "an idle process", target: { of: "value", max } };
}

async function measureShape(
  { load, baselines }: Setup,
  shape: Shape,
  { inputs, isTiny }: Context,
): Promise<readonly Measured[]> {
  const make = shape.make(load);
  // Enough transactions to saturate the network.
  const count = Math.ceil((2 * inputs) / Math.cbrt(shape.ops));
  await load.sustain(Math.ceil(count / 2), make);
  const { rate: peak } = await load.findPeak(count, make);
  const ms = isTiny ? OFFER_MS_TINY : inputs;
  const baselineMs = await baselines.medianFinality();
  const results: Measured[] = [];
  for (const share of SHARES) {
    const times = hasTarget(share, shape) && !isTiny ? TARGET_DURATION_FACTOR : 1;
    await Promise.all([readNodes(load.network, NODES), baselines.delay()]);
    const { latencies } = await offer(load, { rate: share * peak, ms: times * ms, make, retries: true });
    for (const part of [0.5, 0.99]) results.push({ value: quantile(latencies, part), baseline: baselineMs });
    if (!hasTarget(share, shape)) continue;
    const nodes = await readNodes(load.network, NODES);
    results.push({ value: Math.max(...nodes.map((it) => it.delayMs)), baseline: await baselines.delay() });
  }
  const overloaded = await overload(load, {
    make,
    count: isTiny ? count : Math.ceil((peak * OVERLOAD_DURATION_FACTOR * ms) / MS_PER_SECOND),
    ms: (isTiny ? 1 : OVERLOAD_DURATION_FACTOR) * ms,
    turns: isTiny ? 1 : TURNS,
  });
  const meanOf = (part: "rejected" | "shed" | "sent" | "rate") =>
    mean(overloaded.offers.map((it) => it[part]));
  const [peakRates, overloadRates] = [overloaded.rates, overloaded.offers.map((it) => it.rate)].map((it) =>
    it.map(Math.round).join(", "),
  );
  const [rejected, shed] = [meanOf("rejected"), meanOf("shed")].map((it) => Math.round(100 * it));
  process.stderr.write(
    `${shape.name}: peak ${peakRates} tx/s; overloaded ${overloadRates} tx/s, ${rejected} % rejected, ${shed} % with 503\n`,
  );
  // Compute the percentiles separately, so that fast rejections do not hide slow successes.
  const responseTimes = [
    overloaded.offers.flatMap((it) => it.latencies),
    overloaded.offers.flatMap((it) => it.rejectionLatencies),
  ];
  const p99 = Math.max(...responseTimes.filter((it) => it.length > 0).map((it) => quantile(it, 0.99)));
  return [
    { value: peak, baseline: await baselines.verified() },
    ...results,
    { value: meanOf("sent"), baseline: overloaded.peak },
    { value: meanOf("rate"), baseline: overloaded.peak },
    { value: p99, baseline: baselineMs },
  ];
}

interface Overload extends Pick<Offer, "make" | "ms"> {
  /** Transactions per peak measurement, chosen so that it lasts as long as an overload run. */
  readonly count: number;
  readonly turns: number;
}

/** Runs each overload between two peak measurements, at the best in-flight count of the first. */
async function overload(load: Load, { make, count, ms, turns }: Overload) {
  const { rate, depth } = await load.findPeak(count, make);
  const rates = [rate];
  // The harmonic mean, because each measurement sends the same number of transactions.
  const peak = (): number => 1 / mean(rates.map((it) => 1 / it));
  const offers: OfferResult[] = [];
  for (let turn = 0; turn < turns; turn++) {
    offers.push(await offer(load, { rate: OVERLOAD_FACTOR * peak(), ms, make, retries: false }));
    // Let the databases finish compacting, so that the next peak measurement is not understated.
    await until(performance.now() + ms / OVERLOAD_DURATION_FACTOR);
    rates.push(await load.sustain(count, make, depth));
  }
  return { offers, rates, peak: peak() };
}

function kindsOf(shape: Shape): readonly FigureKind[] {
  const name = `net.${shape.name}`;
  const finality = "six consecutive durable messages between two processes";
  return [
    {
      bench: `${name}.peak`,
      unit: "tx/s",
      baselineLabel: VERIFIED_BY_TWO,
    },
    ...SHARES.flatMap((share): readonly FigureKind[] => {
      const at = `${name}.at-${100 * share}-percent`;
      return [
        {
          bench: `${at}.p50`,
          unit: "ms",
          baselineLabel: finality,
          ...(hasTarget(share, shape) && { target: { of: "value", max: 60 } }),
        },
        {
          bench: `${at}.p99`,
          unit: "ms",
          baselineLabel: finality,
          ...(hasTarget(share, shape) && { target: { of: "value", max: 250 } }),
        },
        ...(hasTarget(share, shape) ? [delayKind(`${at}.loop-delay-p99`, 10)] : []),
      ];
    }),
    // The sender shares the cores and can fall behind.
    {
      bench: `${name}.offered-${OVERLOAD_FACTOR}-times.sent`,
      unit: "tx/s",
      baselineLabel: PEAK,
      isRelative: true,
      target: { of: "ratio", min: 2.7 },
    },
    {
      bench: `${name}.offered-${OVERLOAD_FACTOR}-times`,
      unit: "tx/s",
      baselineLabel: PEAK,
      isRelative: true,
      target: { of: "ratio", min: 0.9 },
    },
    {
      bench: `${name}.offered-${OVERLOAD_FACTOR}-times.p99`,
      unit: "ms",
      baselineLabel: finality,
      target: { of: "value", max: RESPONSE_TARGET_MS },
    },
  ];
}

export const saturationKinds: readonly FigureKind[] = SHAPES.flatMap(kindsOf);

export async function measureSaturation(setup: Setup, context: Context): Promise<readonly Measured[]> {
  const measured: Measured[] = [];
  await setup.load.addMachines();
  for (const shape of SHAPES) measured.push(...(await measureShape(setup, shape, context)));
  return measured;
}
