/** What every import does: check the whole file, compare it with the ledger, and write what is missing. */

import { InputError } from "@touchmark/client";
import { field } from "../fields/field.ts";
import { ROWS } from "../fields/rows.ts";
import { IMPORT_COLUMN, NAMED_VALUE } from "../fields/structures.ts";
import type { PartnerList } from "../files/partner-list.ts";
import type { TaskClient } from "../runtime/client.ts";
import type { Run } from "../runtime/run.ts";
import type { TaskReport } from "../runtime/task.ts";
import { type Change, packChanges, submitAll } from "./changes.ts";
import { type Layout, readRows, type Source } from "./mapping.ts";
import {
  type Available,
  describeNeeds,
  type Needs,
  needsOf,
  readAvailable,
  requireAvailable,
} from "./needs.ts";
import { DATE_ORDERS, DECIMAL_MARKS } from "./notation.ts";
import { type Finding, groupsOf, type Row } from "./row.ts";

const LISTED_PROBLEMS_MAX = 50;
const GROUPED_ROWS_SHOWN_MAX = 3;
const HEADER_ROW_MAX = 1_000;
const CSV_FILES = ".csv,.tsv,.txt";
const FORMAT = "Columns and format";

export const IMPORT_INPUT = {
  file: field.file("File", "A CSV file with a header row", CSV_FILES).positional(),
  skipInvalid: field.flag(
    "Skip invalid rows",
    "List the rows that cannot be imported, and import the others",
  ),
  columns: field
    .text("Columns", "The column of a field, with fallbacks, as FIELD=COLUMN or FIELD=FIRST|SECOND")
    .structured(IMPORT_COLUMN)
    .list()
    .optional()
    .flag("column")
    .under(FORMAT),
  defaults: field
    .text("Defaults", "The value for an empty or missing column, as FIELD=VALUE")
    .structured(NAMED_VALUE)
    .inForm(ROWS.importDefault)
    .list()
    .optional()
    .flag("default")
    .under(FORMAT),
  mapping: field
    .textFile(
      "Mapping",
      "A YAML file that maps columns and values, and joins related files",
      (text, name) => ({ name, text }),
    )
    .optional()
    .under(FORMAT),
  related: field
    .file("Related files", "A file that the mapping joins", CSV_FILES)
    .list()
    .optional()
    .under(FORMAT),
  decimal: field
    .choice("Decimal mark", "Needed for a number such as 1,250", DECIMAL_MARKS)
    .optional()
    .under(FORMAT),
  dates: field.choice("Dates", "Needed for a date such as 01/02/2027", DATE_ORDERS).optional().under(FORMAT),
  headerRow: field
    .integer("Header row", "The row that names the columns, if it is not the first", 1, HEADER_ROW_MAX)
    .optional()
    .under(FORMAT),
};

export const FILL_DOWN = field
  .flag("Fill down", "A row that names no bill or order continues the one above")
  .under(FORMAT);

export interface Plan {
  readonly changes: readonly Change[];
  /** Has the outside suppliers that the file adds. */
  readonly partners?: PartnerList;
  /** The rows of one record, which are imported together or not at all. */
  readonly groups?: readonly (readonly Row[])[];
  /** Rows with a quantity of zero, which are skipped without an error. */
  readonly emptyRows?: Iterable<Row>;
}

export interface ImportResult {
  /** In a dry run, the number of rows that would be imported. */
  readonly imported: number;
  readonly unchanged: number;
  readonly skipped: readonly Finding[];
  readonly notes: readonly Finding[];
  readonly unusedColumns: readonly string[];
  readonly needs: Needs;
  readonly available: Available;
}

function rowCount(count: number): string {
  return `${count.toLocaleString("en-GB")} ${count === 1 ? "row" : "rows"}`;
}

function requireNoProblems(name: string, rows: readonly Row[]): void {
  const problems = rows.flatMap((it) => it.problem ?? []);
  if (problems.length === 0) return;
  const lines = problems
    .slice(0, LISTED_PROBLEMS_MAX)
    .map(({ row, column, reason }) => `Row ${row}${column && `, column ${column}`}: ${reason}`);
  if (problems.length > lines.length)
    lines.push("To list all of them, skip invalid rows in a dry run. CSV output has one line for each row.");
  throw new InputError(
    `${rowCount(problems.length)} of ${name} cannot be imported, so nothing was written`,
    [...lines, 'Correct the file, or import the other rows with the option "skip-invalid".'].join("\n"),
  );
}

