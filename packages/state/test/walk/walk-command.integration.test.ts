import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { expect, test } from "vitest";
import { parseOptions } from "./options.ts";

const MAIN = join(import.meta.dirname, "main.ts");

function walk(...args: readonly string[]): { status: number | null; stdout: string; stderr: string } {
  const { status, stdout, stderr } = spawnSync(process.execPath, [MAIN, ...args], { encoding: "utf8" });
  return { status, stdout, stderr };
}

test("a passing walk prints only its statistics, and a replay prints the same ones", () => {
  const args = ["--replay", "7", "--ops", "60", "--jobs", "1", "--json"];
  const [once, again] = [walk(...args), walk(...args)];
  expect(once.stderr).toBe("");
  expect(once.status).toBe(0);
  const numbers = (stdout: string) => ({ ...JSON.parse(stdout), seconds: 0 });
  expect(numbers(once.stdout)).toMatchObject({ walks: 1, violations: [] });
  expect(numbers(again.stdout)).toEqual(numbers(once.stdout));
});

test("a violation is reported with a seed that reproduces it", () => {
  const faultArgs = ["--planted-fault", "engine-revert", "--ops", "200", "--jobs", "1"];
  const run = walk(...faultArgs, "--walks", "3");
  expect(run.status).toBe(1);
  const found = /^violation: (?<invariant>[a-z]+) seed (?<seed>\d+)$/m.exec(run.stderr);
  const { invariant = "", seed = "" } = found?.groups ?? {};
  expect(invariant).not.toBe("");
  const again = walk(...faultArgs, "--replay", seed);
  expect(again.stderr).toBe(run.stderr);
  expect(again.status).toBe(1);
});

test("invalid arguments exit with code 2 and run no walk", () => {
  const cases: readonly (readonly [args: readonly string[], message: string])[] = [
    [["--wlaks", "3"], "Unknown flag --wlaks"],
    [["--ops", "many"], "--ops must be an integer"],
    [["--replay", "3", "--walks", "2"], "--replay cannot be combined"],
    [["--planted-fault", "nothing"], "--planted-fault must be one of: identity-close"],
    [["--guarantees", "--json"], "--guarantees cannot be combined with --json"],
    [["--honest", "--coverage"], "--honest cannot be combined with --coverage"],
    [["--seconds", "5"], "--seconds needs --guarantees"],
    [["7"], "walk takes flags only"],
  ];
  for (const [args, message] of cases)
    expect(parseOptions(args)).toEqual({ error: expect.stringContaining(message) });
  expect(walk("7")).toEqual({ status: 2, stdout: "", stderr: expect.stringContaining("flags only") });
});
