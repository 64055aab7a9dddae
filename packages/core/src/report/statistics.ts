import { assert, must } from "../util/errors.ts";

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

/** The two-sided critical value of Student's t, such as 2.262 for a confidence of 0.95 and 9 degrees of freedom. */
export function studentT(confidence: number, degrees: number): number {
  let low = 0;
  let high = Math.PI / 2;
  for (let step = 0; step < BISECTION_STEPS; step++) {
    const middle = (low + high) / 2;
    if (probabilityWithin(middle, degrees) < confidence) low = middle;
    else high = middle;
  }
  return Math.sqrt(degrees) * Math.tan(low);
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
