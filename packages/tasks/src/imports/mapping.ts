/** Turns a file's columns into the fields of an import. See docs/guide/how-to/import-data.md. */
import { ConfigSection, InputError } from "@touchmark/client";
import type { FileInput, SheetRow } from "@touchmark/client/files";
import { EMPTY, PLACEHOLDER } from "./detection.ts";
import { parseConditions } from "./filters.ts";
import { type Table, tableOf, widthProblem } from "./header.ts";
import { DATE_ORDERS, DECIMAL_MARKS } from "./notation.ts";
import { type Answers, QUANTITY_USES, type QuantityUse } from "./questions.ts";
import { type Cell, type Row, VALUE_BYTES_MAX } from "./row.ts";
import { KINDS, type Kind } from "./synonyms.ts";
import { readSheets } from "./table.ts";

/** Fields that have no column. Their defaults are the answers to questions. */
const ANSWER_FIELDS = ["hiddenRows", "differences", "partUnits", "valueAsNumber", "sameName"];
/** The length of each piece in a cut list is a factor of the quantity. Only the user names its column. */
const CUT_LIST_FIELDS = ["length"];
const BOARD_FIELDS = ["designators", "value", "footprint"];
/** Fields that only determine other fields, or whether a row is imported. */
const READER_FIELDS: Partial<Record<Kind, readonly string[]>> = {
  parts: BOARD_FIELDS,
  stock: ["asOf"],
  bills: [
    ...BOARD_FIELDS,
    "level",
    "basis",
    "validFrom",
    "validUntil",
    "omit",
    "include",
    "isCurrent",
    "variants",
  ],
};

/** Every row repeats the work for each join, fallback column and joined value. */
const JOINS_MAX = 16;
const ALTERNATIVES_MAX = 16;
const JOINED_CHARACTERS_MAX = 2_048;
/** Only these fields hold lists, which can be long. No other row inherits them. */
const LIST_FIELDS = ["designators", "substitutes"];
const FORMULA_ERROR = /^#(N\/A|NV|[A-Z/0]{3,12}[!?])$/;

export interface Layout {
  readonly kind: Kind;
  readonly required: readonly string[];
  readonly optional: readonly string[];
  /** The fields that the rows of one bill or order have in common. */
  readonly shared?: readonly [key: string, ...others: string[]];
}

export interface Source extends Answers {
  readonly file: FileInput;
  readonly mapping?: { readonly name: string; readonly text: string } | undefined;
  readonly related?: readonly FileInput[] | undefined;
  /** Replaces `readSheets`. */
  readonly read?: typeof readSheets | undefined;
}

interface Rule {
  /** The first of these columns that has a value is used. */
  readonly from?: readonly string[] | undefined;
  readonly extract?: ((value: string) => string) | undefined;
  readonly values?: ReadonlyMap<string, string>;
  readonly default?: string | undefined;
}

type ReadColumn = (source: SheetRow, row: Row) => Omit<Cell, "column">;

function simplified(name: string): string {
  return name.toLowerCase().replaceAll(/[\s_-]/g, "");
}

function indexOf({ name, header }: Table, column: string): number {
  const isExact = header.includes(column);
  const wanted = simplified(column);
  const matches = (it: string) => (isExact ? it === column : simplified(it) === wanted);
  const count = header.filter(matches).length;
  if (count === 1) return header.findIndex(matches);
  const position = Number(/^(?:column)?(\d+)$/.exec(wanted)?.[1]);
  if (position >= 1 && position <= header.length) return position - 1;
  throw new InputError(
    `${name} has ${count === 0 ? "no" : "more than one"} column ${JSON.stringify(column)}`,
    `Its columns are: ${header.join(", ")}.\nName the right one as FIELD=COLUMN in the option "column", or in a mapping file.`,
  );
}

/** The columns of the imported file and, as JOIN.COLUMN, those of the related files. */
export class Columns {
  readonly used = new Set<number>();
  private readonly table: Table;
  private readonly joins = new Map<string, (column: string) => ReadColumn>();

  constructor(table: Table) {
    this.table = table;
  }

  /** A column can be chosen by its position, but only its header has its unit. */
  headerOf(name: string): string {
    if (this.joins.has(/^([^.]+)\../.exec(name)?.[1] ?? "")) return name;
    return this.table.header[indexOf(this.table, name)] ?? name;
  }

  reader(name: string): ReadColumn {
    const [, join = "", column = ""] = /^([^.]+)\.(.+)$/.exec(name) ?? [];
    const joined = this.joins.get(join);
    if (joined !== undefined) return joined(column);
    const at = indexOf(this.table, name);
    this.used.add(at);
    return ({ cells, isNumber }) => ({ text: cells[at] ?? "", isNumber: isNumber?.[at] });
  }

  join(name: string, related: Table, from: string, to: string): void {
    const readKey = this.reader(from);
    const keyAt = indexOf(related, to);
    const byKey = Map.groupBy(related.rows, (it) => it.cells[keyAt]?.trim());
    const find = (source: SheetRow, row: Row) => {
      const key = readKey(source, row).text.trim();
      if (EMPTY.test(key)) return undefined;
      const matches = byKey.get(key) ?? [];
      if (matches.length !== 1) {
        row.reject(from, `${related.name} has ${matches.length} rows whose ${to} is ${JSON.stringify(key)}`);
      }
      const [match] = matches;
      const problem = match && widthProblem(related, match);
      if (match && problem) row.reject(from, `row ${match.number} of ${related.name} has ${problem}`);
      return match;
    };
    this.joins.set(name, (column) => {
      const at = indexOf(related, column);
      return (source, row) => {
        const match = find(source, row);
        const text = match?.cells[at] ?? "";
        if (text.length <= JOINED_CHARACTERS_MAX) return { text, isNumber: match?.isNumber?.[at] };
        row.reject(
          from,
          `its ${column} in ${related.name} has more than ${JOINED_CHARACTERS_MAX} characters`,
        );
        return { text: "" };
      };
    });
  }
}

