/** Decides which rows are left out. The result of an import lists each of them with the reason. */
import { InputError } from "@touchmark/client";
import { EMPTY, subjectOf } from "./detection.ts";
import { filledCells, type Table } from "./header.ts";
import { DECIMAL_MARKS, type Notation, numberMeanings, plainDate, plainNumber } from "./notation.ts";
import type { Question } from "./questions.ts";
import { groupsOf, type Row } from "./row.ts";
import type { Kind } from "./synonyms.ts";
import { SIGN, splitAmount } from "./units.ts";

export const HIDDEN = "the row is hidden in the workbook";
const CONDITIONS_MAX = 16;
const CONDITION_LENGTH_MAX = 1_000;
const TOTAL =
  /^\W{0,3}((grand |sub[ -]?|estimated )?totals?( (cost|price|parts|amount|qty|quantity|stock|inventory|value|items))?|(gesamt|zwischen)?summe|gesamt|sum|shipping|tax(es)?)( \(.{1,30}\))?\W{0,3}$/i;
const NO = /^(no?|false|0|nein|falsch|dn[pfi]|inactive|(not |un)(fitted|populated))$/i;
const NOT_FITTED =
  /^(dn[pfi]|do not (populate|place|fit|install)|not (fitted|populated)|no ?(fit|pop|stuff))$/i;
const SUBTOTAL = /^(?:(?:sub)?total|summe)(?: for|:)? (.+)$|^(.+) (?:(?:sub)?total|ergebnis)$/i;
/** Parts can have such a name too, so it marks a total only if the sum is right. */
const TOTAL_WORD = /\b(total|summe|gesamt)/i;
const TOTAL_REASON = "the row is a total or a summary";
/** The relative error of adding decimal fractions in floating point. */
const SUM_TOLERANCE = 1e-11;
const GROUP_DEPTH_MAX = 4;
/** Databases write "no date" as this day or an earlier one. */
const NULL_DATE_MAX = "1900-01-01";

export interface Condition {
  readonly text: string;
  readonly column: string;
  /** Throws an InputError if the cell cannot be compared. */
  matches(cell: string, notation: Notation): boolean;
}

function compare(cell: string, value: string, notation: Notation): number {
  if (/^\d{4}-\d\d-\d\d$/.test(value)) return plainDate(cell, notation).localeCompare(value);
  return (
    Number(plainNumber(cell.replace(/^-/, ""), notation)) * (cell.startsWith("-") ? -1 : 1) - Number(value)
  );
}

function parseCondition(text: string): Condition {
  const [, column, operator = "", rest = ""] = /^([^=!<>]+)(!=|[<>]=?|=)(.*)$/.exec(text) ?? [];
  const value = rest.trim();
  const isOrder = /[<>]/.test(operator);
  if (
    column === undefined ||
    text.length > CONDITION_LENGTH_MAX ||
    (isOrder && !/^(-?\d+(\.\d+)?|\d{4}-\d\d-\d\d)$/.test(value))
  ) {
    throw new InputError(
      `${JSON.stringify(text)} is not a condition`,
      "Write Status=Active|New, Type!=Service, Qty>0 or Date>=2027-01-31. EndDate= keeps the rows whose cell is empty.",
    );
  }
  const values = new Set(value.split("|").map((it) => it.trim().toLowerCase()));
  return {
    text,
    column: column.trim(),
    matches(cell, notation) {
      const isEmpty = EMPTY.test(cell);
      if (!isOrder) {
        return (values.has(cell.toLowerCase()) || (isEmpty && values.has(""))) === (operator === "=");
      }
      return !isEmpty && operator.includes("<=>".charAt(Math.sign(compare(cell, value, notation)) + 1));
    },
  };
}

export function parseConditions(texts: readonly string[]): readonly Condition[] {
  if (texts.length <= CONDITIONS_MAX) return texts.map(parseCondition);
  throw new InputError(`the import has more than ${CONDITIONS_MAX} conditions`, "Use fewer conditions.");
}

/** Leaves out titles, totals and repeated headers. */
export function excludeDecoration(row: Row, kind: Kind, { header }: Table): void {
  const cells = filledCells(row.source);
  const [first = ""] = cells;
  const subject = row.raw(subjectOf(kind));
  const lacksQuantity =
    kind !== "parts" &&
    kind !== "serials" &&
    !/\d/.test(row.raw("quantity")) &&
    (kind === "bills" || row.cells.has("quantity"));
  const isTotal =
    TOTAL.test(subject) ||
    ["location", "batch"].some((it) => TOTAL.test(row.raw(it)) && /total|summe|gesamt/i.test(row.raw(it))) ||
    ((subject === "" || lacksQuantity) && cells.some((it) => TOTAL.test(it)));
  // A part number without a quantity is an incomplete line.
  const isTitle = subject === "" || (lacksQuantity && (/\s/.test(subject) || !/\d/.test(subject)));
  if (
    isTotal ||
    (first.endsWith(":") && cells.length <= 2 && (lacksQuantity || subject === "" || subject === first))
  ) {
    row.exclude("", TOTAL_REASON);
  } else if (cells.length > 1 && row.source.cells.every((it, at) => it === "" || it.trim() === header[at])) {
    row.exclude("", "the row repeats the header");
  } else if (cells.length === 1 && header.length > 2 && isTitle && !row.has("serial")) {
    row.exclude("", "the row has only a title");
  } else if (
    subject === "" &&
    !["quantity", "serial", "name", "supplierPart", "substitute"].some((it) => row.has(it))
  ) {
    row.exclude("", "the row names no part");
  }
}

