import type { Dashboard, InspectionResult } from "@touchmark/api";
import { Nanos } from "@touchmark/core";
import { expect, test } from "vitest";
import { defectiveShareChart, individualsChart, isOutside, yieldOf } from "../src/views/figures.ts";

const RESULT: InspectionResult = { record: "", name: "", time: Nanos.min, values: [], sample: undefined };

function chartOf(values: readonly number[]) {
  return individualsChart(
    values.map((it) => ({ ...RESULT, values: [0, it] })),
    1,
    { lower: 0, upper: 100 },
  );
}

test("an individuals chart has its limits 2.66 mean moving ranges from the mean", () => {
  // The example of the NIST/SEMATECH e-Handbook of Statistical Methods, section 6.3.2.2.
  const [point] = chartOf([49.6, 47.6, 49.9, 51.3, 47.8, 51.2, 52.6, 52.4, 53.6, 52.1]);
  expect(point).toMatchObject({
    centre: expect.closeTo(50.81),
    control: { lower: expect.closeTo(45.816), upper: expect.closeTo(55.804) },
  });
});

test("a jump is out of control, and a single or constant value is not", () => {
  const outliers = (values: readonly number[]) =>
    chartOf(values)
      .filter((it) => isOutside(it.value, it.control))
      .map((it) => it.value);
  expect([[10, 11, 10, 11, 10, 11, 10, 20], [7], [7, 7, 7]].map(outliers)).toEqual([[20], [], []]);
});

test("a p chart pools the samples, and gives a small sample wider limits", () => {
  const samples = [
    { size: 100, defective: 20, acceptanceNumber: 5 },
    { size: 400, defective: 30, acceptanceNumber: 40 },
  ];
  expect(defectiveShareChart([RESULT, ...samples.map((sample) => ({ ...RESULT, sample }))])).toMatchObject([
    { value: 0.2, centre: 0.1, control: { lower: expect.closeTo(0.01, 6), upper: expect.closeTo(0.19, 6) } },
    { value: 0.075, control: { upper: expect.closeTo(0.145, 6) }, specification: { upper: 0.1 } },
  ]);
});

test("yield weights days by their production, and a day without any has none", () => {
  const metrics: Dashboard["metrics"] = [
    { name: "made", totals: [{ unit: "pcs", days: [90, 0, 0] }] },
    { name: "scrapped", totals: [{ unit: "pcs", days: [10, 0, 60] }] },
    { name: "rejected", totals: [{ unit: "pcs", days: [10, 0, 0] }] },
  ];
  expect(yieldOf({ since: Nanos.min, metrics, lists: [], isComplete: true }, "pcs")).toEqual({
    days: [0.8, undefined, 0],
    overall: 0.5,
  });
});
