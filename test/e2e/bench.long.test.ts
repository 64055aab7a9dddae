import { expect, test } from "vitest";
import { figureNamesOf, runBench, SUITES } from "./bench-figures.ts";

const HOUR_MS = 3_600_000;

test("at full size, every micro benchmark has a baseline", { timeout: HOUR_MS }, async () => {
  const figures = await runBench("micro");
  process.stdout.write(`${figures.map((it) => JSON.stringify(it)).join("\n")}\n`);
  expect(figures.filter((it) => it.met !== null).length).toBeGreaterThan(10);
  for (const { bench, baseline } of figures) expect(baseline, bench).toBeGreaterThan(0);
});

test.each(SUITES)(
  "at full size, %s reports every figure with a baseline",
  {
    timeout: 3 * HOUR_MS,
  },
  async (suite) => {
    const figures = await runBench(suite, "--runs", "3");
    process.stdout.write(`${figures.map((it) => JSON.stringify(it)).join("\n")}\n`);
    expect(figures.map((it) => it.bench)).toEqual(figureNamesOf(suite));
    // Check only that targets were evaluated. Timings never decide a test.
    expect(figures.filter((it) => it.met !== null).length).toBeGreaterThan(0);
    for (const { bench, baseline } of figures) expect(baseline, bench).toBeGreaterThan(0);
  },
);
