import { csvLines, exactTimeText, printable, shortId, timeToText } from "@touchmark/client/text";
import { type Id, type IdKind, idToText, type Json, type Nanos } from "@touchmark/core";
import type { Io } from "./io.ts";

export type JsonObject = { readonly [name: string]: Json };

export function isObject(json: Json | undefined): json is JsonObject {
  return typeof json === "object" && json !== null && !Array.isArray(json);
}

/** Returns the value if it is an object, or an empty object. */
export function objectOf(json: Json | undefined): JsonObject {
  return isObject(json) ? json : {};
}

/** The `items` of a list response. */
export function rowsOf(json: Json): readonly JsonObject[] {
  const { items } = objectOf(json);
  return Array.isArray(items) ? items.filter(isObject) : [];
}

export function textOf(json: Json | undefined): string {
  return typeof json === "string" ? json : (JSON.stringify(json) ?? "");
}

export { printable };

function formatValue(value: unknown): string {
  if (typeof value === "string") return printable(formatTime(value));
  return value === undefined ? "" : printable(JSON.stringify(value));
}

/** Matches Unix times in nanoseconds, from 2001 to 2128. Only times appear in records as 19-digit strings. */
const TIME = /^[1-4]\d{18}$/;
const NANOS_IN_A_MILLISECOND = 1_000_000n;

/** Formats a nanosecond timestamp as ISO 8601. Other strings are returned unchanged. */
export function formatTime(value: string): string {
  if (!TIME.test(value)) return value;
  const nanos = BigInt(value);
  const [seconds = ""] = new Date(Number(nanos / NANOS_IN_A_MILLISECOND)).toISOString().split(".");
  return `${seconds}.${value.slice(-9)}Z`;
}

function formatField(value: unknown): string {
  return Array.isArray(value) ? "none" : formatValue(value);
}

export type Row = Readonly<Record<string, unknown>>;

interface ListOptions {
  /** The table's name for --table, if the command prints several. */
  readonly table?: string;
  /** Further fields of the rows, which only CSV has as columns. */
  readonly csvColumns?: readonly string[];
  /** The columns that hold Unix nanoseconds. */
  readonly times?: readonly string[];
}

/** Where the table from --table goes. */
interface CsvTarget extends Pick<Io, "out"> {
  readonly table: string | undefined;
}

/** Prints results as tables, with --json as one object per line, or with --csv as CSV. */
export class Output {
  private readonly io: Pick<Io, "out">;
  private readonly isJson: boolean;
  private readonly csv: CsvTarget | undefined;
  private hasCsvHeader = false;

  constructor(io: Pick<Io, "out">, isJson: boolean, csv?: CsvTarget) {
    this.io = io;
    this.isJson = isJson;
    this.csv = csv;
  }

  /** An id for a table cell. Only text output shortens it. */
  id<Kind extends IdKind>(kind: Kind, id: Id<Kind>): string {
    return this.isJson || this.csv !== undefined ? idToText(kind, id) : shortId(kind, id);
  }

  /** A time for a table cell. JSON and CSV always have ISO 8601, and CSV has it to the nanosecond. */
  time(time: Nanos, format = timeToText): string {
    if (this.csv !== undefined) return exactTimeText(time);
    return this.isJson ? timeToText(time) : format(time);
  }

  /** A list for one cell. JSON keeps it as an array. */
  items(items: readonly string[], separator = ", "): string | readonly string[] {
    return this.isJson ? items : items.join(separator);
  }

  record(row: Row): void {
    if (this.isJson) return this.json(row);
    const width = Math.max(...Object.keys(row).map((it) => (row[it] === undefined ? 0 : it.length)));
    for (const [name, value] of Object.entries(row)) {
      if (Array.isArray(value) && value.length === 0) continue;
      const isTextList = Array.isArray(value) && value.every((it) => typeof it === "string");
      const text = isTextList ? value.map(formatValue).join(`\n${" ".repeat(width)}  `) : formatValue(value);
      if (value !== undefined) this.io.out(`${name.padEnd(width)}  ${text}\n`);
    }
  }

  /** Prints a table of the given columns. JSON output includes every field. In CSV, further calls add rows. */
  list(
    columns: readonly string[],
    rows: readonly Row[],
    emptyMessage: string,
    options: ListOptions = {},
  ): void {
    if (this.csv !== undefined) return this.csvRows(this.csv, columns, rows, options);
    if (this.isJson) {
      for (const row of rows) this.json(row);
      return;
    }
    if (rows.length === 0) {
      this.io.out(`${emptyMessage}\n`);
      return;
    }
    const cells = [columns, ...rows.map((row) => columns.map((name) => formatValue(row[name])))];
    const widths = columns.map((_, at) => Math.max(...cells.map((line) => line[at]?.length ?? 0)));
    for (const line of cells) {
      const padded = line.map((cell, at) => cell.padEnd(widths[at] ?? 0));
      this.io.out(`${padded.join("  ").trimEnd()}\n`);
    }
  }

  /** Prints nested JSON as indented lines. */
  details(json: Json, indent = "  "): void {
    const fields = Array.isArray(json)
      ? json.map((it, at) => [`${at + 1}`, it] as const)
      : Object.entries(json ?? {});
    const width = Math.max(0, ...fields.map(([name]) => name.length));
    for (const [name, value] of fields) {
      const isNested = typeof value === "object" && value !== null && Object.keys(value).length > 0;
      this.io.out(`${indent}${name.padEnd(width)}${isNested ? "" : `  ${formatField(value)}`}\n`);
      if (isNested) this.details(value, `${indent}  `);
    }
  }

  /** Prints lines of text. They are omitted with --json. */
  note(...lines: readonly string[]): void {
    if (this.isJson) return;
    for (const line of lines) this.io.out(`${formatValue(line)}\n`);
  }

  /** Prints one timestamped line of a long-running command. With --json, `fields` replace the text. */
  log(fields: Row, text: string): void {
    const time = new Date().toISOString();
    if (this.isJson) this.json({ time, ...fields });
    else this.io.out(`${time}  ${printable(text)}\n`);
  }

  /** States whether the output was proven against a genesis. */
  verification(isProven: boolean): void {
    this.note(isProven ? "Verified." : "Not verified. Pass --trust GENESIS to verify the node's response.");
  }

  /** Marks output that has no proof even if a genesis is known. `alternative` names one that has. */
  unproven(alternative = "", reporter = "the node"): void {
    this.note(`Not verified: this is ${reporter}'s own report. ${alternative}`.trimEnd());
  }

  /** Prints a bare value, or with --json an object with that one field. */
  value(name: string, value: string): void {
    if (this.isJson) this.json({ [name]: value });
    else this.io.out(`${value}\n`);
  }

  private csvRows(
    csv: CsvTarget,
    shown: readonly string[],
    rows: readonly Row[],
    options: ListOptions,
  ): void {
    const { table, csvColumns = [], times = [] } = options;
    if (table !== csv.table) return;
    const columns = [...shown, ...csvColumns];
    const cell = (name: string, value: unknown) =>
      times.includes(name) && typeof value === "string" ? formatTime(value) : value;
    const lines = rows.map((row) => columns.map((name) => cell(name, row[name])));
    csv.out(csvLines(this.hasCsvHeader ? lines : [columns, ...lines]));
    this.hasCsvHeader = true;
  }

  private json(row: Row): void {
    this.io.out(`${JSON.stringify(row, (_, it: unknown) => (typeof it === "bigint" ? `${it}` : it))}\n`);
  }
}
