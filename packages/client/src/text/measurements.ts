/**
 * Quantities and measurements as people write them, such as `1.5kg` and `40.02mm`. The ledger stores
 * a whole number and a unit name. Conversion is exact, except in `nearestMeasurementIn`.
 */

import { Quantity, utf8ToBytes } from "@touchmark/core";
import type { MeterValues } from "@touchmark/state";
import { type ClientError, ContentError } from "../errors.ts";
import { currentNotation } from "./notation.ts";

/** The value is `digits` × 10^-`decimals` of `unit`. The unit is empty if the text had none. */
export interface Measurement {
  readonly digits: bigint;
  readonly decimals: number;
  readonly unit: string;
}

/** For example `width=40.02mm`. */
export interface NamedMeasurement {
  readonly name: string;
  readonly measurement: Measurement;
}

/** Units that convert to each other, as powers of ten of the first. New records use the first. */
const UNIT_FAMILIES: readonly Readonly<Record<string, number>>[] = [
  { um: 0, nm: -3, mm: 3, cm: 4, m: 6 },
  { mg: 0, ug: -3, g: 3, kg: 6, t: 9 },
  { ul: 0, ml: 3, l: 6 },
  { mC: 0, C: 3 },
  { mdeg: 0, deg: 3 },
  { mN: 0, N: 3, kN: 6 },
  { Pa: 0, kPa: 3, bar: 5, MPa: 6, GPa: 9 },
];
/** Exact by definition. A record keeps such a unit, because a pound is not a whole number of milligrams. */
const UNIT_SIZES: ReadonlyMap<string, string> = new Map(
  Object.entries({
    dozen: "12pcs",
    dm: "0.1m",
    km: "1000m",
    in: "25.4mm",
    ft: "304.8mm",
    yd: "914.4mm",
    oz: "28.349523125g",
    lb: "453.59237g",
    cl: "10ml",
    m3: "1000l",
    ft3: "28.316846592l",
    flozUS: "29.5735295625ml",
    galUS: "3.785411784l",
    galUK: "4.54609l",
    cm2: "0.0001m2",
    ft2: "0.09290304m2",
  }),
);
/** The units that output prefers, from the largest of each family to the smallest. */
const DISPLAY_UNITS = ["m", "mm", "kg", "g", "l", "ml", "C", "deg", "kN", "N", "MPa", "kPa"];

/** The spellings that spreadsheets and ERP systems use. */
const UNIT_SPELLINGS: readonly (readonly [RegExp, string])[] = [
  [/^(pcs?|pieces?|ea|each|units?|nos|pce|stk?|stück)$/i, "pcs"],
  [/^(l|ltr|lit(re|er)s?)$/i, "l"],
  [/^(ml|millilit(re|er)s?)$/i, "ml"],
  [/^(m|met(re|er)s?)$/i, "m"],
  [/^(cm|centimet(re|er)s?)$/i, "cm"],
  [/^(mm|millimet(re|er)s?)$/i, "mm"],
  [/^(kgs?|kilograms?)$/i, "kg"],
  [/^(g|grams?)$/i, "g"],
  [/^tonnes?$/i, "t"],
];
/** A unit outside the families is stored in millionths if it needs fractions, as in `ft/1e6`. */
const MILLIONTHS = "/1e6";
const MILLIONTH_DECIMALS = 6;
const UNIT_BYTES_MAX = 16;

const MEASUREMENT = /^([+-]?\d{1,20})(?:\.(\d{1,20}))? ?([\p{L}°%][\p{L}\p{N}_%/^]{0,15})?$/u;

function familyOf(unit: string): Readonly<Record<string, number>> | undefined {
  return UNIT_FAMILIES.find((family) => Object.hasOwn(family, unit));
}

/** The power of ten that converts `from` to `to`, or undefined if they have different dimensions. */
function exponentBetween(from: string, to: string): number | undefined {
  // An operation can store any spelling, such as "each".
  if (from === to || from === canonicalUnit(to)) return 0;
  if (from + MILLIONTHS === to) return MILLIONTH_DECIMALS;
  const family = familyOf(from);
  if (family === undefined || family !== familyOf(to)) return undefined;
  return (family[from] ?? 0) - (family[to] ?? 0);
}

