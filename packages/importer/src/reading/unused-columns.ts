/** Asks about the columns that no field uses, if their values could change what a row means. */
import { type Column, columnChoices, columnsOf, EMPTY, isBoolean, mostly } from "./detection.ts";
import { REASON_COLUMN, type Table } from "./header.ts";
import { outlineOf } from "./levels.ts";
import { dateMeanings } from "./notation.ts";
import type { Question } from "./questions.ts";
import { groupsOf, type Row } from "./row.ts";
import { isColumnName } from "./synonyms.ts";
import { isLength, knownUnit, splitAmount, splitHeader, splitLength } from "./units.ts";
import { mayCountPieces } from "./values.ts";

const INSPECTED_ROWS_MAX = 2_000;
const CELL_LENGTH_MAX = 60;
const CANDIDATES_MAX = 8;
/** A hand-made outline has a few mistakes. */
const OUTLINE_SHARE_MIN = 0.8;
const NUMBER = /^\d[\d.,/ ]*$/;
const LENGTH_NAME = /^(cut|piece|part)?(length|len|la?e?nge)(each|of.*)?$/;
const OTHER_AMOUNT =
  /price|cost|preis|value|wert|total|weight|gewicht|qty|stock|bestand|^(min|max)|order|reserved|available|blocked|quarantine|inspection|transit|menge|lead|scrap|step|sheet|operation|id$|no$/;
const OTHER_DIMENSION = /size|width|height|depth|thick|diam|pitch|gauge|breite|hohe|dicke|durchmesser/;

export interface Inspected {
  readonly table: Table;
  readonly rows: readonly Row[];
  /** The positions of the columns that a field uses. */
  readonly used: ReadonlySet<number>;
  /** Whether the import has this field, and the user has not chosen its column. */
  readonly isOpen: (field: string) => boolean;
  readonly isBoard: boolean;
  /** YYYY-MM-DD */
  readonly today: string;
}

function cellIn({ source }: Row, { at }: Column): string {
  const text = source.cells[at]?.trim().slice(0, CELL_LENGTH_MAX) ?? "";
  return EMPTY.test(text) ? "" : text;
}

function valuesIn(rows: readonly Row[], column: Column): readonly string[] {
  return rows.map((it) => cellIn(it, column)).filter(Boolean);
}

function columnQuestion(subject: string, text: string, columns: readonly Column[], none: string): Question[] {
  const choices = [...columnChoices(columns.slice(0, CANDIDATES_MAX)), { value: "-", label: none }];
  return columns.length === 0 ? [] : [{ text, option: "columns", subject, choices }];
}

/** In positions such as 1, 1.1 and 1.2, each line starts a list or continues one. */
function isOutline(values: readonly string[]): boolean {
  const positions = values.map(outlineOf);
  const nested = positions.flatMap((position, at) => {
    const [, parent, last = ""] = /^([\d.]+)\.(\d+)$/.exec(position) ?? [];
    const above = positions[at - 1];
    if (parent === undefined) return [];
    const isFirst = /^0*10*$/.test(last);
    return { isChild: isFirst && above === parent, fits: isFirst || `${above}.`.startsWith(`${parent}.`) };
  });
  return (
    nested.some((it) => it.isChild) &&
    nested.filter((it) => it.fits).length >= OUTLINE_SHARE_MIN * nested.length
  );
}

/** Depths such as 0, 1, 2, 2, 1 start at the top, and go down one level at a time. */
function isDepth(rows: readonly Row[], column: Column): boolean {
  const depths = rows.map((it) => Number(/^[.*_ -]*(\d\d?)$/.exec(cellIn(it, column))?.[1]));
  const [top = Number.NaN] = depths;
  const steps = depths.slice(1).map((it, at) => ({
    depth: it,
    above: depths[at] ?? top,
    isSameBill: rows[at]?.raw("part") === rows[at + 1]?.raw("part"),
  }));
  return (
    top <= 1 &&
    !OTHER_AMOUNT.test(column.key) &&
    !isColumnName(column.name) &&
    // A product has components, so a column of flags such as 0, 0, 1 is no tree.
    depths.at(-1) !== 0 &&
    steps.every(({ depth, above }) => depth >= top && depth <= above + 1 && depth + above > 0) &&
    steps.some(({ depth, above, isSameBill }) => depth > above && (isSameBill || above === 0)) &&
    // The numbers of a bill's lines only ever rise.
    steps.some(({ depth, above, isSameBill }) => depth <= above && isSameBill)
  );
}

