/** The network, the workload and the faults of a comparison. A *pair* is two nearly simultaneous transactions. */
import { must, Prng } from "@touchmark/core";
import { type Fault, type Plan, quietPlan, type Submission } from "../plan/plan.ts";
import { maxFaulty } from "../search/set-changes.ts";
import { onlyBandwidth } from "../world/resources.ts";
import { MILLIS, SECONDS, type SimTime } from "../world/time.ts";

/** One-way message delays between sites. Validator i is at site i modulo the number of sites. */
export type Delays = readonly (readonly SimTime[])[];

const UNIFORM: Delays = [[10 * MILLIS]];

/** The two transactions of a pair are at most this many mean delays apart: about the time to commit one. */
const CONCURRENT_WITHIN = 5;
/** Pairs are far enough apart not to affect each other. */
const PAIR_EVERY_MIN = 300 * MILLIS;
const PAIR_EVERY_DELAYS = 20;
const JITTER_MAX = 10 * MILLIS;
export const TRANSACTION_BYTES = 200;
const VALID_FOR = 60 * SECONDS;

/** A period in which validators are stopped, or have links only to each other. */
export interface Outage {
  readonly kind: "crash" | "partition";
  readonly validators: readonly number[];
  readonly from: SimTime;
  /** Undefined if the outage never ends. */
  readonly until: SimTime | undefined;
}

export interface Conditions {
  /** 10 ms between all validators by default. */
  readonly delays?: Delays;
  readonly jitter?: SimTime;
  /** The probability that a message is dropped. */
  readonly loss?: number;
  /** The outgoing bandwidth of each validator. Unlimited by default. */
  readonly bitsPerSecond?: number | undefined;
  /** The rate of the transactions that belong to no pair. */
  readonly transactionsPerSecond?: number;
  readonly transactionBytes?: number;
  readonly outages?: readonly Outage[];
}

export interface PairsOptions extends Conditions {
  readonly seed: number;
  readonly validators: number;
  readonly pairs: number;
}

function meanOf(delays: Delays): SimTime {
  return Math.round(delays.flat().reduce((a, b) => a + b) / delays.flat().length);
}

export function defaultJitter(delays: Delays): SimTime {
  return Math.min(meanOf(delays), JITTER_MAX);
}

/** The longest time between the two transactions of a pair. */
export function pairGapMax(delays: Delays): SimTime {
  return CONCURRENT_WITHIN * meanOf(delays);
}

/** The time at which a pair starts, counted from 1. The load ends with the last pair. */
export function startOfPair(pair: number, delays: Delays): SimTime {
  return pair * Math.max(PAIR_EVERY_MIN, PAIR_EVERY_DELAYS * meanOf(delays));
}

/** The validators that clients use: all but the first f, which may be Byzantine, and those with an outage. */
export function healthyValidators(validators: number, outages: readonly Outage[] = []): readonly number[] {
  const faulty = new Set(outages.flatMap((it) => it.validators));
  const all = Array.from({ length: validators }, (_, number) => number);
  return all.slice(maxFaulty(validators)).filter((it) => !faulty.has(it));
}

export function absentValidators(outages: readonly Outage[]): readonly number[] {
  return outages.filter((it) => it.until === undefined).flatMap((it) => it.validators);
}

export function submit(at: SimTime, to: number, bytes = TRANSACTION_BYTES): Submission {
  return { at, to: [to], validFor: VALID_FOR, bytes, sender: "known", isInvalid: false };
}

/** The two transactions of a pair go to different validators. */
export function pairSubmissions(options: PairsOptions): readonly Submission[] {
  const { delays = UNIFORM, transactionBytes } = options;
  const prng = new Prng(options.seed).fork("pairs");
  const healthy = healthyValidators(options.validators, options.outages);

  return Array.from({ length: options.pairs }, (_, pair) => {
    const [first = 0, second = first] = prng.shuffle(healthy);
    const at = startOfPair(pair + 1, delays);
    const gap = 1 + prng.below(pairGapMax(delays));
    return [submit(at, first, transactionBytes), submit(at + gap, second, transactionBytes)];
  }).flat();
}

/** A Poisson process with a given number of arrivals: each has a uniformly random time. */
function backgroundSubmissions(options: PairsOptions): readonly Submission[] {
  const { delays = UNIFORM, transactionsPerSecond = 0, transactionBytes } = options;
  const prng = new Prng(options.seed).fork("background");
  const healthy = healthyValidators(options.validators, options.outages);
  const duration = startOfPair(options.pairs, delays);

  const length = Math.round((transactionsPerSecond * duration) / SECONDS);
  const times = Array.from({ length }, () => Math.ceil(prng.fraction() * duration));
  return times.map((at) => submit(at, prng.pick(healthy), transactionBytes));
}

function faultsOf({ kind, validators, from, until }: Outage, all: readonly number[]): readonly Fault[] {
  if (kind === "crash") {
    const crash: Fault = { kind: "crash", at: from, hosts: validators };
    return until === undefined ? [crash] : [crash, { kind: "restart", at: until, hosts: validators }];
  }

  const others = all.filter((it) => !validators.includes(it));
  const bothWays = (change: "disconnect" | "reconnect", at: SimTime): readonly Fault[] => [
    { kind: change, at, from: validators, to: others },
    { kind: change, at, from: others, to: validators },
  ];
  return [...bothWays("disconnect", from), ...(until === undefined ? [] : bothWays("reconnect", until))];
}

/** A sequence of pairs, on hosts that take no time to compute. Validator 0 leads first. */
export function pairsPlan(options: PairsOptions): Plan {
  const { seed, validators, delays = UNIFORM, bitsPerSecond, outages = [] } = options;
  const pairs = pairSubmissions(options);
  const quiet = quietPlan({ seed, validators });
  const all = quiet.hosts.map((_, number) => number);
  const instant = { min: 0, spread: 0 };
  const delayOf = (from: number, to: number) =>
    must(delays[from % delays.length]?.[to % delays.length], "a delay");

  return {
    ...quiet,
    ...(bitsPerSecond === undefined ? {} : { hardware: onlyBandwidth(bitsPerSecond) }),
    hosts: quiet.hosts.map((traits) => ({
      ...traits,
      disk: instant,
      execution: { ...instant, perTransaction: 0 },
      bodyTiming: { checkMin: 0, checkSpread: 0 },
    })),
    links: {
      ...quiet.links,
      minDelay: all.map((from) => all.map((to) => delayOf(from, to))),
      spread: options.jitter ?? defaultJitter(delays),
      loss: options.loss ?? 0,
    },
    faults: outages.flatMap((it) => faultsOf(it, all)),
    absent: absentValidators(outages),
    submissions: [...pairs, ...backgroundSubmissions(options)],
    // Stops the simulator from adding its own transactions, which could come between the two of a pair.
    targetHeight: 0,
    deadline: (pairs.at(-1)?.at ?? 0) + 30 * SECONDS,
  };
}
