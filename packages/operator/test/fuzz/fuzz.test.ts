import { assert } from "@touchmark/core";
import { expect, test } from "vitest";
import { sampleSize } from "../../../../test/support/sample-size.ts";
import { fuzz, type Target } from "./fuzz.ts";
import { TARGETS } from "./targets.ts";

const CASES = sampleSize({ quick: 200, full: 4_000 });

test.each(TARGETS.map((target) => [target.name, target] as const))(
  "N-104 %s accepts or rejects every input without throwing",
  (_, target) => {
    const { cases, accepted, finding } = fuzz(target, 1, (done) => done === CASES);
    expect(finding).toBe(undefined);
    // If every input is accepted, or none is, the mutations are too weak or too strong to find bugs.
    expect(accepted).toBeGreaterThan(0);
    expect(accepted).toBeLessThan(cases);
  },
);

test("N-104 the fuzzer finds a planted fault, and its seed reproduces it", () => {
  const faulty: Target = {
    name: "broken",
    sample: () => new Uint8Array(8),
    accepts(bytes) {
      assert(bytes[3] !== 0xff, "planted fault");
      return true;
    },
  };
  const { finding } = fuzz(faulty, 1, (done) => done === 100_000);
  expect(finding?.error).toContain("planted fault");
  const again = fuzz(faulty, finding?.seed ?? 0, (done) => done === 1).finding;
  expect([again?.seed, again?.bytes]).toEqual([finding?.seed, finding?.bytes]);
});
