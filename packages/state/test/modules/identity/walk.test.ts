import { afterAll, expect, test } from "vitest";
import { sampleSize } from "../../../../../test/support/sample-size.ts";
import { identityModule } from "../../../src/modules/identity/module.ts";
import { Walk } from "./walk.ts";

const SEEDS = [1, 2, 3, 4, 5, 6];
const STEPS = sampleSize({ quick: 400, full: 800 });
const counts = new Map<string, number>();

test.each(SEEDS)("I-1 to I-12 the identity invariants hold under random operations (seed %i)", (seed) => {
  const walk = new Walk(seed);
  for (let step = 0; step < STEPS; step++) {
    const violations = walk.step();
    if (violations.length > 0) expect.fail(`seed ${seed}, step ${step}: ${violations.join("; ")}`);
  }
  for (const [outcome, count] of walk.counts) counts.set(outcome, (counts.get(outcome) ?? 0) + count);
});

/** These need an accredited auditor or a machine as the sender. The walk over all modules covers them. */
const NOT_COVERED = ["machine.calibrate", "machine.reportCondition"];
/** The walk over all modules and the stories cover these. */
const COVERED_ELSEWHERE =
  /^(?:delegation\.invite|approval\.|notification\.|participant\.(?:admit|setMessageKey|setServer))/;

afterAll(() => {
  const operations = Object.keys(identityModule.operations).filter(
    (name) => !NOT_COVERED.includes(name) && !COVERED_ELSEWHERE.test(name),
  );
  const expected = [...operations.map((name) => `${name} ok`), ...identityModule.timers.map((it) => it.name)];
  expect(expected.filter((it) => !counts.has(it))).toEqual([]);
});
