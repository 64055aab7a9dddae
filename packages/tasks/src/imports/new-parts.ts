/** The parts that an import registers. */
import { op } from "@touchmark/client";
import { parseMeasurement, partUnitOf } from "@touchmark/client/text";
import { utf8Length } from "@touchmark/core";
import {
  PART_NAME_BYTES_MAX,
  PART_NUMBER_BYTES_MAX,
  PART_REVISION_BYTES_MAX,
  type Part,
} from "@touchmark/state";
import { storageName } from "../runtime/run.ts";
import type { Change } from "./changes.ts";
import { checkEach, type Row } from "./row.ts";

const PART_COST = { stateBytes: 700, eventBytes: 55, quotaUnits: 1.5 };
const NUMBER_HASH_DIGITS = 12;
export const UNIT_MISSING = "the part is new, and the file does not give its unit";

/** The fields in which a row describes a part. */
export interface PartFields {
  readonly number: string;
  readonly name?: string;
  readonly quantity: string;
  readonly unit: string;
  /** The part is the output of a bill, for which few files have a unit. */
  readonly isAssembly?: boolean;
}
export const PART_FIELDS: PartFields = { number: "part", name: "name", quantity: "quantity", unit: "unit" };

export interface Mention {
  readonly row: Row;
  readonly fields: PartFields;
}

export interface NewPart {
  readonly part: Part;
  readonly rows: readonly Row[];
}

function truncate(text: string, bytes: number): string {
  return text.slice(0, new TextEncoder().encodeInto(text, new Uint8Array(bytes)).read).trim();
}

/** A long number is shortened in the same way in every file. The hash keeps similar numbers apart. */
export function storedNumber(text: string): string {
  if (utf8Length(text) <= PART_NUMBER_BYTES_MAX) return text;
  const suffix = `~${storageName(text).slice(0, NUMBER_HASH_DIGITS)}`;
  return truncate(text, PART_NUMBER_BYTES_MAX - suffix.length) + suffix;
}

export function revisionFieldOf(field: string): string {
  return field === "part" || field === "number" ? "revision" : `${field}Revision`;
}

export function newNumberIn(row: Row, field: string) {
  const number = storedNumber(row.required(field));
  if (number !== row.raw(field)) row.note(field, `the number is shortened to ${PART_NUMBER_BYTES_MAX} bytes`);
  return { number, revision: row.text(revisionFieldOf(field), PART_REVISION_BYTES_MAX) };
}

/** Repairs a name, because rejecting the part would also reject every bill that lists it. */
export function partNameIn(row: Row, field: string): string {
  const name = row
    .raw(field)
    .replaceAll(/\p{Cc}+/gu, " ")
    .trim();
  if (utf8Length(name) <= PART_NAME_BYTES_MAX) return name;
  row.note(field, `the name is shortened to ${PART_NAME_BYTES_MAX} bytes`);
  return truncate(name, PART_NAME_BYTES_MAX);
}

export function unitIn({ row, fields: { quantity, unit } }: Mention): string | undefined {
  if (!row.has(quantity) && row.has(unit)) return row.parse(unit, partUnitOf);
  const amount = row.has(quantity)
    ? row.parse(quantity, () => parseMeasurement(row.amount(quantity, unit)))
    : undefined;
  if (!amount?.unit) return row.has("serial") ? "pcs" : undefined;
  const hasFraction = amount.digits % 10n ** BigInt(amount.decimals) !== 0n;
  return row.parse(unit, () => partUnitOf(amount.unit, hasFraction));
}

/** Pieces are divisible if any row has a fraction. */
export function firstUnit(units: readonly string[]): string | undefined {
  const divisible = partUnitOf("pcs", true);
  return units[0] === "pcs" && units.includes(divisible) ? divisible : units[0];
}

/** Takes the first name and unit that the rows give. Rejects the rows if none has a unit. */
export async function describePart(mentions: readonly Mention[]) {
  const stated = firstUnit(await checkEach(mentions, unitIn));
  // A subassembly that is used in fractions is probably a mixture.
  const fractions = await checkEach(mentions, ({ row, fields }) =>
    stated === undefined && !fields.isAssembly && row.has(fields.quantity)
      ? /\.\d*[1-9]/.test(row.amount(fields.quantity))
      : undefined,
  );
  const isCounted = mentions.some((it) => it.fields.isAssembly) && !fractions.includes(true);
  if (stated === undefined && !isCounted) {
    for (const { row, fields } of mentions) row.reject(fields.unit, UNIT_MISSING);
    return undefined;
  }
  if (stated === undefined) {
    mentions[0]?.row.note("part", "the new assembly has no unit in the file, so it is counted in pieces");
  }
  const named = mentions.find(({ row, fields }) => fields.name && row.has(fields.name));
  return { name: named?.fields.name ? partNameIn(named.row, named.fields.name) : "", unit: stated ?? "pcs" };
}

export function registrationOf({ part, rows }: NewPart, currency: string): Change {
  return { rows, op: op("part.register", { parts: [part], currency }), cost: PART_COST };
}
