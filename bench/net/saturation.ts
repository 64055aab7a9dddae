import { mean, quantile } from "@touchmark/report";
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
import { type Load, type MakeTransaction, PARTIES } from "./load.ts";
import { readNodes } from "./node-figures.ts";
import { ignoreBusy, type Offer, type OfferResult, offer } from "./offer.ts";
import { viewChangesKind } from "./view-changes.ts";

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
const SHARES = [0.25, 0.5, 0.75, 0.9, 1] as const;
const OVERLOAD_FACTOR = 3;
/**
 * Overload runs last this many times longer. Short runs defer database compaction and overstate throughput.
 */
const OVERLOAD_DURATION_FACTOR = 5;
/** The number of overload runs. They alternate with peak measurements, because the host's speed drifts. */
const TURNS = 3;
/** Runs with a target last this many times longer, so that p99 is more than the single slowest sample. */
const TARGET_DURATION_FACTOR = 10;
const LIGHT_EVERY_MS = 500;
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
export function delayKind(bench: string): FigureKind {
  return { bench, unit: "ms", baselineLabel: "an idle process" };
}

/** Warms up the nodes. Returns a number of transactions that is enough to saturate them. */
async function prepare({ load, method }: MethodSetup, shape: Shape, { inputs }: Context): Promise<number> {
  await method.warmUp();
  await load.addMachines();
  const count = Math.ceil((2 * inputs) / Math.cbrt(shape.ops));
  await load.sustain(Math.ceil(count / 2), shape.make(load));
  return count;
}

async function measureLatency(
  setup: MethodSetup,
  shape: Shape,
  context: Context,
): Promise<readonly Measured[]> {
  const { load, baselines } = setup;
  const { inputs, isTiny } = context;
  const make = shape.make(load);
  const { rate: peak } = await load.findPeak(await prepare(setup, shape, context), make);
  const ms = isTiny ? OFFER_MS_TINY : inputs;
  const baselineMs = await baselines.medianFinality();
  const results: Measured[] = [{ value: peak, baseline: await baselines.verified() }];

  const measureAt = async (share: number): Promise<readonly Measured[]> => {
    const times = hasTarget(share, shape) && !isTiny ? TARGET_DURATION_FACTOR : 1;
    await Promise.all([readNodes(load), baselines.delay()]);
    const { latencies } = await offer(load, { rate: share * peak, ms: times * ms, make, retries: true });
    const percentiles = [0.5, 0.99].map((part) => ({
      value: quantile(latencies, part),
      baseline: baselineMs,
    }));
    if (!hasTarget(share, shape)) return percentiles;

    const nodes = await readNodes(load);
    return [
      ...percentiles,
      { value: Math.max(...nodes.map((it) => it.delayMs)), baseline: await baselines.delay() },
    ];
  };
  for (const share of SHARES) {
    const names = namesOf(kindsAt(share, shape));
    results.push(...(await measureIfWanted(context, names, () => measureAt(share))));
  }
  return results;
}

