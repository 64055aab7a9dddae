/** Plans (run descriptions) for the fairness comparison. A *pair* is two nearly simultaneous transactions. */
import { Prng } from "@touchmark/core";
import { type Plan, quietPlan, type Submission } from "../plan/plan.ts";
import { maxFaulty } from "../search/set-changes.ts";
import { MILLIS, SECONDS, type SimTime } from "../world/time.ts";

/** The one-way message delay of all fairness runs. */
export const MESSAGE_DELAY: SimTime = 10 * MILLIS;

/**
 * The two transactions of a pair are at most this many message delays apart: about the time to commit one.
 */
const CONCURRENT_WITHIN = 5;
/** Pairs are far enough apart not to affect each other. */
const PAIR_EVERY = 300 * MILLIS;
const TRANSACTION_BYTES = 200;
const VALID_FOR = 60 * SECONDS;
const LOAD_PER_SECOND = 1_000;

interface PlanBase {
  readonly seed: number;
  readonly validators: number;
  /** Maximum jitter added to the message delay. Most messages get far less. */
  readonly spread: SimTime;
  readonly submissions: readonly Submission[];
}

function planOf({ seed, validators, spread, submissions }: PlanBase): Plan {
  const quiet = quietPlan({ seed, validators });
  const instant = { min: 0, spread: 0 };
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
      minDelay: quiet.links.minDelay.map((row) => row.map(() => MESSAGE_DELAY)),
      spread,
    },
    submissions,
    // Stops the simulator from adding its own transactions, which could come between the two of a pair.
    targetHeight: 0,
    deadline: (submissions.at(-1)?.at ?? 0) + 30 * SECONDS,
  };
}

function submit(at: SimTime, to: number): Submission {
  return { at, to: [to], validFor: VALID_FOR, bytes: TRANSACTION_BYTES, sender: "known", isInvalid: false };
}

/**
 * A sequence of concurrent pairs. The two transactions of a pair go to different correct validators, within 5
 * message delays. Validators 0 to f − 1 may be Byzantine, and validator 0 leads.
 */
export function pairsPlan(seed: number, validators: number, pairs: number): Plan {
  const prng = new Prng(seed).fork("pairs");
  const byzantine = maxFaulty(validators);
  const correct = Array.from({ length: validators - byzantine }, (_, at) => byzantine + at);
  const submissions = Array.from({ length: pairs }, (_, pair) => {
    const [first = byzantine, second = byzantine] = prng.shuffle(correct);
    const at = (pair + 1) * PAIR_EVERY;
    const gap = 1 + prng.below(CONCURRENT_WITHIN * MESSAGE_DELAY);
    return [submit(at, first), submit(at + gap, second)];
  }).flat();
  return planOf({ seed, validators, spread: MESSAGE_DELAY, submissions });
}

/** One transaction through each validator, on an idle chain without jitter. */
export function singlesPlan(seed: number, validators: number): Plan {
  const submissions = Array.from({ length: validators }, (_, at) => submit((at + 1) * PAIR_EVERY, at));
  return planOf({ seed, validators, spread: 0, submissions });
}

export function loadPlan(seed: number, validators: number, transactions: number): Plan {
  const every = SECONDS / LOAD_PER_SECOND;
  const submissions = Array.from({ length: transactions }, (_, at) =>
    submit(PAIR_EVERY + at * every, at % validators),
  );
  return planOf({ seed, validators, spread: MESSAGE_DELAY, submissions });
}
