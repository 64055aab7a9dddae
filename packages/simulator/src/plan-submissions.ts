import type { Prng } from "@touchmark/core";
import type { Submission } from "./plan.ts";
import type { SenderKind } from "./transaction-pool.ts";
import { MICROS, MILLIS, SECONDS, type TrueTime } from "./true-time.ts";

export interface Workload {
  readonly validators: number;
  /** O-2: the longest that a transaction may stay valid. */
  readonly ttl: TrueTime;
  readonly until: TrueTime;
  /** C-2: what a block takes; more than a few blocks' worth at once would only measure a queue. */
  readonly blockTransactionsMax: number;
  /** S-6: where it is small, a flood can fill a lane. */
  readonly liveMax: number;
  /** S-4: with small batches many sightings wait long. */
  readonly batchSightingsMax: number;
  /** S-2 (a): what stays valid for less enters no lane. */
  readonly leastValidity: TrueTime;
}

const FIRST_AT = 60 * MILLIS;
const MOMENTS = 45;
const BURST_MAX = 40;
const BURST_BLOCKS_MAX = 3;
const BYTES_MAX = 2_000;
/** S-6: some runs with lanes this short have clients whose transactions expire before others can share them. */
const SHORT_LANE_MAX = 2_048;
const FLOOD_SHARE = 0.1;
const FLOOD_MAX = 900;
const FLOOD_EVERY = MILLIS;
const FLOOD_BYTES = 100;
const MOMENT_MAX = 5;
/** S-2: in some runs whose limits are far away honest clients bring so many at once, valid for hardly long enough. */
const BURST_OF_SHORT_SHARE = 0.08;
const SHORT_LIVED_MOST = 1_800;
/** Over all machines: what each of them has to check. */
const SHORT_LIVED_CHECKS = 8_000;
const LARGE_BLOCK = 1_000;
const LARGE_BATCH = 256;
const MARGINS = [2, 4, 10, 30, 250] as const;
const GAPS = [20 * MICROS, 50 * MICROS, 100 * MICROS] as const;
/** After the healing, when nothing is left to be made up for, or at any time. */
const CALM_AT = 5_500 * MILLIS;
/** Clocks are ahead of true time by no more than this part of the TTL, so that validUntil is within stamp + TTL. */
const VALID_SHARE = 0.9;

function createSubmission(prng: Prng, workload: Workload, at: TrueTime): Submission {
  const drawn = prng.fraction();
  const machines = prng.shuffle(Array.from({ length: workload.validators }, (_, machine) => machine));
  // Most clients know one machine, some a few, some all of them.
  const known = drawn < 0.6 ? 1 : drawn < 0.85 ? Math.min(2, machines.length) : machines.length;
  const sender = prng.fraction();
  const kind: SenderKind = sender < 0.92 ? "known" : sender < 0.97 ? "known later" : "unknown";
  const longest = Math.floor(workload.ttl * VALID_SHARE);
  const validFor = prng.chance(0.88) ? longest : Math.min(longest, prng.between(200, 4_000) * MILLIS);
  return {
    at,
    to: machines.slice(0, known),
    validFor,
    bytes: prng.between(100, BYTES_MAX),
    sender: kind,
    isJunk: prng.chance(0.03),
  };
}

/**
 * Each valid for a moment, or just long enough to enter a lane, and given to one machine only. Either one machine
 * gets all of them, or they take turns.
 */
function createFlood(prng: Prng, { validators, until, leastValidity }: Workload): readonly Submission[] {
  const victim = prng.chance(0.5) ? prng.below(validators) : undefined;
  const least = prng.chance(0.5) ? leastValidity : 0;
  const first = FIRST_AT + Math.floor((until - FIRST_AT) * prng.fraction() * 0.5);
  return Array.from({ length: prng.between(FLOOD_MAX / 2, FLOOD_MAX) }, (_, turn): Submission => {
    const to = [victim ?? turn % validators];
    const validFor = least + prng.between(1, MOMENT_MAX) * MILLIS;
    return {
      at: first + turn * FLOOD_EVERY,
      to,
      validFor,
      bytes: FLOOD_BYTES,
      sender: "known",
      isJunk: false,
    };
  });
}

/** S-2: more than fits many a list, each valid for little more than the least, to one machine or in turns. */
function createShortLived(prng: Prng, { validators, until, leastValidity }: Workload): readonly Submission[] {
  const victim = prng.chance(0.5) ? prng.below(validators) : undefined;
  const most = Math.min(SHORT_LIVED_MOST, Math.floor(SHORT_LIVED_CHECKS / validators));
  const isCalm = prng.chance(0.7);
  const first = isCalm ? until - AFTER_HEALING + CALM_AT : FIRST_AT + Math.floor(until * prng.fraction());
  const [validFor, gap] = [leastValidity + prng.pick(MARGINS) * MILLIS, prng.pick(GAPS)];
  return Array.from({ length: prng.between(Math.floor((2 * most) / 3), most) }, (_, turn): Submission => {
    const to = [victim ?? turn % validators];
    return { at: first + turn * gap, to, validFor, bytes: FLOOD_BYTES, sender: "known", isJunk: false };
  });
}

/** What clients do in a run, ascending: a steady trickle, and bursts in one moment. */
export function planSubmissions(prng: Prng, workload: Workload): readonly Submission[] {
  const submissions: Submission[] = [];
  const span = workload.until - FIRST_AT;
  for (let moment = 0; moment < MOMENTS; moment++) {
    const at = FIRST_AT + Math.floor((span * moment) / MOMENTS) + prng.below(20 * MILLIS);
    submissions.push(createSubmission(prng, workload, at));
  }
  const bursts = prng.below(3);
  const burstMax = Math.min(BURST_MAX, BURST_BLOCKS_MAX * workload.blockTransactionsMax);
  for (let burst = 0; burst < bursts; burst++) {
    const at = FIRST_AT + Math.floor(span * prng.fraction());
    const size = prng.between(3, burstMax);
    for (let i = 0; i < size; i++)
      submissions.push(createSubmission(prng, workload, at + prng.below(3 * MILLIS)));
  }
  const canFlood = workload.validators >= 4 && workload.liveMax <= SHORT_LANE_MAX;
  if (canFlood && prng.chance(FLOOD_SHARE)) submissions.push(...createFlood(prng, workload));
  const canBurst =
    workload.liveMax > SHORT_LANE_MAX &&
    workload.blockTransactionsMax >= LARGE_BLOCK &&
    workload.batchSightingsMax >= LARGE_BATCH;
  if (canBurst && prng.chance(BURST_OF_SHORT_SHARE)) submissions.push(...createShortLived(prng, workload));
  return submissions.sort((a, b) => a.at - b.at);
}

/** How long after healing clients go on. */
export const AFTER_HEALING = SECONDS;
