/** Sums a participant's daily earnings in one currency. Days count from 1970, in UTC. */
import type { DailyEarning, EarningSource } from "@touchmark/api";
import { type Id, idToText } from "@touchmark/core";

export const DAY_MS = 86_400_000;

type Sums = Readonly<Record<EarningSource | "total" | "payments", number>>;

export function sumOf(earnings: readonly DailyEarning[]): Sums {
  const sums = { sale: 0, royalty: 0, kitFee: 0, accessFee: 0, total: 0, payments: 0 };
  for (const { source, amount, payments } of earnings) {
    sums[source] += amount;
    sums.total += amount;
    sums.payments += payments;
  }
  return sums;
}

export interface DesignSums extends Sums {
  readonly key: string;
  readonly version: Id<"vers"> | undefined;
}

/** The highest total comes first. */
export function sumsByDesign(earnings: readonly DailyEarning[]): readonly DesignSums[] {
  const groups = Map.groupBy(earnings, ({ version }) =>
    version === undefined ? "" : idToText("vers", version),
  );
  return [...groups]
    .map(([key, group]) => ({ key, version: group[0]?.version, ...sumOf(group) }))
    .sort((a, b) => b.total - a.total);
}

/** The `count` days or months that end with `today`. */
export interface Period {
  readonly today: number;
  readonly unit: "day" | "month";
  readonly count: number;
}

const YEAR_MONTHS = 12;

/** In Unix milliseconds. `offset` moves by that many days or months. */
function startOf(day: number, unit: Period["unit"], offset = 0): number {
  const date = new Date(day * DAY_MS);
  return unit === "day"
    ? (day + offset) * DAY_MS
    : Date.UTC(date.getUTCFullYear(), date.getUTCMonth() + offset);
}

export function firstDayOf({ today, unit, count }: Period): number {
  return startOf(today, unit, 1 - count) / DAY_MS;
}

/** Counts the months of both days too. */
export function monthsSince(first: number, today: number): number {
  const from = new Date(first * DAY_MS);
  const to = new Date(today * DAY_MS);
  return (
    (to.getUTCFullYear() - from.getUTCFullYear()) * YEAR_MONTHS + to.getUTCMonth() - from.getUTCMonth() + 1
  );
}

/** One total for each day or month, oldest first, also where it is zero. */
export function totalsOverTime(earnings: readonly DailyEarning[], { today, unit, count }: Period) {
  const groups = Map.groupBy(earnings, (it) => startOf(it.day, unit));
  return Array.from({ length: count }, (_, index) => {
    const start = startOf(today, unit, index + 1 - count);
    return { start, total: sumOf(groups.get(start) ?? []).total };
  });
}
