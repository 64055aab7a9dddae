/** Finds the header of a sheet, or names the columns of one that has none. */
import { InputError } from "@touchmark/client";
import type { Sheet, SheetRow } from "@touchmark/client/files";
import { isColumnName, keyOf } from "./synonyms.ts";
import { knownUnit } from "./units.ts";

export const PREAMBLE_ROWS_MAX = 50;
/** The first column of a file of refused rows. */
export const REASON_COLUMN = "Refused because";
export const COLUMNS_MAX = 1_000;
/** Every row searches the names of its columns for a unit, a scale and a currency. */
const COLUMN_NAME_LENGTH_MAX = 256;
/** A later row with a few more known names is the header of a second table. */
const HEADER_SHARE_MIN = 0.6;

export interface Table {
  readonly name: string;
  /** The names are unique and not empty. */
  readonly header: readonly string[];
  readonly hasHeader: boolean;
  /** The cells are not trimmed, because an indent can show the level of a bill's line. */
  readonly rows: readonly SheetRow[];
  /** The usual number of cells. Some programs end every row with extra separators. */
  readonly width: number;
}

/** AdventureWorks is distributed without headers. In a shape, n is a number, d a date, g a GUID and t other text. */
const KNOWN_SHAPES: readonly (readonly [RegExp, string])[] = [
  [
    /^n.nd[dt]tnnd$/,
    "ID,ProductAssemblyID,ComponentID,StartDate,EndDate,UnitMeasureCode,BOMLevel,PerAssemblyQty",
  ],
  [/^ntt.{17}d..gd$/, "ProductID,Name,ProductNumber,,,,,,,,Size,SizeUnitMeasureCode,WeightUnitMeasureCode"],
  [/^nntnngd$/, "ProductID,LocationID,Shelf,Bin,Quantity"],
  [/^nndn{7}d$/, "PurchaseOrderID,,DueDate,OrderQty,ProductID,UnitPrice,LineTotal,ReceivedQty"],
];

function shapeOf(cell: string): string {
  if (/^-?[\d.,]+$/.test(cell.trim())) return "n";
  if (/^\d{4}-\d\d-\d\d \d\d:/.test(cell)) return "d";
  return /^\{?[\da-f-]{36}\}?$/i.test(cell) ? "g" : "t";
}

export function filledCells({ cells }: SheetRow): readonly string[] {
  return cells.map((it) => it.trim()).filter(Boolean);
}

/**
 * Finds the header among the first rows, which may start with a title. A row scores one point for each known column
 * name, and loses one for each cell that is not plain text. The header is the first row that comes close to the best
 * one in score and width. If no row scores above one, it is the first row that is wide or scores, provided that it
 * looks like names.
 */
function findHeader(rows: readonly SheetRow[], named: readonly string[]): SheetRow | undefined {
  if (rows[0]?.cells[0] === REASON_COLUMN) return rows[0];

  const keys = new Set(named.map(keyOf).filter((it) => /\D./.test(it)));
  const candidates = rows.slice(0, PREAMBLE_ROWS_MAX).map((row) => {
    const cells = filledCells(row);
    // "pcs" and "No" are also common values.
    const names = cells.filter(
      (it) => (isColumnName(it) || keys.has(keyOf(it))) && !/^(pcs|no|stk)$/i.test(it),
    );
    const numbers = cells.filter((it) => shapeOf(it) !== "t");
    return { row, cells, score: new Set(names).size - numbers.length };
  });

  const [best] = candidates.toSorted((a, b) => b.score - a.score);
  if (best !== undefined && best.score > 1) {
    return candidates.find(
      (it) => Math.min(it.score / best.score, it.cells.length / best.cells.length) >= HEADER_SHARE_MIN,
    )?.row;
  }

  const widest = Math.max(...candidates.map((it) => it.cells.length));
  const first = candidates.find((it) => it.cells.length > widest / 2 || it.score > 0);
  const isText = first?.cells.every((it) => !/\d/.test(it) && knownUnit(it) === undefined) && widest > 1;
  return first && (first.score > 0 || isText) ? first.row : undefined;
}

