/**
 * Derives a plan (the hosts, links, faults and workload of a run) from a seed. Changing a `prng.fork` label
 * or the order of random draws changes every run.
 */
import { checkParams, defaultParams, type Params } from "@touchmark/consensus";
import { assert, type Duration, must, Prng } from "@touchmark/core";
import { ADVERSARIES, LANE_POISON, TWINS } from "../adversaries/registry.ts";
import type { HostTraits } from "../world/host.ts";
import type { LinkQuality } from "../world/network.ts";
import { MICROS, MILLIS, SECONDS, type SimTime, toDuration, toSimTime } from "../world/time.ts";
import type { Fault, Plan } from "./plan.ts";
import { planFaults } from "./random-faults.ts";
import {
  drawMoreSetChanges,
  drawSetChanges,
  maxFaulty,
  type SetMembers,
  type SetPlan,
} from "./random-set-changes.ts";
import { AFTER_HEALING, planSubmissions } from "./random-workload.ts";

/** Constraints on a random plan. The seed determines everything else. */
export interface PlanOptions {
  readonly validators?: number;
  /** Use only this adversary, in every run. */
  readonly adversary?: string;
  /** Whether some runs change the validator set. */
  readonly epochs: boolean;
  /** P-2: how many heights may be in agreement at once. */
  readonly window?: number;
}

/**
 * Cluster sizes to pick from, with repeats for the likelier ones. Four is the smallest that tolerates a
 * fault.
 */
const SIZES = [1, 2, 3, 4, 4, 4, 4, 4, 4, 4, 4, 4, 4, 4, 4, 4, 4, 4, 5, 5, 7, 7, 10] as const;
const BYZANTINE_SHARE = 0.75;
const EPOCHS_SHARE = 0.15;
const ENCODES_SHARE = 0.04;
const HEIGHTS_WANTED = 30;
const MIN_TIME_AFTER_HEALING = 60 * SECONDS;

function drawSize(prng: Prng, options: PlanOptions): number {
  const size = prng.pick(SIZES);
  if (options.validators !== undefined) return options.validators;
  return options.adversary !== undefined && size < 4 ? 4 : size;
}

/** One role per host: validators, joiners, then twins (second hosts that run a Byzantine validator's key). */
function drawRoles(prng: Prng, options: PlanOptions, validators: number, joiners: number): readonly Role[] {
  const names = options.adversary === undefined ? [...ADVERSARIES.keys()] : [options.adversary];
  const f = maxFaulty(validators);
  const isByzantine = options.adversary !== undefined || prng.chance(BYZANTINE_SHARE);
  const count = f === 0 || !isByzantine ? 0 : prng.between(1, f);
  const indexes = Array.from({ length: validators }, (_, key) => key);
  // Favour the first leaders, because an adversary can do most damage as leader.
  const byzantine = prng.chance(0.4) ? indexes.slice(0, count) : prng.shuffle(indexes).slice(0, count);
  const keys = Array.from({ length: validators + joiners }, (_, key) => key);
  const roles = keys.map((key): Role => {
    const adversary = byzantine.includes(key) ? prng.pick(names) : undefined;
    return { key, twinIndex: 0, adversary };
  });
  const twins = roles.filter((role) => role.adversary === TWINS).map((role) => ({ ...role, twinIndex: 1 }));
  return [...roles, ...twins];
}

function healingOf(faults: readonly Fault[]): SimTime {
  return must(
    faults.find((fault) => fault.kind === "heal"),
    "a heal fault",
  ).at;
}

function membersOf(
  validators: number,
  roles: readonly Role[],
  faults: readonly Fault[],
  { adversary }: PlanOptions,
): SetMembers {
  const byzantine = roles
    .filter((it) => it.adversary !== undefined && it.twinIndex === 0)
    .map((it) => it.key);
  const wiped = faults.flatMap((it) => (it.kind === "wipe" ? [roles[it.host]?.key ?? it.host] : []));
  // Exclude the twins adversary: it needs two hosts with one key, and a joiner has only one.
  const names = (adversary === undefined ? [...ADVERSARIES.keys()] : [adversary]).filter(
    (it) => it !== TWINS,
  );
  return { validators, byzantine, wiped, adversaries: names };
}

const NO_CHANGES: SetPlan = { changes: [], joiner: undefined };

