import type { Api, SignedTransaction } from "@touchmark/client";
import { must } from "@touchmark/core";
import { measureFairness } from "@touchmark/simulator";
import type { Bench, Context, FigureKind, Measured } from "../figure.ts";
import { until } from "../until.ts";
import { Load, NODES } from "./load.ts";
import { Steady } from "./steady.ts";

/**
 * Who sent first comes first: in real time, on four validators as processes, for pairs of payments that are sent through
 * two of them so far apart; and against a leader that wants it otherwise, in the simulator.
 */
const GAPS_MS = [1, 5, 25] as const;
const HALF_LOAD_GAP_MS = 25;
const PERCENT = 100;
/** So often that it is a load, and not a row of floods. */
const STEADY_EVERY_MS = 20;
const PAIRS_TINY = 4;
/** Of the inputs: three thousand pairs, in all runs together. */
const PAIRS_SHARE = 0.75;
/** Transfers by which the most that the network does is looked for, for each input. */
const FLOOD = 1;
const SEEDS = 1_000_000;

interface Place {
  readonly height: number;
  readonly index: number;
}

async function placeOf(api: Api, { txid }: SignedTransaction): Promise<Place> {
  const { height, index } = await api.transaction(txid);
  return { height: must(height, "a height"), index: must(index, "an index") };
}

/** A timer may be late by that. */
const TIMER_MS = 2;

/** To the tenth of a millisecond, which no timer is; and yet the nodes have the machine to themselves until shortly before. */
async function untilExactly(time: number): Promise<void> {
  if (time - performance.now() > 2 * TIMER_MS) await until(time - TIMER_MS);
  while (performance.now() < time) await new Promise((resolve) => setImmediate(resolve));
}

/** Whether the one that was sent later is ordered before. */
async function isTurned(load: Load, turn: number, gapMs: number): Promise<boolean> {
  const [first, second] = [load.transfer(2 * turn), load.transfer(2 * turn + 1)];
  const [here, there] = [turn % NODES, (turn + 1 + (turn % (NODES - 1))) % NODES];
  const sentAt = performance.now();
  const ended = load.end(first, here);
  await untilExactly(sentAt + gapMs);
  await Promise.all([ended, load.end(second, there)]);
  // A node that answered has executed the payment's block; the other one may be a moment behind.
  const placeAt = (node: number, payment: SignedTransaction) =>
    placeOf(must(load.apis[node], "an API"), payment);
  const [a, b] = [await placeAt(here, first), await placeAt(there, second)];
  return b.height < a.height || (b.height === a.height && b.index < a.index);
}

/** The share of pairs that were turned round, beside one pair of them. */
async function measureGap(load: Load, gapMs: number, pairs: number): Promise<Measured> {
  let turned = 0;
  // One after the other, so that no pair is in another's way.
  for (let at = 0; at < pairs; at++) if (await isTurned(load, at, gapMs)) turned++;
  return { value: (PERCENT * turned) / pairs, floor: PERCENT / pairs };
}

async function measureReal({ inputs, isTiny, runsOfOnce }: Context): Promise<readonly Measured[]> {
  const pairs = isTiny ? PAIRS_TINY : Math.ceil((PAIRS_SHARE * inputs) / runsOfOnce);
  const load = await Load.begin();
  try {
    const unloaded: Measured[] = [];
    for (const gap of GAPS_MS) unloaded.push(await measureGap(load, gap, pairs));
    const { rate: most } = await load.most(FLOOD * inputs);
    // A machine that has become slower meanwhile isn't flooded: the pairs would wait for that alone.
    const steady = new Steady(load, most / 2, STEADY_EVERY_MS, most / 2);
    const loaded = await measureGap(load, HALF_LOAD_GAP_MS, pairs);
    const sent = steady.sentRate;
    await steady.stop();
    return [...unloaded, loaded, { value: sent, floor: most }];
  } finally {
    await load.stop();
  }
}

/** Pairs of which all correct validators saw one first, and whom a hostile leader turned round all the same. */
function measureHostile({ isTiny, prng }: Context): Measured {
  const plan = {
    seed: prng.below(SEEDS),
    runs: isTiny ? 1 : 20,
    validators: 4,
    pairsPerRun: 40,
    transactions: 100,
  };
  const [value = 0, floor = 0] = ["touchmark", "leader-ordered"].map((protocol) => {
    const { pairs, flipped, overlapping, overlappingFlipped } = measureFairness(protocol, plan).hostile;
    return (PERCENT * (flipped - overlappingFlipped)) / Math.max(1, pairs - overlapping);
  });
  return { value, floor };
}

const NEARLY_NONE = { of: "value", most: 0.1 } as const;

function turnedKind(name: string, isJudged: boolean): FigureKind {
  const kind = {
    bench: `fairness.${name}`,
    unit: "%" as const,
    floorIs: "one pair of a run",
    isOurs: true,
    isCounted: true,
  };
  return isJudged ? { ...kind, target: NEARLY_NONE } : kind;
}

export const fairnessBenches: readonly Bench[] = [
  {
    isOnce: true,
    kinds: [
      ...GAPS_MS.map((gap) => turnedKind(`apart-${gap}ms`, gap >= 5)),
      turnedKind(`apart-${HALF_LOAD_GAP_MS}ms-half-load`, true),
      {
        bench: "fairness.half-load.sent",
        unit: "tx/s",
        floorIs: "the most that it did before",
        isOurs: true,
      },
      {
        bench: "fairness.hostile-leader",
        unit: "%",
        floorIs: "what it gets where leaders order",
        isCounted: true,
        target: { of: "value", most: 0 },
      },
    ],
    run: async (context) => [...(await measureReal(context)), measureHostile(context)],
  },
];
