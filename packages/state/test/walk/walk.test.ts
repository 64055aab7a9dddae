import { expect, test } from "vitest";
import type { Coverage } from "../support/transition-table.ts";
import { Summary, untaken, violationLines } from "./report.ts";
import { type WalkResult, walk } from "./walk.ts";

const SEEDS = Array.from({ length: 10 }, (_, i) => i + 1);
const OPS = 2_000;

const summary = new Summary();

function lines(result: WalkResult): readonly string[] {
  return violationLines(result);
}

test.each(SEEDS)(
  "B-1 G-1 I-12 L-10 L-22 Q-3 whoever does whatever, what must hold holds behind every block, walk %i",
  (seed) => {
    const result = walk(seed, { ops: OPS });
    summary.add(result);
    expect(lines(result)).toEqual([]);
    expect(result.ops).toBeGreaterThanOrEqual(OPS);
  },
);

/**
 * What these walks must have done: a generator that never does something finds nothing wrong with it. Ten come to most
 * transitions; the long test's must come to all of them, as the cases of test/refusals do one by one.
 */
const UNTAKEN_MAX = 30;

test("L-5 L-10 nearly every operation and timer was taken, and most operations were refused too", () => {
  expect(summary.walks).toBe(SEEDS.length);
  expect(untaken(summary.coverage).length).toBeLessThanOrEqual(UNTAKEN_MAX);
  const refused = [...summary.coverage.values()].filter((it) => it.refused.size > 0);
  expect(refused.length).toBeGreaterThan(60);
  expect(codesOf(summary.coverage).size).toBeGreaterThan(50);
});

function codesOf(coverage: Coverage): ReadonlySet<string> {
  return new Set([...coverage.values()].flatMap(({ refused }) => [...refused.keys()]));
}

test("L-12 a walk follows from its seed, whatever is cached: the same blocks, refusals and root", () => {
  const once = walk(7, { ops: 200 });
  for (const cacheSize of [0, 3]) expect(walk(7, { ops: 200, cacheSize })).toEqual(once);
  expect(walk(8, { ops: 200 }).root).not.toBe(once.root);
});
