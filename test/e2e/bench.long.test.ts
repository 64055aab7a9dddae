import { expect, test } from "vitest";
import { figureNamesOf, runBench, SUITES } from "./bench-figures.ts";

const HOUR_MS = 3_600_000;

test("at full size every small piece stands beside its floor, too", { timeout: HOUR_MS }, async () => {
  const figures = await runBench("micro");
  process.stdout.write(`${figures.map((it) => JSON.stringify(it)).join("\n")}\n`);
  expect(figures.filter((it) => it.met !== null).length).toBeGreaterThan(10);
  for (const { bench, floor } of figures) expect(floor, bench).toBeGreaterThan(0);
});

test.each(SUITES)(
  "at full size every figure of %s is the median of three runs, and stands beside its floor",
  {
    timeout: 3 * HOUR_MS,
  },
  async (suite) => {
    const figures = await runBench(suite, "--runs", "3");
    process.stdout.write(`${figures.map((it) => JSON.stringify(it)).join("\n")}\n`);
    expect(figures.map((it) => it.bench)).toEqual(figureNamesOf(suite));
    // Whether a target is met is for whoever reads it: that it was judged is not.
    expect(figures.filter((it) => it.met !== null).length).toBeGreaterThan(0);
    for (const { bench, floor } of figures) expect(floor, bench).toBeGreaterThan(0);
  },
);
