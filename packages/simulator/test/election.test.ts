import { type Election, Replica, RULES } from "@touchmark/consensus";
import { Prng } from "@touchmark/core";
import { expect, test } from "vitest";
import { type Protocol, parseScenario, runScenario, ScenarioError, TOUCHMARK } from "../src/index.ts";

const backwards: Election = ({ n }, view) => n - 1 - (view % n);
const FIRST_LEADER_CRASHES = "validators 4, crash 0, submit A to 1, expect delivered A within 20 s";

function run(fork: Partial<Protocol>, text = FIRST_LEADER_CRASHES) {
  const scenario = parseScenario(text);
  if (scenario instanceof ScenarioError) throw scenario;
  return runScenario(scenario, { protocol: { ...TOUCHMARK, ...fork } });
}

test.each<readonly [string, Election]>([
  ["runs backwards", backwards],
  ["draws each leader", ({ n }, view) => new Prng(view).below(n)],
  ["keeps a leader for three views", ({ n }, view) => Math.floor(view / 3) % n],
])("P-20 under an election that %s, host 0 leads first and is replaced after a crash", (_name, election) => {
  const text = `${FIRST_LEADER_CRASHES}, expect view 1 or more, expect recovery`;
  expect(run({ rules: { ...RULES, election } }, text)).toEqual([]);
});

test("P-20 E-12 an upgrade replaces the election from the next epoch, also after a restart from a checkpoint", () => {
  const text = `validators 4, set snapshotEvery 4, change version to 2 at height 2
    submit 20 A to 1 every 100 ms, run 3 s, expect epoch 1
    crash 0 1 2, restart 1 2, submit B to 1, expect delivered B within 5 s, expect no view change`;
  expect(run({ rules: { ...RULES, upgrades: [{ version: 2, election: backwards }] } }, text)).toEqual([]);
});

let calls = 0;

test.each<readonly [string, Election]>([
  ["fewer than 2 different leaders", () => 0],
  ["returned 4 for view 4", (_electorate, view) => view],
  ["two different leaders", ({ n }) => calls++ % n],
  ["threw RangeError", () => Number(BigInt(0.5))],
  ["read only", ({ keys }) => Array.prototype.reverse.call(keys).length - 1],
])("P-20 the first finding about a defective election says: %s", (detail, election) => {
  const [first] = run({ rules: { ...RULES, election } });
  expect(first).toMatchObject({ property: "election", detail: expect.stringContaining(detail) });
});

test("P-20 the checker reports a replica that does not follow the declared election", () => {
  const createReplica: Protocol["createReplica"] = (config) =>
    new Replica(config, { ...RULES, election: backwards });
  const [first] = run({ createReplica }, "validators 4, submit A to 1, run 500 ms");
  expect(first).toMatchObject({ property: "election", detail: expect.stringContaining("host 3 led view 0") });
});
