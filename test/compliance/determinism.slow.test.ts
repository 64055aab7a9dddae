import { test } from "vitest";
import { sampleSize } from "../support/sample-size.ts";
import { expectDeterministicRoots } from "./determinism.ts";

const BLOCKS = sampleSize({ quick: 150, full: 1_000 });
/** A cache of one entry almost always misses. A cache of a million entries never evicts. */
const CACHES = sampleSize({ quick: [100], full: [1, 100, 1_000_000] });

test("L-1 L-12 T-11 T-12 random blocks give the same roots in memory, on disk and after a snapshot import", () =>
  expectDeterministicRoots({ seed: 6, length: BLOCKS, share: 0.2, codes: ["EXPIRED"], caches: CACHES }));
