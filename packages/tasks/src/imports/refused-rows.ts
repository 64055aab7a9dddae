/** The file of refused rows, which can be corrected and imported again. */
import { csvLines } from "@touchmark/client/text";
import type { Finding } from "./row.ts";
import type { Table } from "./header.ts";

const REASON_COLUMN = "Refused because";
/** Excel needs it to recognise UTF-8. */
const BYTE_ORDER_MARK = "\ufeff";

/** The reason comes first, because a refused row can have too few or too many cells. */
export function refusedRowsCsv(
  { header, rows }: Table,
  problems: readonly Finding[],
  isNested: boolean,
): string {
  const reasons = new Map(problems.map((it) => [it.row, describeFinding(it)]));
  const start = header[0] === REASON_COLUMN ? 1 : 0;
  const lines = rows
    // A nested line needs the rows above it.
    .filter((it) => isNested || reasons.has(it.number))
    .map((it) => [reasons.get(it.number), ...it.cells.slice(start)]);
  return BYTE_ORDER_MARK + csvLines([[REASON_COLUMN, ...header.slice(start)], ...lines]);
}

export function describeFinding({ row, column, reason }: Finding): string {
  return `Row ${row}${column && `, column ${column}`}: ${reason}`;
}
