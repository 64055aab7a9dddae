/** Draws the settings of a random scenario: its hosts, adversaries, timing and protocol parameters. */
import { defaultParams } from "@touchmark/consensus";
import { Prng } from "@touchmark/core";
import { ADVERSARIES, CORRUPTED_MESSAGES, LANE_POISON, TWINS } from "../adversaries/registry.ts";
import { drawSetChanges, maxFaulty } from "./set-changes.ts";

/** Limits on random scenarios. The seed determines everything else. */
export interface Restrictions {
  readonly validators?: number | undefined;
  /** Use only this adversary, in every run. */
  readonly adversary?: string | undefined;
  /** P-2: how many heights may be in agreement at once. */
  readonly window?: number | undefined;
  /** Whether some runs change the epoch and the validator set. True by default. */
  readonly epochs?: boolean | undefined;
  /** Whether hosts delete old blocks in some runs. True by default. */
  readonly prunes?: boolean | undefined;
  /** Settings in the scenario language that replace the drawn ones, such as `set ttl 30 s`. */
  readonly settings?: string | undefined;
}

/** Cluster sizes, with repeats for the likelier ones. Four is the smallest that tolerates a fault. */
const SHORT_RUN_SIZES = [...Array.from({ length: 28 }, () => 4), 1, 2, 3, 5, 5, 7];
const LONG_RUN_SIZES = [1, 2, 3, 4, 4, 4, 4, 4, 4, 4, 4, 4, 4, 4, 4, 5, 5, 7, 7, 10];
/** Link delays, from a single rack to intercontinental. */
const DISTANCES = [
  "100 us to 1 ms",
  "1 ms to 10 ms",
  "1 ms to 10 ms",
  "5 ms",
  "8 ms to 80 ms",
  "100 us to 80 ms",
];

export const SHORT_TTL_MS = 3_000;
export const SHORT_TTL = `set inclusionDelayMax 2 s, set minValidity 500 ms, set ttl ${SHORT_TTL_MS} ms`;

function range(count: number): readonly number[] {
  return Array.from({ length: count }, (_, index) => index);
}

/** The Byzantine validators, each with its adversary. */
function drawAdversaries(
  prng: Prng,
  validators: number,
  only: string | undefined,
): ReadonlyMap<number, string> {
  const f = maxFaulty(validators);
  const count = f === 0 || (only === undefined && prng.chance(0.25)) ? 0 : prng.between(1, f);
  // Favour the first leaders, because an adversary can do most damage as leader.
  const keys = prng.shuffle(range(prng.chance(0.6) ? Math.min(validators, f + 1) : validators));
  // These two can produce any behaviour that the others script, so they get as many runs as all others.
  const draw = () => prng.pick(prng.chance(0.5) ? [TWINS, CORRUPTED_MESSAGES] : [...ADVERSARIES.keys()]);
  return new Map(keys.slice(0, count).map((key) => [key, only ?? draw()]));
}

function* drawTiming(prng: Prng, isLong: boolean): Generator<string> {
  yield `links ${prng.pick(DISTANCES.slice(0, isLong || prng.chance(0.2) ? undefined : 4))}`;
  if (prng.chance(0.7)) yield `jitter ${prng.pick(isLong ? [1, 10, 40, 200] : [1, 4, 10, 40])} ms`;
  if (prng.chance(0.6)) yield "reorder messages";
  if (prng.chance(0.2)) yield "duplicate messages";
  if (prng.chance(0.03)) yield "encode messages";
  yield `disk takes ${prng.pick(["50 us to 1 ms", "200 us to 5 ms", "1 ms", "4 ms to 40 ms"])}`;
  yield `execution takes ${prng.pick(["50 us to 150 us", "500 us to 1500 us", "1 ms", "30 ms to 90 ms"])}`;
  yield `verification takes 100 us to ${prng.pick([1, 3, 20, 110])} ms`;
  if (prng.chance(0.8)) yield `clocks are off by ${prng.pick([1, 20, 20, 200])} ms`;
}

/** P-11: the validators of one run send their FINALs at different stages. */
function* drawSpeculation(prng: Prng, validators: number): Generator<string> {
  const share = prng.pick([0, 0, 0.3, 0.6, 1]);
  for (const host of range(validators).filter(() => prng.chance(share))) {
    yield prng.chance(0.5)
      ? `no speculation at ${host}`
      : `speculation is late by ${prng.pick([5, 50, 2_000])} ms at ${host}`;
  }
}

