import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { must } from "@touchmark/core";
import { expect, test } from "vitest";
import { PLANTED_FAULTS } from "../../src/planted-faults/planted-faults.ts";
import { runSeed } from "../../src/run/run.ts";
import { touchmark } from "./plans.ts";

interface Detection {
  readonly plantedFault: string;
  readonly seed: number;
  /** One of the properties that it violates with this seed. */
  readonly property: string;
}

/**
 * Faults that random runs detect quickly. If plans change, find a new seed with `pnpm sim --planted-fault
 * NAME`.
 */
const BY_SEED: readonly Detection[] = [
  { plantedFault: "median-timestamp", seed: 2, property: "ordering-linearizability" },
  { plantedFault: "short-horizon-quorum", seed: 2, property: "inclusion" },
  { plantedFault: "short-vote-quorum", seed: 29, property: "agreement" },
  { plantedFault: "vote-before-persist", seed: 1, property: "lane-integrity" },
  { plantedFault: "checkpoint-drops-records", seed: 13, property: "lane-integrity" },
  { plantedFault: "timestamp-after-verify", seed: 2, property: "ordering-linearizability-arrivals" },
  { plantedFault: "time-before-timer", seed: 3, property: "bounded-time" },
];

/** Violates no checker property. The randomized order test in the consensus package detects it. */
const BY_ORDER_TEST = "forget-at-expiry";

const SCENARIOS = join(import.meta.dirname, "../scenarios");
const SPEC = join(import.meta.dirname, "../../../../docs/spec/agreement.md");
const PLAN = { epochs: true };

/** The faults that a scenario declares with `fails with`. scenario-files.test.ts runs those scenarios. */
function byScenario(): readonly string[] {
  return readdirSync(SCENARIOS).flatMap((file) => {
    const text = readFileSync(join(SCENARIOS, file), "utf8");
    return [...text.matchAll(/^fails with (?<name>[a-z-]+) by/gm)].flatMap((it) => it.groups?.["name"] ?? []);
  });
}

test.each(BY_SEED)(
  "the checker detects $plantedFault with seed $seed, and the same seed passes without it",
  (found) => {
    const plantedFault = must(PLANTED_FAULTS.get(found.plantedFault), "a planted fault");
    const faultyRun = runSeed(found.seed, { protocol: touchmark, plan: PLAN, plantedFault });
    expect(faultyRun.violations.map((it) => it.property)).toContain(found.property);
    expect(runSeed(found.seed, { protocol: touchmark, plan: PLAN }).violations).toEqual([]);
  },
);

test("every planted fault is detected by a recorded seed or a scenario, and is listed in the specification", () => {
  const found = new Set([BY_ORDER_TEST, ...BY_SEED.map((it) => it.plantedFault), ...byScenario()]);
  expect([...PLANTED_FAULTS.keys()].filter((plantedFault) => !found.has(plantedFault))).toEqual([]);
  const spec = readFileSync(SPEC, "utf8");
  expect([...PLANTED_FAULTS.keys()].filter((plantedFault) => !spec.includes(`\`${plantedFault}\``))).toEqual(
    [],
  );
});
