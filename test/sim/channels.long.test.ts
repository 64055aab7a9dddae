/** `SEED=1000 SEEDS=500 STEPS=400 pnpm test:long sim/channels` runs 500 seeds from 1000 in each mode. */
import { expect, test } from "vitest";
import { COMMON_COVERAGE, RARE_COVERAGE } from "./channels/coverage.ts";
import { PLANTED_FAULTS, simulateWithFault } from "./channels/planted-faults.ts";
import { simulateChannels } from "./channels/simulation.ts";

function setting(name: string, defaultValue: number): number {
  const value = Number(process.env[name] ?? defaultValue);
  if (!Number.isSafeInteger(value) || value < 1) throw new Error(`${name} must be a positive integer`);
  return value;
}

const DEFAULT_STEPS = 300;
const EXTRA_SEEDS_MAX = 100;
const [first, seeds, steps] = [setting("SEED", 1), setting("SEEDS", 30), setting("STEPS", DEFAULT_STEPS)];
/** A smaller run may miss a rare case by chance. */
const isLarge = seeds >= 30 && steps >= DEFAULT_STEPS;

test.each(["minority", "all"] as const)(
  `H-7 H-8 H-10 H-11 H-13 ${seeds} seeds from ${first} violate nothing, with Byzantine channel validators: %s`,
  async (mode) => {
    let missing = [...COMMON_COVERAGE[mode], ...RARE_COVERAGE[mode]];
    // A change of rules moves the rare cases to other seeds, so a large run continues until it has found them.
    const limit = () => (isLarge && missing.length > 0 ? EXTRA_SEEDS_MAX : 0) + seeds;
    for (let seed = first; seed < first + limit(); seed++) {
      const coverage = await simulateChannels({ seed, mode, steps });
      missing = missing.filter((it) => !coverage.has(it));
    }
    if (isLarge) expect(missing).toEqual([]);
  },
);

test.each(PLANTED_FAULTS)("the simulation fails if $name", async (planted) => {
  await expect(simulateWithFault(planted, DEFAULT_STEPS)).rejects.toThrow(planted.violation);
});
