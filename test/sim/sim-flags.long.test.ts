import { expect, test } from "vitest";
import { expectSeedsPass, sim } from "./run-sim.ts";

const MINUTES = 60_000;

test("20 seeds violate no property", () => expectSeedsPass(20), 5 * MINUTES);

test(
  "a planted fault is reported with a property and a seed, and replaying that seed reproduces it",
  () => {
    const run = sim("--planted-fault", "median-timestamp", "--seeds", "200");
    expect(run.status).toBe(1);
    const found = /^violation: (?<property>[a-z-]+) seed (?<seed>\d+)$/m.exec(run.stderr);
    const { property = "", seed = "" } = found?.groups ?? {};
    expect(property).not.toBe("");
    const again = sim("--planted-fault", "median-timestamp", "--replay", seed);
    expect(again.status).toBe(1);
    expect(again.stderr).toContain(`violation: ${property} seed ${seed}\n`);
    expect(sim("--replay", seed).status).toBe(0);
  },
  5 * MINUTES,
);

test("an invalid argument exits with a usage error that suggests a fix", () => {
  const wrong: readonly (readonly [args: readonly string[], message: string])[] = [
    [["--sedes", "3"], "Did you mean --seeds?"],
    [["--seeds", "many"], "--seeds must be an integer"],
    [["--validators", "32"], "--validators must be an integer from 1 to 31"],
    [["--adversary", "slwo"], "Did you mean slow?"],
    [["--trace"], "require --replay"],
  ];
  for (const [args, message] of wrong) {
    const { status, stdout, stderr } = sim(...args);
    expect(stderr).toContain(message);
    expect(stdout).toBe("");
    expect(status).toBe(2);
  }
});
