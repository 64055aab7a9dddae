import { expect, test } from "vitest";
import { COMMON_COVERAGE } from "./channels/coverage.ts";
import { PLANTED_FAULTS, simulateWithFault } from "./channels/planted-faults.ts";
import { simulateChannels } from "./channels/simulation.ts";
import type { Mode } from "./channels/world.ts";

const STEPS = 100;
const SEEDS_MAX = 12;

/** Runs seeds until they have reached the common cases, which takes about two. Returns the cases not reached. */
async function missingCoverage(mode: Mode): Promise<readonly string[]> {
  let missing = COMMON_COVERAGE[mode];
  for (let seed = 1; seed <= SEEDS_MAX && missing.length > 0; seed++) {
    const coverage = await simulateChannels({ seed, mode, steps: STEPS });
    missing = missing.filter((it) => !coverage.has(it));
  }
  return missing;
}

test("H-7 H-8 H-10 H-11 with at most f Byzantine channel validators, money is conserved and each transfer ends once", async () => {
  expect(await missingCoverage("minority")).toEqual([]);
});

test("H-7 H-8 H-12 with only Byzantine channel validators, the main chain pays each withdrawal once, from that pool", async () => {
  expect(await missingCoverage("all")).toEqual([]);
});

test.each(PLANTED_FAULTS.filter((it) => it.isQuick))("the simulation fails if $name", async (planted) => {
  await expect(simulateWithFault(planted, STEPS)).rejects.toThrow(planted.violation);
});
