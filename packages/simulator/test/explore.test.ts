import { BRIEF_CASES, CASES, explore, PLANTED_FAULTS } from "@touchmark/simulator";
import { expect, test } from "vitest";

function take<T>(from: ReadonlyMap<string, T>, name: string): T {
  const found = from.get(name);
  if (found === undefined) throw new Error(`unknown name ${name}`);
  return found;
}

// The counts are pinned so that coverage cannot shrink unnoticed. State counts also depend on the replica's
// fields.
test.each([
  ["one height", 19_280, "8.71594e+9"],
  ["one crash", 85_072, "7.01729e+8"],
  ["two cuts", 38_828, "3.72929e+11"],
  ["two heights", 51_927, "1.49161e+12"],
])("P-1, P-4, P-7 no schedule of case %s violates agreement (%i states)", (name, states, schedules) => {
  const found = explore(take(BRIEF_CASES, name), undefined, 5);
  expect(found.violation).toBeUndefined();
  expect(found.healed).toBe(5);
  expect(found.schedules.toPrecision(6)).toBe(schedules);
  expect(found.states).toBe(states);
});

test.each([
  ["short-vote-quorum", "two cuts", "deliver different blocks at height 1"],
  ["vote-before-persist", "one crash", "equivocates on"],
])("P-7 planted fault %s is found in case %s, and its schedule replays", (plantedFault, name, expected) => {
  const { violation, lines } = explore(take(CASES, name), take(PLANTED_FAULTS, plantedFault), 0);
  expect(violation).toContain(expected);
  expect(violation).not.toContain("merged states only");
  expect(lines.length).toBeGreaterThan(0);
});
