/** Decimal money. The ledger counts minor units, such as cents. */

import { Amount } from "@touchmark/core";
import { InputError } from "../errors.ts";
import { currentNotation } from "./notation.ts";

export interface CurrencyFormat {
  readonly code: string;
  readonly decimals: number;
}

const DECIMAL = /^(\d+)(?:\.(\d+))?$/;
/** Three digits after a comma may be thousands, so they get no suggestion. */
const DECIMAL_COMMA = /^\d+,\d{1,2}(?: ?[A-Za-z]{3,})?$/;

/** Parses text such as "2.50". An amount that the currency cannot represent is an error, and is never rounded. */
export function parseMoney(text: string, { code, decimals }: CurrencyFormat): Amount {
  const [, whole, fraction = ""] = DECIMAL.exec(text) ?? [];
  const subject = `invalid amount ${JSON.stringify(text)}`;
  const example = decimals === 0 ? "12" : `12.${"5".padEnd(decimals, "0")}`;

  if (decimals > 0 && DECIMAL_COMMA.test(text)) {
    throw new InputError(subject, `Write ${text.replace(",", ".")}, with a point instead of the comma.`);
  }
  if (whole === undefined) {
    throw new InputError(subject, `Write a number such as ${example}, without a sign or separators.`);
  }
  if (/[1-9]/.test(fraction.slice(decimals))) {
    throw new InputError(subject, `${code} has ${decimals} decimal places, as in ${example}.`);
  }

  const minorUnits = Number(whole + fraction.slice(0, decimals).padEnd(decimals, "0"));
  if (Amount.is(minorUnits)) return minorUnits;
  throw new InputError(subject, `The maximum is ${formatMoney(Amount.max, { code, decimals })}.`);
}

/** Formats minor units as a number, such as "2.50". */
export function formatDecimal(minorUnits: number, decimals: number): string {
  const digits = `${Math.abs(minorUnits)}`.padStart(decimals + 1, "0");
  const point = digits.length - decimals;
  const fraction = decimals === 0 ? "" : `.${digits.slice(point)}`;
  return `${minorUnits < 0 ? "-" : ""}${digits.slice(0, point)}${fraction}`;
}

/** Formats minor units for people, such as "1200.50 EUR" in a command and "1,200.50 EUR" on a page. */
export function formatMoney(
  minorUnits: number,
  { code, decimals }: CurrencyFormat,
  formatNumber = currentNotation().number,
): string {
  return `${formatNumber(formatDecimal(minorUnits, decimals))} ${code}`;
}
