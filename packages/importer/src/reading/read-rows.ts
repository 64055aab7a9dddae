/** Reads a file into the rows of an import, or into the questions that must be answered first. */
import { InputError } from "@touchmark/client";
import type { Sheet } from "@touchmark/client/files";
import { Detection, subjectOf } from "./detection.ts";
import {
  excludeDecoration,
  excludeGrandTotal,
  excludeHidden,
  excludeSubtotals,
  excludeUnusedLine,
  rejectHistories,
} from "./filters.ts";
import { REASON_COLUMN, type Table, tableOf, widthProblem } from "./header.ts";
import { identifyParts, numberQuestions, readBoardLine } from "./identifiers.ts";
import { resolveLevels } from "./levels.ts";
import {
  addJoins,
  Columns,
  cellReader,
  fieldsOf,
  type Layout,
  type Mapping,
  readMapping,
  type Source,
} from "./mapping.ts";
import { type LeftOut, OtherQuantities } from "./other-quantities.ts";
import { defaultQuestion, type Question } from "./questions.ts";
import { checkEach, type Finding, Row, VALUE_BYTES_MAX } from "./row.ts";
import { readSheets } from "./table.ts";
import { unusedColumnQuestions } from "./unused-columns.ts";
import {
  applyHeaderScale,
  applyLengths,
  applyPackSizes,
  detectNotation,
  normalizePrice,
  normalizeStockStatus,
  normalizeUnits,
} from "./values.ts";

const WORDS_FOR_BILL =
  /(?<![a-z])([ei]?bom|bill.of.materials?|bills?|parts?(.?list)?|st(ü|ue)ckliste|export|refused|refused(.rows)?|jlc(pcb)?)(?![a-z])/gi;

export interface Reading {
  readonly table: Table;
  readonly detection: Detection;
  /** The rows must not be imported while there is a question. */
  readonly questions: readonly Question[];
  readonly rows: readonly Row[];
  /** For a row that continues a bill or an order, the row that starts it. */
  readonly heads: ReadonlyMap<Row, Row>;
  readonly excluded: readonly Finding[];
  readonly unusedColumns: readonly string[];
  /** The quantities of a stock list that are not imported, once its rows have been checked. */
  readonly leftOut: () => Promise<readonly LeftOut[]>;
}

function inspectSheet(sheet: Sheet, layout: Layout, source: Source, { given, rules }: Mapping) {
  const table = tableOf(source.file.name, sheet, source.headerRow, [
    ...[...given.values()].flat(),
    ...layout.required,
  ]);
  const detection = new Detection(table, layout.kind, fieldsOf(layout), given);
  const isDerived = (field: string) => {
    if (field === "quantity") {
      return detection.has("designators") && !detection.hasColumn(".*(qty|menge|amount).*");
    }
    return field === subjectOf(layout.kind)
      ? detection.has("value")
      : field === "part" && layout.kind === "bills";
  };
  const missing = layout.required.filter(
    (it) => !detection.has(it) && rules.get(it)?.default === undefined && !isDerived(it),
  );
  for (const field of missing) detection.askForColumn(field);
  return { name: sheet.name, table, detection, isComplete: missing.length === 0 && table.rows.length > 0 };
}

async function chooseSheet(layout: Layout, source: Source, mapping: Mapping) {
  const { file, read = readSheets } = source;
  const sheets = await read(file);
  const inspected = sheets
    .filter((it) => it.name === (source.sheet ?? it.name))
    .map((it) => inspectSheet(it, layout, source, mapping));

  const complete = inspected.filter((it) => it.isComplete);
  const chosen = complete[0] ?? inspected[0];
  if (chosen === undefined) {
    throw new InputError(
      `${source.file.name} has no sheet ${JSON.stringify(source.sheet)}`,
      `Its sheets are: ${sheets.map((it) => it.name).join(", ")}.`,
    );
  }

  if (complete.length === 1 || inspected.length === 1 || source.sheet !== undefined) {
    return { ...chosen, questions: chosen.detection.questions };
  }

  const choices = [...new Set([...complete, ...inspected])].map(({ name, table }) => ({
    value: name,
    label: `${name} (${table.rows.length} rows)`,
  }));
  const question: Question = { text: "Which sheet do you want to import?", option: "sheet", choices };
  return { ...chosen, questions: [question] };
}

function repeatsKey(rows: readonly Row[], key: string): boolean {
  return rows.some((row, at) => row.has(key) && row.raw(key) === rows[at - 1]?.raw(key));
}

function hasTreeRoot(rows: readonly Row[], key: string): boolean {
  return rows.some((it) => !it.has(key) && it.raw("level") === "0");
}

