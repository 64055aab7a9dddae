/** Measures a node's executor thread, as it validates blocks of transfers and of manufacturing orders. */

import { must, type Prng } from "@touchmark/core";
import { median } from "@touchmark/report";
import { type Bench, type Context, type FigureKind, type Measured, namesOf, SKIPPED } from "../figure.ts";
import { signatureNanos } from "../verifying.ts";
import { SMALL_STATE } from "./accounts.ts";
import { produceOrders } from "./manufacturing-chain.ts";
import { type InitialState, type ProducedChain, withInitialState } from "./produced-chain.ts";
import { type ReplayCost, replayIn, WORKING_TREE } from "./replay.ts";
import { produceTransfers } from "./transfer-chain.ts";

const NS_PER_MICROSECOND = 1_000;

export const REPLAY_SIZES = {
  full: { senders: 20_000, transferBlocks: 300, orders: 1_500 },
  quick: { senders: 12_000, transferBlocks: 60, orders: 300 },
  tiny: { senders: 200, transferBlocks: 2, orders: 2 },
};
type Sizes = (typeof REPLAY_SIZES)["full"];

function sizesOf({ isTiny, isQuick }: Context): Sizes {
  if (isTiny) return REPLAY_SIZES.tiny;
  return isQuick ? REPLAY_SIZES.quick : REPLAY_SIZES.full;
}

interface ReplayWorkload {
  readonly name: string;
  produce(initial: InitialState, sizes: Sizes, prng: Prng): Promise<ProducedChain>;
}

export const REPLAY_WORKLOADS: readonly ReplayWorkload[] = [
  {
    name: "transfers",
    produce: (initial, sizes, prng) => produceTransfers(initial, sizes.transferBlocks, prng),
  },
  { name: "manufacturing", produce: (initial, sizes) => produceOrders(initial, sizes.orders) },
];

const COSTS = [
  { name: "thread", of: (it: ReplayCost) => it.executorMicros },
  { name: "process", of: (it: ReplayCost) => it.processMicros },
];

function kindsOf(workload: ReplayWorkload): readonly FigureKind[] {
  return COSTS.map(({ name }) => ({
    bench: `block.executor.${workload.name}.${name}`,
    heading:
      "A node's executor thread, and its whole process: CPU time, with all signatures already verified",
    unit: "ns",
    per: "tx",
    baselineLabel: "one signature verification",
  }));
}

async function measure(workload: ReplayWorkload, initial: InitialState, context: Context) {
  const { plan, isTiny, prng, progress } = context;
  progress.step(`Producing blocks for the executor thread (${workload.name})`);
  const chain = await workload.produce(initial, sizesOf(context), prng);

  const costs: ReplayCost[] = [];
  const baselines: number[] = [];
  const replays = isTiny ? 1 : plan.runs;
  for (let at = 0; at < replays; at++) {
    progress.count("Replays on the executor thread", at, replays);
    const [cost] = await replayIn([WORKING_TREE], chain);
    costs.push(must(cost, "the cost of a replay"));
    baselines.push(signatureNanos());
  }
  return COSTS.map(({ of }) => ({
    value: median(costs.map(of)) * NS_PER_MICROSECOND,
    baseline: median(baselines),
  }));
}

export const executorBench: Bench = {
  isQuick: true,
  kinds: REPLAY_WORKLOADS.flatMap(kindsOf),
  run: (context) =>
    withInitialState({ entries: SMALL_STATE, senders: sizesOf(context).senders }, async (initial) => {
      const results: Measured[] = [];
      for (const workload of REPLAY_WORKLOADS) {
        const isWanted = namesOf(kindsOf(workload)).some(context.isWanted);
        results.push(...(isWanted ? await measure(workload, initial, context) : COSTS.map(() => SKIPPED)));
      }
      return results;
    }),
};
