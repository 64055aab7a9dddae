import { expect, test } from "vitest";
import type { Focus } from "../themes/all.ts";
import { invariantsViolatedBy } from "./detect.ts";

/** A sample of faults that break an invariant quickly, each with the first seed to try. */
test.each<[name: string, rule: string, from: number, focus?: Focus]>([
  ["identity-suspend", "I-8", 1, "identity"],
  ["certification-accreditation", "Q-2", 16],
  ["materials-capacity", "Q-3", 1, "materials"],
  ["orders-amend", "A-8", 1],
  ["governance-open", "G-1", 1, "governance"],
  ["engine-revert", "L-5", 1],
])("random walks detect the planted fault %s, which violates %s", (name, _rule, from, focus) => {
  expect(invariantsViolatedBy(name, from, focus)).not.toEqual([]);
});

test("PC-3 the check of pieces detects a piece that is in two places", () => {
  expect(invariantsViolatedBy("pieces-place", 1, "series")).toContain("pieces");
});
