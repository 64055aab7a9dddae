/** Accounts for every column of a stock list that can have quantities: it is imported, or its total is reported. */
import { InputError } from "@touchmark/client";
import { counted } from "../runtime/summary.ts";
import { type Column, columnsOf, EMPTY, mostly } from "./detection.ts";
import type { Table } from "./header.ts";
import type { Columns, Mapping } from "./mapping.ts";
import { numberMeanings } from "./notation.ts";
import type { QuantityUse, Question } from "./questions.ts";
import { type Cell, checkEach, groupsOf, Row, VALUE_BYTES_MAX } from "./row.ts";
import { rankIn, SYNONYMS } from "./synonyms.ts";
import { LINES_MAX } from "./table.ts";
import { knownUnit, SIGN, splitAmount, splitHeader } from "./units.ts";
import { applyHeaderScale } from "./values.ts";

const LISTED_UNITS_MAX = 5;
const TOTAL_DECIMALS_MAX = 6;
/** A column can be named after any warehouse, so only these names show that its numbers are not quantities. */
const OTHER_WORDS =
  /[$€£%]|\b(prices?|costs?|value|valuation|rate|usd|eur|gbp|tax|vat|discount|percent|weight|length|width|height|size|date|time|days|year|rev|revision|ean|gtin|upc|barcode)\b|(preis|wert|gewicht|datum|nummer)\b|\b(id|no|nr|number|code|sku)\W*$/;
const OTHER_KEYS =
  "no bin shelf aisle rack row line item pos(ition)? location plant werk category build supplierpart belongsto";

export interface LeftOut {
  readonly column: string;
  readonly rows: number;
  /** One sum for each unit, such as "120 pcs, 2.5 kg". */
  readonly totalText: string;
}

interface QuantityColumn extends Column {
  /** Undefined until the user has answered. */
  readonly use: QuantityUse | undefined;
}

interface Entry {
  readonly row: Row;
  readonly cell: Cell;
}

function meaningsOf(text: string, decimal?: Row["notation"]["decimal"]): readonly string[] {
  return numberMeanings(splitAmount(text)[0].replace(SIGN, ""), decimal);
}

/** "0603" and "10k" are codes. */
function isAmount(text: string): boolean {
  const [, unit] = splitAmount(text);
  return (
    !/^0\d+$/.test(text) && meaningsOf(text).length > 0 && (unit === "" || knownUnit(unit) !== undefined)
  );
}

function mayHaveQuantities(column: Column): boolean {
  const words = column.name.replaceAll(/(?<=\p{Ll})(?=\p{Lu})|_/gu, " ").toLowerCase();
  if (rankIn(`${SYNONYMS.stock["packSize"]} qtyperunit ${OTHER_KEYS}`, column.key) >= 0) return false;
  if (/qty|menge/.test(column.key)) return true;
  if (OTHER_WORDS.test(words)) return false;
  return /stock|bestand|onhand/.test(column.key) ? column.values.some(isAmount) : mostly(column, isAmount);
}

/** The cell is empty if the row's own quantity comes from this column, which can be a fallback. */
function cellIn({ source, cells }: Row, { name, at }: Column): Cell {
  const text = source.cells[at]?.trim().slice(0, VALUE_BYTES_MAX + 1) ?? "";
  const isEmpty = EMPTY.test(text) || cells.get("quantity")?.column === name;
  return { column: name, text: isEmpty ? "" : text, isNumber: source.isNumber?.[at] };
}

function statedUnit(cell: Cell | undefined): string | undefined {
  return cell && (splitAmount(cell.text)[1] || splitHeader(cell.column)[1]);
}

function unitOf({ row, cell }: Entry): string {
  const spelling = statedUnit(cell) ?? statedUnit(row.cells.get("quantity")) ?? row.raw("unit");
  return knownUnit(spelling) ?? spelling;
}

function hasNumber({ cell }: Entry): boolean {
  return /[1-9]/.test(splitAmount(cell.text)[0]);
}

/** Negative numbers have their own sum, so that they hide no positive ones. */
async function totalOf(entries: readonly Entry[]): Promise<string> {
  const amounts = await checkEach(entries, (entry) => {
    const { text, isNumber } = entry.cell;
    const [number, other = number] = meaningsOf(text, isNumber ? "point" : entry.row.notation.decimal);
    if (number === undefined || number !== other) return undefined;
    return { value: Number(number), sign: SIGN.test(splitAmount(text)[0]) ? "-" : "", unit: unitOf(entry) };
  });
  const sums = groupsOf(amounts, (it) => it.sign + it.unit).map((group) => {
    const [{ sign, unit }] = group;
    const sum = group.reduce((total, it) => total + it.value, 0);
    return `${sign}${sum.toLocaleString("en-GB", { maximumFractionDigits: TOTAL_DECIMALS_MAX })} ${unit}`.trim();
  });
  return [
    ...sums.slice(0, LISTED_UNITS_MAX),
    ...(sums.length > LISTED_UNITS_MAX ? [counted(sums.length - LISTED_UNITS_MAX, "other total")] : []),
    ...(amounts.length < entries.length
      ? [counted(entries.length - amounts.length, "unreadable value")]
      : []),
  ].join(", ");
}

function isImported({ use }: QuantityColumn): boolean {
  return use === "add" || use === "quarantine";
}

function isLeftOut(row: Row): boolean {
  return row.problem !== undefined || row.exclusion !== undefined;
}

