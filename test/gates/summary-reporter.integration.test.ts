import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { joined, ROOT, runGate, writeFixture } from "./fixtures.ts";

const PASSING = 'test("passes", () => {});\n';

/** Runs fixture test files with the real reporter. */
function runFiles(files: Readonly<Record<string, string>>) {
  const reporters = ["--reporter=minimal", `--reporter=${join(ROOT, "scripts/summary-reporter.ts")}`];
  const directory = writeFixture(files);
  const args = ["run", "--root", directory, "--globals", ...reporters];
  return { directory, ...runGate("vitest", args, directory) };
}

/** Returns the exit code and the last line of output. */
function runSuite(files: Readonly<Record<string, string>>) {
  const { code, stdout } = runFiles(files);
  return { code, lastLine: stdout.trimEnd().split("\n").at(-1) };
}

test("a run prints its progress, records the time of each file, prints the slowest and ends with the counts", () => {
  const skipped = joined("test.sk", 'ip("is skipped", () => {});\n');
  const { code, stdout, directory } = runFiles({
    "a.test.ts": PASSING + skipped,
    "b.test.ts": PASSING + PASSING,
  });
  expect(code).toBe(0);
  expect(stdout).toContain("Finished 1 of 2 test files");
  expect(stdout).toMatch(
    /Slowest files.*\n( +[\d.]+ s {2}[ab]\.test\.ts\n){2}\n3 passed, 0 failed, 1 skipped\n$/,
  );
  const times = readFileSync(join(directory, "out/test-times/tests.tsv"), "utf8");
  expect(times).toMatch(/^([\d.]+\t[ab]\.test\.ts\n){2}$/);
});

test("a failed test, a file that fails to load and an error outside any test each count as a failure", () => {
  const failing = 'test("fails", () => { expect(1).toBe(2); });\n';
  const stray = 'test("passes", () => { setTimeout(() => { throw new Error("stray"); }, 0); });\n';
  const waits = 'test("waits", () => new Promise((resolve) => setTimeout(resolve, 50)));\n';
  const unloadable = 'throw new Error("not loaded");\n';
  expect(runSuite({ "a.test.ts": failing, "b.test.ts": unloadable, "c.test.ts": stray + waits })).toEqual({
    code: 1,
    lastLine: "2 passed, 3 failed, 0 skipped",
  });
});

test("the last line of the quick tests says how to run the others", () => {
  const config = 'export default { test: { name: "quick" } };\n';
  const { lastLine } = runSuite({ "vitest.config.mjs": config, "a.test.ts": PASSING });
  expect(lastLine).toMatch(/^1 passed, 0 failed, 0 skipped .*pnpm test:slow.*\.ci\/run/);
});

test("a run without any test fails", () => {
  expect(runSuite({})).toEqual({ code: 1, lastLine: "0 passed, 0 failed, 0 skipped" });
});
