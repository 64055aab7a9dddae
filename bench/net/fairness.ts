import { sendOnSchedule } from "@touchmark/cli/load";
import type { Api, SignedTransaction } from "@touchmark/client";
import { must } from "@touchmark/core";
import { measureProtocol, PROTOCOLS } from "@touchmark/simulator";
import {
  type Bench,
  type Context,
  type FigureKind,
  type Measured,
  measureIfWanted,
  namesOf,
} from "../figure.ts";
import { until } from "../until.ts";
import { withNetwork } from "./baselines.ts";
import { type Load, NODES } from "./load.ts";
import { steadyTransfers } from "./offer.ts";
import { viewChangesKind } from "./view-changes.ts";

/**
 * Measures how often a later payment is ordered before an earlier one. Pairs of payments are sent to two of
 * four real validators with a fixed gap. A Byzantine leader is measured in the simulator.
 */
const GAPS_MS = [1, 5, 25] as const;
const HALF_LOAD_GAP_MS = 25;
const PERCENT = 100;
/** Short enough that the load is steady instead of bursty. */
const STEADY_EVERY_MS = 20;
/** A day, which is longer than the pairs take. */
const STEADY_MS_MAX = 86_400_000;
const PAIRS_TINY = 4;
/** Pairs per input, which gives about 3,000 pairs across all runs. */
const PAIRS_SHARE = 0.75;
/** Transfers per input when searching for peak throughput. */
const PEAK_TRANSFERS_PER_INPUT = 1;
const SEEDS = 1_000_000;

interface Position {
  readonly height: number;
  readonly index: number;
}

async function positionOf(api: Api, { txid }: SignedTransaction): Promise<Position> {
  const { height, index } = await api.transaction(txid);
  return { height: must(height, "a height"), index: must(index, "an index") };
}

/** The usual lateness of a timer. */
const TIMER_MS = 2;

/**
 * Waits with sub-millisecond precision. It sleeps first and spins only at the end, to leave the CPU to the
 * nodes.
 */
async function untilExactly(time: number): Promise<void> {
  if (time - performance.now() > 2 * TIMER_MS) await until(time - TIMER_MS);
  while (performance.now() < time) await new Promise((resolve) => setImmediate(resolve));
}

/** Whether the payment that was sent second is ordered first. */
async function isReordered(load: Load, turn: number, gapMs: number): Promise<boolean> {
  const [first, second] = [load.transfer(2 * turn), load.transfer(2 * turn + 1)];
  const [firstNode, secondNode] = [turn % NODES, (turn + 1 + (turn % (NODES - 1))) % NODES];
  const sentAt = performance.now();
  const firstDone = load.submit(first, firstNode);
  await untilExactly(sentAt + gapMs);
  await Promise.all([firstDone, load.submit(second, secondNode)]);
  // Query each payment on the node that acknowledged it, because other nodes may lag.
  const positionAt = (node: number, payment: SignedTransaction) =>
    positionOf(must(load.apis[node], "an API"), payment);
  const [a, b] = [await positionAt(firstNode, first), await positionAt(secondNode, second)];
  return b.height < a.height || (b.height === a.height && b.index < a.index);
}

/** The percentage of reordered pairs. The baseline is the percentage that one pair represents. */
async function measureGap(load: Load, gapMs: number, pairs: number): Promise<Measured> {
  let reordered = 0;
  // Send one pair at a time, so that pairs do not affect each other.
  for (let at = 0; at < pairs; at++) if (await isReordered(load, at, gapMs)) reordered++;
  return { value: (PERCENT * reordered) / pairs, baseline: PERCENT / pairs };
}

