import * as core from "@touchmark/core";
import { describe, expect, test } from "vitest";

describe("units", () => {
  test.each([core.Height, core.View, core.Epoch, core.Seq, core.Amount, core.Quantity, core.BasisPoints])(
    "$name accepts only integers in its range",
    (unit) => {
      expect(unit.of(0)).toBe(0);
      expect(unit.of(unit.max)).toBe(unit.max);
      for (const invalid of [-1, 0.5, Number.NaN, Number(unit.max) + 1, 2 ** 53]) {
        expect(unit.is(invalid)).toBe(false);
        expect(() => unit.of(invalid)).toThrow(unit.name);
        expect(core.isRejection(core.validate<number>(unit.schema, invalid))).toBe(true);
      }
      expect(core.decode<number>(unit.schema, core.encode<unknown>(unit.schema, unit.max))).toBe(unit.max);
    },
  );
});

describe("rejections and assertions", () => {
  test("a rejection prints its code and details", () => {
    const rejection = core.reject("STALE_VIEW", { got: 3, current: 5n });
    expect(core.isRejection(rejection)).toBe(true);
    expect(String(rejection)).toBe("STALE_VIEW got=3 current=5");
    expect(core.isRejection({ code: "STALE_VIEW" })).toBe(false);
  });

  test("a failed assertion throws AssertionFailed with its message", () => {
    expect(() => core.assert(false, "why")).toThrow(new core.AssertionFailed("why"));
    expect(() => core.must(undefined, "a tip")).toThrow("a tip is missing");
    expect(core.must(0, "zero")).toBe(0);
    // The type system forbids these values, but a bug elsewhere could produce them.
    for (const [odd, named] of [
      ['"odd"', "unhandled case: odd"],
      ['{"kind":"odd"}', "unhandled case: kind odd"],
    ] as const) {
      expect(() => core.assertNever(JSON.parse(odd) as never)).toThrow(new core.AssertionFailed(named));
    }
    for (const odd of [Object.create(null), Symbol("odd"), 7n, undefined]) {
      expect(() => core.assertNever(odd as never)).toThrow(core.AssertionFailed);
    }
  });
});
