import { expect, test } from "vitest";
import { MACHINES, registry } from "../../src/modules/all.ts";
import {
  addCoverage,
  type Coverage,
  gapsOf,
  noteRefused,
  timesOf,
  unseenCodes,
} from "../support/transition-table.ts";
import { CASES } from "./all.ts";
import type { Case } from "./cases.ts";

const seen = new Map<Case, Coverage>();

function coverageOf(it: Case): Coverage {
  const coverage: Coverage = seen.get(it) ?? new Map();
  if (!seen.has(it)) it.run(coverage);
  seen.set(it, coverage);
  return coverage;
}

function wholeOf(cases: readonly Case[]): Coverage {
  const sum: Coverage = new Map();
  for (const it of cases) addCoverage(sum, coverageOf(it));
  return sum;
}

test.each(CASES)("L-6 $transition comes to $code", (it) => {
  expect(timesOf(coverageOf(it), it.transition, it.code)).toBeGreaterThan(0);
});

test("L-6 every transition is taken, every declared refusal provoked, and no timer refuses", () => {
  expect(gapsOf(wholeOf(CASES), MACHINES)).toEqual([]);
});

test("L-6 a code without its case is found, and so is a timer that refuses", () => {
  const isLeftOut = (it: Case) => it.transition === "pay.void" && it.code === "HOLD_NOT_DUE";
  const coverage = wholeOf(CASES.filter((it) => !isLeftOut(it)));
  noteRefused(coverage, "pay.holdExpires", "NOT_FOUND");
  expect(gapsOf(coverage, MACHINES)).toEqual([
    "pay.void never comes to HOLD_NOT_DUE",
    "timer pay.holdExpires comes to NOT_FOUND",
  ]);
});

test("L-6 there is no code that nothing is refused with", () => {
  // G-1: why a proposal fails that is counted again stands in an event, and in no receipt.
  expect(unseenCodes(wholeOf(CASES))).toEqual(["NOT_ENOUGH_VOTES"]);
});

test("L-18 no suspension and no withdrawal bars the exit set", () => {
  const coverage = wholeOf(CASES);
  const isOpen = (name: string) =>
    ["SUSPENDED", "KIND_WITHDRAWN"].every((code) => timesOf(coverage, name, code) === 0);
  const open = registry.operations.filter((it) => isOpen(it.name));
  expect(open).toEqual(registry.operations.filter((it) => it.exitSet === true));
});
