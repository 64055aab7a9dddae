import { must } from "@touchmark/core";
import { BRIEF_CASES, CASES, explore, PLANTED_FAULTS } from "@touchmark/simulator";
import { expect, test } from "vitest";
import { sampleSize } from "../../../test/support/sample-size.ts";

/** The numbers of schedules are pinned so that coverage cannot shrink unnoticed. */
const COUNTS = [
  ["one height", "8.71594e+9"],
  ["one crash", "8.13167e+8"],
  ["two cuts", "3.72929e+11"],
  ["two heights", "1.49161e+12"],
] as const;

test.each(COUNTS.slice(0, sampleSize({ quick: 1, full: COUNTS.length })))(
  "P-1, P-4, P-7 no schedule of case %s violates agreement (%s schedules)",
  (name, schedules) => {
    const found = explore(must(BRIEF_CASES.get(name), name), undefined, 5);
    expect(found.violation).toBeUndefined();
    expect(found.healed).toBe(5);
    expect(found.schedules.toPrecision(6)).toBe(schedules);
  },
);

const DETECTIONS = [
  ["short-vote-quorum", "two cuts", "deliver different blocks at height 1"],
  ["vote-before-persist", "one crash", "equivocates on"],
  ["certificates-not-persisted", "power cut", "at height 1"],
  ["unchained-votes", "two cuts, two heights", "does not extend the delivered parent"],
] as const;

test.each(DETECTIONS.slice(0, sampleSize({ quick: 1, full: DETECTIONS.length })))(
  "P-1, P-7 planted fault %s is found in case %s, and its schedule replays",
  (plantedFault, name, expected) => {
    const { violation, lines } = explore(
      must(CASES.get(name), name),
      must(PLANTED_FAULTS.get(plantedFault), plantedFault),
      0,
    );
    expect(lines.length).toBeGreaterThan(0);
    expect(violation).toContain(expected);
    expect(violation).not.toContain("merged states only");
  },
);
