import { expect, test } from "vitest";
import {
  characteristicOf,
  parseMaterial,
  parseShare,
  parseTolerances,
} from "../../src/files/catalogue/specification.ts";

const DIMENSIONS = { width: 40.02, depth: 20, height: 1.005 };

function characteristics(text: string) {
  return parseTolerances(text).map((it) => characteristicOf(it, DIMENSIONS));
}

test("a material is stored in the smallest unit of its kind, whichever units it is written in", () => {
  expect(parseMaterial("PLA=40g..0.06kg")).toEqual({ class: "PLA", unit: "mg", min: 40_000, max: 60_000 });
  expect(parseMaterial("608 bearing=2pcs")).toEqual({ class: "608 bearing", unit: "pcs", min: 2, max: 2 });
});

test.each(["PLA", "PLA=40..60", "PLA=60g..40g", "PLA=0g", "PLA=-1g..2g", "PLA=1g..2g..3g", "PLA=40g..60mm"])(
  "the material %s is rejected",
  (text) => expect(() => parseMaterial(text)).toThrow(/material|measurement/),
);

test.each(["bore=8mm±0.1mm", "bore=8mm+-100um", "bore=0.8cm+/-0.1mm", "bore=7.9mm..8.1mm"])(
  "the tolerance %s allows 7.9 to 8.1 mm",
  (text) => {
    expect(characteristics(text)).toEqual([
      { code: "bore", nominal: 8_000, lower: 7_900, upper: 8_100, unit: "um" },
    ]);
  },
);

test("a tolerance without a nominal value takes it from the model, and needs one that can be measured", () => {
  expect(characteristics("height=±0.2mm")).toEqual([
    { code: "height", nominal: 1_005, lower: 805, upper: 1_205, unit: "um" },
  ]);
  expect(characteristics("+-1mm").map((it) => it.upper)).toEqual([41_020, 21_000, 2_005]);
  expect(() => characteristicOf({ code: "width", micrometres: 1 }, undefined)).toThrow("cannot be measured");
});

test.each([
  ["bore=±0.1mm", "has no nominal value"],
  ["8mm±0.1mm", "has no name"],
  ["bore=8mm", "needs a deviation or a range"],
  ["bore=9mm..8mm", "lower limit above"],
  ["bore=8mm±-1mm", "lower limit above"],
  ["width=±-1mm", "negative deviation"],
  ["bore=8mm±1mm±2mm", "more than one deviation"],
])("the tolerance %s is rejected because it %s", (text, reason) => {
  expect(() => parseTolerances(text)).toThrow(reason);
});

test("a share is a percentage with at most two decimal places", () => {
  expect(["0%", "0.01%", "12.5%", "100%"].map(parseShare)).toEqual([0, 1, 1_250, 10_000]);
  for (const text of ["30", "100.01%", "1.234%", "-1%", "%"])
    expect(() => parseShare(text)).toThrow("invalid share");
});
