import { expect, test } from "vitest";
import { expectSeedsPass, sim } from "./run-sim.ts";

test("6 seeds violate no property", () => expectSeedsPass(6));

test("a planted fault is reported with a property and a seed, and replaying that seed reproduces it", () => {
  const run = sim("--planted-fault", "median-timestamp", "--seeds", "200");
  expect(run.status).toBe(1);
  const found = /^violation: (?<property>[a-z-]+) seed (?<seed>\d+)$/m.exec(run.stderr);
  const { property = "", seed = "" } = found?.groups ?? {};
  expect(property).not.toBe("");
  const again = sim("--planted-fault", "median-timestamp", "--replay", seed);
  expect(again.status).toBe(1);
  expect(again.stderr).toContain(`violation: ${property} seed ${seed}\n`);
});

test("an invalid argument exits with a usage error that suggests a fix", () => {
  const wrong: readonly (readonly [args: readonly string[], message: string])[] = [
    [["--sedes", "3"], "Did you mean --seeds?"],
    [["--validators", "32"], "--validators must be an integer from 1 to 31"],
    [["--trace"], "require --replay"],
    [["fairness", "--validators", "3"], '--validators must be an integer from 4 to 31, got "3".'],
  ];
  for (const [args, message] of wrong) {
    const { status, stdout, stderr } = sim(...args);
    expect(stderr).toContain(message);
    expect(stdout).toBe("");
    expect(status).toBe(2);
  }
});

test("sim fairness --json prints one object per protocol", () => {
  const { status, stdout, stderr } = sim("fairness", "--validators", "4", "--runs", "1", "--json");
  expect({ status, stderr }).toEqual({ status: 0, stderr: "" });
  const rows = stdout
    .trimEnd()
    .split("\n")
    .map((line): unknown => JSON.parse(line));
  expect(rows).toMatchObject([
    {
      protocol: "touchmark",
      validators: 4,
      byzantine: { timestampViolations: 0, arrivalViolations: 0 },
      seed: 1,
    },
    { protocol: "leader-ordered", validators: 4, honest: { arrivalViolations: 0 }, runs: 1 },
  ]);
});