/** ERPNext's template describes its columns in several rows, and "~" starts the columns of a child table. */
function withoutTemplate(rows: readonly SheetRow[]): readonly SheetRow[] {
  const labelled = (label: string) =>
    rows.slice(0, PREAMBLE_ROWS_MAX).find((it) => it.cells[0]?.includes(label));
  const types = labelled("DocType:");
  const names = labelled("Column Name:");
  const start = labelled("Start entering data below");
  if (names === undefined || start === undefined) return rows;

  let suffix = "";
  const cells = names.cells.map((name, at) => {
    if (name === "~") {
      suffix = ` (${types?.cells[at + 2] || types?.cells[at + 1]})`.slice(0, COLUMN_NAME_LENGTH_MAX);
    }
    return name === "~" || at === 0 ? "" : name + suffix;
  });

  const data = rows
    .filter((it) => it.number > start.number)
    .map((row) => ({ ...row, cells: row.cells.map((it) => it.replace(/^"(.*)"$/, "$1")) }));
  return [{ ...names, cells }, ...data];
}

/** In a file of refused rows, an apostrophe keeps a spreadsheet from running a cell as a formula. */
function unescaped(rows: readonly SheetRow[]): readonly SheetRow[] {
  if (rows[0]?.cells[0] !== REASON_COLUMN) return rows;
  return rows.map((row) => ({ ...row, cells: row.cells.map((it) => it.replace(/^'/, "")) }));
}

function uniqueNames(names: readonly string[], count: number): readonly string[] {
  const used = new Set<string>();
  for (let at = 0; at < count; at++) {
    let name =
      names[at]
        ?.slice(0, COLUMN_NAME_LENGTH_MAX)
        .replaceAll(/[\s|]+/g, " ")
        .trim() || `Column ${at + 1}`;
    while (used.has(name)) name += ` (column ${at + 1})`;
    used.add(name);
  }
  return [...used];
}

/** `named` has the columns that the user has named, which also identify the header. */
export function tableOf(
  name: string,
  sheet: Sheet,
  headerRow?: number,
  named: readonly string[] = [],
): Table {
  const widest = sheet.rows.reduce((max, it) => Math.max(max, it.cells.length), 0);
  if (widest > COLUMNS_MAX) {
    throw new InputError(`${name} has more than ${COLUMNS_MAX} columns`, "Export fewer columns.");
  }

  // One of KiCad's generators lists every component twice: alone, and then in its group.
  const start = headerRow ?? sheet.rows.find((it) => it.cells[0] === "Collated Components:")?.number ?? 0;
  const all = withoutTemplate(unescaped(sheet.rows).filter((it) => it.number >= start));
  const given = headerRow === 0 ? undefined : all[0];
  const header = headerRow === undefined ? findHeader(all, named) : given;
  const rows = all.filter((it) => it.number > (header?.number ?? 0));

  const shape = rows[0]?.cells.map(shapeOf).join("") ?? "";
  const names = header?.cells ?? KNOWN_SHAPES.find(([it]) => it.test(shape))?.[1].split(",");
  const [usual] = [...Map.groupBy(rows, (it) => it.cells.length)].sort((a, b) => b[1].length - a[1].length);
  const width = usual?.[0] ?? 0;
  // A workbook has no separators that could move a value.
  const count = all[0]?.isNumber ? widest : (header?.cells.length ?? width);
  return { name, header: uniqueNames(names ?? [], count), hasHeader: names !== undefined, rows, width };
}

/** An unquoted separator in a value would otherwise move the later values into the wrong columns. */
export function widthProblem({ header, width }: Table, { cells }: SheetRow): string | undefined {
  const extra = cells.slice(header.length);
  const fits = extra.length === 0 || (cells.length <= width && extra.every((it) => it.trim() === ""));
  return fits ? undefined : `${cells.length} cells, but the header has ${header.length}`;
}
