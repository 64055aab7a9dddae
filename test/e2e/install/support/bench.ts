import { execFile } from "node:child_process";
import { join } from "node:path";
import { promisify } from "node:util";

const MAIN = join(import.meta.dirname, "../../../../bench/main.ts");

/** Rejects on a non-zero exit code. */
export function runBench(args: readonly string[], env: Readonly<Record<string, string>> = {}) {
  return promisify(execFile)(process.execPath, [MAIN, ...args], { env: { ...process.env, ...env } });
}

export async function bench(...args: readonly string[]): Promise<string> {
  return (await runBench(args)).stdout;
}