/** Also returns the transfers per second that were actually sent. */
async function measureUnderLoad(load: Load, rate: number, pairs: number) {
  const { stage, itemsPerRequest, request } = steadyTransfers(load, rate, STEADY_EVERY_MS, STEADY_MS_MAX);
  const [stop, startedAt] = [new AbortController(), performance.now()];
  let batches = 0;
  // Cap the backlog at one second. If the host slows down, the pairs would otherwise measure only the queue.
  const plan = { stages: [stage], concurrency: Math.ceil(rate / itemsPerRequest) };
  const measure = async () => {
    const loaded = await measureGap(load, HALF_LOAD_GAP_MS, pairs).finally(() => stop.abort());
    return { loaded, sent: (1_000 * batches * itemsPerRequest) / (performance.now() - startedAt) };
  };
  const sending = sendOnSchedule(plan, () => request(batches++).result, stop.signal);
  return (await Promise.all([measure(), sending]))[0];
}

async function measureReal(load: Load, context: Context): Promise<readonly Measured[]> {
  const { inputs, isTiny, repeats } = context;
  const pairs = isTiny ? PAIRS_TINY : Math.ceil((PAIRS_SHARE * inputs) / repeats);

  const unloaded: Measured[] = [];
  for (const gap of GAPS_MS) {
    const measure = async () => [await measureGap(load, gap, pairs)];
    unloaded.push(...(await measureIfWanted(context, [gapKind(gap).bench], measure)));
  }

  const halfLoad = await measureIfWanted(context, namesOf(HALF_LOAD_KINDS), async () => {
    const { rate: peak } = await load.findPeak(PEAK_TRANSFERS_PER_INPUT * inputs);
    const { loaded, sent } = await measureUnderLoad(load, peak / 2, pairs);
    return [loaded, { value: sent, baseline: peak }];
  });
  return [...unloaded, ...halfLoad];
}

/**
 * The percentage of pairs that a Byzantine leader reorders although all correct validators saw one
 * transaction first.
 */
function measureByzantineLeader({ isTiny, prng }: Context): Measured {
  const first = prng.below(SEEDS);
  const [value = 0, baseline = 0] = ["touchmark", "leader-ordered"].map((name) => {
    let [swapped, separate] = [0, 0];
    for (let seed = first; seed < first + (isTiny ? 1 : 20); seed++) {
      const it = measureProtocol(must(PROTOCOLS.get(name), name), "Byzantine", {
        seed,
        validators: 4,
        pairs: 40,
      });
      swapped += it.flipped - it.overlappingFlipped;
      separate += it.pairs - it.overlapping;
    }
    return (PERCENT * swapped) / Math.max(1, separate);
  });
  return { value, baseline };
}

const NEARLY_NONE = { of: "value", max: 0.1 } as const;

function reorderedKind(name: string, hasTarget: boolean): FigureKind {
  const kind = {
    bench: `fairness.${name}`,
    unit: "%" as const,
    baselineLabel: "one pair of a run",
    isRelative: true,
    isCounted: true,
  };
  return hasTarget ? { ...kind, target: NEARLY_NONE } : kind;
}

function gapKind(gapMs: number): FigureKind {
  return reorderedKind(`apart-${gapMs}ms`, gapMs >= 5);
}

const HALF_LOAD_KINDS: readonly FigureKind[] = [
  reorderedKind(`apart-${HALF_LOAD_GAP_MS}ms-half-load`, true),
  { bench: "fairness.half-load.sent", unit: "tx/s", baselineLabel: "peak throughput", isRelative: true },
];

export const fairnessBenches: readonly Bench[] = [
  {
    isOnce: true,
    kinds: [...GAPS_MS.map(gapKind), ...HALF_LOAD_KINDS, viewChangesKind("fairness")],
    run: (context) => withNetwork(context, ({ load }) => measureReal(load, context), { nodes: NODES }),
  },
  {
    isOnce: true,
    kinds: [
      {
        bench: "fairness.byzantine-leader",
        unit: "%",
        baselineLabel: "the same attack on leader-ordered PBFT",
        isCounted: true,
        target: { of: "value", max: 0 },
      },
    ],
    run: (context) => [measureByzantineLeader(context)],
  },
];
