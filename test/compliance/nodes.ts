import { execFileSync } from "node:child_process";
import { join } from "node:path";
import { expect } from "vitest";

const ROOTS = join(import.meta.dirname, "history-roots.ts");

export function outputOf(binary: string, ...args: readonly string[]): string {
  return execFileSync(binary, args, { encoding: "utf8" }).trim();
}

/** Executes the same random blocks in one process for each Node binary. */
export function expectSameRoots(binaries: readonly string[], blocks: number): void {
  const results = binaries.map((it) => outputOf(it, ROOTS, "7", `${blocks}`));
  expect(results[0]).toMatch(/^\d+ [0-9a-f]{64} [0-9a-f]{64}$/);
  expect(new Set(results).size, results.join("\n")).toBe(1);
}
