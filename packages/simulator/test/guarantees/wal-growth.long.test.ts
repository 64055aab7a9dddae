import { expect, test } from "vitest";
import { randomPlan } from "../../src/plan/random-plan.ts";
import { adversaries, FLOOD } from "./lane-flood.ts";
import { range, runChecked } from "./plans.ts";

test.each(range(200))("S-8 seed %i stays safe and live with a flooding lane and random faults", (seed) => {
  const plan = randomPlan(seed, { epochs: true, adversary: FLOOD, validators: 4 });
  // The shortest retention, so that hosts that fall behind need the snapshots of early checkpoints.
  const retainedHeights = Math.max(2 * plan.params.window, plan.params.snapshotEvery);
  const params = { ...plan.params, snapshotBytes: 32 * 1_024, retainedHeights };
  expect(runChecked({ ...plan, params }, { adversaries }).violations).toEqual([]);
});
