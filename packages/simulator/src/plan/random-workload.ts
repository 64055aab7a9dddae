/**
 * Generates the client transactions of a random run: a steady load, small bursts, and sometimes a *flood*
 * that tries to exhaust a lane's capacity (its limit on live sightings).
 */
import type { Prng } from "@touchmark/core";
import { MICROS, MILLIS, SECONDS, type SimTime } from "../world/time.ts";
import type { SenderKind } from "../world/transactions.ts";
import type { Submission } from "./plan.ts";

export interface Workload {
  readonly validators: number;
  /** O-2: the maximum validity of a transaction. */
  readonly ttl: SimTime;
  readonly until: SimTime;
  /** C-2: bursts are limited to a few blocks, because larger ones would only test queueing. */
  readonly blockTransactionsMax: number;
  /** S-6: the lane capacity. Floods are planned only if it is small enough to fill. */
  readonly liveMax: number;
  /** S-4: small batches delay sightings under load. */
  readonly batchSightingsMax: number;
  /** S-2 (a): lanes decline transactions with less remaining validity. */
  readonly minValidity: SimTime;
}

const FIRST_AT = 60 * MILLIS;
const STEADY_SUBMISSIONS = 45;
const BURST_MAX = 40;
const BURST_BLOCKS_MAX = 3;
const BYTES_MAX = 2_000;
/** S-6: runs with at most this lane capacity may get a flood of short-lived transactions. */
const SHORT_LANE_MAX = 2_048;
const FLOOD_SHARE = 0.1;
const FLOOD_MAX = 900;
const FLOOD_EVERY = MILLIS;
const FLOOD_BYTES = 100;
const FLOOD_VALIDITY_MAX_MS = 5;
/** Probability that a run with large lanes, blocks and batches gets a burst from `createShortLived`. */
const BURST_OF_SHORT_SHARE = 0.08;
const SHORT_LIVED_MAX = 1_800;
/** That burst has at most this many transactions divided by the number of validators, to limit run time. */
const SHORT_LIVED_CHECKS = 8_000;
const LARGE_BLOCK = 1_000;
const LARGE_BATCH = 256;
const MARGINS = [2, 4, 10, 30, 250] as const;
const GAPS = [20 * MICROS, 50 * MICROS, 100 * MICROS] as const;
/** How long after all faults are repaired the cluster is assumed to have fully recovered. */
const SETTLED_AFTER = 5_500 * MILLIS;
/**
 * Longest validity period used, as a fraction of `ttl`. At the full `ttl`, a host with a slow clock would
 * decline the transaction as valid for too long (S-2 a).
 */
const VALID_SHARE = 0.9;

function createSubmission(prng: Prng, workload: Workload, at: SimTime): Submission {
  const sample = prng.fraction();
  const hosts = prng.shuffle(Array.from({ length: workload.validators }, (_, host) => host));
  // Most clients submit to one host, some to two, and some to all.
  const hostCount = sample < 0.6 ? 1 : sample < 0.85 ? Math.min(2, hosts.length) : hosts.length;
  const sender = prng.fraction();
  const kind: SenderKind = sender < 0.92 ? "known" : sender < 0.97 ? "known later" : "unknown";
  const longest = Math.floor(workload.ttl * VALID_SHARE);
  const validFor = prng.chance(0.88) ? longest : Math.min(longest, prng.between(200, 4_000) * MILLIS);
  return {
    at,
    to: hosts.slice(0, hostCount),
    validFor,
    bytes: prng.between(100, BYTES_MAX),
    sender: kind,
    isInvalid: prng.chance(0.03),
  };
}

/**
 * A flood of transactions that expire within milliseconds or barely meet the minimum validity. All go to one
 * host, or to each host in turn.
 */
function createFlood(prng: Prng, { validators, until, minValidity }: Workload): readonly Submission[] {
  const victim = prng.chance(0.5) ? prng.below(validators) : undefined;
  const baseValidity = prng.chance(0.5) ? minValidity : 0;
  const first = FIRST_AT + Math.floor((until - FIRST_AT) * prng.fraction() * 0.5);
  return Array.from({ length: prng.between(FLOOD_MAX / 2, FLOOD_MAX) }, (_, index): Submission => {
    const to = [victim ?? index % validators];
    const validFor = baseValidity + prng.between(1, FLOOD_VALIDITY_MAX_MS) * MILLIS;
    return {
      at: first + index * FLOOD_EVERY,
      to,
      validFor,
      bytes: FLOOD_BYTES,
      sender: "known",
      isInvalid: false,
    };
  });
}

/** S-2: a burst large enough to overflow internal queues, with validity just above the minimum. */
function createShortLived(prng: Prng, { validators, until, minValidity }: Workload): readonly Submission[] {
  const victim = prng.chance(0.5) ? prng.below(validators) : undefined;
  const maxCount = Math.min(SHORT_LIVED_MAX, Math.floor(SHORT_LIVED_CHECKS / validators));
  const isAfterRecovery = prng.chance(0.7);
  const first = isAfterRecovery
    ? until - AFTER_HEALING + SETTLED_AFTER
    : FIRST_AT + Math.floor(until * prng.fraction());
  const [validFor, gap] = [minValidity + prng.pick(MARGINS) * MILLIS, prng.pick(GAPS)];
  return Array.from(
    { length: prng.between(Math.floor((2 * maxCount) / 3), maxCount) },
    (_, index): Submission => {
      const to = [victim ?? index % validators];
      return { at: first + index * gap, to, validFor, bytes: FLOOD_BYTES, sender: "known", isInvalid: false };
    },
  );
}

/** Generates the client submissions of a run in time order: a steady load plus bursts. */
export function planSubmissions(prng: Prng, workload: Workload): readonly Submission[] {
  const submissions: Submission[] = [];
  const span = workload.until - FIRST_AT;
  for (let index = 0; index < STEADY_SUBMISSIONS; index++) {
    const at = FIRST_AT + Math.floor((span * index) / STEADY_SUBMISSIONS) + prng.below(20 * MILLIS);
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

/** How long clients keep submitting after all faults are repaired. */
export const AFTER_HEALING = SECONDS;