export function randomPlan(seed: number, options: PlanOptions): Plan {
  assert(
    options.adversary === undefined || ADVERSARIES.has(options.adversary),
    `unknown adversary ${options.adversary}; see ADVERSARIES for the names`,
  );
  const prng = new Prng(seed);
  const validators = drawSize(prng.fork("size"), options);
  const epochs = prng.fork("epochs");
  const hasEpochs = options.epochs && validators >= 4 && epochs.chance(EPOCHS_SHARE);
  const joiners = hasEpochs ? 1 : 0;
  const roles = drawRoles(prng.fork("roles"), options, validators, joiners);
  const params = planParams(prng.fork("params"), validators, options.window, hasEpochs);
  const correct = roles.flatMap((role, host) => (role.adversary === undefined ? [host] : []));
  const byzantine = new Set(roles.filter((role) => role.adversary !== undefined).map((role) => role.key))
    .size;
  const targets = { hosts: roles.length, correct, walLossesMax: maxFaulty(validators) - byzantine };
  const faults = planFaults(prng.fork("faults"), targets);
  const healedAt = healingOf(faults);
  const { blockTransactionsMax, batchSightingsMax, liveMax } = params;
  const until = healedAt + AFTER_HEALING;
  const [ttl, minValidity] = [toSimTime(params.ttl), toSimTime(params.minValidity)];
  const limits = { blockTransactionsMax, batchSightingsMax, liveMax };
  const workload = { validators, ttl, minValidity, until, ...limits };
  const hosts = planHosts(prng.fork("machines"), roles);
  const links = planLinks(prng.fork("links"), roles.length);
  const setChanges = hasEpochs ? drawSetChanges(epochs, validators) : [];
  const submissions = planSubmissions(prng.fork("submissions"), workload);
  const encodes = prng.fork("wire").chance(ENCODES_SHARE);
  const sets = hasEpochs
    ? drawMoreSetChanges(prng.fork("sets"), setChanges, membersOf(validators, roles, faults, options))
    : NO_CHANGES;
  // P-5: f consecutive faulty leaders may each use up the maximum view timeout.
  const leadersMax = maxFaulty(validators + joiners) + 1;
  const isPoisoned = roles.some((it) => it.adversary === LANE_POISON) || sets.joiner === LANE_POISON;
  const laneParams = isPoisoned ? withShortLanes(prng.fork("lanes"), params) : params;
  return {
    seed,
    params: withEarlyCheckpoints(
      prng.fork("checkpoints"),
      withEagerBatching(prng.fork("batching"), laneParams),
    ),
    validators,
    joiners,
    hosts: hosts.map((it) => (it.key === validators ? { ...it, adversary: sets.joiner } : it)),
    links,
    setChanges: sets.changes,
    faults,
    submissions,
    healedAt,
    deadline: healedAt + Math.max(MIN_TIME_AFTER_HEALING, leadersMax * toSimTime(params.viewTimeoutMax)),
    targetHeight: HEIGHTS_WANTED,
    encodes,
  };
}

/** The key that a host runs, and its adversary if it has one. */
interface Role {
  readonly key: number;
  readonly twinIndex: number;
  readonly adversary: string | undefined;
}

/** Draws clock, disk and execution speeds. Hosts are similar within a run and vary between runs. */
function planHosts(prng: Prng, roles: readonly Role[]): readonly HostTraits[] {
  const offsetMax = prng.pick([1, 20, 20, 200]) * MILLIS;
  const diskMin = prng.pick([50 * MICROS, 200 * MICROS, MILLIS, 4 * MILLIS]);
  const diskSpread = prng.pick([MILLIS, 5 * MILLIS, 40 * MILLIS]);
  const executionMin = prng.pick([50 * MICROS, 500 * MICROS, 500 * MICROS, 30 * MILLIS]);
  const checkSpread = prng.pick([MILLIS, 3 * MILLIS, 20 * MILLIS, 110 * MILLIS]);
  return roles.map((role) => ({
    ...role,
    clock: { offset: prng.between(-offsetMax, offsetMax), driftPpm: prng.between(-80, 80) },
    disk: { min: diskMin, spread: diskSpread },
    execution: { min: executionMin, spread: 2 * executionMin, perTransaction: 20 * MICROS },
    bodyTiming: { checkMin: 100 * MICROS, checkSpread },
  }));
}

/** Latency ranges, from a single rack to intercontinental. */
const DISTANCES: readonly (readonly [min: SimTime, max: SimTime])[] = [
  [100 * MICROS, MILLIS],
  [MILLIS, 10 * MILLIS],
  [MILLIS, 10 * MILLIS],
  [8 * MILLIS, 80 * MILLIS],
  [100 * MICROS, 80 * MILLIS],
];