/** Lowers some limits to values that a short run can reach. */
function* drawLimits(prng: Prng, window: number, hasShortLanes: boolean, prunes: boolean): Generator<string> {
  const share = prng.pick([0, 0.2, 0.4, 0.6]);
  const maybe = (name: string, min: number, max: number, unit = ""): readonly string[] =>
    prng.chance(share) ? [`set ${name} ${prng.between(min, max)} ${unit}`.trim()] : [];

  yield* maybe("idleInterval", 1, 5, "s");
  if (prng.chance(0.7)) yield `set batchInterval ${prng.between(15, 40)} ms`;
  yield* maybe("blockTransactionsMax", 1, prng.pick([3, 16]));
  yield* maybe("txidHashBits", 1, 6);
  yield* maybe("laneAheadBatches", 8, prng.pick([8, 64]));
  if (prng.chance(share)) yield `set batchBytesMax 1024, set laneAheadBytes ${prng.between(1_024, 4_096)}`;
  yield* maybe("backoffDecayHeights", 5, 20);
  yield* maybe("snapshotBytes", 4_096, 32_768);
  if (prng.chance(0.5)) yield `set resendInterval ${prng.pick([100, 250, 500])} ms`;
  yield* maybe("batchingDelay", 0, 40, "ms");

  if (prng.chance(0.4)) {
    const every = prng.between(2, 12);
    yield `set snapshotEvery ${every}`;
    // Y-1: if hosts keep few blocks, one that lags needs a snapshot.
    if (prng.chance(0.5) && prunes) yield `set retainedHeights ${Math.max(2 * window, every)}`;
  }

  // S-6: an adversary must be able to fill a lane within one run.
  if (hasShortLanes) {
    yield `set batchSightingsMax ${prng.between(8, 24)}, set liveMax ${prng.between(96, 400)}`;
  } else {
    yield* [...maybe("batchSightingsMax", 2, 16), ...maybe("liveMax", 1_024, 2_048)];
  }
}

/** E-10: some changes fall within one window, so that a later one replaces or reverts a pending one. */
function* drawSettingsChanges(prng: Prng, isLong: boolean): Generator<string> {
  let height = 0;
  let version = 1;
  for (let count = prng.between(1, 4); count > 0; count--) {
    height += prng.between(1, isLong ? 8 : 3);
    const [name, value] = prng.pick([
      ["blockTransactionsMax", prng.between(1, 16)],
      ["blockBytesMax", defaultParams(1).transactionBytesMax],
      ["viewTimeout", `${prng.pick([500, 700, 2_000])} ms`],
      ["idleInterval", `${prng.between(1, 5)} s`],
    ]);
    if (prng.chance(0.25)) yield `change version to ${++version} at height ${height}`;
    else yield `change ${name} to ${value} at height ${height}`;
    if (prng.chance(0.3)) yield `change ${name} to default at height ${height + prng.between(1, 6)}`;
  }
}

/** Each of these settings has a separate generator, so that it does not shift the other draws of a seed. */
function* drawIndependentSettings(seed: number, isLong: boolean, limits: Restrictions): Generator<string> {
  const checkpoints = new Prng(seed).fork("checkpoints");
  if (checkpoints.chance(0.2)) yield `set snapshotTransactions ${checkpoints.between(1, 8)}`;
  const votes = new Prng(seed).fork("votes");
  if (limits.epochs !== false && votes.chance(0.2)) yield* drawSettingsChanges(votes, isLong);
}

/**
 * Draws the opening lines of a random scenario. A seed reproduces its run only while the order and number of
 * the draws stay the same.
 */
export function* drawSettings(
  prng: Prng,
  seed: number,
  isLong: boolean,
  limits: Restrictions,
): Generator<string> {
  const size = prng.pick(isLong ? LONG_RUN_SIZES : SHORT_RUN_SIZES);
  const validators = limits.validators ?? (limits.adversary === undefined ? size : Math.max(size, 4));
  const window = limits.window ?? prng.pick([1, 2, 2, 3, defaultParams(validators).window]);
  const adversaries = drawAdversaries(prng, validators, limits.adversary);
  const hasEpochs = limits.epochs !== false && prng.chance(isLong ? 0.5 : 0.25);
  const hasJoiner = hasEpochs && isLong && validators >= 4;

  yield `validators ${validators}, window ${window}, seed ${seed}`;
  if (hasEpochs) {
    yield `set epochHeights ${window + prng.between(1, isLong ? 16 : 4)}`;
    if (validators >= 4) yield* drawSetChanges(prng, { validators, adversaries, hasJoiner });
  }
  for (const [key, name] of adversaries) {
    yield name === TWINS ? `twin of ${key}` : `byzantine ${key} running ${name}`;
  }

  yield* drawTiming(prng, isLong);
  yield* drawSpeculation(prng.fork("speculation"), validators);
  // Heartbeats are most of a run's messages.
  if (prng.chance(0.9)) yield "set heartbeatsBeforeBackoff 2, set spareHeartbeatInterval 400 ms";

  const hasShortLanes = [...adversaries.values()].includes(LANE_POISON) && prng.chance(0.7);
  yield* drawLimits(prng, window, hasShortLanes, limits.prunes !== false);
  // Each epoch can start with the same faulty leaders. A real epoch is long enough for the view timeout to decay
  // again. Otherwise the timeout would reach its maximum, and a long run would exceed its limit on work.
  if (isLong && hasEpochs && adversaries.size > 1) yield "set backoffDecayHeights 2";

  yield* drawIndependentSettings(seed, isLong, limits);
  // E-2: a joiner waits for one TTL. O-2: expiry and replay protection matter only after one.
  if (hasJoiner || prng.chance(0.15)) yield SHORT_TTL;
  else if (prng.chance(0.2)) yield `set ttl ${prng.between(20, 60)} s`;
  if (limits.settings !== undefined) yield limits.settings;
}