export async function addJoins(
  columns: Columns,
  joins: ConfigSection,
  { file, related = [], read = readSheets }: Source,
): Promise<void> {
  const tables = new Map<FileInput, Table>();
  for (const [at, name] of joins.keys().entries()) {
    if (at === JOINS_MAX) joins.fail(name, `an import has at most ${JOINS_MAX} joins`);
    const join = joins.section(name);
    const fileName = join.text("file") ?? join.missing("file");
    const found =
      [...related, file].find((it) => it.name.split(/[/\\]/).at(-1) === fileName) ??
      join.fail("file", `${fileName} was not given`, 'Add it with the option "related".');
    const to = join.text("to") ?? "id";
    const table = tables.get(found) ?? tableOf(found.name, (await read(found))[0], undefined, [to]);
    tables.set(found, table);
    columns.join(name, table, join.text("from") ?? join.missing("from"), to);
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
  const columns = text?.split("|", ALTERNATIVES_MAX + 1).map((it) => it.trim());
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

export function cellReader(columns: Columns, field: string, { from = [], ...rule }: Rule) {
  const readers = from.map((column) => ({ column: columns.headerOf(column), read: columns.reader(column) }));
  // Many rows can inherit one cell. The extra character keeps a shortened value over the limit.
  const lengthMax = LIST_FIELDS.includes(field) ? undefined : VALUE_BYTES_MAX + 1;
  return (row: Row): Cell => {
    for (const [at, { column, read }] of readers.entries()) {
      const cell = read(row.source, row);
      // The ledger stores single lines.
      const written = cell.text.trim().replaceAll(/[\t\r\n]+/g, " ");
      const extracted = rule.extract?.(written) ?? written;
      const text = (rule.values?.get(extracted) ?? extracted).trim().slice(0, lengthMax);
      if (EMPTY.test(text) || (at < from.length - 1 && PLACEHOLDER.test(text))) continue;
      if (FORMULA_ERROR.test(text) && !/name$/i.test(field)) {
        row.reject(column, `the formula has no result (${text}). Recalculate the sheet, and save it again.`);
      }
      return { column, text, isNumber: cell.isNumber, indent: cell.text.search(/\S|$/) };
    }
    return { column: from[0] ?? field, text: rule.default ?? "", isDefault: true };
  };
}

export function fieldsOf({ kind, required, optional }: Layout): readonly string[] {
  return [...required, ...optional, ...(READER_FIELDS[kind] ?? [])];
}

function unitMeaning(text: string): readonly [string, string] {
  const [, spelling, unit] = /^(.+)=(\p{L}{1,12}[23]?)$/u.exec(text) ?? [];
  if (spelling !== undefined && unit !== undefined) return [spelling.trim(), unit];
  throw new InputError(`${JSON.stringify(text)} names no unit`, "Write SPELLING=UNIT, such as MT=m.");
}

function quantityUse(text: string): readonly [string, QuantityUse] {
  const [, column, word] = /^(.+)=(\w+)$/.exec(text) ?? [];
  const use = QUANTITY_USES.find((it) => it === word);
  if (column !== undefined && use !== undefined) return [column.trim(), use];
  throw new InputError(
    `${JSON.stringify(text)} does not say what to do with a column`,
    `Write COLUMN=USE, such as Blocked=quarantine. The uses are: ${QUANTITY_USES.join(", ")}.`,
  );
}

/** Combines the mapping file with the options, which take precedence. */
export function readMapping(layout: Layout, source: Source) {
  const { name = "", text = "" } = source.mapping ?? {};
  const root = ConfigSection.parse(name, text, "See docs/guide/how-to/import-data.md for the format.");
  const kinds = KINDS.filter((it) => root.has(it));
  if (kinds.length > 0 && !kinds.includes(layout.kind)) root.missing(layout.kind);
  const section = root.section(layout.kind);
  const decimal = root.choice("decimal", DECIMAL_MARKS);
  const dates = root.choice("dates", DATE_ORDERS);
  const mayBeCutList = layout.kind === "bills" || layout.kind === "stock";
  const fields = [...fieldsOf(layout), ...(mayBeCutList ? CUT_LIST_FIELDS : []), ...ANSWER_FIELDS];
  const named = assignmentsIn(source.columns ?? [], fields);
  const defaults = assignmentsIn(source.defaults ?? [], fields);
  const uses = (layout.kind === "stock" && section.texts("otherQuantities")) || [];
  const rules = new Map(
    fields.map((field): [string, Rule] => {
      const rule = ruleOf(section.section("fields"), field);
      // "-" turns off a column that has a field's name but another meaning.
      const from = (alternativesIn(named.get(field)) ?? rule.from)?.filter((it) => it !== "-");
      const value = defaults.get(field) ?? rule.default;
      return [field, { ...rule, from, default: value === "-" ? undefined : value }];
    }),
  );
  return {
    root,
    rules,
    given: new Map([...rules].flatMap(([field, { from }]) => (from ? [[field, from] as const] : []))),
    joins: section.section("joins"),
    notation: { decimal: source.decimal ?? decimal, dates: source.dates ?? dates },
    conditions: parseConditions([...(section.texts("where") ?? []), ...(source.where ?? [])]),
    units: new Map(source.units?.map(unitMeaning)),
    otherQuantities: new Map([...uses, ...(source.otherQuantities ?? [])].map(quantityUse)),
  };
}
export type Mapping = ReturnType<typeof readMapping>;
