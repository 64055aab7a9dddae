/** What every import does: check the whole file, compare it with the ledger, and write what is missing. */

import { InputError } from "@touchmark/client";
import { formatUnit, partLabel } from "@touchmark/client/text";
import type { Id } from "@touchmark/core";
import {
  type AnyTask,
  counted,
  type Fields,
  field,
  IMPORT_COLUMN,
  jsonDigest,
  NAMED_VALUE,
  type Run,
  type Steps,
  type Task,
  type TaskClient,
  task,
  type Values,
  YAML_BYTES_MAX,
} from "@touchmark/tasks/internal";
import type { PartnerList } from "@touchmark/tasks/internal/files";
import { defaultCurrency } from "@touchmark/tasks/internal/parts";
import type { ResultKinds } from "@touchmark/tasks/internal/reads";
import type { Layout, Source } from "../reading/mapping.ts";
import { DATE_ORDERS, DECIMAL_MARKS } from "../reading/notation.ts";
import { describeLeftOut, type LeftOut } from "../reading/other-quantities.ts";
import {
  askAll,
  defaultQuestion,
  QUESTION_ROUNDS_MAX,
  type Question,
  UNIT_CHOICES,
} from "../reading/questions.ts";
import { readRows } from "../reading/read-rows.ts";
import { describeFinding, refusedRowsCsv } from "../reading/refused-rows.ts";
import { areValid, type Finding, groupsOf, type Row } from "../reading/row.ts";
import { type Change, type Count, packChanges, submitAll } from "./changes.ts";
import {
  type Available,
  describeNeeds,
  type Needs,
  needsOf,
  readAvailable,
  requireAvailable,
} from "./needs.ts";
import { type NewPart, registrationOf, UNIT_MISSING } from "./new-parts.ts";
import { type PreviewRow, ROUNDED, ZERO_QUANTITY } from "./quantities.ts";
import { describeCount } from "./stock-counts.ts";
import { correctionQuestions, describeCorrections, type UnitCorrection } from "./unit-corrections.ts";

const LISTED_PROBLEMS_MAX = 50;
const PREVIEW_ROWS_MAX = 1_000;
const LISTED_PARTS_MAX = 10;
const GROUPED_ROWS_SHOWN_MAX = 3;
const CONFIRMED_COUNTS_MAX = 20;
const HEADER_ROW_MAX = 1_000;
const TABLE_FILES = ".csv,.tsv,.txt,.xlsx";
export const FORMAT = "Columns and format";

export const IMPORT_INPUT = {
  file: field.file("File", "A CSV or XLSX file", TABLE_FILES).positional(),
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
    .list()
    .optional()
    .flag("default")
    .under(FORMAT),
  where: field
    .text("Row filters", "Import only the rows that match, such as Status=Active, Type!=Service or Qty>0")
    .list()
    .optional()
    .under(FORMAT),
  units: field
    .text("Units", "The meaning of an unknown unit, such as MT=m")
    .list()
    .optional()
    .flag("unit")
    .under(FORMAT),
  sheet: field.text("Sheet", "The name of the workbook's sheet").optional().under(FORMAT),
  mapping: field
    .textFile(
      "Mapping",
      "A YAML file that maps columns and values, and joins related files",
      (text, name) => ({ name, text }),
      YAML_BYTES_MAX,
    )
    .optional()
    .under(FORMAT),
  related: field
    .file("Related files", "A file that the mapping joins", TABLE_FILES)
    .list()
    .optional()
    .under(FORMAT),
  decimal: field
    .choice("Decimal mark", "Needed for a number such as 1,250", DECIMAL_MARKS)
    .optional()
    .under(FORMAT),
  dates: field.choice("Dates", "Needed for a date such as 01/02/2027", DATE_ORDERS).optional().under(FORMAT),
  headerRow: field
    .integer("Header row", "The row that names the columns, or 0 if there is none", 0, HEADER_ROW_MAX)
    .optional()
    .under(FORMAT),
};

export const KNOWN_PARTS_ONLY = field.flag(
  "Known parts only",
  "Refuse a row whose part is not registered, instead of creating the part",
);

type ImportInput = Source & { readonly skipInvalid: boolean; readonly layout: Layout };

