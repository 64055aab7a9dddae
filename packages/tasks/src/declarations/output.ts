/**
 * An output is one named piece of the result of a read or a task. It is declared once, and selects from data that has
 * already been loaded. Each medium renders it: terminal text, CSV, JSON or a web page. `output-kinds.ts` has the kinds
 * of output, such as money and tables.
 *
 * An output has two forms:
 *
 * - Its JSON, with a schema, is for programs. The output's name is the property's name, so renaming an output changes
 *   the CLI's JSON and the HTTP API. `json` and `schema` must agree, because clients are generated from the schema.
 * - Its part is for text, CSV and pages. A part is a value, which fits in one cell, or a section, such as a table or a
 *   list of warnings. The columns of a table are outputs too, which select a value from each row.
 *
 * A part describes what to show without formatting it. For example, it has an amount and a currency, or a participant's
 * id. A page can then make a link, and a terminal can look up the name. Selecting is synchronous, so only this later
 * rendering can read from the ledger.
 *
 * Modifiers such as `when`, `otherwise` and `note` never change the JSON, so `when` does not keep a value from
 * programs. Only `only` removes an output from JSON. The columns of a CSV file must not depend on its rows.
 */
import { type JsonSchema, pascalCase } from "@touchmark/api";
import type { Suggestion } from "@touchmark/client";
import { type CurrencyFormat, shownJson } from "@touchmark/client/text";
import type { Id, Json, Nanos, Shape } from "@touchmark/core";
import type { ListedDocument } from "../records/listed-documents.ts";
import type { TaskClient } from "../runtime/client.ts";
import type { Summary } from "../runtime/summary.ts";

export type Medium = "text" | "csv" | "json" | "web";
export type Place = "top" | "main" | "aside" | "bottom";
type Tone = "neutral" | "info" | "success" | "warning" | "danger";
export type Badge = readonly [label: string, tone: Tone];
export type Badges<Status extends string = string> = Readonly<Record<Status, Badge>>;
export type Select<T, V, Absent = undefined> = (data: T) => V | Absent;

/** The values that the HTTP API writes differently from the command line, which keeps the ledger's form. */
export interface JsonFormat {
  money(amount: number, currency: string | CurrencyFormat): unknown;
  ledger(json: Json, shape: Shape, currency: string | undefined): unknown;
}

/** The schemas of a format's values. */
export interface FormatSchemas {
  readonly money: JsonSchema;
  ledger(shape: Shape, title: string, hasCurrency: boolean): JsonSchema;
}

const LEDGER_FORMAT: JsonFormat = { money: (it) => it, ledger: (json, shape) => shownJson(shape, json) };

export interface TextContext {
  /** Without a genesis there is no client, so text has ids and minor units. */
  readonly client: TaskClient | undefined;
  readonly isCsv?: boolean;
  readonly commandOf?: (suggestion: Suggestion) => Promise<string>;
}

/** A value that fits in one cell. `text` is for a terminal or CSV, and the other fields are for a page. */
export type Value = { text(context: TextContext): string | Promise<string> } & (
  | { readonly kind: "text"; readonly shown: string }
  | { readonly kind: "status"; readonly badge: Badge; read?(client: TaskClient): Promise<{ badge: Badge }> }
  | { readonly kind: "money"; readonly amount: number; readonly currency: string }
  | { readonly kind: "time"; readonly time: Nanos; readonly isRelative: boolean }
  | { readonly kind: "participant"; readonly id: Id<"acct"> }
  | { readonly kind: "reference"; readonly id: string; readonly name: string | undefined }
  | { readonly kind: "step"; readonly suggestion: Suggestion; readonly by: Id<"acct"> | undefined }
  | { readonly kind: "list"; readonly items: readonly Value[] }
);

export interface Table<Row = unknown> {
  readonly kind: "table";
  readonly columns: Columns<Row>;
  readonly rows: readonly Row[];
  /** Without it, a table that has no rows is left out. */
  readonly empty?: string | undefined;
  /** A page shows these instead of the rows, with buttons that open them. */
  readonly documents?: readonly ListedDocument[];
}

export type Section =
  | Table
  | { readonly kind: "group"; readonly outputs: Outputs; readonly data: unknown }
  | { readonly kind: "notes"; readonly lines: readonly string[] }
  | { readonly kind: "warnings"; readonly lines: readonly string[]; readonly tone: Tone }
  | { readonly kind: "summaries"; readonly summaries: readonly Summary[] };

