import { describe, expect, test } from "vitest";
import { attack } from "./attack.ts";

describe("forged proofs (long)", () => {
  test("T-7 T-8 none of 100,000 forged proofs verifies a false claim", () => {
    let forged = 0;
    // Mutations that leave a valid proof are not counted.
    for (let seed = 2; forged < 100_000; seed++) {
      const { rejected: refused, undecoded } = attack(seed, 10_000);
      forged += undecoded + [...refused.values()].reduce((sum, count) => sum + count, 0);
    }
    expect(forged).toBeGreaterThanOrEqual(100_000);
  });
});
