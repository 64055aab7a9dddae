import { assert, must, Prng } from "@touchmark/core";
import { ADVERSARIES, LANE_POISON, TWINS } from "./adversaries/all.ts";
import type { Fault } from "./fault.ts";
import type { Plan } from "./plan.ts";
import { planFaults } from "./plan-faults.ts";
import { planLinks, planMachines, type Role } from "./plan-machines.ts";
import type { PlanOptions } from "./plan-options.ts";
import { planParams, withShortLanes } from "./plan-params.ts";
import {
  drawMoreSetChanges,
  drawSetChanges,
  maxFaulty,
  type SetPlan,
  type SetScene,
} from "./plan-set-changes.ts";
import { AFTER_HEALING, planSubmissions } from "./plan-submissions.ts";
import { SECONDS, type TrueTime, toTrueTime } from "./true-time.ts";

/** The sizes of clusters, each as often as it stands here: most have four validators, the smallest that bears a fault. */
const SIZES = [1, 2, 3, 4, 4, 4, 4, 4, 4, 4, 4, 4, 4, 4, 4, 4, 4, 4, 5, 5, 7, 7, 10] as const;
const HOSTILE_SHARE = 0.75;
const EPOCHS_SHARE = 0.15;
const ENCODES_SHARE = 0.04;
const HEIGHTS_WANTED = 30;
const LEAST_AFTER_HEALING = 60 * SECONDS;

function drawSize(prng: Prng, options: PlanOptions): number {
  const size = prng.pick(SIZES);
  if (options.validators !== undefined) return options.validators;
  return options.adversary !== undefined && size < 4 ? 4 : size;
}

/** Validators, then joiners, then the second machines of twins. */
function drawRoles(prng: Prng, options: PlanOptions, validators: number, joiners: number): readonly Role[] {
  const names = options.adversary === undefined ? [...ADVERSARIES.keys()] : [options.adversary];
  const most = maxFaulty(validators);
  const isHostile = options.adversary !== undefined || prng.chance(HOSTILE_SHARE);
  const count = most === 0 || !isHostile ? 0 : prng.between(1, most);
  const places = Array.from({ length: validators }, (_, key) => key);
  // The first leader is validator 0: an adversary that leads can do most.
  const hostile = prng.chance(0.4) ? places.slice(0, count) : prng.shuffle(places).slice(0, count);
  const keys = Array.from({ length: validators + joiners }, (_, key) => key);
  const roles = keys.map((key): Role => {
    const adversary = hostile.includes(key) ? prng.pick(names) : undefined;
    return { key, place: 0, adversary };
  });
  const twins = roles.filter((role) => role.adversary === TWINS).map((role) => ({ ...role, place: 1 }));
  return [...roles, ...twins];
}

function healingOf(faults: readonly Fault[]): TrueTime {
  return must(
    faults.find((fault) => fault.kind === "heal"),
    "the healing",
  ).at;
}

function sceneOf(
  validators: number,
  roles: readonly Role[],
  faults: readonly Fault[],
  { adversary }: PlanOptions,
): SetScene {
  const hostile = roles.filter((it) => it.adversary !== undefined && it.place === 0).map((it) => it.key);
  const wiped = faults.flatMap((it) => (it.kind === "wipe" ? [roles[it.machine]?.key ?? it.machine] : []));
  // Twins are two machines, and a joiner is one.
  const names = (adversary === undefined ? [...ADVERSARIES.keys()] : [adversary]).filter(
    (it) => it !== TWINS,
  );
  return { validators, hostile, wiped, adversaries: names };
}

const NO_CHANGES: SetPlan = { changes: [], joiner: undefined };

/** Everything about the run of a seed: the same seed and options give the same plan. */
export function planOfSeed(seed: number, options: PlanOptions): Plan {
  assert(options.adversary === undefined || ADVERSARIES.has(options.adversary), "adversaries have names");
  const prng = new Prng(seed);
  const validators = drawSize(prng.fork("size"), options);
  const epochs = prng.fork("epochs");
  const hasEpochs = options.epochs && validators >= 4 && epochs.chance(EPOCHS_SHARE);
  const joiners = hasEpochs ? 1 : 0;
  const roles = drawRoles(prng.fork("roles"), options, validators, joiners);
  const params = planParams(prng.fork("params"), validators, options.window, hasEpochs);
  const correct = roles.flatMap((role, machine) => (role.adversary === undefined ? [machine] : []));
  const hostile = new Set(roles.filter((role) => role.adversary !== undefined).map((role) => role.key)).size;
  const scene = { machines: roles.length, correct, mayLoseLog: maxFaulty(validators) - hostile };
  const faults = planFaults(prng.fork("faults"), scene);
  const healedAt = healingOf(faults);
  const { blockTransactionsMax, batchSightingsMax, liveMax } = params;
  const until = healedAt + AFTER_HEALING;
  const [ttl, leastValidity] = [toTrueTime(params.ttl), toTrueTime(params.leastValidity)];
  const limits = { blockTransactionsMax, batchSightingsMax, liveMax };
  const workload = { validators, ttl, leastValidity, until, ...limits };
  const machines = planMachines(prng.fork("machines"), roles);
  const links = planLinks(prng.fork("links"), roles.length);
  const setChanges = hasEpochs ? drawSetChanges(epochs, validators) : [];
  const submissions = planSubmissions(prng.fork("submissions"), workload);
  const encodes = prng.fork("wire").chance(ENCODES_SHARE);
  const sets = hasEpochs
    ? drawMoreSetChanges(prng.fork("sets"), setChanges, sceneOf(validators, roles, faults, options))
    : NO_CHANGES;
  // P-5: f leaders in a row may each use up a timer at its cap before one of them gets on.
  const leadersMax = maxFaulty(validators + joiners) + 1;
  const isPoisoned = roles.some((it) => it.adversary === LANE_POISON) || sets.joiner === LANE_POISON;
  return {
    seed,
    params: isPoisoned ? withShortLanes(prng.fork("lanes"), params) : params,
    validators,
    joiners,
    machines: machines.map((it) => (it.key === validators ? { ...it, adversary: sets.joiner } : it)),
    links,
    setChanges: sets.changes,
    faults,
    submissions,
    healedAt,
    deadline: healedAt + Math.max(LEAST_AFTER_HEALING, leadersMax * toTrueTime(params.viewTimeoutMax)),
    heightsWanted: HEIGHTS_WANTED,
    encodes,
  };
}
