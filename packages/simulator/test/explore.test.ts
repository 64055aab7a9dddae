import { CASES, explore, PLANTED_FAULTS } from "@touchmark/simulator";
import { expect, test } from "vitest";
import { explorationTests, take } from "./explore-counts.ts";

explorationTests([["one height", 19_280, "8.71594e+9"]]);

test.each([
  ["short-vote-quorum", "two cuts", "deliver different blocks at height 1"],
  ["vote-before-persist", "one crash", "equivocates on"],
])("P-7 planted fault %s is found in case %s, and its schedule replays", (plantedFault, name, expected) => {
  const { violation, lines } = explore(take(CASES, name), take(PLANTED_FAULTS, plantedFault), 0);
  expect(violation).toContain(expected);
  expect(violation).not.toContain("merged states only");
  expect(lines.length).toBeGreaterThan(0);
});