/** Copies the cells of these fields, except where the row has a value of its own. */
function inheritCells(row: Row, head: Row, fields: readonly string[]): void {
  for (const [field, cell] of head.cells) {
    if (fields.includes(field) && (row.cells.get(field)?.isDefault ?? true)) row.cells.set(field, cell);
  }
}

/** Some systems export the shared fields only in the first row of a bill or an order. Returns each row's first row. */
function fillDown(rows: readonly Row[], { shared }: Layout, { system }: Detection): ReadonlyMap<Row, Row> {
  const heads = new Map<Row, Row>();
  if (shared === undefined) return heads;

  const [key] = shared;
  const hasRecords = (system === "Odoo" || system === "ERPNext") && rows.some((it) => !it.has(key));
  // In a file that repeats the key, an empty cell is a mistake or the top of a tree.
  if (!hasRecords && (repeatsKey(rows, key) || hasTreeRoot(rows, key))) return heads;

  const inherited = [...shared, "isCurrent", "due"];
  let head: Row | undefined;
  for (const row of rows) {
    if (row.has(key)) {
      head = row;
      // The lines of two alternative bills must not add up.
      if (hasRecords && !row.has("bill")) row.set("bill", String(row.number));
    } else if (head !== undefined) {
      heads.set(row, head);
      inheritCells(row, head, inherited);
    }
  }
  return heads;
}

async function applyConditions(
  rows: readonly Row[],
  columns: Columns,
  mapping: Mapping,
  heads: ReadonlyMap<Row, Row>,
): Promise<void> {
  for (const { column, matches, text } of mapping.conditions) {
    const read = columns.reader(column);
    const isShared = [...heads.keys()].every((it) => read(it.source, it).text === "");
    await checkEach(rows, (row) => {
      const cell = read(((isShared && heads.get(row)) || row).source, row);
      const isKept = row.parse(column, () =>
        matches(
          cell.text.slice(0, VALUE_BYTES_MAX).trim(),
          cell.isNumber ? { decimal: "point" } : row.notation,
        ),
      );
      if (!isKept) row.exclude(column, `the row does not match ${text}`);
    });
  }
}

/** The file's name without its directory, its extension and words such as "BOM". */
function productNameIn(path: string): string {
  const fileName = path.split(/[/\\]/).at(-1) ?? "";
  const stem = fileName.replace(/\.\w+$/, "");
  return stem.replaceAll(WORDS_FOR_BILL, "").replaceAll(/^[-_. ]+|[-_. ]{1,8}$/g, "");
}

/** Only a circuit board's file is certain to describe one product. */
function nameProduct(rows: readonly Row[], table: Table, detection: Detection): readonly Question[] {
  const unnamed = rows.filter((it) => !it.has("part"));
  if (unnamed.length === 0 || detection.has("part")) return [];

  const assemblies = new Set(unnamed.map((it) => it.raw("bill")));
  const bill = unnamed[0]?.cells.get("bill");
  if (bill && detection.system === "InvenTree" && assemblies.size > 1) {
    throw new InputError(
      `${table.name} has the bills of ${assemblies.size} assemblies, but not their part numbers`,
      `Export it with the assemblies' IPNs, or import one bill at a time by setting the option "where", as in ${bill.column}=${bill.text}.`,
    );
  }

  const name = productNameIn(table.name);
  if (table.header[0] === REASON_COLUMN || !detection.isBoard || !/\p{L}/u.test(name)) {
    return [
      defaultQuestion(
        "part",
        'No column was recognised as the product. If this is the bill of one product, what is its part number? Otherwise set the option "column" to part=COLUMN.',
        name ? [name] : [],
      ),
    ];
  }

  for (const row of unnamed) row.set("part", name);
  unnamed[0]?.note(
    "part",
    `the product is named ${name} after the file. A default for the field "part" changes that.`,
  );
  return [];
}

function orderQuestions(rows: readonly Row[]): readonly Question[] {
  const has = (field: string) => rows.some((it) => it.has(field));
  return [
    ...(has("part") && !has("supplier") && !has("member")
      ? [defaultQuestion("supplier", "Who is the supplier?", [])]
      : []),
    ...(has("price") && !has("currency")
      ? [defaultQuestion("currency", "In which currency are the prices?", ["EUR", "USD", "GBP"])]
      : []),
  ];
}

