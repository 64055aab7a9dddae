/** The file of refused rows, which can be corrected and imported again. */
import { csvLines } from "@touchmark/client/text";
import { HIDDEN } from "./filters.ts";
import { REASON_COLUMN } from "./header.ts";
import type { Reading } from "./read-rows.ts";
import { type Finding, type Group, groupsOf, type Row } from "./row.ts";
import { NUMBER_FIELDS } from "./values.ts";

/** Excel needs it to recognise UTF-8. */
const BYTE_ORDER_MARK = "\ufeff";

/** Under a decimal comma, a workbook's number 1.125 would be read back as 1125. */
function cellsOf(rows: Group<Row>, header: readonly string[]): readonly string[] {
  const [{ source, notation }] = rows;
  if (notation.decimal !== "comma") return source.cells;
  const columns = rows.flatMap(({ cells }) => NUMBER_FIELDS.map((it) => cells.get(it)?.column));
  return source.cells.map((it, at) =>
    source.isNumber?.[at] && columns.includes(header[at]) ? it.replace(".", ",") : it,
  );
}

/** The reason comes first, because a refused row can have too few or too many cells. */
export function refusedRowsCsv(
  { table, heads, rows }: Pick<Reading, "table" | "heads" | "rows">,
  refused: readonly Row[],
): string {
  // A row with several quantities keeps its first reason.
  const reasons = new Map(
    refused.toReversed().map((it) => [it.number, it.problem && describeFinding(it.problem)]),
  );
  const needed = new Set(refused.flatMap((it) => [it.number, heads.get(it)?.number]));
  // In an indented bill, a row's parent depends on the rows above it. Importing those again changes nothing.
  const isNested = rows.some((it) => it.isNested);
  const start = table.header[0] === REASON_COLUMN ? 1 : 0;

  const cells = new Map(
    groupsOf(rows, (it) => String(it.number)).map((it) => [it[0].number, cellsOf(it, table.header)]),
  );
  // CSV cannot hide a row, so a skipped one is marked.
  for (const { number, isHidden } of table.rows) {
    if (isHidden && !cells.has(number)) reasons.set(number, HIDDEN);
  }

  const lines = table.rows
    .filter((it) => isNested || needed.has(it.number))
    .map((it) => [reasons.get(it.number), ...(cells.get(it.number) ?? it.cells).slice(start)]);
  return BYTE_ORDER_MARK + csvLines([[REASON_COLUMN, ...table.header.slice(start)], ...lines]);
}

export function describeFinding({ row, column, reason }: Finding): string {
  return `Row ${row}${column && `, column ${column}`}: ${reason}`;
}