function sizeOf(unit: string): Measurement {
  const size = UNIT_SIZES.get(wholeUnitOf(unit));
  if (size === undefined) return { digits: 1n, decimals: 0, unit };
  const whole = parseMeasurement(size);
  return { ...whole, decimals: whole.decimals + (unit.endsWith(MILLIONTHS) ? MILLIONTH_DECIMALS : 0) };
}

function canonicalUnit(unit: string): string {
  if (unit === "°") return "deg";
  const spelled = UNIT_SPELLINGS.find(([pattern]) => pattern.test(unit));
  if (spelled !== undefined) return spelled[1];
  return unit
    .replace(/^[µμ]/, "u")
    .replace(/^°/, "")
    .replace(/^([um]?)L$/, "$1l");
}

export function decimalText(digits: bigint, decimals: number): string {
  const text = String(digits < 0n ? -digits : digits).padStart(decimals + 1, "0");
  const fraction = text.slice(text.length - decimals).replace(/0+$/, "");
  return `${digits < 0n ? "-" : ""}${text.slice(0, text.length - decimals)}${fraction && `.${fraction}`}`;
}

function invalid({ digits, decimals, unit }: Measurement, detail: string): ClientError {
  return new ContentError("MEASUREMENT_INVALID", `${decimalText(digits, decimals)}${unit}`, detail);
}

/** Parses a decimal number with an optional unit. Throws MEASUREMENT_INVALID. */
export function parseMeasurement(text: string): Measurement {
  const [, whole, fraction = "", unit = ""] = MEASUREMENT.exec(text.trim()) ?? [];
  if (whole === undefined) throw new ContentError("MEASUREMENT_INVALID", `"${text}"`);
  return { digits: BigInt(whole + fraction), decimals: fraction.length, unit: canonicalUnit(unit) };
}

/** Parses `NAME=VALUE`. Throws MEASUREMENT_INVALID. */
export function parseNamedMeasurement(text: string): NamedMeasurement {
  const at = text.lastIndexOf("=");
  if (at < 1) throw new ContentError("MEASUREMENT_INVALID", `"${text}"`, "expected NAME=VALUE");
  return { name: text.slice(0, at), measurement: parseMeasurement(text.slice(at + 1)) };
}

/** The unit in which a new record stores values written in `unit`: `um` for `mm`, and `mg` for `kg`. */
export function storageUnitOf(unit: string): string {
  return Object.keys(familyOf(unit) ?? {})[0] ?? unit;
}

/**
 * The unit in which a new part stores quantities that are written in `written`. Pieces, which are the default, are
 * whole unless `isDivisible` is set. Throws MEASUREMENT_INVALID.
 */
export function partUnitOf(written: string, isDivisible = false): string {
  const { unit } = parseMeasurement(`1 ${written.trim() || "pcs"}`);
  if (familyOf(unit) !== undefined || (unit === "pcs" && !isDivisible)) return storageUnitOf(unit);
  const scaled = wholeUnitOf(unit) + MILLIONTHS;
  if (utf8ToBytes(scaled).length <= UNIT_BYTES_MAX) return scaled;
  throw new ContentError("MEASUREMENT_INVALID", `"${written}"`, "the unit's name is too long");
}

function wholeUnitOf(unit: string): string {
  return unit.endsWith(MILLIONTHS) ? unit.slice(0, -MILLIONTHS.length) : unit;
}

/** The unit that people use for stock that is stored in `unit`. */
export function formatUnit(unit: string): string {
  return ["m", "kg", "l"].find((it) => storageUnitOf(it) === unit) ?? wholeUnitOf(unit);
}

/**
 * Converts to a whole number of a record's unit. Only a count, such as `pcs`, may leave its unit out: `40`
 * could mean millimetres or micrometres. Throws MEASUREMENT_INVALID.
 */