/** Leaves out "Bolt Total" below a group of rows, and Odoo's "Bolt (2)" above one. */
export function excludeSubtotals(rows: readonly Row[], isOdoo: boolean): void {
  const mentions = (from: number, to: number, label: string | undefined) =>
    label !== undefined &&
    rows.slice(Math.max(0, from), to).some((it) => filledCells(it.source).includes(label));
  for (const [at, row] of rows.entries()) {
    const [first = ""] = filledCells(row.source);
    const [, after, before] = SUBTOTAL.exec(first) ?? [];
    const heading = isOdoo ? /^(.+) \(\d+\)$/.exec(first)?.[1] : undefined;
    if (
      mentions(at - GROUP_DEPTH_MAX, at, after ?? before) ||
      mentions(at + 1, at + 1 + GROUP_DEPTH_MAX, heading)
    ) {
      row.exclude("", TOTAL_REASON);
    }
  }
}

/** Like a spreadsheet's sum, it takes a value that is not a number as zero. */
function signedQuantity({ cells }: Row, decimal: Notation["decimal"]): number {
  const cell = cells.get("quantity");
  const [text] = splitAmount(cell?.text ?? "");
  const [number = 0] = numberMeanings(text.replace(SIGN, ""), cell?.isNumber ? "point" : decimal);
  return SIGN.test(text) ? -Number(number) : Number(number);
}

/** The decimal mark is not known yet, so either will do. */
function isSumOf(total: Row, rows: readonly Row[]): boolean {
  return DECIMAL_MARKS.some((decimal) => {
    const terms = rows.map((it) => signedQuantity(it, decimal)).filter((it) => it !== 0);
    const sum = terms.reduce((partial, it) => partial + it, 0);
    const difference = Math.abs(signedQuantity(total, decimal) - sum);
    return terms.length > 1 && difference < Math.abs(sum) * SUM_TOLERANCE;
  });
}

function mayBeTotal(row: Row): boolean {
  const label = row.raw("part") || row.raw("name");
  return label === "" || TOTAL_WORD.test(label);
}

/** Leaves out the last or first row of a stock list if it names no part, and its quantity is the sum of the others. */
export function excludeGrandTotal(rows: readonly Row[]): void {
  const candidates = [...rows.slice(-1), ...rows.slice(0, 1)].filter(mayBeTotal);
  const othersOf = (row: Row) => rows.filter((it) => it !== row);
  candidates.find((it) => isSumOf(it, othersOf(it)))?.exclude("", TOTAL_REASON);
}

/** Rows of one item add up, unless they describe it at different times. */
export function rejectHistories(rows: readonly Row[], kind: Kind): void {
  const identity = ["part", "revision", "component", "batch", "location", "serial", "reference"];
  const [field, reason] =
    kind === "bills"
      ? ["validFrom", "the component has lines from several dates"]
      : ["asOf", "the stock is listed for several dates"];
  for (const group of groupsOf(
    rows.filter((it) => it.has(field)),
    (row) => identity.map((it) => row.raw(it)).join("\n"),
  )) {
    if (new Set(group.map((it) => it.raw(field))).size > 1) {
      for (const row of group) {
        row.reject(
          field,
          `${reason}. Choose one with the option "where", or add them up by setting the option "column" to ${field}=-.`,
        );
      }
    }
  }
}

/** Leaves out the lines that are not in the product on `today`. */
export function excludeUnusedLine(row: Row, today: string): void {
  if (/mixed|,|[a-z]\d/i.test(row.raw("omit"))) {
    row.fail("omit", "only some of the components may be fitted. List them in separate rows.");
  }
  if (row.has("omit") && !NO.test(row.raw("omit").replace(/^dn.$/i, "yes"))) {
    row.exclude("omit", "the component is not fitted");
  }
  if (row.source.cells.some((it) => NOT_FITTED.test(it.trim()))) {
    row.exclude("", "the component is not fitted");
  }
  for (const field of ["include", "isCurrent"]) {
    if (NO.test(row.raw(field))) row.exclude(field, "the line is not in use");
  }
  if (!row.has("part") && row.cells.has("part") && row.raw("level") === "0") {
    row.exclude("", "the row names the product itself, and needs no correction");
  }
  const hasEnd =
    row.has("validUntil") &&
    !/^(31.12|12.31).99$/.test(row.raw("validUntil")) &&
    row.day("validUntil") > NULL_DATE_MAX;
  if (hasEnd && row.day("validUntil") < today) row.exclude("validUntil", "the line has expired");
  if (row.has("validFrom") && row.day("validFrom") > today) {
    row.exclude("validFrom", "the line is not valid yet");
  }
  if (row.has("variants")) {
    row.reject(
      "variants",
      'the line is only for some variants. Choose one with the option "where", and turn off the field "variants".',
    );
  }
}

/** A hidden row can be obsolete, or only filtered or collapsed, so the user decides. */
export function excludeHidden(rows: readonly Row[]): readonly Question[] {
  const hidden = rows.filter(({ source }) => source.isHidden || source.cells[0] === HIDDEN);
  const [first] = hidden;
  if (first === undefined || first.raw("hiddenRows") === "import") return [];
  if (first.raw("hiddenRows") === "skip") {
    for (const row of hidden) row.exclude("", HIDDEN);
    return [];
  }
  const text = `The sheet hides ${hidden.length} of its rows, from row ${first.number} on. Do you want to import them?`;
  const choices = [
    { value: "skip", label: "Only the visible rows" },
    { value: "import", label: "All rows" },
  ];
  return [{ text, option: "defaults", subject: "hiddenRows", choices }];
}
