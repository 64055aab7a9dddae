import { expect, test } from "vitest";
import { TINY_SIZES } from "../../bench/net/method.ts";
import { TINY_TIMES } from "../../bench/peer/pause.ts";
import { runPause } from "../../bench/peer/pause-sandbox.ts";
import { PAUSES } from "../../bench/peer/report.ts";
import { runSystem } from "../../bench/peer/run.ts";
import { systemOf } from "../../bench/peer/systems.ts";

test("bench peer runs every phase on Touchmark's validators", async () => {
  const run = await runSystem(systemOf("touchmark", { ...TINY_SIZES, nodes: 4 }), TINY_SIZES, () => true);
  for (const measure of ["rate", "p50", "p99", "delayed", "proof", "sdk", "rest", "memory"] as const)
    expect(run[measure], measure).toBeGreaterThan(0);
});

test.each(PAUSES)(
  "bench peer measures %s on Touchmark's validators, and states their timeouts",
  async (pause) => {
    const { ms, timeouts } = await runPause({
      system: "touchmark",
      pause,
      nodes: 4,
      times: TINY_TIMES,
      round: 0,
    });
    expect(ms).toBeGreaterThan(0);
    expect(timeouts).toContain("view timeout 1000 ms, inclusion delay 250 ms");
  },
);
