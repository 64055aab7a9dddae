/** Converts a QIF file's characteristics and measured values to the integers that the ledger stores. */
import { ClientError, InputError } from "@touchmark/client";
import { measurementIn } from "@touchmark/client/text";
import { bytesToHex, portableHasher, utf8Length } from "@touchmark/core";
import type { Characteristic } from "@touchmark/state";
import { ceil, type Fraction, floor, fraction, multiply, round } from "./fraction.ts";
import type { QifCharacteristic, QifDocument } from "./qif-document.ts";
import { BASE_UNITS, type Dimension } from "./qif-units.ts";

/** The ledger's limit for the code of a characteristic. */
const CODE_BYTES_MAX = 32;
const HASH_DIGITS = 6;
const NAMES_SHOWN_MAX = 8;

/** The code that a name has on the ledger. A long name is shortened, and ends in a hash that keeps it unique. */
export function codeOf(name: string): string {
  if (utf8Length(name) <= CODE_BYTES_MAX) return name;
  const hash = bytesToHex(portableHasher.sha256(new TextEncoder().encode(name))).slice(0, HASH_DIGITS);
  const start = [...name].slice(0, CODE_BYTES_MAX);
  while (utf8Length(`${start.join("")}~${hash}`) > CODE_BYTES_MAX) start.pop();
  return `${start.join("")}~${hash}`;
}

export function listNames(names: readonly string[]): string {
  const hidden = names.length - NAMES_SHOWN_MAX;
  return `${names.slice(0, NAMES_SHOWN_MAX).join(", ")}${hidden > 0 ? ` and ${hidden} more` : ""}`;
}

function toLedgerNumber(name: string, value: bigint): number {
  if (Number.isSafeInteger(Number(value))) return Number(value);
  throw new InputError(`a value of ${name} is too large for the ledger`, "Check the units of the QIF file.");
}

/** Limits are rounded inwards, so a design never allows more than its drawing. */
function toCharacteristic({ name, dimension, limits }: QifCharacteristic): readonly Characteristic[] {
  if (dimension === undefined || limits === undefined) return [];
  const lower = toLedgerNumber(name, ceil(limits.lower));
  const upper = toLedgerNumber(name, floor(limits.upper));
  if (lower > upper) {
    throw new InputError(`the lower limit of ${name} is above its upper limit`, "Correct the QIF file.");
  }
  // The ledger needs a nominal value within the limits. A fit such as 20 +0.02/+0.04 has none.
  const nominal = Math.min(upper, Math.max(lower, Number(round(limits.nominal))));
  return [{ code: codeOf(name), nominal, lower, upper, unit: BASE_UNITS[dimension] }];
}

/** The tolerances for a design version, and what the designer should know about them. */
export function qifTolerances(document: QifDocument): {
  readonly tolerances: readonly Characteristic[];
  readonly warnings: readonly string[];
} {
  const tolerances = document.characteristics.flatMap(toCharacteristic);
  if (tolerances.length === 0) {
    throw new InputError(
      "the QIF file has no length or angle with a tolerance",
      "Use a QIF plan or results file that has <CharacteristicItems>.",
    );
  }
  const warn = (text: string, applies: (it: QifCharacteristic) => boolean) => {
    const names = document.characteristics.filter(applies).map((it) => it.name);
    return names.length === 0 ? [] : [`${text}: ${listNames(names)}.`];
  };
  const warnings = [
    ...document.warnings,
    ...warn("Only lengths and angles with two limits are used. Left out", (it) => it.limits === undefined),
    ...warn("The ledger allows no bonus tolerance for a material condition", (it) => it.hasBonus),
    ...warn(`Names are shortened to ${CODE_BYTES_MAX} bytes`, (it) => codeOf(it.name) !== it.name),
  ];
  return { tolerances, warnings };
}

/** The factor from the dimension's base unit to `unit`. Undefined if `unit` measures something else. */
export function factorTo(dimension: Dimension, unit: string): Fraction | undefined {
  try {
    return fraction(1n, BigInt(measurementIn({ digits: 1n, decimals: 0, unit }, BASE_UNITS[dimension])));
  } catch (error) {
    if (error instanceof ClientError) return undefined;
    throw error;
  }
}

export interface LedgerValue {
  readonly value: number;
  readonly isRounded: boolean;
}

/** Rounds to the nearest step of the characteristic's unit, but never from outside the tolerance to inside it. */
function toLedgerValue(exact: Fraction, { code, lower, upper }: Characteristic): LedgerValue {
  const below = floor(exact);
  const above = ceil(exact);
  const outward = below < lower ? below : above;
  const value = below < lower || above > upper ? outward : round(exact);
  return { value: toLedgerNumber(code, value), isRounded: below !== above };
}

/** Of several measurements of one characteristic, the one that is furthest from the middle of the tolerance. */
export function worstValue(
  values: readonly Fraction[],
  factor: Fraction,
  characteristic: Characteristic,
): LedgerValue | undefined {
  const { lower, upper } = characteristic;
  const margin = ({ value }: LedgerValue) => Math.min(value - lower, upper - value);
  return values
    .map((it) => toLedgerValue(multiply(it, factor), characteristic))
    .sort((a, b) => margin(a) - margin(b))[0];
}
