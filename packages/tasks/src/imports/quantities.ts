/** Rounds and previews quantities, and skips the rows without a positive one. */
import {
  formatMeasurement,
  type Measurement,
  nearestMeasurementIn,
  parseMeasurement,
  partLabel,
  quantityText,
} from "@touchmark/client/text";
import type { Part } from "@touchmark/state";
import { checkEach, type Row } from "./row.ts";

export const ZERO_QUANTITY = "the quantity is zero";
export const ROUNDED = "the quantity is rounded to the nearest";
/** Rounding to a coarser unit, such as a piece, would hide a mistake. */
const FINE_UNIT = /^(mg|um|ul|.+\/1e6)$/;

/** Rounds to the ledger's resolution, but never to zero. An amount that may not be rounded is returned unchanged. */
export function rounded(row: Row, field: string, amount: Measurement, unit: string): Measurement {
  const { value, isExact } = nearestMeasurementIn(amount, unit);
  if (isExact || value === 0 || !FINE_UNIT.test(unit)) return amount;
  row.note(field, `${ROUNDED} ${quantityText(1, unit)}`);
  return parseMeasurement(formatMeasurement(value, unit));
}

/** A row as the ledger will have it. */
export interface PreviewRow {
  readonly row: number;
  readonly partNumber: string;
  /** With its unit. */
  readonly quantityText: string;
  readonly details: string;
}

export function previewOf(row: Row, part: Part, quantity: number, details: string): PreviewRow {
  return {
    row: row.number,
    partNumber: partLabel(part),
    quantityText: quantityText(quantity, part.unit),
    details,
  };
}

/**
 * Rejects and returns the rows that have nothing to import, which is not an error. A negative row is an error if a
 * positive one has the same key, because it may be meant as a deduction.
 */
export async function skipEmptyRows(
  rows: readonly Row[],
  keyOf: (row: Row) => string,
): Promise<ReadonlySet<Row>> {
  const signOf = (row: Row, field: string) => {
    const isNegative = /^[-−]\s*[\d.,]|\d-$/.test(row.raw(field));
    return isNegative
      ? -Number(/[1-9]/.test(row.raw(field)))
      : Math.sign(Number.parseFloat(row.amount(field)));
  };
  const signed = await checkEach(rows, (row) =>
    row.has("quantity") ? { row, sign: signOf(row, "quantity") } : undefined,
  );
  const positive = new Set(signed.filter((it) => it.sign > 0).map((it) => keyOf(it.row)));
  const empty = await checkEach(
    signed.filter((it) => it.sign <= 0),
    ({ row, sign }) => {
      if (sign < 0 && positive.has(keyOf(row))) {
        row.fail(
          "quantity",
          "the quantity is negative, and another row has the same part. Give the net quantity in one row.",
        );
      }
      if (sign === 0 && ["max", "received"].some((it) => row.has(it) && signOf(row, it) !== 0)) {
        return undefined;
      }
      row.reject("quantity", sign < 0 ? "the quantity is negative" : ZERO_QUANTITY);
      return row;
    },
  );
  return new Set(empty);
}
