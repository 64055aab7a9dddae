import { describe, expect, test } from "vitest";
import { ADVERSARIES, TWINS } from "../src/adversaries/registry.ts";
import type { Plan } from "../src/plan/plan.ts";
import { randomPlan } from "../src/plan/random-plan.ts";
import { MILLIS, toSimTime } from "../src/world/time.ts";

const SEEDS = Array.from({ length: 400 }, (_, seed) => seed);

/** E-1: every validator set that the plan can reach, given that a joiner may be late or never ready. */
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

describe("randomPlan", () => {
  const plans = SEEDS.map((seed) => randomPlan(seed, { epochs: true }));

  test("is deterministic", () => {
    expect(SEEDS.slice(0, 40).map((seed) => randomPlan(seed, { epochs: true }))).toEqual(plans.slice(0, 40));
  });

  test("never has more than f faulty validators, counting those that lose their WAL", () => {
    for (const plan of plans) {
      const byzantine = plan.hosts.filter((it) => it.adversary !== undefined).map((it) => it.key);
      const wiped = plan.faults.flatMap((fault) => (fault.kind === "wipe" ? [fault.host] : []));
      const faulty = new Set([...byzantine, ...wiped]);
      for (const set of setsOf(plan)) {
        const count = set.filter((key) => faulty.has(key)).length;
        expect(count).toBeLessThanOrEqual(Math.floor((set.length - 1) / 3));
        expect(set.length).toBeGreaterThanOrEqual(Math.min(3, plan.validators));
      }
    }
  });

  test("E-1 sometimes removes Byzantine or correct validators, or replaces one Byzantine validator with another", () => {
    const manyPlans = Array.from({ length: 1_500 }, (_, seed) => randomPlan(seed, { epochs: true }));
    const isByzantine = ({ hosts }: Plan, key: number | undefined): boolean =>
      hosts.some((it) => it.key === key && it.adversary !== undefined);
    const changes = manyPlans.flatMap((plan) => plan.setChanges.map((change) => ({ plan, change })));
    const removals = changes.filter(({ change: it }) => it.leaver !== undefined && it.joiner === undefined);
    expect(removals.filter(({ plan, change }) => isByzantine(plan, change.leaver)).length).toBeGreaterThan(5);
    expect(removals.filter(({ plan, change }) => !isByzantine(plan, change.leaver)).length).toBeGreaterThan(
      5,
    );
    expect(removals.filter(({ plan }) => plan.validators === 4).length).toBeGreaterThan(5);
    expect(removals.filter(({ plan }) => plan.validators > 4).length).toBeGreaterThan(5);
    const swaps = changes.filter(({ plan, change }) => isByzantine(plan, change.joiner));
    expect(swaps.length).toBeGreaterThan(10);
    expect(swaps.every(({ plan, change }) => isByzantine(plan, change.leaver))).toBe(true);
    expect(manyPlans.some((plan) => plan.setChanges.filter((it) => it.leaver !== undefined).length > 1)).toBe(
      true,
    );
  });

  test("S-2 sometimes includes bursts of barely valid transactions, some larger than 1,024", () => {
    const bursts = plans.flatMap((plan) => {
      const minValidFor = toSimTime(plan.params.minValidity);
      const isShort = (validFor: number): boolean =>
        validFor > minValidFor && validFor <= minValidFor + 250 * MILLIS;
      const size = plan.submissions.filter((it) => isShort(it.validFor)).length;
      return plan.params.liveMax > 2_048 && size > 400 ? [size] : [];
    });
    expect(bursts.length).toBeGreaterThan(5);
    expect(bursts.length).toBeLessThan(plans.length / 15);
    expect(Math.max(...bursts)).toBeGreaterThan(1_024);
  });

  test("gives a second host to twins only", () => {
    for (const { hosts } of plans) {
      const seconds = hosts.filter((it) => it.twinIndex === 1);
      const twins = hosts.filter((it) => it.twinIndex === 0 && it.adversary === TWINS);
      expect(seconds.map((it) => it.key)).toEqual(twins.map((it) => it.key));
    }
  });

  test("sorts faults and submissions by time and ends with healing", () => {
    for (const { faults, submissions, healedAt } of plans) {
      expect(faults.at(-1)).toEqual({ kind: "heal", at: healedAt });
      for (const events of [faults, submissions]) {
        const times = events.map((it) => it.at);
        expect(times).toEqual([...times].sort((a, b) => a - b));
      }
    }
  });

  test("S-6 occasionally floods short lanes with transactions that expire at once", () => {
    const expiresAtOnce = (validFor: number): boolean => validFor <= 5 * MILLIS;
    const flooded = plans.filter((plan) => plan.submissions.some((it) => expiresAtOnce(it.validFor)));
    expect(flooded.length).toBeGreaterThan(2);
    expect(flooded.length).toBeLessThan(plans.length / 20);
    for (const { params, submissions } of flooded) {
      const flood = submissions.filter((it) => expiresAtOnce(it.validFor));
      expect(params.liveMax).toBeLessThanOrEqual(2_048);
      expect(flood.length).toBeGreaterThanOrEqual(450);
      expect(flood.every((it) => it.to.length === 1)).toBe(true);
    }
  });

  test("covers every cluster size, fault kind and adversary", () => {
    expect(new Set(plans.map((it) => it.validators))).toEqual(new Set([1, 2, 3, 4, 5, 7, 10]));
    const kinds = new Set(plans.flatMap((plan) => plan.faults.map((it) => it.kind)));
    expect([...kinds].sort()).toEqual([
      "bias",
      "clockJump",
      "crash",
      "disconnect",
      "heal",
      "reconnect",
      "restart",
      "slowDisk",
      "slowExecution",
      "slowLinks",
      "unbias",
      "wipe",
    ]);
    const adversaries = new Set(plans.flatMap((plan) => plan.hosts.flatMap((it) => it.adversary ?? [])));
    expect(adversaries).toEqual(new Set(ADVERSARIES.keys()));
    expect(plans.some((it) => it.setChanges.length > 0)).toBe(true);
    expect(plans.some((it) => it.encodes)).toBe(true);
  });

  test("respects the given options", () => {
    for (const seed of SEEDS.slice(0, 50)) {
      const plan = randomPlan(seed, { epochs: false, validators: 7, adversary: "slow", window: 1 });
      expect([plan.validators, plan.params.window, plan.setChanges.length]).toEqual([7, 1, 0]);
      const names = new Set(plan.hosts.flatMap((it) => it.adversary ?? []));
      expect([...names]).toEqual(["slow"]);
    }
  });
});
