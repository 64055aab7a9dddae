/** GT-1: parses the GS1 identifiers that users type, with errors that name the mistake. */
import {
  GS1_TEXT_LENGTH_MAX,
  gtinCheckDigit,
  isCompanyPrefix,
  isGs1Text,
  normalizeGtin,
  PREFIX_DIGITS_MAX,
  PREFIX_DIGITS_MIN,
} from "@touchmark/state";
import { InputError } from "../errors.ts";

/** Returns the GTIN-14 of a GTIN with 8, 12, 13 or 14 digits, or throws an `InputError`. */
export function parseGtin(text: string): string {
  const gtin = normalizeGtin(text);
  if (gtin !== undefined) return gtin;
  const body = text.slice(0, -1);
  const checkDigit = gtinCheckDigit(body);
  if (!/[0-9]$/.test(text) || normalizeGtin(`${body}${checkDigit}`) === undefined) {
    throw new InputError(`${JSON.stringify(text)} is not a GTIN`, "A GTIN has 8, 12, 13 or 14 digits.");
  }
  throw new InputError(
    `GTIN ${text} has the check digit ${text.slice(-1)}, expected ${checkDigit}`,
    "Compare all its digits with the barcode or your GS1 records.",
  );
}

export function requireGs1Text(noun: string, value: string): void {
  if (isGs1Text(value)) return;
  throw new InputError(
    `${JSON.stringify(value)} is not a valid GS1 ${noun}`,
    `Choose one with up to ${GS1_TEXT_LENGTH_MAX} letters, digits and the characters !"%&'()*+,-./:;<=>?_ without spaces.`,
  );
}

export function requirePrefixFormat(prefix: string): void {
  if (isCompanyPrefix(prefix)) return;
  throw new InputError(
    `${JSON.stringify(prefix)} is not a GS1 Company Prefix`,
    `Use ${PREFIX_DIGITS_MIN} to ${PREFIX_DIGITS_MAX} digits. Write a U.P.C. Company Prefix with a leading 0.`,
  );
}

/** A GTIN-8 must be padded with zeros, because serial numbers such as 20260131/2 are common. */
const GTIN_REFERENCE = /^([0-9]{12,14})\/(.+)$/;

/** Splits `GTIN/serial` or `GTIN/batch`. Undefined for any other name. */
export function parseGtinReference(
  text: string,
): { readonly gtin: string; readonly number: string } | undefined {
  const [, digits, number] = GTIN_REFERENCE.exec(text) ?? [];
  return digits === undefined || number === undefined ? undefined : { gtin: parseGtin(digits), number };
}

/** The serial number that comes `offset` places after `first`, such as SN0100 for SN0099 and 1. */
export function serialAfter(first: string, offset: number): string {
  if (offset === 0) return first;
  const [, stem, digits] = /^(.*?)(?<![0-9])([0-9]+)$/.exec(first) ?? [];
  if (digits === undefined) {
    throw new InputError(
      `the serial number ${JSON.stringify(first)} does not end in a number`,
      "For several units, give the first serial number of a series, such as SN0001.",
    );
  }
  return `${stem}${`${BigInt(digits) + BigInt(offset)}`.padStart(digits.length, "0")}`;
}
