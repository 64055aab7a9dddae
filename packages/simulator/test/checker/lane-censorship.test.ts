import { Replica } from "@touchmark/consensus";
import { Duration, SECOND } from "@touchmark/core";
import { expect, test } from "vitest";
import { type Protocol, TOUCHMARK } from "../../src/index.ts";
import { parseScenario } from "../../src/scenario/parse.ts";
import { runScenario } from "../../src/scenario/run.ts";
import { ScenarioError } from "../../src/scenario/tokens.ts";

const LONG_DELAYS = { inclusionDelay: Duration.of(5n * SECOND), viewTimeout: Duration.of(20n * SECOND) };

/** Its replicas let a leader ignore their lanes for much longer than the run's parameters allow. */
const LENIENT: Protocol = {
  ...TOUCHMARK,
  createReplica: (config, rules) =>
    new Replica({ ...config, params: { ...config.params, ...LONG_DELAYS } }, rules),
  properties: ["lane-censorship"],
};

/** The leader receives nothing from host 2, and proposes a block after 3 seconds. */
function violationsAfter(fault: string): readonly string[] {
  const scenario = parseScenario(`
    validators 4
    run 100 ms
    drop everything from 2 to 0
    drop getBatches from 0
    submit A to 2
    run 1 s
    ${fault}
    run 2 s
    slow host 1 times at 2 3
    submit B to 1
    expect delivered B within 1 s`);
  if (scenario instanceof ScenarioError) throw scenario;
  return runScenario(scenario, { protocol: LENIENT }).map((it) => it.detail);
}

test("V-2 a vote for a cut that ignores the host's lane is a violation, even if another host stalled", () => {
  expect(violationsAfter("slow host 900 times at 3")).toEqual([expect.stringContaining("host 2 prepared")]);
});

test("V-2, P-9 the same vote is no violation if the host itself stalled", () => {
  expect(violationsAfter("slow host 900 times at 2")).toEqual([]);
});
