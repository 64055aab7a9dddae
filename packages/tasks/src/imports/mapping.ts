/** Turns a file's columns into the fields of an import. See docs/guide/how-to/import-data.md. */
import { ConfigSection, InputError } from "@touchmark/client";
import type { FileInput } from "@touchmark/client/files";
import { DATE_ORDERS, DECIMAL_MARKS, type Notation } from "./notation.ts";
import { type Cell, checkEach, Row } from "./row.ts";
import { readTable, type Table, type TableRow } from "./table.ts";

const KINDS = [
  "parts",
  "supplier-parts",
  "bills",
  "substitutes",
  "stock",
  "serials",
  "purchase-orders",
] as const;

/** Every row repeats the work for each join, fallback column and joined value. */
const JOINS_MAX = 16;
const ALTERNATIVES_MAX = 16;
const JOINED_CHARACTERS_MAX = 2_048;

export interface Layout {
  readonly kind: (typeof KINDS)[number];
  readonly required: readonly string[];
  readonly optional: readonly string[];
  /** The fields that the rows of one bill or order have in common. */
  readonly shared?: readonly [key: string, ...others: string[]];
}

export interface Source extends Notation {
  readonly file: FileInput;
  readonly mapping?: { readonly name: string; readonly text: string } | undefined;
  readonly related?: readonly FileInput[] | undefined;
  readonly columns?: readonly string[] | undefined;
  readonly defaults?: readonly string[] | undefined;
  readonly headerRow?: number | undefined;
  readonly fillDown?: boolean | undefined;
}

interface Rule {
  /** The first of these columns that has a value is used. */
  readonly from?: readonly string[] | undefined;
  readonly extract?: ((value: string) => string) | undefined;
  readonly values?: ReadonlyMap<string, string>;
  readonly default?: string | undefined;
}

type ReadColumn = (source: TableRow, row: Row) => string;

function simplified(name: string): string {
  return name.toLowerCase().replaceAll(/[\s_-]/g, "");
}

function indexOf({ name, header }: Table, column: string): number {
  const [isExact, wanted] = [header.includes(column), simplified(column)];
  const matches = (it: string) => (isExact ? it === column : simplified(it) === wanted);
  const count = header.filter(matches).length;
  if (count === 1) return header.findIndex(matches);
  throw new InputError(
    `${name} has ${count === 0 ? "no" : "more than one"} column ${JSON.stringify(column)}`,
    `Its columns are: ${header.join(", ")}.\nName the right one as FIELD=COLUMN in the option "column", or in a mapping file.`,
  );
}

/** An unquoted separator in a value would otherwise move the later values into the wrong columns. */
function widthProblem({ header }: Table, { cells }: TableRow): string | undefined {
  return cells.length === header.length
    ? undefined
    : `${cells.length} cells, but the header has ${header.length}`;
}

/** The columns of the imported file and, as JOIN.COLUMN, those of the related files. */
class Columns {
  readonly used = new Set<number>();
  private readonly table: Table;
  private readonly joins = new Map<string, (column: string) => ReadColumn>();

  constructor(table: Table) {
    this.table = table;
  }

  reader(name: string): ReadColumn {
    const [, join = "", column = ""] = /^([^.]+)\.(.+)$/.exec(name) ?? [];
    const joined = this.joins.get(join);
    if (joined !== undefined) return joined(column);
    const at = indexOf(this.table, name);
    this.used.add(at);
    return ({ cells }) => cells[at] ?? "";
  }

  join(name: string, related: Table, from: string, to: string): void {
    const [readKey, keyAt] = [this.reader(from), indexOf(related, to)];
    const byKey = Map.groupBy(related.rows, (it) => it.cells[keyAt]);
    const find = (source: TableRow, row: Row) => {
      const key = readKey(source, row);
      if (key === "") return undefined;
      const matches = byKey.get(key) ?? [];
      if (matches.length !== 1)
        row.reject(from, `${related.name} has ${matches.length} rows whose ${to} is ${JSON.stringify(key)}`);
      const [match] = matches;
      const problem = match && widthProblem(related, match);
      if (match && problem) row.reject(from, `row ${match.number} of ${related.name} has ${problem}`);
      return match;
    };
    this.joins.set(name, (column) => {
      const at = indexOf(related, column);
      return (source, row) => {
        const value = find(source, row)?.cells[at] ?? "";
        if (value.length <= JOINED_CHARACTERS_MAX) return value;
        row.reject(
          from,
          `its ${column} in ${related.name} has more than ${JOINED_CHARACTERS_MAX} characters`,
        );
        return "";
      };
    });
  }
}

async function addJoins(
  columns: Columns,
  joins: ConfigSection,
  { file, related = [] }: Source,
): Promise<void> {
  const tables = new Map<FileInput, Table>();
  for (const [at, name] of joins.keys().entries()) {
    if (at === JOINS_MAX) joins.fail(name, `an import has at most ${JOINS_MAX} joins`);
    const join = joins.section(name);
    const fileName = join.text("file") ?? join.missing("file");
    const found =
      [...related, file].find((it) => it.name.split(/[/\\]/).at(-1) === fileName) ??
      join.fail("file", `${fileName} was not given`, 'Add it with the option "related".');
    const table = tables.get(found) ?? (await readTable(found));
    tables.set(found, table);
    columns.join(name, table, join.text("from") ?? join.missing("from"), join.text("to") ?? "id");
  }
}