export interface Plan {
  /** The changes refer to these parts by placeholder ids. */
  readonly newParts?: readonly NewPart[];
  /** The changes already use the corrected units. */
  readonly corrections?: readonly UnitCorrection[];
  readonly changes: readonly Change[];
  /** Has the outside suppliers that the file adds. */
  readonly partners?: PartnerList;
  /** The rows of one record, which are imported together or not at all. */
  readonly groups?: readonly (readonly Row[])[];
  /** Rejected rows that are not errors, such as those with a quantity of zero. */
  readonly emptyRows?: ReadonlySet<Row>;
  /** The rows that they concern are rejected until they are answered. */
  readonly questions?: readonly Question[];
}

export interface ImportResult {
  /** In a dry run, the number of rows that would be imported. */
  readonly imported: number;
  readonly unchanged: number;
  readonly skipped: readonly Finding[];
  readonly notes: readonly Finding[];
  readonly newParts: readonly Readonly<Record<"partNumber" | "name" | "unit", string>>[];
  readonly counts: readonly Count[];
  /** Only a dry run that skips invalid rows, and has nobody to ask, leaves questions open. */
  readonly questions: readonly Question[];
  /** The first rows that have a quantity. */
  readonly preview: readonly PreviewRow[];
  /** The invalid rows with their reasons, and the other rows of their records. */
  readonly refusedCsv: string | undefined;
  /** The first part whose bill was written. */
  readonly firstAssembly: Id<"vers"> | undefined;
  readonly unusedColumns: readonly string[];
  /** The totals of a stock list that are not imported, by column. */
  readonly leftOut: readonly LeftOut[];
  readonly needs: Needs;
  readonly available: Available;
}

function rowCount(count: number): string {
  return `${count.toLocaleString("en-GB")} ${count === 1 ? "row" : "rows"}`;
}

/** Returns one finding for each row of the file that is left out whole. A row of stock can have several quantities. */
function problemsOf(rows: readonly Row[]): readonly Finding[] {
  return groupsOf(rows, (it) => String(it.number))
    .filter((group) => group.every((it) => it.problem))
    .flatMap((group) => (group.find((it) => it.problem?.reason !== ZERO_QUANTITY) ?? group[0]).problem ?? []);
}

function requireNoProblems(name: string, rows: readonly Row[]): void {
  const problems = problemsOf(rows);
  if (problems.length === 0) return;
  const lines = problems.slice(0, LISTED_PROBLEMS_MAX).map(describeFinding);
  if (problems.length > lines.length) lines.push("To list all of them, skip invalid rows in a dry run.");
  throw new InputError(
    `${rowCount(problems.length)} of ${name} cannot be imported, so nothing was written`,
    [
      ...lines,
      'Correct the file, or leave out rows with the option "where". The option "skip-invalid" skips each invalid row with its whole bill or order.',
    ].join("\n"),
  );
}

/** Returns the invalid rows and the other rows of their groups, which it rejects. */
function refuseGroups(invalid: readonly Row[], groups: NonNullable<Plan["groups"]>): readonly Row[] {
  const refused = new Set(invalid);
  for (const group of groups) {
    const cause = group.find((it) => refused.has(it));
    if (cause === undefined) continue;

    for (const row of group) {
      row.reject("", `it can only be imported together with row ${cause.number}, which was refused`);
      refused.add(row);
    }
  }
  return [...refused];
}

/** Leaves out each record that has an invalid row, and the new parts and corrections that only such records need. */
function withoutInvalid(
  rows: readonly Row[],
  { groups = [], newParts = [], corrections = [], emptyRows, ...plan }: Plan,
) {
  const invalid = rows.filter((it) => it.problem !== undefined && !emptyRows?.has(it));
  const refused = refuseGroups(invalid, groups);

  const changes = plan.changes.filter((it) => areValid(it.rows));
  const written = new Set(changes.flatMap((it) => it.rows));
  const isNeeded = (it: NewPart | UnitCorrection) => it.rows.some((row) => written.has(row));

  return {
    ...plan,
    changes,
    invalid,
    refused,
    imported: new Set([...written].map((it) => it.number)).size,
    counts: changes.flatMap((it) => it.count ?? []),
    newParts: newParts.filter(isNeeded),
    corrections: corrections.filter(isNeeded),
  };
}

