/** SC-3 to SC-6, SC-9: a contract's usage as one number for each period. Every charge is computed from scratch. */

export interface ContractPlan {
  readonly start: bigint;
  readonly period: bigint;
  readonly periods: number;
  readonly usagePrice: number;
  readonly periodPrice: number;
  readonly minimum: number;
  readonly cap: number;
}

export interface ModelReading {
  readonly at: bigint;
  readonly total: bigint;
}

export interface ContractUsage extends ModelReading {
  /** Indexed from 0. The entry after the last period is the usage after the term. */
  readonly used: readonly bigint[];
}

export const NO_CONTRACT_USAGE: ContractUsage = { at: 0n, total: 0n, used: [] };

function least(a: bigint, b: bigint): bigint {
  return a < b ? a : b;
}

function endOfPeriod({ start, period }: ContractPlan, count: number): bigint {
  return start + period * BigInt(count);
}

function indexAt(plan: ContractPlan, time: bigint): number {
  let index = 0;
  while (index < plan.periods && time > endOfPeriod(plan, index + 1)) index++;
  return index;
}

function between(from: ModelReading, to: ModelReading, time: bigint): bigint {
  return time >= to.at
    ? to.total
    : from.total + ((to.total - from.total) * (time - from.at)) / (to.at - from.at);
}

export function recordReading(
  plan: ContractPlan,
  before: ContractUsage,
  reading: ModelReading,
  now: bigint,
): ContractUsage {
  const used = Array.from({ length: plan.periods + 1 }, (_, index) => before.used[index] ?? 0n);
  const add = (index: number, amount: bigint) => used.splice(index, 1, (used[index] ?? 0n) + amount);
  const first = indexAt(plan, before.at);
  const from = { at: before.at, total: least(before.total, reading.total) };
  add(first, -least(before.total - from.total, used[first] ?? 0n));
  const at = reading.at < from.at ? from.at : least(reading.at, now);
  const to = { at, total: between(from, reading, at) };
  const last = indexAt(plan, at);
  const afterFirst = last === first ? to.total : between(from, to, endOfPeriod(plan, first + 1));
  const beforeLast = last === first ? to.total : between(from, to, endOfPeriod(plan, last));
  add(first, afterFirst - from.total);
  add(last, to.total - beforeLast);
  // Each whole period in between takes its share of what is left, rounded up.
  let left = beforeLast - afterFirst;
  for (let index = first + 1; index < last; index++) {
    const share = (left + BigInt(last - index) - 1n) / BigInt(last - index);
    add(index, share);
    left -= share;
  }
  return { ...to, used };
}

function priceOf({ periodPrice, usagePrice, minimum, cap }: ContractPlan, used = 0n): bigint {
  const price = least(BigInt(periodPrice) + used * BigInt(usagePrice), BigInt(cap));
  return price < minimum ? BigInt(minimum) : price;
}

/** The charges of the first `settled` periods, and of the usage after the term. */
export function chargeUpTo(plan: ContractPlan, { at, used }: ContractUsage, settled: number): bigint {
  let sum = 0n;
  for (let index = 0; index < settled; index++) sum += priceOf(plan, used[index]);
  let limit = 0n;
  for (let count = plan.periods; endOfPeriod(plan, count) < at; count++) limit += BigInt(plan.cap);
  return sum + least((used[plan.periods] ?? 0n) * BigInt(plan.usagePrice), limit);
}
