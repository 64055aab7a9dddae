import { test } from "vitest";
import { sampleSize } from "../support/sample-size.ts";
import { expectDeterministicRoots } from "./determinism.ts";

test.each([2, 4].slice(0, sampleSize({ quick: 1, full: 2 })))(
  "L-1 L-12 T-11 T-12 random blocks give the same roots in memory, on disk and after a snapshot import, seed %i",
  (seed) => expectDeterministicRoots({ seed, length: 150, share: 0.22, codes: ["EXPIRED"] }),
);
