import { Prng } from "@touchmark/core";
import { expect, test } from "vitest";
import { assessmentOf, estimate, inRunOrder, type Layout, pairsOf } from "../../bench/commits/statistics.ts";

const LAYOUTS = ["mixed", "separate"] as const;
const HOST_SLOWDOWNS = [1, 2, 0.7, 1.4];
/** The first validator is the leader. */
const POSITION_COSTS = [1.3, 1, 0.9, 1.05];
const TRIALS = 2_000;

/** Four runs in which the new build costs `factor` times as much. */
function simulate(layout: Layout, factor: number, noise = () => 1) {
  const runs = HOST_SLOWDOWNS.map((host, run) => {
    const [a, b] = inRunOrder(run, host, host * factor);
    if (layout === "mixed") return POSITION_COSTS.map((it, node) => it * (node % 2 === 0 ? a : b) * noise());
    return [a * noise(), b * noise()].flatMap((network) => POSITION_COSTS.map((it) => it * network));
  });
  return estimate(pairsOf(layout, runs));
}

test.each(LAYOUTS)(
  "%s: the host's drift and the leader's work affect neither change nor interval",
  (layout) => {
    const expected = expect.closeTo(0.15, 9);
    expect(simulate(layout, 1.15)).toEqual({ change: expected, interval: [expected, expected] });
  },
);

test.each(LAYOUTS)(
  "%s: with noise, equal builds rarely differ and unequal builds nearly always do",
  (layout) => {
    const prng = new Prng(1);
    const noise = () => 1 + (prng.below(500) - prng.below(500)) / 10_000;
    const shareOf = (factor: number, result: string) =>
      Array.from({ length: TRIALS }, () => assessmentOf(simulate(layout, factor, noise))).filter(
        (it) => it === result,
      ).length / TRIALS;
    expect(Math.abs(shareOf(1, "within the noise") - 0.98)).toBeLessThan(0.012);
    expect(shareOf(1.15, "SLOWER")).toBeGreaterThan(0.95);
    expect(shareOf(0.85, "faster")).toBeGreaterThan(0.95);
  },
);

test("with an odd number of runs, opposite placements still have equal weight", () => {
  const runs = [POSITION_COSTS, POSITION_COSTS, POSITION_COSTS];
  expect(estimate(pairsOf("mixed", runs)).change).toBeCloseTo(0, 9);
});

test("the interval of one placement is Student's interval of the logarithms", () => {
  const pairs = [0.1, 0.2, 0.3].map((it) => ({ before: 1, after: Math.exp(it), placement: 0 }));
  // 0.2 ± 6.965 × 0.1 / √3
  expect(estimate(pairs).interval?.map(Math.log1p)).toEqual([
    expect.closeTo(-0.2021, 4),
    expect.closeTo(0.6021, 4),
  ]);
});

test("a difference is not assessed if no placement was repeated", () => {
  expect(assessmentOf(estimate(pairsOf("mixed", [[1, 2, 1, 2]])))).toBe("too few runs");
});
