import { expect, test } from "vitest";
import { quietPlan } from "../../src/plan/plan.ts";
import { runChecked } from "./plans.ts";

const HEIGHTS = 5;

/** Fault-free runs, to show that every cluster size that the wire format allows works. */
export function sizeTests(sizes: readonly number[]): void {
  test.each(sizes)("P-4, P-5 %i validators finalize heights without a view change", (validators) => {
    const plan = {
      ...quietPlan({ seed: validators, validators, transactions: HEIGHTS }),
      targetHeight: HEIGHTS,
    };
    const { violations, counts } = runChecked(plan);
    expect(violations).toEqual([]);
    expect(counts.viewChanges).toBe(0);
    expect(counts.transactions).toBeGreaterThanOrEqual(HEIGHTS);
    expect(counts.heights).toBeGreaterThanOrEqual(HEIGHTS);
  });
}