function levelQuestions({ rows, isBoard }: Inspected, all: readonly Column[], unused: readonly Column[]) {
  const parents = new Set(rows.map((it) => it.raw("part")).filter(Boolean));
  const namesParents =
    parents.size > 1 && rows.some((it) => it.has("part") && parents.has(it.raw("component")));
  if (namesParents || rows.some((it) => it.cells.has("level"))) return [];
  const quantity = rows[0]?.cells.get("quantity")?.column;
  const found = all.filter(
    (it) =>
      (it.name !== quantity && isOutline(valuesIn(rows, it))) ||
      (!isBoard && unused.includes(it) && isDepth(rows, it)),
  );
  const text =
    "This looks like an indented bill, with subassemblies. Which column has the level of each line?";
  return columnQuestion("level", text, found, "None: no line belongs to the one above it");
}

function unitOf(row: Row): string {
  return knownUnit(row.raw("unit")) ?? row.raw("unit");
}

/** Whether the quantity can be a number of pieces. */
function isCount(row: Row): boolean {
  const [number, spelling] = splitAmount(row.raw("quantity"));
  const stated = spelling || splitHeader(row.cells.get("quantity")?.column ?? "")[1];
  return /^\d+([.,]0+)?$/.test(number) && mayCountPieces(stated ?? "", unitOf(row));
}

/** Line numbers rise in equal steps. */
function isSequence(values: readonly string[]): boolean {
  const steps = new Set(values.slice(1).map((it, at) => Number(it) - Number(values[at])));
  return values.length > 2 && steps.size === 1 && Math.min(...steps) > 0;
}

/** A unit such as "ft" may describe this column instead of the quantity. */
function isDescribedByUnit({ rows, table }: Inspected, column: Column): boolean {
  const withValue = rows.filter((it) => /[1-9]/.test(cellIn(it, column)));
  const measured = withValue.filter((it) => isLength(unitOf(it)));
  const isBeforeUnit = table.header[column.at + 1] === rows[0]?.cells.get("unit")?.column;
  return (
    measured.length > 0 && measured.every(isCount) && (isBeforeUnit || measured.length === withValue.length)
  );
}

/** Whether the lines of one component in one bill have different values in the column. */
function variesWithinComponent(counted: readonly Row[], column: Column): boolean {
  const lines = counted.filter((it) => it.has("component") && !it.cells.has("level"));
  const groups = groupsOf(lines, (it) => `${it.raw("part")}\n${it.raw("component")}`);
  return groups.some((it) => new Set(valuesIn(it, column)).size > 1);
}