function describeNewParts(parts: ImportResult["newParts"]): string | undefined {
  if (parts.length === 0) return undefined;
  const listed = parts
    .slice(0, LISTED_PARTS_MAX)
    .map((it) => `${it.partNumber} (${it.name && `${it.name}, `}${it.unit})`);
  return (
    listed.join(", ") + (parts.length > listed.length ? ` and ${parts.length - listed.length} more` : "")
  );
}

function unitQuestions(invalid: readonly Row[], { skipInvalid, defaults }: ImportInput): readonly Question[] {
  const rows = invalid.filter((it) => it.problem?.reason === UNIT_MISSING);
  if (rows[0] === undefined || defaults?.includes("unit=-")) return [];
  const parts = [...new Set(rows.map((it) => it.raw("component") || it.raw("part") || it.raw("number")))];
  const listed =
    parts.slice(0, LISTED_PARTS_MAX).join(", ") + (parts.length > LISTED_PARTS_MAX ? " and others" : "");
  const text = `In ${rowCount(rows.length)}, from row ${rows[0].number} on, ${UNIT_MISSING}: ${listed}. Which unit do these parts have? If they differ, first import a file that has their units.`;
  const skip = skipInvalid ? [{ value: "-", label: "Skip these rows" }] : [];
  return [{ ...defaultQuestion("unit", text, []), choices: [...UNIT_CHOICES, ...skip] }];
}

type Planner = (rows: readonly Row[]) => Promise<Plan>;

/** Plans the import as soon as the file has no open question. Only the plan can ask about the ledger. */
async function checkOnce(input: ImportInput, plan: Planner) {
  const reading = await readRows(input.layout, input);
  if (reading.questions.length > 0) return { ...reading, planned: undefined };
  const unreadable = new Set(reading.rows.filter((it) => it.problem !== undefined));
  const whole = await plan(reading.rows);
  const checked = withoutInvalid(reading.rows, whole);
  const questions = [
    ...unitQuestions(checked.invalid, input),
    ...correctionQuestions(whole.corrections ?? []),
    ...(whole.questions ?? []),
  ];
  return { ...reading, questions, planned: { unreadable, checked } };
}

/** Reads and plans again after each round of questions. */
async function checkFile(client: TaskClient, input: ImportInput, plan: Planner) {
  const isPreview = client.options.dryRun && input.skipInvalid && client.options.ask === undefined;
  let answers: ImportInput = { ...input, read: client.options.parsers?.readSheets };
  for (let round = 0; round < QUESTION_ROUNDS_MAX; round++) {
    const { planned, ...reading } = await checkOnce(answers, plan);
    if (planned && (reading.questions.length === 0 || isPreview)) return { ...reading, ...planned };
    answers = await askAll(
      client,
      answers,
      reading.questions,
      async (it) => (await checkOnce(it, plan)).questions,
    );
  }
  throw new InputError(`${input.file.name} raises too many questions`, "Describe it in a mapping file.");
}

function describeCounts(counts: readonly Count[]): string {
  const rest = counts.length - CONFIRMED_COUNTS_MAX;
  const listed = counts.slice(0, CONFIRMED_COUNTS_MAX).map(describeCount).join(", ");
  return listed + (rest > 0 ? ` and ${rest} more, which a dry run lists` : "");
}

