import { Prng, Quantity, toId } from "@touchmark/core";
import { expect, test } from "vitest";
import { type BillLine, materialLine, partLine } from "../../../src/records/bills.ts";
import { findImbalance, maximumOf, minimumOf } from "../../../src/shared/bills/matching.ts";

function part(number: number) {
  return toId("vers", new Uint8Array(20).fill(number >> 8).fill(number, 10));
}

function line([first = 0, ...others]: readonly number[], min: number, max = min): BillLine {
  const item = { kind: "version", version: part(first), substitutes: others.map(part) } as const;
  return { ...partLine(part(first), min), item, max: Quantity.of(max) };
}

function lot(number: number, quantity: number) {
  return { version: part(number), quantity };
}

test("BM-6 attack: a lot that matches by class, version and mapping counts only once", () => {
  const steel = { class: "steel", unit: "mg" };
  const lines = [
    materialLine({ ...steel, min: Quantity.of(5), max: Quantity.of(5) }),
    line([1], 5),
    line([2], 5),
  ];
  const use = (quantity: number) =>
    findImbalance(lines, [{ ...steel, ...lot(1, quantity), mapped: part(2) }], 1);
  expect([5, 14, 15, 16].map(use)).toEqual(["shortage", "shortage", undefined, "excess"]);
});

test("BM-6 attack: a small output cannot round a required line to nothing", () => {
  const glue = { ...line([1], 3), per: 100 };
  expect([0, 1, 100, 150].map((it) => minimumOf(glue, it))).toEqual([0n, 1n, 3n, 4n]);
  expect([0, 1, 100, 150].map((it) => maximumOf(glue, it))).toEqual([0n, 1n, 3n, 5n]);
});

interface Need {
  readonly parts: readonly number[];
  readonly min: number;
  readonly max: number;
  readonly isOptional: boolean;
}

/** Tries every line for every piece. */
function canDivide(needs: readonly Need[], [piece, ...rest]: readonly number[]): boolean {
  if (piece === undefined) return needs.every((it) => it.isOptional || it.min <= 0);
  return needs.some(
    (it, at) =>
      it.max > 0 &&
      it.parts.includes(piece) &&
      canDivide(needs.with(at, { ...it, min: it.min - 1, max: it.max - 1 }), rest),
  );
}

test("BM-6 random overlapping bills balance exactly when an exhaustive search finds a division", () => {
  let balanced = 0;
  for (let seed = 1; seed <= 2_000; seed++) {
    const prng = new Prng(seed);
    const needs = Array.from({ length: prng.between(2, 4) }, () => {
      const min = prng.between(1, 2);
      return {
        parts: [prng.below(3), prng.below(3)],
        min,
        max: min + prng.below(2),
        isOptional: prng.below(4) === 0,
      };
    });
    const stock = Array.from({ length: 3 }, () => [prng.below(3), prng.between(1, 3)] as const);
    const expected = canDivide(
      needs,
      stock.flatMap(([number, count]) => new Array<number>(count).fill(number)),
    );
    const lines = needs.map((it) => ({ ...line(it.parts, it.min, it.max), isOptional: it.isOptional }));
    expect(
      findImbalance(
        lines,
        stock.map((it) => lot(...it)),
        1,
      ) === undefined,
      `seed ${seed}`,
    ).toBe(expected);
    balanced += Number(expected);
  }
  expect(balanced).toBeGreaterThan(200);
});

test.each([
  ["distinct parts", (at: number) => [at], (at: number) => at % 256, 2_000],
  ["one repeated part", () => [0], () => 0, 100_000],
  ["a chain of substitutes", (at: number) => [at, at + 1], (at: number) => (at + 1) % 256, 200_000],
])(
  "BM-6 256 lines of %s balance with 512 lots in a bounded number of steps",
  (_, partsOf, partOf, stepsMax) => {
    const lines = Array.from({ length: 256 }, (_line, at) => line(partsOf(at), 2));
    const lots = Array.from({ length: 512 }, (_lot, at) => lot(partOf(at), Quantity.max));
    let steps = 0;
    expect(
      findImbalance(lines, lots, Quantity.max, (it) => {
        steps += it;
      }),
    ).toBeUndefined();
    expect(steps).toBeGreaterThan(512);
    expect(steps).toBeLessThan(stepsMax);
  },
);
