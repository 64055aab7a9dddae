/** The text forms of a version's materials, tolerances and shares, such as `PLA=40g..60g` and `12.5%`. */
import { Quantity } from "@touchmark/core";
import { BPS, type Characteristic, type Material } from "@touchmark/state";
import { InputError } from "../../errors.ts";
import { formatQuantity, measurementIn, parseMeasurement, storageUnitOf } from "../../text/measurements.ts";
import type { Dimensions } from "./measurements.ts";

/** A characteristic whose nominal value may be left to the model's dimension of the same name. */
export type Tolerance = Characteristic | { readonly code: keyof Dimensions; readonly micrometres: number };

const DIMENSION_NAMES = ["width", "depth", "height"] as const;
const MICROMETRES = "um";
const PLUS_MINUS = /±|\+\/?-/;

/** Converts measurements to the storage unit of the first. */
function inCommonUnit(texts: readonly string[]): {
  readonly unit: string;
  readonly values: readonly number[];
} {
  const measurements = texts.map(parseMeasurement);
  const unit = storageUnitOf(measurements[0]?.unit ?? "");
  return { unit, values: measurements.map((it) => measurementIn(it, unit)) };
}

/** BM-6: the unit of a bought-in part. */
export const PIECES = "pcs";

/** Parses the consumption per unit: `PLA=40g..60g`, or `bearing=2pcs` for an exact amount. */
export function parseMaterial(text: string): Material {
  const invalid = (problem: string) =>
    new InputError(
      `the material ${JSON.stringify(text)} ${problem}`,
      "Give the least and the most that one unit may use, as in PLA=40g..60g, or an exact amount, as in bearing=2pcs.",
    );

  const [, name, range] = /^([^=]+)=(.+)$/.exec(text) ?? [];
  if (name === undefined || range === undefined) throw invalid("needs a name and an amount");

  const { unit, values } = inCommonUnit(range.split(".."));
  const [min, max = min] = values;
  if (unit === "") throw invalid("has no unit");
  if (values.length > 2 || !Quantity.is(min) || !Quantity.is(max) || min > max || max === 0) {
    throw invalid("has an invalid range");
  }
  return { class: name.trim(), unit, min, max };
}

/**
 * Parses `bore=8mm±0.1mm` (also with `+-`) or `mass=40g..45g`. `width=±0.2mm` takes its nominal value from the
 * model, and `±0.2mm` stands for the width, the depth and the height.
 */
export function parseTolerances(text: string): readonly Tolerance[] {
  const invalid = (problem: string) =>
    new InputError(
      `the tolerance ${JSON.stringify(text)} ${problem}`,
      "Write it as bore=8mm±0.1mm, bore=8mm+-0.1mm or mass=40g..45g. The nominal value is optional for width, depth and height.",
    );

  const [, name, value = ""] = /^(?:([^=]+)=)?(.*)$/.exec(text) ?? [];
  const code = name?.trim();
  const [nominalText = "", deviationText, extra] = value.split(PLUS_MINUS);
  if (extra !== undefined) throw invalid("has more than one deviation");

  if (nominalText === "" && deviationText !== undefined) {
    const codes = DIMENSION_NAMES.filter((it) => code === undefined || it === code);
    if (codes.length === 0) throw invalid("has no nominal value");
    const micrometres = measurementIn(parseMeasurement(deviationText), MICROMETRES);
    if (micrometres < 0) throw invalid("has a negative deviation");
    return codes.map((it) => ({ code: it, micrometres }));
  }

  if (code === undefined) throw invalid("has no name");
  const { unit, values } = inCommonUnit(
    deviationText === undefined ? value.split("..") : [nominalText, deviationText],
  );
  const [first = 0, second] = values;
  if (second === undefined || values.length > 2) throw invalid("needs a deviation or a range");

  const [lower, upper] = deviationText === undefined ? [first, second] : [first - second, first + second];
  if (lower > upper) throw invalid("has a lower limit above its upper limit");
  return [{ code, nominal: Math.floor((lower + upper) / 2), lower, upper, unit }];
}

function micrometresOf(dimensions: Dimensions, name: keyof Dimensions): number {
  return Math.round(dimensions[name] * 1_000);
}

export function characteristicOf(tolerance: Tolerance, dimensions: Dimensions | undefined): Characteristic {
  if (!("micrometres" in tolerance)) return tolerance;
  const { code, micrometres } = tolerance;
  if (dimensions === undefined) {
    throw new InputError(
      `the ${code} of this file cannot be measured`,
      `Give the nominal value, as in ${code}=40mm±0.2mm, or publish an STL, 3MF or STEP file.`,
    );
  }
  const nominal = micrometresOf(dimensions, code);
  return { code, nominal, lower: nominal - micrometres, upper: nominal + micrometres, unit: MICROMETRES };
}

/** The model's dimension, if the characteristic is one and an exact copy of the model would fail it. */
export function dimensionOutside(characteristic: Characteristic, dimensions: Dimensions): string | undefined {
  const { code, lower, upper, unit } = characteristic;
  const name = DIMENSION_NAMES.find((it) => it === code);
  if (name === undefined || unit !== MICROMETRES) return undefined;
  const actual = micrometresOf(dimensions, name);
  return actual < lower || actual > upper ? formatQuantity(actual, unit) : undefined;
}

export function formatRange(min: number, max: number, unit: string): string {
  return [...new Set([min, max])].map((it) => formatQuantity(it, unit)).join(" to ");
}

/** Parses a share such as `12.5%` into basis points. */
export function parseShare(text: string): number {
  const [, whole, fraction = ""] = /^(\d{1,3})(?:\.(\d{1,2}))?%$/.exec(text) ?? [];
  const bps = Number(`${whole}${fraction.padEnd(2, "0")}`);
  if (bps <= BPS) return bps;
  throw new InputError(
    `invalid share ${JSON.stringify(text)}`,
    "Write a percentage from 0% to 100% with at most two decimal places, as in 12.5%.",
  );
}

export function formatShare(bps: number): string {
  return `${bps / 100}%`;
}
