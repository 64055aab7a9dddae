import type { DailyEarning } from "@touchmark/api";
import { Amount, toId } from "@touchmark/core";
import { expect, test } from "vitest";
import {
  DAY_MS,
  firstDayOf,
  monthsSince,
  sumsByDesign,
  totalsOverTime,
} from "../src/domains/payments/earnings-summary.ts";

const dayOf = (date: string) => Date.parse(date) / DAY_MS;

function earning(
  date: string,
  amount: number,
  design = 1,
  source: DailyEarning["source"] = "royalty",
): DailyEarning {
  const version = toId("vers", new Uint8Array(20).fill(design));
  return { day: dayOf(date), version, source, currency: "EUR", amount: Amount.of(amount), payments: 1 };
}

const EARNINGS = [
  earning("2027-01-01", 5),
  earning("2026-12-31", 70, 2),
  earning("2026-12-01", 1, 1, "accessFee"),
  earning("2026-10-31", 300, 2, "kitFee"),
];

test("monthly totals cross a year's end, include empty months and lose no payment", () => {
  const today = dayOf("2027-01-31");
  const period = { today, unit: "month", count: monthsSince(dayOf("2026-10-31"), today) } as const;
  expect(firstDayOf(period)).toBe(dayOf("2026-10-01"));
  expect(totalsOverTime(EARNINGS, period).map((it) => it.total)).toEqual([300, 0, 71, 5]);
});

test("daily totals end with today", () => {
  const totals = totalsOverTime(EARNINGS, { today: dayOf("2027-01-01"), unit: "day", count: 3 });
  expect(totals.map((it) => it.total)).toEqual([0, 70, 5]);
});

test("designs are ranked by their total, which is split by source", () => {
  expect(sumsByDesign(EARNINGS)).toMatchObject([
    { total: 370, royalty: 70, kitFee: 300, accessFee: 0, payments: 2 },
    { total: 6, royalty: 5, kitFee: 0, accessFee: 1, payments: 2 },
  ]);
});
