import { describe, expect, test } from "vitest";
import { ADVERSARIES, TWINS } from "../src/adversaries/all.ts";
import type { Plan } from "../src/plan.ts";
import { planOfSeed } from "../src/plan-of-seed.ts";
import { MILLIS, toTrueTime } from "../src/true-time.ts";

const SEEDS = Array.from({ length: 400 }, (_, seed) => seed);

/** E-1: every set that a plan's changes can lead to: a joiner may be late, or never ready. */
function setsOf({ validators, setChanges }: Plan): readonly (readonly number[])[] {
  let sets = [Array.from({ length: validators }, (_, key) => key)];
  for (const { leaver, joiner } of setChanges) {
    const changed = sets.map((set) => [
      ...set.filter((key) => key !== leaver),
      ...(joiner === undefined ? [] : [joiner]),
    ]);
    sets = [...sets, ...changed];
  }
  return sets;
}

describe("the plan of a seed", () => {
  const plans = SEEDS.map((seed) => planOfSeed(seed, { epochs: true }));

  test("is always the same", () => {
    expect(SEEDS.slice(0, 40).map((seed) => planOfSeed(seed, { epochs: true }))).toEqual(plans.slice(0, 40));
  });

  test("has no more faulty validators than the protocol bears, wiped ones among them", () => {
    for (const plan of plans) {
      const hostile = plan.machines.filter((it) => it.adversary !== undefined).map((it) => it.key);
      const wiped = plan.faults.flatMap((fault) => (fault.kind === "wipe" ? [fault.machine] : []));
      const faulty = new Set([...hostile, ...wiped]);
      for (const set of setsOf(plan)) {
        const count = set.filter((key) => faulty.has(key)).length;
        expect(count).toBeLessThanOrEqual(Math.floor((set.length - 1) / 3));
        expect(set.length).toBeGreaterThanOrEqual(Math.min(3, plan.validators));
      }
    }
  });

  test("E-1 lets some sets shrink, by hostile ones and by correct ones, and some replace one hostile one by another", () => {
    const manyPlans = Array.from({ length: 1_500 }, (_, seed) => planOfSeed(seed, { epochs: true }));
    const isHostile = ({ machines }: Plan, key: number | undefined): boolean =>
      machines.some((it) => it.key === key && it.adversary !== undefined);
    const changes = manyPlans.flatMap((plan) => plan.setChanges.map((change) => ({ plan, change })));
    const removals = changes.filter(({ change: it }) => it.leaver !== undefined && it.joiner === undefined);
    expect(removals.filter(({ plan, change }) => isHostile(plan, change.leaver)).length).toBeGreaterThan(5);
    expect(removals.filter(({ plan, change }) => !isHostile(plan, change.leaver)).length).toBeGreaterThan(5);
    expect(removals.filter(({ plan }) => plan.validators === 4).length).toBeGreaterThan(5);
    expect(removals.filter(({ plan }) => plan.validators > 4).length).toBeGreaterThan(5);
    const swaps = changes.filter(({ plan, change }) => isHostile(plan, change.joiner));
    expect(swaps.length).toBeGreaterThan(10);
    expect(swaps.every(({ plan, change }) => isHostile(plan, change.leaver))).toBe(true);
    expect(manyPlans.some((plan) => plan.setChanges.filter((it) => it.leaver !== undefined).length > 1)).toBe(
      true,
    );
  });

  test("S-2 has bursts of honest transactions that are valid for hardly long enough, more than 1,024 in some", () => {
    const bursts = plans.flatMap((plan) => {
      const least = toTrueTime(plan.params.leastValidity);
      const isShort = (validFor: number): boolean => validFor > least && validFor <= least + 250 * MILLIS;
      const size = plan.submissions.filter((it) => isShort(it.validFor)).length;
      return plan.params.liveMax > 2_048 && size > 400 ? [size] : [];
    });
    expect(bursts.length).toBeGreaterThan(5);
    expect(bursts.length).toBeLessThan(plans.length / 15);
    expect(Math.max(...bursts)).toBeGreaterThan(1_024);
  });

  test("gives twins, and nobody else, a second machine", () => {
    for (const { machines } of plans) {
      const seconds = machines.filter((it) => it.place === 1);
      const twins = machines.filter((it) => it.place === 0 && it.adversary === TWINS);
      expect(seconds.map((it) => it.key)).toEqual(twins.map((it) => it.key));
    }
  });

  test("has its faults and submissions in the order of time, and heals last", () => {
    for (const { faults, submissions, healedAt } of plans) {
      expect(faults.at(-1)).toEqual({ kind: "heal", at: healedAt });
      for (const events of [faults, submissions]) {
        const times = events.map((it) => it.at);
        expect(times).toEqual([...times].sort((a, b) => a - b));
      }
    }
  });

  test("S-6 floods few runs, of short lanes, with transactions that expire at once", () => {
    const isMomentary = (validFor: number): boolean => validFor <= 5 * MILLIS;
    const flooded = plans.filter((plan) => plan.submissions.some((it) => isMomentary(it.validFor)));
    expect(flooded.length).toBeGreaterThan(2);
    expect(flooded.length).toBeLessThan(plans.length / 20);
    for (const { params, submissions } of flooded) {
      const flood = submissions.filter((it) => isMomentary(it.validFor));
      expect(params.liveMax).toBeLessThanOrEqual(2_048);
      expect(flood.length).toBeGreaterThanOrEqual(450);
      expect(flood.every((it) => it.to.length === 1)).toBe(true);
    }
  });

  test("covers every size, every kind of fault and every adversary", () => {
    expect(new Set(plans.map((it) => it.validators))).toEqual(new Set([1, 2, 3, 4, 5, 7, 10]));
    const kinds = new Set(plans.flatMap((plan) => plan.faults.map((it) => it.kind)));
    expect([...kinds].sort()).toEqual([
      "bias",
      "clockJump",
      "crash",
      "cut",
      "heal",
      "mend",
      "restart",
      "slowDisk",
      "slowExecution",
      "slowLinks",
      "unbias",
      "wipe",
    ]);
    const adversaries = new Set(plans.flatMap((plan) => plan.machines.flatMap((it) => it.adversary ?? [])));
    expect(adversaries).toEqual(new Set(ADVERSARIES.keys()));
    expect(plans.some((it) => it.setChanges.length > 0)).toBe(true);
    expect(plans.some((it) => it.encodes)).toBe(true);
  });

  test("keeps to what was asked for", () => {
    for (const seed of SEEDS.slice(0, 50)) {
      const plan = planOfSeed(seed, { epochs: false, validators: 7, adversary: "slow", window: 1 });
      expect([plan.validators, plan.params.window, plan.setChanges.length]).toEqual([7, 1, 0]);
      const names = new Set(plan.machines.flatMap((it) => it.adversary ?? []));
      expect([...names]).toEqual(["slow"]);
    }
  });
});
