import { describe, expect, test } from "vitest";
import { measureFairness } from "../src/fairness/fairness.ts";

const TINY = { seed: 3, runs: 1, pairsPerRun: 12, transactions: 60 };

describe("a Byzantine leader that tries to reverse concurrent transactions", () => {
  test.each([4, 7])("O-3 almost always succeeds against leader-ordered PBFT with %i validators", (n) => {
    const { honest, byzantine } = measureFairness("leader-ordered", { ...TINY, validators: n });
    expect([honest.pairs, byzantine.pairs]).toEqual([12, 12]);
    expect(honest.arrivalViolations).toBe(0);
    expect(byzantine.arrivalViolations).toBeGreaterThan(0);
    expect(byzantine.flipped / byzantine.pairs).toBeGreaterThan(0.95);
  });

  test.each([4, 7])(
    "O-1, C-2 succeeds against Touchmark with %i validators only where correct timestamps overlap",
    (n) => {
      const { honest, byzantine } = measureFairness("touchmark", { ...TINY, validators: n });
      expect([honest.pairs, byzantine.pairs]).toEqual([12, 12]);
      for (const counts of [honest, byzantine]) {
        expect(counts.timestampViolations).toBe(0);
        expect(counts.arrivalViolations).toBe(0);
        // Ordering linearizability, restated in terms of pairs.
        expect(counts.flipped).toBe(counts.overlappingFlipped);
      }
      // The attack is tight: it reverses almost every pair that the guarantee does not cover.
      expect(byzantine.overlapping).toBeGreaterThan(0);
      expect(byzantine.flipped).toBeGreaterThanOrEqual(byzantine.overlapping - 1);
      expect(byzantine.flipped).toBeGreaterThan(honest.flipped);
      expect(byzantine.flipped / byzantine.pairs).toBeLessThan(0.5);
    },
  );
});

test("measured latency and bandwidth match each protocol's design", () => {
  const touchmark = measureFairness("touchmark", { ...TINY, pairsPerRun: 1, validators: 4 });
  const baseline = measureFairness("leader-ordered", { ...TINY, pairsPerRun: 1, validators: 4 });
  // Simulated timers have a resolution of 10 µs, a thousandth of a message delay.
  expect(touchmark.latency.delivery).toBeCloseTo(5, 2);
  expect(touchmark.latency.finality).toBeCloseTo(6, 2);
  // 1 md to reach the leader (0 if submitted there), then three phases, then FINAL.
  expect(baseline.latency.delivery).toBeCloseTo(3.75, 2);
  expect(baseline.latency.finality).toBeCloseTo(4.75, 2);
  expect(touchmark.bytes).toBeGreaterThan(baseline.bytes);
  expect(baseline.bytes).toBeGreaterThan(3 * 200);
});

test("the same seed gives the same measurements", () => {
  const once = measureFairness("touchmark", { ...TINY, pairsPerRun: 4, validators: 4 });
  expect(measureFairness("touchmark", { ...TINY, pairsPerRun: 4, validators: 4 })).toEqual(once);
});
