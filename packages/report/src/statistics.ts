import { assert, must } from "@touchmark/core";

const CONFIDENCE = 0.95;
/** Each step halves the range, so the result has the full precision of a number. */
const BISECTION_STEPS = 53;

export interface Estimate {
  readonly value: number;
  /** The 95 % confidence interval. A single sample has none. */
  readonly interval: readonly [low: number, high: number] | undefined;
}

export function mean(values: readonly number[]): number {
  return values.reduce((sum, it) => sum + it, 0) / values.length;
}

/** `share` is from 0 to 1. Interpolates between the two nearest values, as R and NumPy do by default. */
export function quantile(values: readonly number[], share: number): number {
  assert(values.length > 0, "a quantile needs at least one value");
  const sorted = values.toSorted((a, b) => a - b);
  const rank = share * (sorted.length - 1);
  const lower = must(sorted[Math.floor(rank)], "the value below the rank");
  const upper = must(sorted[Math.ceil(rank)], "the value above the rank");
  return lower === upper ? lower : lower + (upper - lower) * (rank % 1);
}

export function median(values: readonly number[]): number {
  return quantile(values, 0.5);
}

/** The probability that |t| is below √degrees · tan(angle). For whole degrees, it is a finite series. */
function probabilityWithin(angle: number, degrees: number): number {
  const isOdd = degrees % 2 === 1;
  let term = isOdd ? Math.cos(angle) : 1;
  let sum = 0;
  for (let power = degrees % 2; power < degrees; power += 2) {
    sum += term;
    term *= (Math.cos(angle) ** 2 * (power + 1)) / (power + 2);
  }
  return isOdd ? (2 / Math.PI) * (angle + Math.sin(angle) * sum) : Math.sin(angle) * sum;
}

/** The value from 0 to `max` at which an increasing function reaches `target`. */
function solve(increasing: (value: number) => number, target: number, max: number): number {
  let low = 0;
  let high = max;
  for (let step = 0; step < BISECTION_STEPS; step++) {
    const middle = (low + high) / 2;
    if (increasing(middle) < target) low = middle;
    else high = middle;
  }
  return low;
}

/** The two-sided critical value of Student's t, such as 2.262 for a confidence of 0.95 and 9 degrees of freedom. */
export function studentT(confidence: number, degrees: number): number {
  const angle = solve((it) => probabilityWithin(it, degrees), confidence, Math.PI / 2);
  return Math.sqrt(degrees) * Math.tan(angle);
}

/** The samples must be independent: pass one for each seed, not one for each transaction. */
export function estimateMean(samples: readonly number[]): Estimate {
  const value = mean(samples);
  const degrees = samples.length - 1;
  if (degrees < 1) return { value, interval: undefined };
  const standardError = Math.sqrt(mean(samples.map((it) => (it - value) ** 2)) / degrees);
  const margin = studentT(CONFIDENCE, degrees) * standardError;
  return { value, interval: [value - margin, value + margin] };
}

/** The probability of at least `count` successes in `total` trials. Logarithms keep the terms from underflowing. */
function probabilityOfAtLeast(count: number, total: number, chance: number): number {
  const logOdds = Math.log(chance) - Math.log1p(-chance);
  let logTerm = total * Math.log1p(-chance);
  let fewer = 0;
  for (let successes = 0; successes < count; successes++) {
    fewer += Math.exp(logTerm);
    logTerm += logOdds + Math.log((total - successes) / (successes + 1));
  }
  return 1 - fewer;
}

/** The lower end of the exact binomial (Clopper–Pearson) interval. */
function lowestChance(count: number, total: number): number {
  return solve((chance) => probabilityOfAtLeast(count, total, chance), (1 - CONFIDENCE) / 2, 1);
}

/**
 * The mean share of successes in independent runs. If all runs have the same share, Student's interval would
 * have no width. The result then has the exact binomial interval of all trials, which assumes that the trials
 * are independent too.
 */
export function estimateProportion(
  runs: readonly { readonly count: number; readonly total: number }[],
): Estimate {
  const shares = runs.map((it) => it.count / it.total);
  const isConstant = runs.length > 1 && new Set(shares).size === 1;
  if (!isConstant) return estimateMean(shares);

  const count = runs.reduce((sum, it) => sum + it.count, 0);
  const total = runs.reduce((sum, it) => sum + it.total, 0);
  const low = lowestChance(count, total);
  const high = 1 - lowestChance(total - count, total);
  return { value: count / total, interval: [low, high] };
}

/**
 * A quantile of the values of all runs. The runs must be independent and of about equal size, but the values
 * within a run may depend on each other. The mean of each run's own quantile would underestimate the tail.
 *
 * The interval is Woodruff's: it estimates the share of a run's values that are below the quantile, and
 * converts the limits of that share to values.
 */
export function estimateQuantile(runs: readonly (readonly number[])[], share: number): Estimate {
  const all = runs.flat();
  const value = quantile(all, share);
  const below = estimateMean(runs.map((run) => run.filter((it) => it <= value).length / run.length));
  if (below.interval === undefined) return { value, interval: undefined };
  const margin = below.interval[1] - below.value;
  const low = Math.max(0, share - margin);
  const high = Math.min(1, share + margin);
  return { value, interval: [quantile(all, low), quantile(all, high)] };
}
