/**
 * Estimates how much a cost differs between two builds.
 *
 * A process keeps its compiled code and its heap layout, so repeated readings of it are not independent.
 * Each process therefore contributes one value. Values are compared only within a run, which cancels the
 * host's drift.
 */
import { must } from "@touchmark/core";
import { mean, studentT } from "@touchmark/report";

/** With two workloads, equal builds then appear to differ in about 1 of 25 comparisons. */
export const CONFIDENCE_PERCENT = 98;

export type Layout = "mixed" | "separate";

/** The costs of the two builds, measured at the same time. */
export interface Pair {
  readonly before: number;
  readonly after: number;
  /** Pairs with equal placements have the same bias, for example because `after` is the leader. */
  readonly placement: number;
}

/** Relative changes: 0.1 means that the cost rose by 10 %. */
export interface Estimate {
  readonly change: number;
  /** Undefined if no placement was repeated. */
  readonly interval: readonly [low: number, high: number] | undefined;
}

/** The builds in the order of their positions, which they swap after each run. Also its own inverse. */
export function inRunOrder<T>(run: number, before: T, after: T): readonly [T, T] {
  return run % 2 === 0 ? [before, after] : [after, before];
}

/**
 * `runs` has the cost of each validator in each run. In a mixed network, neighbours form a pair. The
 * validators of a separate network share the size of its blocks, so together they count as one value.
 */
export function pairsOf(layout: Layout, runs: readonly (readonly number[])[]): readonly Pair[] {
  return runs.flatMap((costs, run) => {
    const half = costs.length / 2;
    if (layout === "separate") {
      const [before, after] = inRunOrder(run, mean(costs.slice(0, half)), mean(costs.slice(half)));
      return [{ before, after, placement: 0 }];
    }
    return Array.from({ length: half }, (_, pair) => {
      const [old, current] = inRunOrder(run, 2 * pair, 2 * pair + 1);
      return {
        before: must(costs[old], "a cost"),
        after: must(costs[current], "a cost"),
        placement: current,
      };
    });
  });
}

/**
 * Opposite placements have opposite biases, which cancel in the mean of the logarithmic ratios. The noise is
 * the variance that remains within each placement.
 */
export function estimate(pairs: readonly Pair[]): Estimate {
  const groups = [...Map.groupBy(pairs, (it) => it.placement).values()].map((group) =>
    group.map((it) => Math.log(it.after / it.before)),
  );
  const centre = mean(groups.map(mean));
  const change = Math.expm1(centre);
  const degrees = pairs.length - groups.length;
  if (degrees < 1) return { change, interval: undefined };
  const t = studentT(CONFIDENCE_PERCENT / 100, degrees);
  const squares = groups.flatMap((group) => group.map((it) => (it - mean(group)) ** 2));
  const variance = (mean(squares) * pairs.length) / degrees;
  const margin = t * Math.sqrt(mean(groups.map((it) => variance / it.length)) / groups.length);
  return { change, interval: [Math.expm1(centre - margin), Math.expm1(centre + margin)] };
}

export function assessmentOf({ interval }: Estimate): string {
  if (interval === undefined) return "too few runs";
  const [low, high] = interval;
  if (low > 0) return "SLOWER";
  return high < 0 ? "faster" : "within the noise";
}
