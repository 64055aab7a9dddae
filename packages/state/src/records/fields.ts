/** Field schemas that several modules use. */
import { assert, integer, must, type Schema, text, where } from "@touchmark/core";

/**
 * An enum, encoded as the 1-based position of the name. Positions are part of the wire format: append new
 * names and never reorder them.
 */
export function choice<const Name extends string>(names: readonly Name[]): Schema<Name> {
  assert(
    names.length > 0 && new Set(names).size === names.length,
    "a choice must have at least one name and no duplicates",
  );
  const position = integer(1, names.length);
  const positions = new Map<unknown, number>(names.map((name, i) => [name, i + 1]));
  return {
    maxBytes: position.maxBytes,
    shape: { kind: "choice", names },
    read: (reader) => must(names[position.read(reader) - 1], "the name of a choice"),
    // An unknown name maps to 0, which the integer bounds reject.
    write: (writer, value) => position.write(writer, positions.get(value) ?? 0),
  };
}

/** A currency code has 1 to 12 uppercase letters and digits, with dots and hyphens allowed inside. */
const CODE = /^[A-Z0-9](?:[A-Z0-9.-]{0,10}[A-Z0-9])?$/;
const CODE_BYTES_MAX = 12;

export function isCurrencyCode(code: string): boolean {
  return CODE.test(code);
}

export const currencyCode = where(text(1, CODE_BYTES_MAX), isCurrencyCode);

export const countSchema = integer(0, Number.MAX_SAFE_INTEGER);

/** A measured value, which may be negative. */
export const measureSchema = integer(Number.MIN_SAFE_INTEGER, Number.MAX_SAFE_INTEGER);