export async function readRows(layout: Layout, source: Source, now = new Date()): Promise<Reading> {
  const { kind } = layout;
  const mapping = readMapping(layout, source);
  const { table, detection, questions: columnQuestions } = await chooseSheet(layout, source, mapping);
  if (kind === "stock" && detection.hasColumn("vouchertype") && !mapping.given.has("quantity")) {
    throw new InputError(`${table.name} lists stock movements`, "Export the stock balance instead.");
  }
  const ids = detection.databaseIds();
  if (ids !== undefined && columnQuestions[0]?.option !== "sheet") {
    throw new InputError(
      `the column "${ids.column}" of ${table.name} has InvenTree's database IDs instead of part numbers`,
      `Export it with the parts' IPNs and names, or use the mapping examples/import/inventree.yaml. If these are your part numbers, set the option "column" to ${ids.field}=${ids.column}.`,
    );
  }
  const columns = new Columns(table);
  await addJoins(columns, mapping.joins, source);
  mapping.root.rejectUnknownKeys();
  const unread = {
    table,
    detection,
    rows: [],
    heads: new Map(),
    excluded: [],
    unusedColumns: [],
    leftOut: async () => [],
  };
  if (columnQuestions.length > 0) return { ...unread, questions: columnQuestions };
  const readers = [...mapping.rules]
    .filter(([field, rule]) => detection.has(field) || rule.default !== undefined)
    .map(([field, rule]) => ({
      field,
      read: cellReader(columns, field, { ...rule, from: detection.columnsFor(field) }),
    }));
  const all = await checkEach(table.rows, (tableRow) => {
    const row = new Row(tableRow);
    row.wasRefused = table.header[0] === REASON_COLUMN;
    const problem = widthProblem(table, tableRow);
    if (problem !== undefined) row.reject("", `the row has ${problem}`);
    // A join reports its problem by column, so the cells are added afterwards.
    const cells = readers.map(({ field, read }) => ({ field, cell: read(row) }));
    for (const { field, cell } of cells) row.cells.set(field, cell);
    if (kind === "purchase-orders") normalizePrice(row);
    else if (row.has("status")) normalizeStockStatus(row);
    return row;
  });
  const kept = () => all.filter((it) => it.exclusion === undefined);

  const heads = fillDown(all, layout, detection);
  const isNumberChosen = mapping.given.has(subjectOf(kind));
  const unnumbered = identifyParts(all, kind, detection, isNumberChosen);
  await checkEach(all, (it) => excludeDecoration(it, kind, table));
  if (detection.has("quantity")) excludeSubtotals(all, detection.system === "Odoo");
  if (kind === "stock") excludeGrandTotal(kept());
  const lines = kept();
  const today = now.toISOString().slice(0, 10);
  const isOpen = (field: string) => mapping.rules.has(field) && !mapping.given.has(field);
  const { isBoard } = detection;
  const overlooked = unusedColumnQuestions({
    table,
    rows: lines,
    used: columns.used,
    isOpen,
    isBoard,
    today,
  });
  if (overlooked.length > 0) return { ...unread, questions: overlooked };
  await checkEach(lines, (it) => applyHeaderScale(it, kind));
  const others = kind === "stock" ? new OtherQuantities(table, lines, columns, mapping) : undefined;
  const questions = [...detectNotation(lines, table, mapping.notation, others?.numberTexts() ?? [])];
  await applyConditions(lines, columns, mapping, heads);
  questions.push(...excludeHidden(kept()));
  if (kind === "bills") {
    if (detection.isBoard) await checkEach(lines, readBoardLine);
    await checkEach(lines, (it) => excludeUnusedLine(it, today));
    questions.push(...resolveLevels(lines, detection.system === "InvenTree"));
    questions.push(...nameProduct(kept(), table, detection));
  }
  questions.push(...numberQuestions(unnumbered, kind, detection, isNumberChosen));
  rejectHistories(kept(), kind);
  // These questions state totals, which depend on the decimal mark.
  if (others && !questions.some((it) => it.option === "decimal")) {
    questions.push(...(await others.questions(kept())));
  }
  const rows = (await others?.split(kept())) ?? kept();
  questions.push(...normalizeUnits(rows, detection, mapping.units));
  if (kind === "stock") await applyPackSizes(rows);
  questions.push(...(await applyLengths(rows, mapping.units)));
  if (kind === "purchase-orders" || kind === "supplier-parts") questions.push(...orderQuestions(rows));
  const unusedColumns = table.header.filter((_, at) => !columns.used.has(at));
  return {
    table,
    detection,
    questions,
    rows,
    heads,
    excluded: all.flatMap((it) => it.exclusion ?? []),
    unusedColumns,
    leftOut: async () => (await others?.leftOut()) ?? [],
  };
}