/** A copy of the row with the column's quantity. An empty cell is zero, so that a later count can empty the lot. */
function rowFor(line: Row, column: QuantityColumn): Row {
  const row = new Row(line.source);
  const cell = cellIn(line, column);
  row.addedColumn = column.name;
  row.problem = line.problem;
  row.wasRefused = line.wasRefused;
  row.notation = line.notation;
  for (const [field, value] of line.cells) row.cells.set(field, value);
  row.cells.set("quantity", { ...cell, text: cell.text || "0" });
  if (statedUnit(cell) === undefined) row.set("unit", unitOf({ row: line, cell }));
  if (line.has("reference")) row.set("reference", `${line.raw("reference")}/${column.name}`);
  if (column.use === "quarantine") row.set("status", "quarantined");
  applyHeaderScale(row, "stock");
  return row;
}

export function describeLeftOut({ column, rows, totalText }: LeftOut): string {
  return `${totalText} in ${counted(rows, "row")} of the column ${JSON.stringify(column)}`;
}

export class OtherQuantities {
  private readonly columns: readonly QuantityColumn[];
  /** The rows of the file, without its titles and totals. */
  private readonly lines: readonly Row[];
  private readonly added = new Map<Row, readonly Row[]>();

  constructor(table: Table, lines: readonly Row[], columns: Columns, { given, otherQuantities }: Mapping) {
    const uses = new Map([...otherQuantities].map(([name, use]) => [columns.headerOf(name), use]));
    const fallbacks = given.get("quantity")?.map((it) => columns.headerOf(it)) ?? [];
    // A numeric column such as "Warehouse" can have the stock there, instead of naming a location.
    const location = given.has("location") ? undefined : lines[0]?.cells.get("location")?.column;
    const quantity = lines[0]?.cells.get("quantity")?.column;
    this.lines = lines;
    this.columns = columnsOf(table).flatMap((found) => {
      const column = { ...found, use: uses.get(found.name) };
      const isFree = !columns.used.has(column.at) || [location, quantity, ...fallbacks].includes(column.name);
      if (!isFree && isImported(column)) {
        throw new InputError(
          `the column ${JSON.stringify(column.name)} is already used for another field`,
          'To import it as a quantity, turn off that field as FIELD=- in the option "column".',
        );
      }
      if (!isFree || column.use === "ignore") return [];
      if (column.use && column.name === location) for (const row of lines) row.cells.delete("location");
      if (isImported(column)) columns.used.add(column.at);
      return column.use || mayHaveQuantities(column) ? [column] : [];
    });
  }

  /** A column that is not imported can need a decimal mark for its total, but is no evidence for that mark. */
  numberTexts(): readonly string[] {
    return this.columns.flatMap((column) =>
      this.entriesOf(column, this.lines)
        .filter(
          ({ cell }) => !cell.isNumber && (isImported(column) || new Set(meaningsOf(cell.text)).size > 1),
        )
        .map(({ cell }) => splitAmount(cell.text)[0].replace(SIGN, "")),
    );
  }

  async questions(rows: readonly Row[]): Promise<readonly Question[]> {
    const quantity = JSON.stringify(rows[0]?.cells.get("quantity")?.column);
    return await checkEach(this.columns, async (column): Promise<Question | undefined> => {
      const entries = column.use ? [] : this.entriesOf(column, rows);
      const [first] = entries;
      if (first === undefined) return undefined;
      const example = `row ${first.row.number} has ${first.cell.text} of the part ${JSON.stringify(first.row.raw("part"))}`;
      return {
        text: `The column ${JSON.stringify(column.name)} adds up to ${await totalOf(entries)}. For example, ${example}. Is this stock that you hold in addition to ${quantity}?`,
        option: "otherQuantities",
        subject: column.name,
        choices: [
          { value: "skip", label: `No, leave it out: it is not in stock, or ${quantity} includes it` },
          { value: "add", label: "Yes, import it too" },
          { value: "quarantine", label: "Yes, import it into quarantine" },
          { value: "ignore", label: "No, these numbers are not quantities" },
        ],
      };
    });
  }

  /** Follows each row with one row for each column that the user has chosen to import. */
  async split(rows: readonly Row[]): Promise<readonly Row[]> {
    const imported = this.columns.filter(isImported);
    if (imported.length === 0) return rows;
    if (rows.length * (imported.length + 1) > LINES_MAX) {
      throw new InputError(`the file has more than ${LINES_MAX} quantities`, "Split it into several files.");
    }
    const groups = await checkEach([...rows.entries()], ([, line]) => {
      const others = imported.map((it) => rowFor(line, it));
      this.added.set(line, others);
      if (!line.has("quantity") && others.some((it) => it.raw("quantity") !== "0")) line.set("quantity", "0");
      return [line, ...others];
    });
    return groups.flat();
  }

  /** The totals of the columns and rows that are not imported. Call it after the rows have been checked. */
  async leftOut(): Promise<readonly LeftOut[]> {
    const own = this.lines.filter(isLeftOut).flatMap((row) => {
      const cell = row.cells.get("quantity");
      return cell && hasNumber({ row, cell }) ? [{ row, cell }] : [];
    });
    const others = this.columns.flatMap((column) =>
      this.entriesOf(column, this.lines).filter(({ row }) =>
        (this.added.get(row) ?? []).every((it) => it.addedColumn !== column.name || isLeftOut(it)),
      ),
    );
    return await checkEach(
      groupsOf([...own, ...others], (it) => it.cell.column),
      async (group) => ({
        column: group[0].cell.column,
        rows: group.length,
        totalText: await totalOf(group),
      }),
    );
  }

  private entriesOf(column: Column, rows: readonly Row[]): readonly Entry[] {
    return rows.map((row) => ({ row, cell: cellIn(row, column) })).filter(hasNumber);
  }
}
