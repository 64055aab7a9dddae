import { expect, test } from "vitest";
import { buildTree } from "../../bench/commits/build.ts";
import { TINY_SIZES } from "../../bench/net/method.ts";
import { touchmark } from "../../bench/peer/main.ts";
import { runSystem } from "../../bench/peer/run.ts";

test("bench peer runs every phase on Touchmark's validators", async () => {
  const run = await runSystem(touchmark("Touchmark", buildTree(), { ...TINY_SIZES, nodes: 4 }), TINY_SIZES);
  for (const measure of ["rate", "p50", "p99", "delayed", "proof", "sdk", "rest", "memory"] as const)
    expect(run[measure], measure).toBeGreaterThan(0);
});