function hasLengths(inspected: Inspected, counted: readonly Row[], column: Column): boolean {
  const filled = { ...column, values: valuesIn(counted, column).filter((it) => /[1-9]/.test(it)) };
  const [name, unit = ""] = splitHeader(column.name);
  const isDimension = OTHER_DIMENSION.test(column.key);

  const isWrittenAsLength = (text: string) =>
    isLength(splitLength(text)[1]) || /^\d[\d ./'′-]*['"′″]$/.test(text);
  if (mostly(filled, isWrittenAsLength) && !isDimension) return true;
  if (!mostly(filled, (it) => NUMBER.test(it) && dateMeanings(it).length === 0)) return false;

  if (LENGTH_NAME.test(column.key)) return true;
  if (OTHER_AMOUNT.test(column.key) || isColumnName(name) || /[$€£%]/.test(column.name)) return false;
  if (unit !== "") return isLength(unit) && !isDimension;

  if (isSequence(valuesIn(inspected.rows, column))) return false;
  if (isDescribedByUnit(inspected, column)) return true;

  // Pieces of different lengths would be added up.
  const isRising = filled.values.every((it, at) => at === 0 || Number(it) > Number(filled.values[at - 1]));
  return !isDimension && !isRising && variesWithinComponent(counted, column);
}

function lengthQuestions(inspected: Inspected, unused: readonly Column[]): readonly Question[] {
  const counted = inspected.rows.filter(isCount);
  const found = unused
    .filter((it) => hasLengths(inspected, counted, it))
    .sort((a, b) => Number(LENGTH_NAME.test(b.key)) - Number(LENGTH_NAME.test(a.key)))
    .slice(0, CANDIDATES_MAX);
  const [first] = found;
  const row = first && counted.find((it) => /[1-9]/.test(cellIn(it, first)));
  if (first === undefined || row === undefined) return [];

  const [count] = splitAmount(row.raw("quantity"));
  const lengthIn = (column: Column) => {
    const unit = splitHeader(column.name)[1] ?? (isLength(unitOf(row)) ? unitOf(row) : "");
    return `${cellIn(row, column)} ${NUMBER.test(cellIn(row, column)) ? unit : ""}`.trim();
  };

  const choices = [
    ...found.map((it) => ({
      value: `length=${it.name}`,
      label: `The total length: ${count} × ${lengthIn(it)}`,
    })),
    { value: "length=-", label: `Ignore the column: ${`${count} ${unitOf(row)}`.trim()}` },
  ];
  const text = `The column ${JSON.stringify(first.name)} looks like the length of each piece. What do you want to record for row ${row.number} and the rows like it?`;
  return [{ text, option: "columns", choices }];
}

/** A batch number is a code with digits. It is neither a decimal number nor a written date. */
function isBatchNumber(text: string): boolean {
  return (
    /^(?=.*\d)(?!\d\d?$)\S+( \S+)?$/.test(text) &&
    !/^\D?\d+[.,]\d+( \S+)?$|^\d+[-/.]\d+[-/.]\d+( |T|$)/.test(text)
  );
}

function batchQuestions({ rows }: Inspected, unused: readonly Column[]): readonly Question[] {
  if (rows.some((it) => it.has("batch"))) return [];
  const columns = unused.filter((it) => !isBoolean(it));
  const likely = columns
    .filter((it) => !OTHER_AMOUNT.test(it.key.replace(/no$/, "")) && mostly(it, isBatchNumber))
    .sort(
      (a, b) => Number(mostly(b, (it) => /\D|.{5}/.test(it))) - Number(mostly(a, (it) => /\D|.{5}/.test(it))),
    );
  // A serial number identifies its piece, and refused rows come from a file that was asked about.
  if (likely.length === 0 && rows.every((it) => it.has("serial") || it.wasRefused)) return [];
  const choices = [
    ...columnChoices(likely),
    { value: "-", label: "Import the stock without batch numbers" },
    ...columnChoices(columns.filter((it) => !likely.includes(it)).slice(0, CANDIDATES_MAX)),
  ];
  const text = `No batch numbers were found, and without them you cannot trace or recall a single batch. ${columns.length > 0 ? "Which column has them?" : "Export them if you can. Do you want to go on?"}`;
  return [{ text, option: "columns", subject: "batch", choices }];
}

/** Dates of production, receipt and counting are in the past. */
function expiryQuestions({ rows, today }: Inspected, unused: readonly Column[]): readonly Question[] {
  if (rows.some((it) => it.cells.has("bestBefore"))) return [];
  const found = unused.filter(
    (column) =>
      !/due|next|deliver|order|expected|warranty/.test(column.key) &&
      mostly(column, (it) => /\D/.test(it) && dateMeanings(it).length > 0) &&
      column.values.some((it) => (dateMeanings(it).toSorted()[0] ?? "") > today),
  );
  return columnQuestion("bestBefore", "Which column has the best-before date?", found, "None");
}

export function unusedColumnQuestions(whole: Inspected): readonly Question[] {
  const { table, used, isOpen, isBoard } = whole;
  const sample = { ...whole, rows: whole.rows.slice(0, INSPECTED_ROWS_MAX) };
  if (sample.rows.length === 0) return [];
  const all = columnsOf(table).filter((it) => it.values.length > 0 && it.name !== REASON_COLUMN);
  const unused = all.filter((it) => !used.has(it.at));
  return [
    ...(isOpen("level") ? levelQuestions(sample, all, unused) : []),
    ...(isOpen("length") && !isBoard ? lengthQuestions(sample, unused) : []),
    ...(isOpen("batch") ? batchQuestions(whole, unused) : []),
    ...(isOpen("bestBefore") ? expiryQuestions(sample, unused) : []),
  ];
}
