import { PROTOCOLS, runSeed } from "@touchmark/simulator";
import { expect, test } from "vitest";
import { sampleSize } from "../../../test/support/sample-size.ts";

const protocol = PROTOCOLS.get("touchmark");

const ARBITRARY = sampleSize({ quick: [300], full: [300, 301, 302, 303, 304, 305, 306] });
/** Seeds that found bugs with earlier versions of the plan generator, plus a few arbitrary ones. */
const SEEDS = [119, 134, 317, ...ARBITRARY].map((seed) => ({ seed, epochs: false }));
const SEEDS_WITH_EPOCHS = [4963, 6451, 8893].map((seed) => ({ seed, epochs: true }));

test.each([...SEEDS, ...SEEDS_WITH_EPOCHS])(
  "P-1, P-4, P-7 seed $seed violates no property (epochs: $epochs)",
  (run) => {
    if (protocol === undefined) throw new Error("the touchmark protocol is not registered");
    const { violations, counts } = runSeed(run.seed, { protocol, plan: { epochs: run.epochs } });
    expect(violations).toEqual([]);
    expect(counts.heights).toBeGreaterThanOrEqual(30);
  },
);
