import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { FIGURE_NAMES, runBench, SUITES } from "./bench-figures.ts";

test("a smoke run of the block and network suites prints and plots every figure with its baseline", async () => {
  const directory = mkdtempSync(join(tmpdir(), "touchmark-page-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const page = join(directory, "page.html");
  const figures = await runBench(...SUITES, "--tiny", "--html", page);
  expect(figures.map((it) => it.bench)).toEqual(FIGURE_NAMES);
  for (const { bench, value } of figures) expect(value, bench).toBeGreaterThanOrEqual(0);
  // In a smoke run, counts and CPU ticks can be zero. These figures cannot.
  const worked = figures.filter(({ bench }) =>
    /^(envelope|scale)\.|-core$|\.peak$|\.p50$|validators$/.test(bench),
  );
  expect(worked.length).toBeGreaterThan(40);
  for (const { bench, value, baseline } of worked)
    expect(Math.min(value, baseline), bench).toBeGreaterThan(0);
  const drawn = readFileSync(page, "utf8");
  for (const name of FIGURE_NAMES) expect(drawn).toContain(`>${name}<`);
  expect(drawn).toMatch(/<polyline.*one-op p50 of \d+ tx\/s/s);
});
