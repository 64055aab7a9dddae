import { must } from "@touchmark/core";
import { OPS_MAX } from "@touchmark/state";
import { type Bench, type Context, type Measured, measureIfWanted, SKIPPED } from "../figure.ts";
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
const [KEYS, KEYS_TINY] = [1_000_000, 10_000] as const;
/** A hold has one state entry for itself and one for its timer. */
const KEYS_PER_HOLD = 2;

const PEAK = "net.alone.peak";
const LOOP_DELAY = "net.alone.loop-delay-p99";
const REPLAY_CERTIFIED = "net.replay.certified";
const REPLAY_SIGNATURES = "net.replay.signatures";
const MEMORY = `net.alone.memory-${KEYS}-keys`;
/** A replay needs the chain that the whole load leaves. */
const NEED_WHOLE_LOAD = [LOOP_DELAY, REPLAY_CERTIFIED, REPLAY_SIGNATURES];

async function measureLoaded(
  { load, baselines }: Setup,
  { inputs, isTiny, isWanted, progress }: Context,
): Promise<readonly Measured[]> {
  if (![PEAK, ...NEED_WHOLE_LOAD].some(isWanted)) return [SKIPPED, SKIPPED];

  progress.step("Finding the peak rate");
  await load.sustain(inputs);
  const { rate: peak } = await load.findPeak(2 * inputs);
  const verified = await baselines.verified();
  if (!NEED_WHOLE_LOAD.some(isWanted)) return [{ value: peak, baseline: verified }, SKIPPED];

  progress.step("Sending half of the peak rate");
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

async function measureReplay(
  { load: { network }, baselines }: Setup,
  ...flags: readonly string[]
): Promise<readonly Measured[]> {
  const baseline = await baselines.verified();
  const summary = await network.run("verify", "--home", network.homeOf(0), "--json", ...flags);
  const { transactions, seconds }: ReplaySummary = JSON.parse(summary);
  return [{ value: transactions / seconds, baseline }];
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

async function measure(setup: Setup, context: Context): Promise<readonly Measured[]> {
  const loaded = await measureLoaded(setup, context);

  // A running node locks its databases.
  await setup.load.network.kill(0, "SIGTERM");
  return [
    ...loaded,
    ...(await measureIfWanted(context, [REPLAY_CERTIFIED], () => measureReplay(setup))),
    ...(await measureIfWanted(context, [REPLAY_SIGNATURES], () => measureReplay(setup, "--signatures"))),
    ...(await measureIfWanted(context, [MEMORY], async () => [await measureMemory(setup, context)])),
  ];
}

export const singleNodeBench: Bench = {
  isOnce: true,
  kinds: [
    { bench: PEAK, unit: "tx/s", baselineLabel: VERIFIED_BY_TWO },
    delayKind(LOOP_DELAY),
    {
      bench: REPLAY_CERTIFIED,
      unit: "tx/s",
      baselineLabel: VERIFIED_BY_TWO,
      target: { of: "ratio", min: 1 },
    },
    {
      bench: REPLAY_SIGNATURES,
      unit: "tx/s",
      baselineLabel: VERIFIED_BY_TWO,
      target: { of: "ratio", min: 0.4 },
    },
    {
      bench: MEMORY,
      unit: "MB",
      baselineLabel: "an idle process",
      target: { of: "value", max: 600 },
    },
    viewChangesKind("net.alone"),
  ],
  run: (context) => withNetwork(context, (setup) => measure(setup, context), { nodes: 1 }),
};