async function measureOverload(
  setup: MethodSetup,
  shape: Shape,
  context: Context,
): Promise<readonly Measured[]> {
  const { load, baselines } = setup;
  const { inputs, isTiny } = context;
  // With thousands of senders, each would send as little as the light sender.
  const make: MakeTransaction = (number) => shape.make(load)(number % PARTIES);
  const count = await prepare(setup, shape, context);
  const peak = await load.sustain(count, make);
  const ms = isTiny ? OFFER_MS_TINY : inputs;
  const baselineMs = await baselines.medianFinality();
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
  const served = overloaded.light.filter((it) => it !== undefined);
  return [
    { value: meanOf("sent"), baseline: overloaded.peak },
    { value: meanOf("rate"), baseline: overloaded.peak },
    { value: p99, baseline: baselineMs },
    { value: (100 * served.length) / overloaded.light.length, baseline: 100 },
    { value: served.length === 0 ? Number.NaN : quantile(served, 0.5), baseline: baselineMs },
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
  const light: (number | undefined)[] = [];
  // The last party sends none of the flood.
  const flood: MakeTransaction = (number) => make(number + Math.floor(number / (PARTIES - 1)));
  for (let turn = 0; turn < turns; turn++) {
    // `offer` signs its transactions before it returns, so the light sender starts together with the flood.
    const offered = offer(load, { rate: OVERLOAD_FACTOR * peak(), ms, make: flood, retries: false });
    const [result, latencies] = await Promise.all([offered, sendLightly(load, ms)]);
    offers.push(result);
    light.push(...latencies);
    // Let the databases finish compacting, so that the next peak measurement is not understated.
    await until(performance.now() + ms / OVERLOAD_DURATION_FACTOR);
    rates.push(await load.sustain(count, make, depth));
  }
  return { offers, rates, light, peak: peak() };
}

/** Sends a few transfers of the last party, once each. Returns their latencies, or undefined if rejected. */
function sendLightly(load: Load, ms: number): Promise<readonly (number | undefined)[]> {
  const startedAt = performance.now();
  const send = async (turn: number): Promise<number | undefined> => {
    const dueAt = startedAt + turn * LIGHT_EVERY_MS;
    await until(dueAt);
    const request = load.submitOne(load.transfer(PARTIES - 1), turn);
    return await request.then(() => performance.now() - dueAt, ignoreBusy);
  };
  return Promise.all(Array.from({ length: Math.ceil(ms / LIGHT_EVERY_MS) }, (_, turn) => send(turn)));
}

function kindsAt(share: number, shape: Shape): readonly FigureKind[] {
  const at = `net.${shape.name}.at-${100 * share}-percent`;
  return [
    {
      bench: `${at}.p50`,
      unit: "ms",
      baselineLabel: SIX_MESSAGES,
      ...(hasTarget(share, shape) && { target: { of: "value", max: 250 } }),
    },
    {
      bench: `${at}.p99`,
      unit: "ms",
      baselineLabel: SIX_MESSAGES,
      ...(hasTarget(share, shape) && { target: { of: "value", max: 1_000 } }),
    },
    ...(hasTarget(share, shape) ? [delayKind(`${at}.loop-delay-p99`)] : []),
  ];
}

function latencyKindsOf(shape: Shape): readonly FigureKind[] {
  const name = `net.${shape.name}`;
  return [
    {
      bench: `${name}.peak`,
      unit: "tx/s",
      baselineLabel: VERIFIED_BY_TWO,
    },
    ...SHARES.flatMap((share) => kindsAt(share, shape)),
    viewChangesKind(name),
  ];
}

function overloadKindsOf(shape: Shape): readonly FigureKind[] {
  const name = `net.${shape.name}`;
  return [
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
      target: { of: "ratio", min: 0.85 },
    },
    {
      bench: `${name}.offered-${OVERLOAD_FACTOR}-times.p99`,
      unit: "ms",
      baselineLabel: SIX_MESSAGES,
      target: { of: "value", max: RESPONSE_TARGET_MS },
    },
    {
      bench: `${name}.offered-${OVERLOAD_FACTOR}-times.light-served`,
      unit: "%",
      baselineLabel: "all transfers of a sender that sends two per second",
      isCounted: true,
      target: { of: "value", min: 100 },
    },
    { bench: `${name}.offered-${OVERLOAD_FACTOR}-times.light-p50`, unit: "ms", baselineLabel: SIX_MESSAGES },
    viewChangesKind(`${name}.offered-${OVERLOAD_FACTOR}-times`),
  ];
}

export const saturationBenches = SHAPES.flatMap((shape): readonly Bench[] => [
  {
    isOnce: true,
    kinds: latencyKindsOf(shape),
    run: (context) => withNetwork(context, (setup) => measureLatency(setup, shape, context)),
  },
  {
    isOnce: true,
    kinds: overloadKindsOf(shape),
    run: (context) => withNetwork(context, (setup) => measureOverload(setup, shape, context)),
  },
]);