/** Unlike other tasks, an import returns its result in a dry run. */
async function importFile(
  client: TaskClient,
  run: Run,
  input: ImportInput,
  plan: Planner,
): Promise<ImportResult> {
  if (await run.hasEffects()) client.reportResumed();
  client.progress({ message: `Checking ${input.file.name}` });
  const reading = await checkFile(client, input, plan);
  const { table, rows, excluded, unusedColumns, questions, unreadable, checked } = reading;
  const { partners, imported, counts } = checked;
  if (!input.skipInvalid) requireNoProblems(input.file.name, checked.invalid);
  const skipped = [...excluded, ...problemsOf([...checked.invalid, ...rows])].sort((a, b) => a.row - b.row);
  const leftOut = await reading.leftOut();
  const notes = rows.flatMap((it) => (it.problem ? [] : it.notes));
  const refusedCsv = checked.refused[0] && refusedRowsCsv(reading, checked.refused);
  const currency = await defaultCurrency(client);
  const registrations = checked.newParts.map((it) => registrationOf(it, currency));
  const changes = [...registrations, ...checked.corrections, ...checked.changes];
  const newParts = changes
    .flatMap(({ op }) => (op.kind === "part.register" ? op.parts : []))
    .map((it) => ({ partNumber: partLabel(it), name: it.name, unit: formatUnit(it.unit) }));
  const corrected = changes.filter((it) => it.op.kind === "part.correct").length;

  const available = await readAvailable(client);
  const transactions = packChanges(changes, available.quotaUnits);
  const needs = needsOf(transactions);
  requireAvailable(needs, available);
  const [first] = changes;
  // One preview finds the refusals that apply to every row, such as a missing role.
  if (first) await client.checkBeforeUpload([first.op], () => run.hasEffects());
  let firstAssembly: Id<"vers"> | undefined;
  if (first && !client.options.dryRun) {
    await client.confirmNow({
      title: `Import ${rowCount(imported)} of ${input.file.name}`,
      lines: Object.entries({
        "Corrected parts": corrected,
        "Skipped rows": skipped.length,
        "Rounded quantities": notes.filter((it) => it.reason.startsWith(ROUNDED)).length,
        ...describeNeeds(needs, available),
      }).flatMap(([label, value]) => (value ? [{ label, value: `${value}` }] : [])),
      notes: Object.entries({
        "New parts": describeNewParts(newParts),
        Counts: describeCounts(counts),
        "Corrected units": describeCorrections(checked.corrections),
        "Left out": leftOut.map(describeLeftOut).join("; "),
        "Unused columns": unusedColumns.join(", "),
      }).flatMap(([label, list]) => (list ? [`${label}: ${list}.`] : [])),
    });
    await partners?.save(run);
    const submit = (list: readonly Change[]) =>
      submitAll(client, run, packChanges(list, available.quotaUnits));
    let final = checked;
    if (registrations.length > 0) {
      await submit(registrations);
      // The new parts now have their real ids, so the plan is made again.
      for (const row of rows) if (!unreadable.has(row)) row.problem = undefined;
      final = withoutInvalid(rows, await plan(rows));
      if (
        final.newParts.length > 0 ||
        final.imported !== imported ||
        jsonDigest(final.counts) !== jsonDigest(counts)
      ) {
        throw new InputError(
          "the new parts were created, but the other records have changed since the check",
          "Repeat the import.",
        );
      }
    }
    await submit([...final.corrections, ...final.changes]);
    [firstAssembly] = final.changes.flatMap(({ op }) => (op.kind === "part.setBill" ? [op.version] : []));
  }
  return {
    imported,
    unchanged: table.rows.length - imported - skipped.length,
    skipped,
    notes,
    newParts,
    counts,
    questions,
    preview: changes.flatMap((it) => it.preview ?? []).slice(0, PREVIEW_ROWS_MAX),
    refusedCsv,
    firstAssembly,
    unusedColumns,
    leftOut,
    needs,
    available,
  };
}

/** Rows that have the same finding share one line. */
export function groupFindings(findings: readonly Finding[], outcome: string) {
  return groupsOf(findings, (it) => `${it.column}\n${it.reason}`).map((group) => {
    const shown = group.slice(0, GROUPED_ROWS_SHOWN_MAX).map((it) => it.row);
    const rest = group.length > shown.length ? ` and ${group.length - shown.length} more` : "";
    return { ...group[0], outcome, row: shown.join(", ") + rest };
  });
}

function importReport(client: TaskClient, { imported, unchanged, skipped, counts }: ImportResult): string {
  const withCounts = counts.length === 0 ? "" : `, with ${counted(counts.length, "count")}`;
  return `${client.options.dryRun ? "Dry run: would import" : "Imported"} ${rowCount(imported)} (${unchanged} already on the ledger, ${skipped.length} skipped)${withCounts}.`;
}

