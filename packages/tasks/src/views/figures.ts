/** The totals and yields of a dashboard, and Shewhart control charts (ISO 7870-2). */
import {
  type Dashboard,
  type DashboardName,
  getDashboard,
  type InspectionResult,
  type InspectionResults,
  type Metric,
} from "@touchmark/api";
import { type CurrencyFormat, displayUnitOf } from "@touchmark/client/text";
import type { Characteristic } from "@touchmark/state";
import type { TaskClient } from "../runtime/client.ts";
import { purchaseCurrency } from "../shared/purchasing/prices.ts";

/** Control limits from fewer points are provisional. */
export const CONTROL_POINTS_MIN = 20;
const SIGMAS = 3;
/** d2: the mean range of two normal values, in standard deviations. */
const MEAN_RANGE_OF_TWO = 1.128;

export function total(values: readonly number[]): number {
  return values.reduce((sum, it) => sum + it, 0);
}

/** A dashboard's totals for one metric. Undefined if the reader's role does not cover the metric. */
export function totalsOf({ metrics }: Dashboard, metric: Metric) {
  return metrics.find((it) => it.name === metric)?.totals;
}

/** One total for each day. Empty if there was no event. */
export function daysOf(dashboard: Dashboard, metric: Metric, unit = ""): readonly number[] {
  return totalsOf(dashboard, metric)?.find((it) => it.unit === unit)?.days ?? [];
}

export interface Figures extends Dashboard {
  readonly currencies: readonly CurrencyFormat[];
}

export async function readFigures(client: TaskClient, name: DashboardName): Promise<Figures> {
  const dashboard = await client.api.call(getDashboard, { company: await client.me(), name });
  const money = totalsOf(dashboard, "sales") ?? totalsOf(dashboard, "royalties") ?? [];
  return {
    ...dashboard,
    currencies: await Promise.all(money.map((it) => purchaseCurrency(client, it.unit))),
  };
}

export function metricUnits(figures: Figures, metrics: readonly Metric[]): readonly string[] {
  return [...new Set(metrics.flatMap((it) => totalsOf(figures, it) ?? []).map((it) => it.unit))];
}

export const formatPercent = new Intl.NumberFormat("en-GB", { style: "percent", maximumFractionDigits: 1 })
  .format;

/** Formats values in the familiar unit that suits `size`, as in "1,250 kg". */
export function quantityFormat(unit: string, size: number, currency?: CurrencyFormat) {
  const { name, decimals } = currency ? { ...currency, name: unit } : displayUnitOf(size, unit);
  const digits = {
    minimumFractionDigits: currency?.decimals,
    maximumFractionDigits: currency ? decimals : decimals + 1,
  };
  return (value: number) => `${(value / 10 ** decimals).toLocaleString("en-GB", digits)} ${name}`.trim();
}

export function metricFormat(figures: Figures, metric: Metric, unit: string) {
  return quantityFormat(
    unit,
    total(daysOf(figures, metric, unit)),
    figures.currencies.find((it) => it.code === unit),
  );
}

/** First-pass yield: the share of production that was not scrap and has not failed an inspection. */
export function yieldOf(dashboard: Dashboard, unit: string) {
  const made = daysOf(dashboard, "made", unit);
  const scrapped = daysOf(dashboard, "scrapped", unit);
  const rejected = daysOf(dashboard, "rejected", unit);
  const days = Array.from({ length: Math.max(made.length, scrapped.length) }, (_, at) => ({
    good: Math.max(0, (made[at] ?? 0) - (rejected[at] ?? 0)),
    started: (made[at] ?? 0) + (scrapped[at] ?? 0),
  }));
  const share = (good: number, started: number) => (started === 0 ? undefined : good / started);
  return {
    days: days.map((it) => share(it.good, it.started)),
    overall: share(total(days.map((it) => it.good)), total(days.map((it) => it.started))),
  };
}

interface Limits {
  readonly lower?: number;
  readonly upper?: number;
}

export interface ControlPoint {
  readonly result: InspectionResult;
  readonly value: number;
  readonly centre: number;
  readonly control: Limits;
  readonly specification: Limits;
}

/** A value on a limit is within it. */
export function isOutside(value: number, { lower = value, upper = value }: Limits): boolean {
  return value < lower || value > upper;
}

/** An individuals chart. Sigma comes from the moving ranges, because a drift would inflate the standard deviation. */
export function individualsChart(
  results: readonly InspectionResult[],
  index: number,
  specification: Pick<Characteristic, "lower" | "upper">,
): readonly ControlPoint[] {
  const points = results.flatMap((result) =>
    result.values.slice(index, index + 1).map((value) => ({ result, value })),
  );
  const centre = total(points.map((it) => it.value)) / points.length;
  const ranges = points.slice(1).map(({ value }, at) => Math.abs(value - (points[at]?.value ?? value)));
  const spread = (SIGMAS * total(ranges)) / ranges.length / MEAN_RANGE_OF_TWO;
  const control = ranges.length === 0 ? {} : { lower: centre - spread, upper: centre + spread };
  return points.map((it) => ({ ...it, centre, control, specification }));
}

/** A p chart of the defective share in the samples of batches. Each sample's size sets its limits. */
export function defectiveShareChart(results: readonly InspectionResult[]): readonly ControlPoint[] {
  const samples = results.flatMap((result) => (result.sample ? [{ result, ...result.sample }] : []));
  const centre = total(samples.map((it) => it.defective)) / total(samples.map((it) => it.size));
  return samples.map(({ result, size, defective, acceptanceNumber }) => {
    const spread = SIGMAS * Math.sqrt((centre * (1 - centre)) / size);
    const control = { lower: Math.max(0, centre - spread), upper: Math.min(1, centre + spread) };
    return {
      result,
      value: defective / size,
      centre,
      control,
      specification: { upper: acceptanceNumber / size },
    };
  });
}

export function isOutlier({ value, control, specification }: ControlPoint): boolean {
  return isOutside(value, control) || isOutside(value, specification);
}

export function controlCharts({ characteristics, items }: InspectionResults) {
  const measured = characteristics.map((it, at) => ({
    label: it.code,
    points: individualsChart(items, at, it),
    format: quantityFormat(it.unit, it.upper),
  }));
  const sampled = {
    label: "Defective share of samples",
    points: defectiveShareChart(items),
    format: formatPercent,
  };
  return [...measured, sampled].filter((it) => it.points.length > 0);
}
