import { expect, test } from "vitest";
import { violationLines } from "./report.ts";
import { walk } from "./walk.ts";

const OPS = 200;

test("invariants hold after every block of a short random walk", () => {
  const result = walk(25, { ops: OPS });
  expect(violationLines(result)).toEqual([]);
  expect(result.ops).toBeGreaterThanOrEqual(OPS);
});
