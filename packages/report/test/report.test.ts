import { Prng } from "@touchmark/core";
import { expect, test } from "vitest";
import {
  type Estimate,
  estimateMean,
  estimateProportion,
  estimateQuantile,
  linePlot,
  mean,
  quantile,
  studentT,
} from "../src/index.ts";

test("a plot omits the points that its axes cannot show, and escapes names", () => {
  const plot = (...values: readonly number[]) => {
    const series = [{ name: "<a>", points: values.map((y) => ({ x: 0, y })) }];
    return linePlot({ title: "", x: { label: "" }, y: { label: "", isLog: true }, series });
  };
  expect(plot(0, Number.NaN)).toBe("");
  expect(plot(0, 10)).toContain("&lt;a&gt;: 10 at 0");
  expect(plot(0, 10)).not.toMatch(/NaN|Infinity/);
});

test("an error bar spans its interval, and ends at the axis if the axis cannot show it", () => {
  const points = [{ x: 0, y: 10, interval: [-5, 100] as const }];
  const svg = linePlot({
    title: "",
    x: { label: "" },
    y: { label: "", isLog: true },
    series: [{ name: "a", points }],
  });
  const gridLineOf = (label: string) => new RegExp(`y="([\\d.]+)"[^>]*>${label}<`).exec(svg)?.[1];
  expect(svg).toContain(` ${gridLineOf("10")}h-3h6h-3V${gridLineOf("100")}h`);
});

test.each([
  [0.95, 1, 12.706],
  [0.95, 2, 4.303],
  [0.95, 9, 2.262],
  [0.98, 10, 2.764],
  [0.95, 1_000, 1.962],
])("Student's t at %f with %i degrees of freedom is the tabulated %f", (confidence, degrees, expected) => {
  expect(studentT(confidence, degrees)).toBeCloseTo(expected, 3);
});

test.each([
  [0, 8, 3, 0, 0.14247],
  [30, 30, 10, 0.98778, 1],
  [1, 5, 2, 0.02521, 0.5561],
  [50, 100, 1_000, 0.4969, 0.5031],
])("%i of %i in each of %i runs has the exact binomial interval", (count, total, length, low, high) => {
  const runs = Array.from({ length }, () => ({ count, total }));
  expect(estimateProportion(runs)).toEqual({
    value: count / total,
    interval: [expect.closeTo(low, 4), expect.closeTo(high, 4)],
  });
});

test("a proportion that differs between runs has Student's interval, and a single run has none", () => {
  const runs = [4, 5, 6].map((count) => ({ count, total: 10 }));
  expect(estimateProportion(runs)).toEqual(estimateMean([0.4, 0.5, 0.6]));
  expect(estimateProportion([{ count: 0, total: 10 }])).toEqual({ value: 0, interval: undefined });
});

test("an axis reaches the value that another plot needs", () => {
  const series = [{ name: "a", points: [{ x: 0, y: 10 }] }];
  expect(linePlot({ title: "", x: { label: "" }, y: { label: "", reaches: 400 }, series })).toContain(
    ">400<",
  );
});

test("a quantile interpolates, and one sample has no interval", () => {
  expect([0, 0.5, 0.75, 1].map((it) => quantile([40, 10, 30, 20], it))).toEqual([10, 25, 32.5, 40]);
  expect(estimateMean([3])).toEqual({ value: 3, interval: undefined });
  expect(estimateQuantile([[1, 2, 3]], 0.5)).toEqual({ value: 2, interval: undefined });
});

test("about 95 % of the intervals contain the true value, although the values of a run are correlated", () => {
  const prng = new Prng(1);
  const uniform = () => prng.below(1_000_001) / 1_000_000;
  const run = (offset: number) => Array.from({ length: 20 }, () => offset + uniform());
  const trials = Array.from({ length: 1_000 }, () => Array.from({ length: 10 }, () => run(uniform())));
  const coverage = (estimate: (runs: number[][]) => Estimate) =>
    mean(trials.map(estimate).map(({ interval: [low, high] = [0, 0] }) => Number(low <= 1 && high >= 1)));
  expect(coverage((runs) => estimateMean(runs.map(mean)))).toSatisfy((it) => it > 0.93 && it < 0.98);
  expect(coverage((runs) => estimateQuantile(runs, 0.5))).toSatisfy((it) => it > 0.93 && it < 0.98);
});
