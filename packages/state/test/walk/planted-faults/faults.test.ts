import { expect, test } from "vitest";
import { invariantsViolatedBy } from "./detect.ts";

/**
 * A sample of faults that are detected quickly, each with the first seed to try. The long test covers all
 * faults.
 */
test.each([
  ["identity-suspend", "I-8", 13],
  ["certification-accreditation", "Q-2", 13],
  ["materials-capacity", "Q-3", 42],
  ["payments-mint", "L-22", 3],
  ["orders-amend", "A-8", 40],
  ["governance-open", "G-1", 13],
  ["engine-revert", "L-5", 1],
  ["engine-timers", "L-10", 2],
])("random walks detect the planted fault %s, which violates %s", (name, _rule, from) => {
  expect(invariantsViolatedBy(name, from)).not.toEqual([]);
});
