import { ReplicaState } from "@touchmark/consensus/internal";
import { must, Prng } from "@touchmark/core";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { sampleSize } from "../../../test/support/sample-size.ts";
import { ADVERSARIES, TWINS } from "../src/adversaries/registry.ts";
import { PLANTED_FAULTS } from "../src/planted-faults/planted-faults.ts";
import { TOUCHMARK } from "../src/run/run.ts";
import { parseScenario } from "../src/scenario/parse.ts";
import { runScenario } from "../src/scenario/run.ts";
import type { Scenario } from "../src/scenario/scenario.ts";
import { ScenarioError } from "../src/scenario/tokens.ts";
import { type RandomRun, runSeed, Search, type SearchOptions } from "../src/search/search.ts";
import { drawSettings, type Restrictions } from "../src/search/settings.ts";
import { shrink } from "../src/search/shrink.ts";
import { firstFailure, range } from "./guarantees/plans.ts";

function parse(lines: Iterable<string>): Scenario {
  const scenario = parseScenario([...lines].join("\n"));
  if (scenario instanceof ScenarioError) throw scenario;
  return scenario;
}

describe("random settings", () => {
  const draw = (count: number, limits: Restrictions) =>
    Array.from({ length: count }, (_, seed) =>
      parse(drawSettings(new Prng(seed), seed, seed % 2 === 0, limits)),
    );
  const all = draw(1_000, {});

  test("have at most f Byzantine validators, whichever set changes take effect", () => {
    for (const { validators, byzantine, twins, setChanges } of all) {
      let sets = [Array.from({ length: validators }, (_, key) => key)];
      for (const { leaver, joiner } of setChanges)
        sets = sets.flatMap((set) => [set, set.filter((key) => key !== leaver).concat(joiner ?? [])]);
      for (const set of sets)
        expect(3 * set.filter((key) => byzantine.has(key) || twins.includes(key)).length).toBeLessThan(
          set.length,
        );
    }
  });

  test("include every cluster size, adversary and kind of set change", () => {
    expect(new Set(all.map((it) => it.validators))).toEqual(new Set([1, 2, 3, 4, 5, 7, 10]));
    const adversaries = all.flatMap((it) => [...it.byzantine.values(), ...it.twins.map(() => TWINS)]);
    expect(new Set(adversaries)).toEqual(new Set(ADVERSARIES.keys()));
    const changes = all.flatMap(({ setChanges, byzantine }) =>
      setChanges.map(({ joiner, leaver, suspends }) =>
        suspends
          ? "suspension"
          : [joiner, leaver].map((key) => (key === undefined ? "none" : byzantine.has(key))).join(),
      ),
    );
    expect(changes).toEqual(
      expect.arrayContaining([
        "suspension",
        "false,none",
        "false,false",
        "true,true",
        "none,true",
        "none,false",
      ]),
    );
  });

  test("respect the restrictions", () => {
    for (const it of draw(50, { epochs: false, validators: 7, adversary: "slow", window: 1 }))
      expect([it.validators, it.window, it.setChanges, new Set(it.byzantine.values())]).toEqual([
        7,
        1,
        [],
        new Set(["slow"]),
      ]);
  });
});

test("a seed always gives the same run, and the run's scenario repeats every event", () => {
  const eventsOf = (run: (options: Parameters<typeof runSeed>[1]) => void) => {
    const events: string[] = [];
    run({
      protocol: TOUCHMARK,
      listeners: [{ kinds: "all", observe: (it) => events.push(`${it.at} ${it.kind} ${it.host}`) }],
    });
    return events.join("\n");
  };
  for (const seed of sampleSize({ quick: [1], full: [1, 2] })) {
    const { lines } = runSeed(seed, { protocol: TOUCHMARK });
    expect(eventsOf((it) => runScenario(parse(lines), it))).toBe(eventsOf((it) => runSeed(seed, it)));
  }
});

test("P-1, P-4, P-7 a search finds no violation, and continues runs that reached rare states", () => {
  const search = new Search({ protocol: TOUCHMARK });
  const runs = Array.from({ length: sampleSize({ quick: 16, full: 600 }) }, (_, seed) => search.next(seed));
  expect(runs.filter((it) => it.violations.length > 0).map((it) => [it.violations, it.lines])).toEqual([]);
  expect(new Set(runs.map((it) => it.lines[0])).size).toBeLessThan(0.8 * runs.length);
  expect(runs.flatMap((it) => it.lines).join("\n")).toContain("expect recoverable");
});

test("a failing run shrinks to a short scenario that fails only with the bug", () => {
  const plantedFault = must(PLANTED_FAULTS.get("short-vote-quorum"), "a planted fault");
  const { lines, violations } = firstFailure("short-vote-quorum");
  const violation = must(violations[0], "a violation");
  const { statements } = shrink(lines, violation, { protocol: TOUCHMARK, plantedFault });
  expect(statements.length).toBeLessThan(8);
  expect(runScenario(parse(statements), { plantedFault }).map((it) => it.property)).toContain(
    violation.property,
  );
  expect(runScenario(parse(statements))).toEqual([]);
});

/** The given seeds fail at once. If a change to the protocol alters their runs, the search takes this many more. */
const FURTHER_RUNS_MAX = 1_000;

function searchFrom(seeds: readonly number[], options: SearchOptions): RandomRun {
  const search = new Search(options);
  for (const seed of [...seeds, ...range(FURTHER_RUNS_MAX)]) {
    const run = search.next(seed);
    if (run.violations.length > 0) return run;
  }
  throw new Error("The search found no violation.");
}

test("V-3 a search finds a chain that creates empty blocks for ever after a change of validators", () => {
  const { isNeededForEpochChange } = ReplicaState.prototype;
  const spy = vi.spyOn(ReplicaState.prototype, "isNeededForEpochChange");
  onTestFinished(() => spy.mockRestore());
  spy.mockImplementation(function (this: ReplicaState, height) {
    const hasNewSet = this.committee.epoch > 0 && this.validatorsSince === this.committee.epoch;
    return isNeededForEpochChange.call(this, height) || (hasNewSet && height === this.finalHeight + 1);
  });

  const { violations, lines } = searchFrom([44], { protocol: TOUCHMARK });
  expect(violations).toContainEqual({
    property: "idle-work",
    detail: expect.stringContaining("empty blocks"),
  });

  spy.mockRestore();
  expect(runScenario(parse(lines))).toEqual([]);
});

test("P-7 a search restarts a host that has just certified a cut in a second view, and finds the lost certificate", () => {
  const plantedFault = must(PLANTED_FAULTS.get("first-certificate-only"), "a planted fault");

  // The first run has the rare event, and the second restarts the host after it.
  const { violations, lines } = searchFrom([51, 613], { protocol: TOUCHMARK, plantedFault });
  expect(violations).toContainEqual({
    property: "voting",
    detail: expect.stringContaining("without the certificate"),
  });
  expect(runScenario(parse(lines))).toEqual([]);
});
