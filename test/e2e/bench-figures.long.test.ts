import { expect, test } from "vitest";
import { figureNamesOf, runBench } from "./bench-figures.ts";

// bench-smoke.long.test.ts covers the remaining suites.
test("a smoke run of the block and soak suites reports every figure", async () => {
  const figures = await runBench("block", "soak", "--tiny");
  expect(figures.map((it) => it.bench)).toEqual([...figureNamesOf("block"), ...figureNamesOf("soak")]);
  for (const { bench, value } of figures) expect(value, bench).toBeGreaterThanOrEqual(0);
});
