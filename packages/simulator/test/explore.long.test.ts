import { CASES, explore, PLANTED_FAULTS } from "@touchmark/simulator";
import { expect, test } from "vitest";
import { explorationTests, take } from "./explore-counts.ts";

explorationTests([
  ["one height", 19_280, "8.71594e+9"],
  ["one crash", 85_072, "7.01729e+8"],
  ["two cuts", 38_828, "3.72929e+11"],
  ["two heights", 51_927, "1.49161e+12"],
]);

test.each([...CASES])("P-1, P-4, P-7 no schedule of the full case %s violates agreement", (_name, it) => {
  const { violation, healed } = explore(it, undefined, 100);
  expect(violation).toBeUndefined();
  expect(healed).toBe(100);
});

test.each([
  ["short-vote-quorum", "two cuts", "deliver different blocks at height 1"],
  ["vote-before-persist", "one crash", "equivocates on"],
  ["certificates-not-persisted", "power cut", "at height 1"],
  ["unchained-votes", "two cuts, two heights", "does not extend the delivered parent"],
])(
  "P-1, P-7 planted fault %s is found in case %s, and its schedule replays",
  (plantedFault, name, expected) => {
    const { violation, lines } = explore(take(CASES, name), take(PLANTED_FAULTS, plantedFault), 0);
    expect(lines.length).toBeGreaterThan(0);
    expect(violation).toContain(expected);
    expect(violation).not.toContain("merged states only");
  },
);
