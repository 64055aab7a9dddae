import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { expect, test } from "vitest";

const SIM = join(import.meta.dirname, "../../scripts/sim.ts");
const MINUTES = 60_000;

function sim(...args: readonly string[]): { status: number | null; stdout: string; stderr: string } {
  const { status, stdout, stderr } = spawnSync(process.execPath, [SIM, ...args], { encoding: "utf8" });
  return { status, stdout, stderr };
}

test(
  "300 seeds violate no property and exercise every fault and adversary",
  () => {
    const run = sim("--seeds", "300", "--json");
    // On a slow computer, stderr also contains progress lines.
    expect(run.stderr).not.toContain("violation");
    expect(run.status).toBe(0);
    const { seeds, violations, heights, crashes, partitions } = JSON.parse(run.stdout);
    expect(violations).toEqual([]);
    expect(seeds).toBe(300);
    expect(heights).toBeGreaterThan(300 * 30);
    expect(crashes).toBeGreaterThan(100);
    expect(partitions).toBeGreaterThan(100);
  },
  10 * MINUTES,
);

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
