import { describe, expect, it } from "vitest";
import {
  formatMeasurement,
  measurementIn,
  parseMeasurement,
  partUnitOf,
  storageUnitOf,
} from "../src/text/measurements.ts";

const convert = (text: string, unit: string): number => measurementIn(parseMeasurement(text), unit);

describe("measurements", () => {
  it.each([
    ["", "12 each", 12, "12pcs"],
    ["Litres", "0.25 litres", 250_000, "250ml"],
    ["m", "37.4904 m", 37_490_400, "37.4904m"],
    ["ft", "2.5", 2_500_000, "2.5ft"],
    ["m²", "0.000001 m²", 1, "0.000001m²"],
  ])("a part in %j stores %s exactly, and reads its own output", (written, text, stored, shown) => {
    const unit = partUnitOf(written);
    expect([convert(text, unit), convert(shown, unit)]).toEqual([stored, stored]);
    expect(formatMeasurement(stored, unit)).toBe(shown);
  });

  it("only a divisible part has fractions of a piece", () => {
    expect(convert("0.5", partUnitOf("pcs", true))).toBe(500_000);
    expect(() => convert("0.5", partUnitOf("pcs"))).toThrow("smallest step");
  });

  it.each([
    ["40.02mm", "um", 40_020],
    ["1.005 kg", "mg", 1_005_000],
    ["1.5kg", "g", 1_500],
    ["2000g", "kg", 2],
    ["-0.5°C", "mC", -500],
    ["12µm", "um", 12],
    ["1.5L", "ml", 1_500],
    ["12", "pcs", 12],
    ["58HRC", "HRC", 58],
  ])("converts %s to %s exactly", (text, unit, value) => {
    expect(convert(text, unit)).toBe(value);
  });

  it.each([
    ["40.0205mm", "um", "the smallest step is 1um"],
    ["40", "um", "expected the unit um, nm, mm"],
    ["40g", "um", "expected the unit um"],
    ["40constructor", "um", "expected the unit um"],
    ["3kg", "", "expected no unit"],
    ["1.5", "pcs", "the smallest step is 1pcs"],
    ["99999999999t", "mg", "too large"],
    ["1,5kg", "mg", "invalid measurement"],
    ["1e3", "pcs", "expected the unit pcs"],
  ])("rejects %s as a value in %s", (text, unit, message) => {
    expect(() => convert(text, unit)).toThrow(message);
  });

  it.each([
    [40_020, "um", "40.02mm"],
    [-200, "um", "-0.2mm"],
    [1_500_000, "mg", "1.5kg"],
    [40_000, "mg", "40g"],
    [0, "mg", "0g"],
    [3, "t", "3t"],
    [12, "pcs", "12pcs"],
  ])("formats %i %s as %s, which converts back", (value, unit, text) => {
    expect(formatMeasurement(value, unit)).toBe(text);
    expect(convert(text, unit)).toBe(value);
  });

  it("stores lengths in um, masses in mg and other units as written", () => {
    expect(["mm", "kg", "pcs"].map(storageUnitOf)).toEqual(["um", "mg", "pcs"]);
  });
});
