import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { sampleSize } from "../../../../test/support/sample-size.ts";
import { PLANTED_FAULTS } from "../../src/planted-faults/planted-faults.ts";
import { parseScenario } from "../../src/scenario/parse.ts";
import { runScenario } from "../../src/scenario/run.ts";
import { ScenarioError } from "../../src/scenario/tokens.ts";
import { firstFailure } from "./plans.ts";

/** Faults that random search detects, each with one of the properties that it then violates. */
const BY_SEARCH = [
  ["median-timestamp", "deterministic-order"],
  ["short-horizon-quorum", "deterministic-order"],
  ["short-vote-quorum", "voting"],
  ["any-view-parent", "voting"],
  ["unchained-votes", "voting"],
  ["vote-before-persist", "voting"],
  ["certificates-not-persisted", "voting"],
  ["early-final-without-view", "voting"],
  ["checkpoint-drops-records", "lane-integrity"],
  ["timestamp-after-verify", "ordering-linearizability-arrivals"],
  ["time-before-timer", "bounded-time"],
  ["no-deduplication", "at-most-once"],
] as const;

const SCENARIOS = join(import.meta.dirname, "../../scenarios");
const SPEC = join(import.meta.dirname, "../../../../docs/spec/chain/agreement.md");

/** The faults that a scenario declares with `fails with`. scenario-files.slow.test.ts runs those scenarios. */
function byScenario(): readonly string[] {
  return globSync("**/*.scenario", { cwd: SCENARIOS }).flatMap((file) => {
    const text = readFileSync(join(SCENARIOS, file), "utf8");
    return [...text.matchAll(/^fails with (?<name>[a-z-]+) by/gm)].flatMap((it) => it.groups?.["name"] ?? []);
  });
}

const BY_SCENARIO = byScenario();
/** A search can take a minute, and a saved scenario takes milliseconds. */
const SEARCHED = sampleSize({
  quick: BY_SEARCH.filter(([name]) => !BY_SCENARIO.includes(name)),
  full: [...BY_SEARCH],
});

test.each(SEARCHED)(
  "random search detects %s by %s, and the same scenario passes without it",
  (name, property) => {
    const { violations, lines } = firstFailure(name, property);
    expect(violations.map((it) => it.property)).toContain(property);
    const scenario = parseScenario(lines.join("\n"));
    expect(scenario instanceof ScenarioError ? scenario : runScenario(scenario)).toEqual([]);
  },
);

test("every planted fault is detected by random search or a scenario, and is listed in the specification", () => {
  const found = new Set([...SEARCHED.map(([name]) => name), ...BY_SCENARIO]);
  expect([...PLANTED_FAULTS.keys()].filter((plantedFault) => !found.has(plantedFault))).toEqual([]);
  const spec = readFileSync(SPEC, "utf8");
  expect([...PLANTED_FAULTS.keys()].filter((plantedFault) => !spec.includes(`\`${plantedFault}\``))).toEqual(
    [],
  );
});
