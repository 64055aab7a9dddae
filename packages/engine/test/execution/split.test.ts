import { Amount } from "@touchmark/core";
import { bpsOf, split } from "@touchmark/engine";
import * as fc from "fast-check";
import { expect, test } from "vitest";

function amounts(amount: number, ...weights: readonly number[]): readonly number[] {
  return split(
    Amount.of(amount),
    weights.map((weight, name) => ({ name, weight })),
  ).map((it) => it.amount);
}

test("L-21 splits the amounts of the worked example as documented", () => {
  expect(amounts(349, 3_333, 6_667)).toEqual([116, 233]);
  expect(amounts(14_997, 150, 9_850)).toEqual([225, 14_772]);
  expect(amounts(116, 3_334, 3_333, 3_333)).toEqual([39, 39, 38]);
  expect(amounts(1_000, 2_500, 3_333, 4_167)).toEqual([250, 333, 417]);
});

test("L-21 ties between remainders go to the earlier share", () => {
  expect(amounts(1, 5_000, 5_000)).toEqual([1, 0]);
  expect(amounts(5, 1, 1, 1)).toEqual([2, 2, 1]);
});

test("L-21 a share in basis points rounds a half up, and is exact for the largest amount", () => {
  const of = (amount: number, bps: number) => bpsOf(Amount.of(amount), bps);
  expect([of(1, 4_999), of(1, 5_000), of(14_997, 150), of(7, 0)]).toEqual([0, 1, 225, 0]);
  expect([of(Amount.max, 10_000), of(Amount.max, 5_000)]).toEqual([Amount.max, 2 ** 52]);
  expect(() => of(1, 10_001)).toThrow("basis points must be an integer");
});

test("L-21 a zero weight or a zero amount gives zero", () => {
  expect(amounts(7, 0, 10_000)).toEqual([0, 7]);
  expect(amounts(0, 1, 2)).toEqual([0, 0]);
});

test("L-21 the parts add up to the amount and each is within one unit of its exact share", async () => {
  const weights = fc
    .array(fc.integer({ min: 0, max: 10_000 }), { minLength: 1, maxLength: 40 })
    .filter((it) => it.some((weight) => weight > 0));
  await fc.assert(
    fc.property(fc.maxSafeNat(), weights, (amount, shares) => {
      const parts = amounts(amount, ...shares);
      const total = shares.reduce((sum, weight) => sum + BigInt(weight), 0n);
      expect(parts.reduce((sum, part) => sum + BigInt(part), 0n)).toBe(BigInt(amount));
      for (const [i, part] of parts.entries()) {
        // Checks |part − amount × weight / total| < 1 without dividing.
        const error = BigInt(part) * total - BigInt(amount) * BigInt(shares[i] ?? 0);
        expect(error).toBeGreaterThan(-total);
        expect(error).toBeLessThan(total);
      }
    }),
    { numRuns: 300, seed: 1 },
  );
});

test("L-21 leftover units go to the largest remainders", async () => {
  await fc.assert(
    fc.property(
      fc.nat(100_000),
      fc.array(fc.integer({ min: 1, max: 99 }), { minLength: 2, maxLength: 9 }),
      (amount, shares) => {
        const total = shares.reduce((sum, weight) => sum + weight, 0);
        const parts = amounts(amount, ...shares).map((part, i) => {
          const product = amount * (shares[i] ?? 0);
          return { i, remainder: product % total, got: part - Math.floor(product / total) };
        });
        const ranked = [...parts].sort((a, b) => b.remainder - a.remainder || a.i - b.i).map((it) => it.got);
        expect(ranked).toEqual([...ranked].sort((a, b) => b - a));
      },
    ),
    { numRuns: 200, seed: 1 },
  );
});

test("L-21 weights that add up to zero throw", () => {
  expect(() => amounts(5, 0, 0)).toThrow("more than zero");
});