export interface Definition<T, Part> {
  readonly label: string;
  readonly media?: readonly Medium[];
  readonly place?: Place;
  readonly isTable?: boolean;
  readonly isNumber?: boolean;
  readonly isWide?: boolean;
  readonly isOptional?: boolean;
  /** JSON always has the value. */
  readonly isRequired: boolean;
  readonly badges?: Badges;
  /** `title` names the class in generated clients, if the value is an object. */
  schema(title: string, format: FormatSchemas): JsonSchema;
  json(data: T, format: JsonFormat): unknown;
  part(data: T): Part | undefined;
  note?(data: T): string | undefined;
}

export class Output<T, Part = Value | Section> {
  readonly definition: Definition<T, Part>;

  constructor(definition: Definition<T, Part>) {
    this.definition = definition;
  }

  only(...media: readonly Medium[]): Output<T, Part> {
    return new Output({ ...this.definition, media });
  }

  /** A phone hides the column. */
  wide(): Output<T, Part> {
    return new Output({ ...this.definition, isWide: true });
  }

  /** Hides the column if no row has a value. CSV always has the same columns. */
  optional(): Output<T, Part> {
    return new Output({ ...this.definition, isOptional: true });
  }

  /** Hides the output from people unless the condition holds. */
  when(isShown: (data: T) => boolean): Output<T, Part> {
    return new Output({
      ...this.definition,
      part: (it) => (isShown(it) ? this.definition.part(it) : undefined),
    });
  }

  /** Where a record's page shows the section. The default is `main`. */
  at(place: Place): Output<T, Part> {
    return new Output({ ...this.definition, place });
  }

  /** The words that people see if there is no value. JSON and CSV omit them. */
  otherwise(shown: string): Output<T, Part | Value> {
    const absent: Value = { kind: "text", shown, text: (it) => (it.isCsv ? "" : shown) };
    return new Output<T, Part | Value>({
      ...this.definition,
      part: (it) => this.definition.part(it) ?? absent,
    });
  }

  /** A remark for people, after a value or above a table. JSON and CSV omit it. */
  note(note: Select<T, string>): Output<T, Part> {
    return new Output({ ...this.definition, note });
  }
}

/** By name in JSON, in the order in which they are shown. */
export type Outputs<T = unknown, Part = Value | Section> = Readonly<
  Record<string, { readonly definition: Definition<T, Part> }>
>;
export type Columns<Row> = Outputs<Row, Value>;

export function outputsIn<T, Part>(outputs: Outputs<T, Part>, medium: Medium) {
  return Object.entries(outputs)
    .map(([name, { definition }]) => ({ name, ...definition }))
    .filter((it) => it.media?.includes(medium) ?? true);
}

/** The outputs that have something to show. */
export function partsIn<T, Part>(outputs: Outputs<T, Part>, medium: Medium, data: T) {
  return outputsIn(outputs, medium).flatMap((declared) => {
    const part = declared.part(data);
    return part === undefined
      ? []
      : [{ name: declared.name, label: declared.label, part, note: declared.note?.(data) }];
  });
}

export function columnsIn<Row>(columns: Columns<Row>, medium: Medium, rows?: readonly Row[]) {
  return outputsIn(columns, medium).filter(
    (it) => medium === "csv" || !it.isOptional || (rows?.some((row) => it.part(row)) ?? true),
  );
}

export function jsonOf<T>(
  outputs: Outputs<T>,
  data: T,
  format = LEDGER_FORMAT,
): Readonly<Record<string, unknown>> {
  return Object.fromEntries(outputsIn(outputs, "json").map((it) => [it.name, it.json(data, format)]));
}

type ObjectSchema = JsonSchema & { readonly properties: JsonSchema; readonly required: readonly string[] };

export function schemaOf<T>(outputs: Outputs<T>, title: string, format: FormatSchemas): ObjectSchema {
  const all = outputsIn(outputs, "json");
  const properties = all.map((it) => [it.name, it.schema(title + pascalCase(it.name), format)]);
  const required = all.filter((it) => it.isRequired).map((it) => it.name);
  return { title, type: "object", properties: Object.fromEntries(properties), required };
}

export async function valueText(value: Value, note: string | undefined, context: TextContext) {
  return (await value.text(context)) + (note && !context.isCsv ? `: ${note}` : "");
}

/** The headers, and each row's cells by header. */
export async function tableText<Row>(table: Pick<Table<Row>, "columns" | "rows">, context: TextContext) {
  const columns = columnsIn(table.columns, context.isCsv ? "csv" : "text", table.rows);
  const rows: Record<string, string | undefined>[] = [];
  // A cell can need a proof, so only one row is read at a time.
  for (const row of table.rows) {
    const cells = columns.map(async (shown) => {
      const value = shown.part(row);
      return [shown.label.toLowerCase(), value && (await valueText(value, shown.note?.(row), context))];
    });
    rows.push(Object.fromEntries(await Promise.all(cells)));
  }
  return { headers: columns.map((it) => it.label.toLowerCase()), rows };
}
