import { spawnSync } from "node:child_process";
import { join } from "node:path";

const SIM = join(import.meta.dirname, "../../scripts/sim.ts");

export function sim(...args: readonly string[]): { status: number | null; stdout: string; stderr: string } {
  const { status, stdout, stderr } = spawnSync(process.execPath, [SIM, ...args], { encoding: "utf8" });
  return { status, stdout, stderr };
}
