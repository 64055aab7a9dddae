import { expect, test } from "vitest";
import { sampleSize } from "../support/sample-size.ts";
import { countBids } from "./fair-bids.ts";

const SEEDS = sampleSize({ quick: 6, full: 300 });
const SIZES = sampleSize({ quick: [4], full: [4, 7] });

test.each(SIZES)(
  "R-3 O-3 a Byzantine leader cannot make a later bid beat an equal one that all correct validators saw first (%i validators)",
  (validators) => {
    const { seenFirst, concurrent } = countBids("touchmark", validators, SEEDS);
    expect(seenFirst.pairs).toBeGreaterThan(0);
    expect(seenFirst.overtaken).toBe(0);
    // The attack is active: it succeeds on pairs that the guarantee does not cover.
    expect(concurrent.overtaken).toBeGreaterThan(0);
  },
);

test.each(SIZES)(
  "R-3 O-3 under leader-ordered PBFT, a Byzantine leader can make the later bid win (%i validators)",
  (validators) => {
    expect(countBids("leader-ordered", validators, SEEDS).seenFirst.overtaken).toBeGreaterThan(0);
  },
);
