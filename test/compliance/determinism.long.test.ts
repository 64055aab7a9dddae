import { test } from "vitest";
import { expectDeterministicRoots } from "./determinism.ts";

test("L-1 L-12 T-11 T-12 5,000 random blocks give the same roots in memory, on disk and after a snapshot import", () =>
  expectDeterministicRoots({
    seed: 7,
    length: 5_000,
    share: 0.8,
    codes: ["REPLAYED", "EXPIRED", "QUOTA"],
    caches: [100, 1_000_000],
  }));