function importOutput<T extends { readonly client: TaskClient; readonly result: ImportResult }>(
  out: ResultKinds<T>,
) {
  const findings = (name: "skipped" | "notes") =>
    out
      .table(
        "",
        (it) => it.result[name],
        (row) => ({
          row: row.integer("Row", (it) => it.row),
          column: row.text("Column", (it) => it.column),
          reason: row.text("Reason", (it) => it.reason),
        }),
      )
      .only("json");
  const lines = (linesOf: typeof groupFindings) =>
    out.table(
      "",
      ({ result }) => [...linesOf(result.skipped, "skipped"), ...linesOf(result.notes, "note")],
      (row) => ({
        row: row.text("Row", (it) => it.row),
        column: row.text("Column", (it) => it.column),
        outcome: row.text("Outcome", (it) => it.outcome),
        reason: row.text("Reason", (it) => it.reason),
      }),
    );
  const amounts = (name: "needs" | "available") => ({
    budgetBytes: out.integer("Storage budget", (it) => it.result[name].budgetBytes),
    stateBytes: out.integer("State quota", (it) => it.result[name].stateBytes),
    quotaUnits: out.integer("Rate quota", (it) => it.result[name].quotaUnits),
    openObjects: out.integer("Open objects", (it) => it.result[name].openObjects),
  });
  return {
    overview: out.summaries(({ client, result }) => {
      const facts = Object.entries({
        "New parts": describeNewParts(result.newParts),
        ...(client.options.dryRun && describeNeeds(result.needs, result.available)),
        "Unused columns": result.unusedColumns.join(", "),
      });
      return [{ title: "", lines: facts.flatMap(([label, value]) => (value ? [{ label, value }] : [])) }];
    }),
    counts: out
      .table(
        "Counts",
        (it) => it.result.counts,
        (row) => ({
          partNumber: row.text("Part", (it) => it.partNumber),
          batchNumber: row.text("Batch", (it) => it.batchNumber),
          recordedText: row.text("Recorded", (it) => it.recordedText),
          countedText: row.text("Counted", (it) => it.countedText),
        }),
      )
      .only("text", "json"),
    leftOut: out
      .table(
        "Left out",
        (it) => it.result.leftOut,
        (row) => ({
          column: row.text("Column", (it) => it.column),
          rows: row.integer("Rows", (it) => it.rows),
          totalText: row.text("Total not imported", (it) => it.totalText),
        }),
      )
      .only("text", "json"),
    grouped: lines(groupFindings).only("text"),
    rows: lines((all, outcome) => all.map((it) => ({ ...it, outcome, row: `${it.row}` }))).only("csv"),
    dryRun: out.flag("Dry run", (it) => it.client.options.dryRun === true).only("json"),
    imported: out.integer("Imported", (it) => it.result.imported).only("json"),
    unchanged: out.integer("Unchanged", (it) => it.result.unchanged).only("json"),
    skipped: findings("skipped"),
    notes: findings("notes"),
    newParts: out
      .table(
        "New parts",
        (it) => it.result.newParts,
        (row) => ({
          partNumber: row.text("Part number", (it) => it.partNumber),
          name: row.text("Name", (it) => it.name),
          unit: row.text("Unit", (it) => it.unit),
        }),
      )
      .only("json"),
    unusedColumns: out.texts("Unused columns", (it) => it.result.unusedColumns).only("json"),
    needs: out
      .group("Needs", {
        ...amounts("needs"),
        transactions: out.integer("Transactions", (it) => it.result.needs.transactions),
      })
      .only("json"),
    available: out
      .group("Available", {
        ...amounts("available"),
        allowanceBytes: out.integer("Import allowance", (it) => it.result.available.allowanceBytes),
        dailyBudgetBytes: out.integer("Daily budget", (it) => it.result.available.dailyBudgetBytes),
      })
      .only("json"),
  };
}

interface ImportKind<F extends Fields>
  extends Pick<Steps<F, ImportResult>, "name" | "operations" | "title" | "summary" | "examples" | "input"> {
  readonly layout: Layout;
  /** Follows the list of fields in the help. */
  readonly advice: string;
  plan(client: TaskClient, rows: readonly Row[], input: Values<F>, run: Run): Promise<Plan>;
}

export function importTask<const F extends Fields & typeof IMPORT_INPUT>(
  kind: ImportKind<F>,
): Task<F, ImportResult>;
export function importTask({ layout, advice, plan, ...kind }: ImportKind<typeof IMPORT_INPUT>): AnyTask {
  return task({
    ...kind,
    audience: ["designer", "maker", "supplier"],
    details: `Required fields: ${layout.required.join(", ")}.\n\nOptional fields: ${layout.optional.join(", ")}.\n\n${advice} The whole file is checked first. A dry run shows what the import needs. Repeat an interrupted import to resume it.`,
    execute: (client, input, run) =>
      importFile(client, run, { ...input, layout }, (rows) => plan(client, rows, input, run)),
    report: ({ client, result }) => importReport(client, result),
    output: (out) => importOutput(out),
  });
}
