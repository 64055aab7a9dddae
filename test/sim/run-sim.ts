import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { expect } from "vitest";

const SIM = join(import.meta.dirname, "../../scripts/sim.ts");

export function sim(...args: readonly string[]): { status: number | null; stdout: string; stderr: string } {
  const { status, stdout, stderr } = spawnSync(process.execPath, [SIM, ...args], { encoding: "utf8" });
  return { status, stdout, stderr };
}

/** With 100 seeds or more, the command also fails if some fault or adversary never occurred. */
export function expectSeedsPass(count: number): void {
  const run = sim("--seeds", String(count), "--json");
  // On a slow host, stderr also contains progress lines.
  expect(run.stderr).not.toContain("violation");
  expect(run.status).toBe(0);
  const { seeds, violations, heights, crashes, partitions } = JSON.parse(run.stdout);
  expect(violations).toEqual([]);
  expect(seeds).toBe(count);
  expect(heights).toBeGreaterThan(count * 30);
  expect(crashes).toBeGreaterThan(count / 3);
  expect(partitions).toBeGreaterThan(count / 3);
}
