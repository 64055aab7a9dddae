import { spawnSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, test } from "vitest";

const ROOT = join(import.meta.dirname, "../..");
const LOST_FINALS = join(ROOT, "packages/simulator/scenarios/traces/i-lost-finals.scenario");

function scenario(...args: readonly string[]): { status: number | null; stdout: string; stderr: string } {
  const script = join(ROOT, "scripts/sim.ts");
  const { status, stdout, stderr } = spawnSync(process.execPath, [script, "--scenario", ...args], {
    encoding: "utf8",
  });
  return { status, stdout, stderr };
}

test("sim --scenario runs a file, prints its trace and writes its timeline", () => {
  const directory = mkdtempSync(join(tmpdir(), "scenario-"));
  try {
    const picture = join(directory, "run.html");
    const { status, stdout, stderr } = scenario(LOST_FINALS, "--trace", "--timeline", picture);
    expect({ status, stderr }).toEqual({ status: 0, stderr: "" });
    expect(stdout).toContain("delivered h1");
    expect(stdout).toContain("i-lost-finals.scenario: 11 steps passed");
    expect(readFileSync(picture, "utf8")).toContain("i-lost-finals");
  } finally {
    rmSync(directory, { recursive: true });
  }
});

test("sim --scenario --planted-fault reports the line of the unmet expectation", () => {
  const { status, stderr } = scenario(LOST_FINALS, "--planted-fault", "final-sent-once");
  expect(status).toBe(1);
  expect(stderr).toContain("violation: expectation: line 15: expect delivered C within 3 s");
});

test("sim --scenario reports the line of a syntax error", () => {
  const directory = mkdtempSync(join(tmpdir(), "scenario-"));
  try {
    const file = join(directory, "wrong.scenario");
    writeFileSync(file, "validators 4\n\nflee\n");
    const { status, stderr } = scenario(file);
    expect(status).toBe(2);
    expect(stderr).toContain("line 3: unknown statement: flee");
  } finally {
    rmSync(directory, { recursive: true });
  }
});