/** Each direction of each link gets its own latency. */
function planLinks(prng: Prng, hosts: number): LinkQuality {
  const [shortest, longest] = prng.pick(DISTANCES);
  const minDelay = Array.from({ length: hosts }, () =>
    Array.from({ length: hosts }, () => prng.between(shortest, longest)),
  );
  const isClean = prng.chance(0.5);
  return {
    minDelay,
    spread: prng.pick([shortest, longest, 4 * longest]),
    loss: isClean ? 0 : prng.pick([0.002, 0.01, 0.05]),
    duplication: isClean ? 0 : prng.pick([0, 0.02]),
    reorders: prng.chance(0.7),
  };
}

/** Share of runs that use production parameters. The others use limits that a short run can reach. */
const DEFAULT_SHARE = 0.25;
const CHANGE_SHARE = 0.35;
const SHORT_LANES_SHARE = 0.7;
const SHORT_LANE_SIZE_MIN = 96;
const SHORT_LANE_SIZE_MAX = 400;

function durationIn(prng: Prng, min: SimTime, max: SimTime): Duration {
  const step = MILLIS;
  return toDuration(prng.between(Math.floor(min / step), Math.floor(max / step)) * step);
}

/** Randomly lowers limits such as block size, lane capacity and the idle interval. */
function tightened(prng: Prng, params: Params): Params {
  const maybe = <T>(value: () => T, otherwise: T): T => (prng.chance(CHANGE_SHARE) ? value() : otherwise);
  const limited = {
    ...params,
    ttl: maybe(() => durationIn(prng, 20 * SECONDS, 60 * SECONDS), params.ttl),
    idleInterval: maybe(() => durationIn(prng, SECONDS, 5 * SECONDS), params.idleInterval),
    // S-4: with a shorter interval, empty batches would dominate runs with slow links.
    batchInterval: durationIn(prng, 10 * MILLIS, 40 * MILLIS),
    blockTransactionsMax: maybe(() => prng.between(4, 16), params.blockTransactionsMax),
    batchSightingsMax: maybe(() => prng.between(2, 16), params.batchSightingsMax),
    laneAheadBatches: maybe(() => prng.between(8, 64), params.laneAheadBatches),
    liveMax: maybe(() => prng.between(1_024, 2_048), params.liveMax),
    backoffDecayHeights: maybe(() => prng.between(5, 20), params.backoffDecayHeights),
    snapshotEvery: maybe(() => prng.between(5, 15), params.snapshotEvery),
  };
  // Y-1: about half of the runs with frequent snapshots keep few blocks, so lagging hosts need state sync.
  const keepsFew = limited.snapshotEvery % 2 === 1;
  return keepsFew
    ? { ...limited, retainedHeights: Math.max(2 * params.window, limited.snapshotEvery) }
    : limited;
}

/** P-10: a run's traffic is too light for the default rates, so some runs lengthen intervals at any rate. */
function withEagerBatching(prng: Prng, params: Params): Params {
  return prng.chance(CHANGE_SHARE) ? { ...params, batchingRateMin: 0, batchingRateMax: 8 } : params;
}

/** S-8: sometimes lowers `snapshotBytes`, so that ordinary traffic causes checkpoints at irregular heights. */
function withEarlyCheckpoints(prng: Prng, params: Params): Params {
  return prng.chance(CHANGE_SHARE) ? { ...params, snapshotBytes: prng.between(4_096, 32_768) } : params;
}

/** E-1, E-2: shortens the epoch and the TTL so that a joiner can enter within one run. */
function withShortEpochs(prng: Prng, params: Params): Params {
  return {
    ...params,
    ttl: toDuration(3 * SECONDS),
    minValidity: toDuration(500 * MILLIS),
    inclusionDelayMax: toDuration(2 * SECONDS),
    epochHeights: prng.between(params.window + 6, params.window + 16),
  };
}

/** S-6: shrinks lane capacity so that an adversary can fill a lane within one run. */
function withShortLanes(prng: Prng, params: Params): Params {
  if (!prng.chance(SHORT_LANES_SHARE)) return params;
  const liveMax = prng.between(SHORT_LANE_SIZE_MIN, SHORT_LANE_SIZE_MAX);
  const shortened = {
    ...params,
    liveMax,
    batchSightingsMax: Math.min(params.batchSightingsMax, Math.floor(liveMax / 4)),
  };
  checkParams(shortened);
  return shortened;
}

function planParams(prng: Prng, n: number, window: number | undefined, hasEpochs: boolean): Params {
  const defaults = defaultParams(n);
  const windowed = window === undefined ? defaults : { ...defaults, window };
  const limited = prng.chance(DEFAULT_SHARE) ? windowed : tightened(prng, windowed);
  const params = hasEpochs ? withShortEpochs(prng, limited) : limited;
  checkParams(params);
  return params;
}
