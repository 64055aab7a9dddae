import { symlinkSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { joined, ROOT, runGate, writeFixture } from "./fixtures.ts";

const PASSING = 'test("passes", () => {});\n';

/** Runs fixture test files with the real reporter. Returns the exit code and the last line of output. */
function runSuite(files: Readonly<Record<string, string>>): {
  code: number | null;
  lastLine: string | undefined;
} {
  const reporters = ["--reporter=default", `--reporter=${join(ROOT, "scripts/summary-reporter.ts")}`];
  const directory = writeFixture(files);
  const args = ["run", "--root", directory, "--globals", "--passWithNoTests", ...reporters];
  const { code, stdout } = runGate("vitest", args, directory);
  return { code, lastLine: stdout.trimEnd().split("\n").at(-1) };
}

test("the last line counts passed, failed and skipped tests", () => {
  const skipped = joined("test.sk", 'ip("is skipped", () => {});\n');
  const failing = 'test("fails", () => { expect(1).toBe(2); });\n';
  expect(runSuite({ "a.test.ts": PASSING + skipped, "b.test.ts": PASSING + PASSING })).toEqual({
    code: 0,
    lastLine: "3 passed, 0 failed, 1 skipped",
  });
  expect(runSuite({ "a.test.ts": PASSING + failing })).toEqual({
    code: 1,
    lastLine: "1 passed, 1 failed, 0 skipped",
  });
});

test("a file that fails to load and an error outside any test count as failures", () => {
  const stray = 'test("passes", () => { setTimeout(() => { throw new Error("stray"); }, 0); });\n';
  const waits = 'test("waits", () => new Promise((resolve) => setTimeout(resolve, 50)));\n';
  expect(runSuite({ "a.test.ts": PASSING, "b.test.ts": 'throw new Error("not loaded");\n' })).toEqual({
    code: 1,
    lastLine: "1 passed, 1 failed, 0 skipped",
  });
  expect(runSuite({ "a.test.ts": stray + waits })).toEqual({
    code: 1,
    lastLine: "2 passed, 1 failed, 0 skipped",
  });
});

test("a focused test fails under the project's configuration", () => {
  const focused = joined('import { test } from "vitest";\ntest.on', 'ly("passes", () => {});\n');
  const directory = writeFixture({ "packages/a/test/a.test.ts": focused });
  symlinkSync(join(ROOT, "node_modules"), join(directory, "node_modules"));
  const config = ["--root", directory, "--config", join(ROOT, "vitest.config.ts"), "--project=unit"];
  const { code, stdout, stderr } = runGate("vitest", ["run", ...config, "--reporter=default"], directory);
  expect(code, stdout + stderr).toBe(1);
  expect(stdout + stderr).toContain("Unexpected .on" + "ly modifier");
});

test("a run without any test fails", () => {
  expect(runSuite({})).toEqual({ code: 1, lastLine: "0 passed, 0 failed, 0 skipped" });
});
