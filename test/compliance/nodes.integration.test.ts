import { execFileSync } from "node:child_process";
import { join } from "node:path";
import { expect, test } from "vitest";

const ROOTS = join(import.meta.dirname, "history-roots.ts");
const SEED = "7";
const BLOCKS = "20";

function executeBlocks(): string {
  return execFileSync(process.execPath, [ROOTS, SEED, BLOCKS], { encoding: "utf8" }).trim();
}

test("L-1 random blocks give the same roots and outcomes in two processes", () => {
  const first = executeBlocks();

  expect(first).toMatch(/^\d+ [0-9a-f]{64} [0-9a-f]{64}$/);
  expect(executeBlocks()).toBe(first);
});
