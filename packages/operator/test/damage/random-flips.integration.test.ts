import { test } from "vitest";
import { flipRandomBits } from "./random-flips.ts";

test("N-409 a flipped bit in the chain directory or the WAL never changes an answer", async () => {
  await flipRandomBits({ flips: 2, repairEvery: 5, seed: 1 });
});
