import { expect, test } from "vitest";
import { countBids } from "./fair-bids.ts";

const SEEDS = 20;

test("R-3 O-3 a Byzantine leader cannot make a later bid beat an equal one that all correct validators saw first", () => {
  const { seenFirst, concurrent } = countBids("touchmark", 4, SEEDS);
  expect(seenFirst.pairs).toBeGreaterThan(0);
  expect(seenFirst.overtaken).toBe(0);
  // The attack is active: it succeeds on pairs that the guarantee does not cover.
  expect(concurrent.overtaken).toBeGreaterThan(0);
});

test("R-3 O-3 under leader-ordered PBFT, a Byzantine leader can make the later bid win", () => {
  expect(countBids("leader-ordered", 4, SEEDS).seenFirst.overtaken).toBeGreaterThan(0);
});
