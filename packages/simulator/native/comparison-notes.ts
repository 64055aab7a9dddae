/** The sentences that explain the results of `sim compare`, in the terminal and in the report. */
import { formatNumber } from "@touchmark/report";
import { healthyValidators, MILLIS, maxFaulty, pairGapMax, SECONDS, startOfPair } from "../src/index.ts";
import { type Case, pairsForInterval } from "./comparison-metrics.ts";
import { delaysOf, type Experiment, outageOf } from "./experiment.ts";

type Faults = Experiment["faults"];

export const PAIR_DEFINITIONS = [
  "A pair is swapped if the transaction that was submitted second is ordered first.",
  "A pair is ordered unfairly if every correct validator received one transaction before any received the other, but it is ordered second.",
];

export function runNotes({ regions, pairs, faults }: Experiment): readonly string[] {
  const delays = delaysOf(regions);
  const seconds = formatNumber(startOfPair(pairs, delays) / SECONDS);
  const gapMs = formatNumber(pairGapMax(delays) / MILLIS);
  return [
    `A run submits ${pairs} pairs of transactions over ${seconds} s of simulated time.`,
    `The two transactions of a pair go to different correct validators, up to ${gapMs} ms apart.`,
    ...PAIR_DEFINITIONS,
    ...(faults.length === 0
      ? []
      : ["Recovery is measured in a separate run, without the experiment's faults."]),
  ];
}

export function intervalNotes({ seeds, pairs }: Experiment): readonly string[] {
  if (seeds.length === 1) return ["A single seed gives no confidence intervals."];
  return [
    `Parentheses and bars show the 95 % confidence interval over ${seeds.length} seeds.`,
    "A mean or a share of pairs has Student's t interval, cut at 0, and a share also at 100 %.",
    `A share that is the same in all seeds has the exact binomial (Clopper–Pearson) interval of all ${seeds.length * pairs} pairs. This assumes that pairs are independent.`,
    `A percentile has Woodruff's interval. With few pairs it would be too narrow, so p50 has one only from ${pairsForInterval(50)} pairs in total, p90 from ${pairsForInterval(90)} and p99 from ${pairsForInterval(99)}.`,
  ];
}

function clientNotes({ validators }: Case, faults: Faults): readonly string[] {
  const measured = healthyValidators(validators, faults.map(outageOf));
  if (measured.length === healthyValidators(validators).length) return [];
  return [`Clients use only validators ${measured.join(", ")}, and latency is measured there.`];
}

/** Names the first time at which more than f validators are faulty. `readExperiment` rejects an excess that never ends. */
function toleranceWarnings({ leader, validators }: Case, faults: Faults): readonly string[] {
  const f = maxFaulty(validators);
  const byzantine = leader === "Byzantine" ? Array.from({ length: f }, (_, number) => number) : [];
  const starts = faults.map((it) => it.fromMs).sort((a, b) => a - b);

  for (const atMs of starts) {
    const active = faults.filter(
      ({ fromMs, untilMs = Number.POSITIVE_INFINITY }) => fromMs <= atMs && atMs < untilMs,
    );
    const faulty = new Set([...byzantine, ...active.flatMap((it) => it.validators)]);
    if (faulty.size <= f) continue;

    const numbers = [...faulty].sort((a, b) => a - b).join(", ");
    const including = leader === "Byzantine" ? ", counting Byzantine ones" : "";
    return [
      `Warning: At ${formatNumber(atMs)} ms, validators ${numbers} are faulty${including}. That exceeds f = ${f}, so no protocol promises progress until a fault ends.`,
    ];
  }
  return [];
}

/** How the faults affect one case. */
export function caseNotes(testCase: Case, faults: Faults): readonly string[] {
  return [...clientNotes(testCase, faults), ...toleranceWarnings(testCase, faults)];
}
