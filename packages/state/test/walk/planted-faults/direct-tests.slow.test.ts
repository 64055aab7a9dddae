import { AssertionFailed, must } from "@touchmark/core";
import { expect, test } from "vitest";
import { CASES } from "../../refusals/all.ts";
import { load } from "../../stories/files.ts";
import { runStory } from "../../stories/run.ts";
import { Ledger } from "../../support/ledger.ts";
import { type Coverage, timesOf } from "../../support/transition-table.ts";
import { DIRECT_TESTS } from "./direct-tests.ts";
import { PLANTED_FAULTS } from "./faults.ts";
import { type DirectTest, NO_PLANTED_FAULT, type PlantedFault } from "./planting.ts";

function storyFailure(file: string, fault: PlantedFault): string | undefined {
  try {
    return runStory(load(file), load, undefined, (options) => new Ledger({ ...options, ...fault }));
  } catch (error) {
    if (error instanceof AssertionFailed) return error.message;
    throw error;
  }
}

function failureOf(direct: DirectTest, fault: PlantedFault): string | undefined {
  if ("story" in direct) return storyFailure(direct.story, fault);
  const { transition, code } = direct;
  const coverage: Coverage = new Map();
  const found = CASES.find((it) => it.transition === transition && it.code === code);
  must(found, "a case").run(coverage, fault);
  return timesOf(coverage, transition, code) > 0 ? undefined : `${transition} did not result in ${code}`;
}

test.each([...PLANTED_FAULTS])("L-5 L-9 L-10 a direct test detects the planted fault %s", (name, fault) => {
  const direct = must(DIRECT_TESTS[name], `a direct test for ${name}`);
  expect(failureOf(direct, NO_PLANTED_FAULT)).toBeUndefined();
  expect(failureOf(direct, fault)).toBeDefined();
});

test("every direct test belongs to a planted fault", () => {
  expect(Object.keys(DIRECT_TESTS).filter((it) => !PLANTED_FAULTS.has(it))).toEqual([]);
});
