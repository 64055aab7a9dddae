import { expect, test } from "vitest";
import { invariantsViolatedBy } from "./detect.ts";
import { PLANTED_FAULTS } from "./faults.ts";

test.each([...PLANTED_FAULTS.keys()])("L-5 L-9 L-10 random walks detect the planted fault %s", (name) => {
  expect(invariantsViolatedBy(name)).not.toEqual([]);
});
