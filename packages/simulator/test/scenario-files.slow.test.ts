import { globSync, readFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { must } from "@touchmark/core";
import { describe, expect, test } from "vitest";
import { sampleSize } from "../../../test/support/sample-size.ts";
import { PLANTED_FAULTS } from "../src/planted-faults/planted-faults.ts";
import { PROTOCOLS } from "../src/run/run.ts";
import { parseScenario } from "../src/scenario/parse.ts";
import { runScenario } from "../src/scenario/run.ts";
import type { Scenario } from "../src/scenario/scenario.ts";
import { ScenarioError } from "../src/scenario/tokens.ts";

const DIRECTORY = join(import.meta.dirname, "../scenarios");
const ENDING = ".scenario";
const NAMES = globSync(`**/*${ENDING}`, { cwd: DIRECTORY })
  .map((file) => file.slice(0, -ENDING.length))
  .sort();
const TRACES = "abcdefghijklmnopqrstuvwxy";
/** These take seconds for each run, so only `pnpm test:long` repeats them with their planted faults. */
const SLOW = [
  "faults/alternating-slow-leader",
  "faults/withheld-batches",
  "traces/o-overload",
  "traces/r-idle-then-full",
];

/** These attack only the rules that the leader-ordered baseline shares with Touchmark. */
const SHARED_WITH_BASELINE = [
  "faults/crash-before-sync",
  "faults/final-below-certificate",
  "faults/prepare-after-delivery",
  "faults/silent-to-one",
  "faults/superseded-lock",
  "faults/twins-in-one-view",
  "traces/a-certificate-from-other-view",
  "traces/b-unchained-votes",
  "traces/c-ordered-twice",
  "traces/h-many-views-behind",
  "traces/i-lost-finals",
  "traces/j-lost-certificates",
  "traces/q-lost-new-view",
  "traces/s-slow-execution",
  "traces/x-finals-across-views",
  "traces/y-mixed-finals",
];

function load(name: string): Scenario {
  const scenario = parseScenario(readFileSync(join(DIRECTORY, name + ENDING), "utf8"));
  if (scenario instanceof ScenarioError) throw scenario;
  return scenario;
}

describe.each(NAMES)("scenario %s", (name) => {
  const scenario = load(name);

  test("passes with correct replicas", () => {
    expect(runScenario(scenario)).toEqual([]);
  });

  const full = scenario.expectedFailures;
  test.each(sampleSize({ quick: SLOW.includes(name) ? [] : full, full }))(
    "fails with $plantedFault by $violation",
    ({ plantedFault, violation }) => {
      const violations = runScenario(scenario, {
        plantedFault: must(PLANTED_FAULTS.get(plantedFault), "a planted fault"),
      });
      const found = violations.map((it) => it.property);
      expect(found).toContain(violation);
      // A failed assertion would not show that the rule is needed.
      expect(found).not.toContain("assertion");
    },
  );
});

test.each(SHARED_WITH_BASELINE)("leader-ordered PBFT passes the scenario %s", (name) => {
  const protocol = must(PROTOCOLS.get("leader-ordered"), "the baseline");
  expect(runScenario(load(name), { protocol })).toEqual([]);
});

test("every trace in docs/spec/chain/agreement.md has a scenario that declares a planted fault", () => {
  const traceNames = NAMES.filter((name) => dirname(name) === "traces");
  expect(traceNames.map((name) => basename(name).charAt(0)).join("")).toBe(TRACES);
  for (const name of traceNames) expect(load(name).expectedFailures.length, name).toBeGreaterThan(0);
  const spec = readFileSync(join(import.meta.dirname, "../../../docs/spec/chain/agreement.md"), "utf8");
  for (const name of traceNames) expect(spec, name).toContain(`\`${basename(name)}\``);
});
