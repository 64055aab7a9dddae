import { Prng } from "@touchmark/core";
import {
  FORGET_AT_EXPIRY,
  JOINER_LANE_RESET,
  MEDIAN_TIMESTAMP,
  ORDER_AFTER_EXPIRY,
  TIME_BEFORE_TIMER,
} from "@touchmark/simulator";
import { expect, test } from "vitest";
import { sampleSize } from "../../../../test/support/sample-size.ts";
import { FAIR_ORDER, type OrderRules } from "../../src/protocol/rules.ts";
import { Difference, drawShape, RandomWorld, type WorldShape } from "./random-world.ts";

const WORLDS = sampleSize({ quick: 40, full: 2_000 });
const WORLDS_PER_FAULT = 100;
const DETECTIONS = 2;

type ShapeOf = (drawn: WorldShape) => WorldShape;

/** Runs one world per seed and returns the coverage counts. Throws with the seed of the first difference. */
function runWorlds(from: number, count: number, shapeOf: ShapeOf): ReadonlyMap<string, number> {
  const coverage = new Map<string, number>();
  for (let seed = from; seed < from + count; seed++) {
    const world = new RandomWorld(seed, FAIR_ORDER, shapeOf(drawShape(new Prng(seed))));
    try {
      world.run();
    } catch (error) {
      throw new Error(`seed ${seed}: ${error}`, { cause: error });
    }
    for (const [event, times] of world.coverage) coverage.set(event, (coverage.get(event) ?? 0) + times);
  }
  return coverage;
}

test("O-1 to O-4, C-2, C-3, S-6, V-1, Y-1 the engine matches the oracle on random trees of cuts", () => {
  // Expired transactions are rare, so this test needs more worlds.
  const coverage = runWorlds(0, 3 * WORLDS, (drawn) => ({ ...drawn, epochs: false }));
  for (const event of [
    "several",
    "full",
    "still due",
    "expired",
    "missing",
    "from exported state",
    "dropped",
    "rejected",
  ]) {
    expect(coverage.get(event) ?? 0, event).toBeGreaterThan(4);
  }
});

test("E-1 the engine matches the oracle while lanes join, start counting, die and leave", () => {
  const coverage = runWorlds(3 * WORLDS, WORLDS, (drawn) => ({ ...drawn, epochs: true }));
  for (const event of ["joiner", "joiner counts", "lane dies", "lane leaves"]) {
    expect(coverage.get(event) ?? 0, event).toBeGreaterThan(WORLDS / 5);
  }
});

test("S-6, O-2 if correct lanes follow S-2, dropping dead and old transactions changes no block", () => {
  const coverage = runWorlds(4 * WORLDS, WORLDS, (drawn) => ({ ...drawn, epochs: false, followsS2: true }));
  expect(coverage.get("ordered") ?? 0).toBeGreaterThan(4 * WORLDS);
});

test.each<[string, OrderRules]>([
  ["O-1 MEDIAN_TIMESTAMP", MEDIAN_TIMESTAMP],
  ["O-2 FORGET_AT_EXPIRY", FORGET_AT_EXPIRY],
  ["O-2 ORDER_AFTER_EXPIRY", ORDER_AFTER_EXPIRY],
  ["O-4 TIME_BEFORE_TIMER", TIME_BEFORE_TIMER],
  ["E-1 JOINER_LANE_RESET", JOINER_LANE_RESET],
])("%s: the oracle detects the planted fault", (_, rules) => {
  let caught = 0;
  for (let seed = 0; seed < WORLDS_PER_FAULT && caught < DETECTIONS; seed++) {
    try {
      new RandomWorld(seed, rules).run();
    } catch (error) {
      if (!(error instanceof Difference)) throw error;
      caught++;
    }
  }
  expect(caught).toBe(DETECTIONS);
});
