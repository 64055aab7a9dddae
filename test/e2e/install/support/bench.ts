import { join } from "node:path";
import { ROOT, run } from "./installation.ts";

export function bench(...args: readonly string[]): Promise<{ stdout: string; stderr: string }> {
  return run(process.execPath, [join(ROOT, "bench/main.ts"), ...args]);
}