export function measurementIn(measurement: Measurement, unit: string): number {
  const { value, isExact } = nearestMeasurementIn(measurement, unit);
  if (!isExact) throw invalid(measurement, `the smallest step is 1${unit}`);
  return value;
}

/** Like `measurementIn`, but rounds to the nearest whole number. */
export function nearestMeasurementIn(measurement: Measurement, unit: string) {
  const family = familyOf(unit);
  const isCount = measurement.unit === "" && family === undefined;
  const from = sizeOf(isCount ? wholeUnitOf(unit) : measurement.unit);
  const to = sizeOf(unit);
  const exponent = exponentBetween(from.unit, to.unit);
  if (exponent === undefined) {
    const units = family === undefined ? wholeUnitOf(unit) : Object.keys(family).join(", ");
    throw invalid(measurement, units === "" ? "expected no unit" : `expected the unit ${units}`);
  }

  const shift = exponent - measurement.decimals - from.decimals + to.decimals;
  const dividend = measurement.digits * from.digits * 10n ** BigInt(Math.max(shift, 0));
  const divisor = to.digits * 10n ** BigInt(Math.max(-shift, 0));

  const remainder = dividend % divisor;
  // The second term is 1 if the remainder is at least half of the divisor.
  const value = Number(dividend / divisor + (2n * remainder) / divisor);
  if (!Number.isSafeInteger(value)) throw invalid(measurement, "the value is too large");
  return { value, isExact: remainder === 0n };
}

/** Like `measurementIn`, for a quantity of material, which must be positive. */
export function quantityIn(measurement: Measurement, unit: string): Quantity {
  if (measurement.digits <= 0n) throw invalid(measurement, "expected more than zero");
  return Quantity.of(measurementIn(measurement, unit));
}

/** How many base units make up one piece, kilogram, metre or litre. */
export function baseUnitsOf(unit: string): Quantity {
  return quantityIn({ ...parseMeasurement("1"), unit: formatUnit(unit) }, unit);
}

/** The familiar unit for a record's value, which is `10 ** decimals` of the record's unit. */
export function displayUnitOf(value: number, unit: string) {
  const names = unit.endsWith(MILLIONTHS) ? [wholeUnitOf(unit)] : DISPLAY_UNITS;
  const choices = names.flatMap((name) => {
    const decimals = exponentBetween(name, unit);
    return decimals === undefined || decimals < 0 ? [] : [{ name, decimals }];
  });
  const chosen = choices.find(({ decimals }) => Math.abs(value) >= 10 ** decimals) ?? choices.at(-1);
  return chosen ?? { name: unit, decimals: 0 };
}

/** Formats a record's value in a familiar unit, so that `parseMeasurement` reads it back exactly. */
export function formatMeasurement(value: number, unit: string): string {
  const { name, decimals } = displayUnitOf(value, unit);
  return decimalText(BigInt(value), decimals) + name;
}

/** For example "143 mm" for 143000 um. */
export function quantityText(value: number, unit: string): string {
  const { name, decimals } = displayUnitOf(value, unit);
  const number = currentNotation().number(decimalText(BigInt(value), decimals));
  return name === "" ? number : `${number}\u00a0${name}`;
}

/** For sentences that commands and pages share: "1200pcs" in a command, and "1,200 pcs" on a page. */
export function formatQuantity(value: number, unit: string): string {
  return currentNotation().hasSpaceBeforeUnit ? quantityText(value, unit) : formatMeasurement(value, unit);
}

/** A number that can be summed: unlike in `formatMeasurement`, the unit does not depend on the value. */
export function decimalQuantity(value: number, unit: string) {
  const { name, decimals } = displayUnitOf(Number.MAX_SAFE_INTEGER, unit);
  return { amount: decimalText(BigInt(value), decimals), unit: name };
}

/** For example "4,600 hours, 310 cycles". */
export function formatTotals(totals: MeterValues): string {
  return totals.map(({ meter, value }) => `${value.toLocaleString("en-GB")} ${meter}`).join(", ");
}
