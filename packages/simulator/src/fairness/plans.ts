/** The networks and the workload of a comparison. A *pair* is two nearly simultaneous transactions. */
import { must, Prng } from "@touchmark/core";
import { type Plan, quietPlan, type Submission } from "../plan/plan.ts";
import { maxFaulty } from "../search/set-changes.ts";
import { MICROS, MILLIS, SECONDS, type SimTime } from "../world/time.ts";

/** One-way message delays between sites. Validator i is at site i modulo the number of sites. */
export type Delays = readonly (readonly SimTime[])[];

const UNIFORM: Delays = [[10 * MILLIS]];

/** Half of typical round trips in milliseconds, between Virginia, Oregon, Frankfurt, Singapore and São Paulo. */
const REGIONS_MS = [
  [1, 33, 46, 108, 58],
  [33, 1, 71, 83, 88],
  [46, 71, 1, 80, 102],
  [108, 83, 80, 1, 163],
  [58, 88, 102, 163, 1],
];

export const NETWORKS: ReadonlyMap<string, Delays> = new Map([
  ["one host", [[200 * MICROS]]],
  ["five regions", REGIONS_MS.map((row) => row.map((it) => it * MILLIS))],
]);

/** The two transactions of a pair are at most this many mean delays apart: about the time to commit one. */
const CONCURRENT_WITHIN = 5;
/** Pairs are far enough apart not to affect each other. */
const PAIR_EVERY_MIN = 300 * MILLIS;
const PAIR_EVERY_DELAYS = 20;
const JITTER_MAX = 10 * MILLIS;
const TRANSACTION_BYTES = 200;
const VALID_FOR = 60 * SECONDS;

export interface PairsOptions {
  readonly seed: number;
  readonly validators: number;
  readonly pairs: number;
  /** 10 ms between all validators by default. */
  readonly delays?: Delays;
}

export function submit(at: SimTime, to: number): Submission {
  return { at, to: [to], validFor: VALID_FOR, bytes: TRANSACTION_BYTES, sender: "known", isInvalid: false };
}

/**
 * A sequence of pairs, on hosts that take no time to compute. The two transactions of a pair go to different
 * correct validators. Validators 0 to f − 1 may be Byzantine, and validator 0 leads first.
 */
export function pairsPlan({ seed, validators, pairs, delays = UNIFORM }: PairsOptions): Plan {
  const prng = new Prng(seed).fork("pairs");
  const meanDelay = Math.round(delays.flat().reduce((a, b) => a + b) / delays.flat().length);
  const byzantine = maxFaulty(validators);
  const correct = Array.from({ length: validators - byzantine }, (_, at) => byzantine + at);
  const submissions = Array.from({ length: pairs }, (_, pair) => {
    const [first = byzantine, second = byzantine] = prng.shuffle(correct);
    const at = (pair + 1) * Math.max(PAIR_EVERY_MIN, PAIR_EVERY_DELAYS * meanDelay);
    return [submit(at, first), submit(at + 1 + prng.below(CONCURRENT_WITHIN * meanDelay), second)];
  }).flat();
  const quiet = quietPlan({ seed, validators });
  const instant = { min: 0, spread: 0 };
  const delayOf = (from: number, to: number) =>
    must(delays[from % delays.length]?.[to % delays.length], "a delay");
  return {
    ...quiet,
    hosts: quiet.hosts.map((traits) => ({
      ...traits,
      disk: instant,
      execution: { ...instant, perTransaction: 0 },
      bodyTiming: { checkMin: 0, checkSpread: 0 },
    })),
    links: {
      ...quiet.links,
      minDelay: quiet.links.minDelay.map((row, from) => row.map((_, to) => delayOf(from, to))),
      spread: Math.min(meanDelay, JITTER_MAX),
    },
    submissions,
    // Stops the simulator from adding its own transactions, which could come between the two of a pair.
    targetHeight: 0,
    deadline: (submissions.at(-1)?.at ?? 0) + 30 * SECONDS,
  };
}