/** A caller of the integration server writes the pattern, and a regular expression could backtrack for hours. */
function extractorOf(pattern: string): Rule["extract"] {
  const [before = "", after, extra] = pattern.split("*");
  if (after === undefined || extra !== undefined) return undefined;
  return (value) => {
    const start = value.indexOf(before);
    const end = after === "" ? value.length : value.indexOf(after, start + before.length);
    return start < 0 || end < 0 ? value : value.slice(start + before.length, end);
  };
}

function alternativesIn(text: string | undefined): readonly string[] | undefined {
  const columns = text?.split("|").map((it) => it.trim());
  if (columns === undefined || columns.length <= ALTERNATIVES_MAX) return columns;
  throw new InputError(`a field names more than ${ALTERNATIVES_MAX} columns`, "Use fewer fallback columns.");
}

function ruleOf(fields: ConfigSection, name: string): Rule {
  if (fields.isValue(name)) return { from: alternativesIn(fields.text(name)) };
  const rule = fields.section(name);
  const values = rule.section("values");
  return {
    from: alternativesIn(rule.text("from")),
    extract: rule.parsed("extract", "a pattern with one *, such as [*]", extractorOf),
    values: new Map(values.keys().map((it) => [it, (values.isValue(it) && values.text(it)) || ""])),
    default: rule.text("default"),
  };
}

function assignmentsIn(texts: readonly string[], fields: readonly string[]): ReadonlyMap<string, string> {
  const pairs = texts.map((text) => {
    const [, name = "", value = ""] = /^([^=]+)=(.+)$/.exec(text) ?? [];
    const field = fields.find((it) => simplified(it) === simplified(name));
    if (field !== undefined) return [field, value.trim()] as const;
    throw new InputError(
      `${JSON.stringify(text)} sets no field`,
      `Write FIELD=COLUMN for a column, or FIELD=VALUE for a default. The fields are: ${fields.join(", ")}.`,
    );
  });
  return new Map(pairs);
}

function cellReader(columns: Columns, field: string, { from = [], ...rule }: Rule) {
  const readers = from.map((column) => ({ column, read: columns.reader(column) }));
  return (source: TableRow, row: Row): Cell => {
    for (const { column, read } of readers) {
      // The ledger stores single lines.
      const written = read(source, row).replaceAll(/[\t\r\n]+/g, " ");
      const extracted = rule.extract?.(written) ?? written;
      const text = (rule.values?.get(extracted) ?? extracted).trim();
      if (text !== "") return { column, text };
    }
    return { column: from[0] ?? field, text: rule.default ?? "" };
  };
}

/** Some systems export the shared fields only in the first row of a bill or an order. */
function fillDown(rows: readonly Row[], shared: NonNullable<Layout["shared"]>): void {
  for (const [at, row] of rows.entries()) {
    if (row.has(shared[0])) continue;
    for (const [field, cell] of rows[at - 1]?.cells ?? [])
      if (shared.includes(field)) row.cells.set(field, cell);
  }
}

export async function readRows(layout: Layout, source: Source) {
  const { name = "", text = "" } = source.mapping ?? {};
  const root = ConfigSection.parse(name, text, "See docs/guide/how-to/import-data.md for the format.");
  const kinds = KINDS.filter((it) => root.has(it));
  if (kinds.length > 0 && !kinds.includes(layout.kind)) root.missing(layout.kind);
  const section = root.section(layout.kind);
  const [decimal, dates] = [root.choice("decimal", DECIMAL_MARKS), root.choice("dates", DATE_ORDERS)];
  const notation = { decimal: source.decimal ?? decimal, dates: source.dates ?? dates };
  const table = await readTable(source.file, source.headerRow);
  const columns = new Columns(table);
  await addJoins(columns, section.section("joins"), source);

  const fields = [...layout.required, ...layout.optional];
  const rules = fields.map((field) => ({ field, rule: ruleOf(section.section("fields"), field) }));
  root.rejectUnknownKeys();
  const named = assignmentsIn(source.columns ?? [], fields);
  const defaults = assignmentsIn(source.defaults ?? [], fields);
  const readers = rules.flatMap(({ field, rule }) => {
    const fallback = defaults.get(field) ?? rule.default;
    const isNeeded = layout.required.includes(field) && fallback === undefined;
    const isInFile = table.header.some((it) => simplified(it) === simplified(field));
    const from =
      alternativesIn(named.get(field)) ?? rule.from ?? (isNeeded || isInFile ? [field] : undefined);
    if (from === undefined && fallback === undefined) return [];
    // "-" turns off a column that has a field's name but another meaning.
    const read = cellReader(columns, field, {
      ...rule,
      from: from?.filter((it) => it !== "-"),
      default: fallback,
    });
    return [{ field, read }];
  });

  const rows = await checkEach(table.rows, (tableRow) => {
    const row = new Row(tableRow.number, notation);
    const problem = widthProblem(table, tableRow);
    if (problem !== undefined) row.reject("", `the row has ${problem}`);
    // A join reports its problem by column, so the cells are added afterwards.
    const cells = readers.map(({ field, read }) => ({ field, cell: read(tableRow, row) }));
    for (const { field, cell } of cells) row.cells.set(field, cell);
    return row;
  });
  if (source.fillDown && layout.shared) fillDown(rows, layout.shared);
  return { rows, unusedColumns: table.header.filter((it, at) => it !== "" && !columns.used.has(at)) };
}