/** Unlike other tasks, an import returns its result in a dry run. */
export async function importFile(
  client: TaskClient,
  run: Run,
  input: Source & { readonly skipInvalid: boolean; readonly layout: Layout },
  plan: (rows: readonly Row[]) => Promise<Plan>,
): Promise<ImportResult> {
  if (await run.hasEffects()) client.reportResumed();
  client.progress({ message: `Checking ${input.file.name}` });
  const { rows, unusedColumns } = await readRows(input.layout, input);
  const { changes, partners, groups = [], emptyRows = [] } = await plan(rows);
  if (!input.skipInvalid) requireNoProblems(input.file.name, rows);
  for (const row of emptyRows) row.reject("quantity", "the quantity is zero");
  for (const group of groups) {
    const invalid = group.find((it) => it.problem !== undefined);
    if (invalid)
      for (const row of group) row.reject("", `it belongs to the same record as row ${invalid.number}`);
  }
  const skipped = rows.flatMap((it) => it.problem ?? []);
  const notes = rows.flatMap((it) => (it.problem ? [] : it.notes));
  const imported = new Set(changes.flatMap((it) => it.rows)).size;

  const available = await readAvailable(client);
  const transactions = packChanges(changes, available.quotaUnits);
  const needs = needsOf(transactions);
  requireAvailable(needs, available);
  const [first] = changes;
  // One preview finds the refusals that apply to every row, such as a missing role.
  if (first) await client.checkBeforeUpload([first.op], () => run.hasEffects());
  if (first && !client.options.dryRun) {
    await client.confirmNow({
      title: `Import ${rowCount(imported)} of ${input.file.name}`,
      lines: Object.entries(describeNeeds(needs, available)).map(([label, value]) => ({ label, value })),
      notes: unusedColumns.length === 0 ? [] : [`Unused columns: ${unusedColumns.join(", ")}.`],
    });
    await partners?.save(run);
    await submitAll(client, run, transactions);
  }
  return {
    imported,
    unchanged: rows.length - imported - skipped.length,
    skipped,
    notes,
    unusedColumns,
    needs,
    available,
  };
}

/** Findings that differ only in their row share one line. */
function groupFindings(findings: readonly (Finding & { readonly outcome: string })[]) {
  return groupsOf(findings, (it) => `${it.column}\n${it.reason}`).map((group) => {
    const shown = group.slice(0, GROUPED_ROWS_SHOWN_MAX).map((it) => it.row);
    const rest = group.length > shown.length ? ` and ${group.length - shown.length} more` : "";
    return { ...group[0], row: shown.join(", ") + rest };
  });
}

export function importReport(client: TaskClient, result: ImportResult): TaskReport {
  const { imported, unchanged, unusedColumns, needs, available } = result;
  const { dryRun = false } = client.options;
  const skipped = result.skipped.map((it) => ({ ...it, outcome: "skipped" }));
  const notes = result.notes.map((it) => ({ ...it, outcome: "note" }));
  const fields = {
    ...(dryRun && describeNeeds(needs, available)),
    "Unused columns": unusedColumns.join(", ") || undefined,
  };
  return {
    message: `${dryRun ? "Dry run: would import" : "Imported"} ${rowCount(imported)} (${unchanged} already on the ledger, ${skipped.length} skipped).`,
    fields,
    json: Object.fromEntries(Object.keys(fields).map((it) => [it, undefined])),
    table: {
      columns: ["row", "column", "outcome", "reason"],
      rows: [...skipped, ...notes],
      groupedRows: [...groupFindings(skipped), ...groupFindings(notes)],
      json: { dryRun, imported, unchanged, skipped, notes, unusedColumns, needs, available },
    },
  };
}

/** The help text of an import. */
export function detailsOf({ required, optional }: Layout, advice: string): string {
  return `Required fields: ${required.join(", ")}.\n\nOptional fields: ${optional.join(", ")}.\n\n${advice} The whole file is checked first. A dry run shows what the import needs. Repeat an interrupted import to resume it.`;
}
