import { must } from "@touchmark/core";
import { OPS_MAX } from "@touchmark/state";
import type { Bench, Context, Measured } from "../figure.ts";
import { type Setup, VERIFIED_BY_TWO, withNetwork } from "./baselines.ts";
import { PARTIES } from "./load.ts";
import { readNodes } from "./node-figures.ts";
import { offer } from "./offer.ts";
import { delayKind } from "./saturation.ts";
import { viewChangesKind } from "./view-changes.ts";

/**
 * Measures one node that has the host to itself:
 *
 * 1. Peak throughput, and event loop delay at half of the peak.
 * 2. Replay with `touchmark node verify`, with and without sender signatures.
 * 3. Memory under load with a million keys, before and after a restart.
 */
const VERIFY_FLAGS = [[], ["--signatures"]] as const;
const [KEYS, KEYS_TINY] = [1_000_000, 10_000] as const;
/** A hold has one state entry for itself and one for its timer. */
const KEYS_PER_HOLD = 2;

async function measureLoaded(
  { load, baselines }: Setup,
  { inputs, isTiny }: Context,
): Promise<readonly Measured[]> {
  await load.sustain(inputs);
  const { rate: peak } = await load.findPeak(2 * inputs);
  const verified = await baselines.verified();
  await Promise.all([readNodes(load), baselines.delay()]);
  const make = (number: number) => load.transfer(number);
  await offer(load, { rate: peak / 2, ms: (isTiny ? 2 : 4) * inputs, make, retries: true });
  const [node] = await readNodes(load);
  return [
    { value: peak, baseline: verified },
    { value: must(node, "a node").delayMs, baseline: await baselines.delay() },
  ];
}

interface ReplaySummary {
  readonly transactions: number;
  readonly seconds: number;
}

async function measureReplay({ load: { network }, baselines }: Setup): Promise<readonly Measured[]> {
  // A running node locks its databases.
  await network.kill(0, "SIGTERM");
  const measured: Measured[] = [];
  for (const flags of VERIFY_FLAGS) {
    const baseline = await baselines.verified();
    const summary = await network.run("verify", "--home", network.homeOf(0), "--json", ...flags);
    const { transactions, seconds }: ReplaySummary = JSON.parse(summary);
    measured.push({ value: transactions / seconds, baseline });
  }
  return measured;
}

async function measureMemory({ load, baselines }: Setup, { inputs, isTiny }: Context): Promise<Measured> {
  const { network } = load;
  const start = async (): Promise<void> => {
    network.start(0);
    await network.healthy(0);
  };
  await start();
  const holds = (isTiny ? KEYS_TINY : KEYS) / KEYS_PER_HOLD;
  for (let created = 0; created < holds; created += PARTIES * OPS_MAX) {
    const all = Array.from({ length: PARTIES }, (_, party) => load.holds(party, OPS_MAX));
    await load.submitAll(all, 0);
  }
  const megabytes: number[] = [];
  const sample = async (): Promise<void> => {
    await load.sustain(inputs);
    megabytes.push(...(await readNodes(load)).map((it) => it.megabytes));
  };
  await sample();
  await network.kill(0, "SIGTERM");
  await start();
  await sample();
  return { value: Math.max(...megabytes), baseline: await baselines.memory() };
}

export const singleNodeBench: Bench = {
  isOnce: true,
  kinds: [
    { bench: "net.alone.peak", unit: "tx/s", baselineLabel: VERIFIED_BY_TWO },
    delayKind("net.alone.loop-delay-p99"),
    {
      bench: "net.replay.certified",
      unit: "tx/s",
      baselineLabel: VERIFIED_BY_TWO,
      target: { of: "ratio", min: 1 },
    },
    {
      bench: "net.replay.signatures",
      unit: "tx/s",
      baselineLabel: VERIFIED_BY_TWO,
      target: { of: "ratio", min: 0.4 },
    },
    {
      bench: `net.alone.memory-${KEYS}-keys`,
      unit: "MB",
      baselineLabel: "an idle process",
      target: { of: "value", max: 600 },
    },
    viewChangesKind("net.alone"),
  ],
  run(context) {
    const measure = async (setup: Setup) => [
      ...(await measureLoaded(setup, context)),
      ...(await measureReplay(setup)),
      await measureMemory(setup, context),
    ];
    return withNetwork(context, measure, { nodes: 1 });
  },
};
