import { describe, expect, test } from "vitest";
import { pointOf, type Run } from "../native/comparison-metrics.ts";
import { caseNotes } from "../native/comparison-notes.ts";
import { comparisonTable } from "../native/comparison-report.ts";
import type { Experiment } from "../native/experiment.ts";
import type { Leader } from "../src/index.ts";

function caseOf(leader: Leader, validators = 4) {
  return { network: "a", leader, validators };
}

test("a table bounds a share of pairs that is the same in all seeds", () => {
  const counts = { pairs: 8, unfair: 0, flipped: 8, overlapping: 0, overlappingFlipped: 0, unordered: 0 };
  const costs = { latenciesMs: [1], messages: 1, bytes: 1, recoveryMs: undefined };
  const runs = [1, 2, 3].map((seed): Run => ({ ...counts, ...costs, seed }));
  const table = comparisonTable(caseOf("Byzantine"), [pointOf(caseOf("Byzantine"), "a", runs)]);

  expect(table).toMatch(/Pairs ordered unfairly \(%\) +0 \(0–14\.2\)/);
  expect(table).toMatch(/Pairs swapped \(%\) +100 \(85\.8–100\)/);
});

describe("the notes of a case", () => {
  function crash(validator: number, fromMs: number, untilMs?: number): Experiment["faults"][number] {
    return { kind: "crash", validators: [validator], fromMs, untilMs };
  }

  test("list the measured validators only if a fault excludes one", () => {
    expect(caseNotes(caseOf("honest", 7), [crash(3, 0, 10)])).toEqual([
      "Clients use only validators 2, 4, 5, 6, and latency is measured there.",
    ]);
    expect(caseNotes(caseOf("honest", 7), [crash(1, 0, 10)])).toEqual([]);
  });

  test.each([
    ["a Byzantine leader and another validator's crash", "Byzantine", [crash(3, 5, 10)], true],
    ["a Byzantine leader that crashes", "Byzantine", [crash(0, 5, 10)], false],
    ["an honest leader and one crash", "honest", [crash(3, 5, 10)], false],
    ["two crashes that overlap", "honest", [crash(0, 0, 6), crash(3, 5, 10)], true],
    ["a crash during one that never ends", "honest", [crash(0, 0), crash(3, 5, 10)], true],
    ["two crashes in turn", "honest", [crash(0, 0, 5), crash(3, 5, 10)], false],
  ] as const)(
    "warn only if more than f validators are faulty at once: %s",
    (_, leader, faults, isExceeded) => {
      const warnings = caseNotes(caseOf(leader), faults).filter((it) => it.startsWith("Warning"));
      const expected = expect.stringContaining("At 5 ms, validators 0, 3 are faulty");
      expect(warnings).toEqual(isExceeded ? [expected] : []);
    },
  );
});
