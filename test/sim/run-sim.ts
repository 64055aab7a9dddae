import { spawnSync } from "node:child_process";
import { join } from "node:path";

const SIM = join(import.meta.dirname, "../../scripts/sim.ts");

export function sim(...args: readonly string[]): { status: number | null; stdout: string; stderr: string } {
  const { status, stdout, stderr } = spawnSync(process.execPath, [SIM, ...args], { encoding: "utf8" });
  return { status, stdout, stderr };
}

/** Runs `pnpm sim mutate` with one change, and returns its output. */
export function mutateOne(file: string, original: string, replacement: string, seconds: number): string {
  const change = ["--files", file, "--replace", original, "--with", replacement];
  return sim("mutate", ...change, "--seconds", `${seconds}`, "--no-tests").stdout;
}
