import { expect, test } from "vitest";
import { countBids } from "./fair-bids.ts";

const SEEDS = 1_000;

/** Prints the counts, so that they can be quoted in the docs. */
function countAndShow(protocol: string, validators: number) {
  const counts = countBids(protocol, validators, SEEDS);
  console.log(`${protocol}, ${validators} validators, ${SEEDS} seeds: ${JSON.stringify(counts)}`);
  return counts;
}

test.each([4, 7])(
  "R-3 O-3 over 1,000 seeds with %i validators, a Byzantine leader never lets a later bid beat one that all saw first",
  (validators) => {
    const { seenFirst, concurrent } = countAndShow("touchmark", validators);
    expect(seenFirst.pairs).toBeGreaterThan(SEEDS);
    expect(seenFirst.overtaken).toBe(0);
    expect(concurrent.overtaken).toBeGreaterThan(0);
  },
);

test.each([4, 7])(
  "R-3 O-3 over the same seeds with %i validators, a leader-ordered PBFT leader does",
  (validators) => {
    expect(countAndShow("leader-ordered", validators).seenFirst.overtaken).toBeGreaterThan(0);
  },
);
