/** The form in which a table of the index is declared. */
import type { Sql } from "./database.ts";
import type { ReceiptRule } from "./event-rule.ts";

export interface Table {
  readonly name: string;
  /** As in CREATE TABLE, with the types TEXT, INTEGER and BLOB. */
  readonly columns: string;
  /** By name: the columns in parentheses, and any WHERE clause. */
  readonly indexes?: Readonly<Record<string, string>>;
  /** For the `details` of records: the column that names the record. Its rows are replaced when it changes. */
  readonly recordColumn?: string;
  /** Runs with -1 before the details of these records are replaced, and with 1 afterwards. */
  readonly adjustTotals?: (sql: Sql, records: readonly string[], sign: 1 | -1) => Promise<void>;
  /** The index keeps each row for as long as the node keeps the block at its `height`. */
  readonly isHistory?: boolean;
  /** The rows that a receipt adds. */
  readonly rowsOf?: ReceiptRule;
  /** The largest tables hold numbers from `strings` instead of text. */
  readonly isCompact?: boolean;
  /** SQLite stores the table in its primary key, which saves one B-tree. */
  readonly withoutRowid?: boolean;
}

export function columnsOf({ columns }: Table): readonly string[] {
  return columns.match(/\w+(?= (?:TEXT|INTEGER|BLOB)\b)/g) ?? [];
}
