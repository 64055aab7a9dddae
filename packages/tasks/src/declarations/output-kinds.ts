/** The kinds of output. Each has its text, CSV, JSON and JSON Schema here. A selector returns undefined for no value. */
import type { JsonSchema, Page } from "@touchmark/api";
import { ignoreDenial, type Suggestion } from "@touchmark/client";
import {
  type CurrencyFormat,
  entityOfId,
  exactTimeText,
  formatDecimal,
  formatMeasurement,
  formatMoney,
  formatQuantity,
  quantityText,
  shortIdText,
  timeToText,
} from "@touchmark/client/text";
import { type Id, type IdKind, idToText, type Nanos, type Schema, toId, toJson } from "@touchmark/core";
import { type Entity, publicUnits } from "@touchmark/state";
import type { ListedDocument } from "../records/listed-documents.ts";
import { participantName } from "../records/names.ts";
import { isNamedKind, recordName } from "../records/record-names.ts";
import type { TaskClient } from "../runtime/client.ts";
import { keyText } from "../runtime/ids.ts";
import { formatDeadline, type Summary } from "../runtime/summary.ts";
import { suggest } from "../runtime/task-runner.ts";
import {
  type Badge,
  type Badges,
  type Columns,
  type FormatSchemas,
  type JsonFormat,
  jsonOf,
  Output,
  type Outputs,
  type Section,
  type Select,
  schemaOf,
  type TextContext,
  type Value,
} from "./output.ts";
import { type ShownState, type StateRule, shownState, stateText } from "./state-rule.ts";

const MORE_RESULTS =
  "There are more results. Raise the limit, or start the next page after the value of `next`.";
const TEXT = { type: "string" };
const INTEGER = { type: "integer", format: "int64" };
const TEXTS = { type: "array", items: TEXT };
const STEP = {
  title: "NextStep",
  type: "object",
  properties: { task: TEXT, record: TEXT, by: TEXT, values: { type: "object", additionalProperties: TEXT } },
};

interface OutputKind<T, V, Part> extends Pick<Output<T>["definition"], "isNumber" | "isTable" | "badges"> {
  schema(title: string, format: FormatSchemas): JsonSchema;
  /** The default is the value itself. */
  json?(value: V, format: JsonFormat, data: T): unknown;
  part(value: V, data: T): Part | undefined;
}

function plain(shown: string, text = shown): Value {
  return { kind: "text", shown, text: () => text };
}

function statusKind(badges: Badges) {
  return { badges, schema: () => ({ ...TEXT, description: `One of: ${Object.keys(badges).join(", ")}.` }) };
}

function stateValue(state: ShownState, read?: (client: TaskClient) => Promise<ShownState>): Value {
  async function text({ client, isCsv }: TextContext) {
    if (isCsv) return state.status;
    return stateText(client && read ? await read(client) : state);
  }
  return { kind: "status", badge: state.badge, text, ...(read && { read }) };
}

function nameOf({ client }: TextContext, id: Id<"acct">) {
  return client ? participantName(client, id) : idToText("acct", id);
}

async function referenceName(client: TaskClient, text: string): Promise<string | undefined> {
  const parsed = entityOfId(text);
  if (parsed === undefined || !isNamedKind(parsed.kind)) return undefined;
  if (parsed.kind === "unit") return (await client.get(publicUnits, toId("unit", parsed.id)))?.serial;
  const record = await client.get(parsed.entity, parsed.id);
  return record === undefined ? undefined : await recordName(client, parsed.kind, parsed.id, record);
}

type Lines = readonly (string | false | undefined)[];

function presentLines(lines: Lines | undefined): readonly string[] {
  return lines?.filter((it) => typeof it === "string") ?? [];
}

/** `Absent` is what a selector may return instead of a value. With `never`, the schema requires the value. */
export class OutputKinds<T, Absent extends undefined = undefined> {
  private readonly isRequired: boolean;

  constructor(isRequired = false) {
    this.isRequired = isRequired;
  }

  /** The kinds for a value that is always present. This is the default in a task. */
  get required(): ResultKinds<T> {
    return new OutputKinds(true);
  }

  /** The kinds for a value that can be absent. This is the default in a read. */
  get optional(): OutputKinds<T> {
    return new OutputKinds();
  }

  private output<V, Part>(
    label: string,
    select: Select<T, V>,
    kind: OutputKind<T, V, Part>,
  ): Output<T, Part> {
    return new Output<T, Part>({
      ...kind,
      label,
      isRequired: this.isRequired,
      json(data, format) {
        const value = select(data);
        return value === undefined || kind.json === undefined ? value : kind.json(value, format, data);
      },
      part(data) {
        const value = select(data);
        return value === undefined ? undefined : kind.part(value, data);
      },
    });
  }

  /** The full id of a record, which a script passes to the next task. */
  id<Kind extends IdKind>(label: string, kind: Kind, select: Select<T, Id<NoInfer<Kind>>, Absent>) {
    return this.output<Id<Kind>, Value>(label, select, {
      schema: () => TEXT,
      json: (id) => idToText(kind, id),
      part: (id) => plain(idToText(kind, id)),
    });
  }

  ids<Kind extends IdKind>(
    label: string,
    kind: Kind,
    select: Select<T, readonly Id<NoInfer<Kind>>[], Absent>,
  ) {
    return this.list<Id<Kind>>(select, (out) => out.id<Kind>(label, kind, (it) => it));
  }

  /** A measurement that can have a fraction. */
  number(label: string, select: Select<T, number, Absent>) {
    return this.output<number, Value>(label, select, {
      isNumber: true,
      schema: () => ({ type: "number" }),
      part: (it) => plain(`${it}`),
    });
  }

  text(label: string, select: Select<T, string, Absent>) {
    return this.output<string, Value>(label, select, {
      schema: () => TEXT,
      part: (it) => (it === "" ? undefined : plain(it)),
    });
  }

  integer(label: string, select: Select<T, number, Absent>) {
    const part = (it: number) => plain(it.toLocaleString("en-GB"), `${it}`);
    return this.output<number, Value>(label, select, { isNumber: true, schema: () => INTEGER, part });
  }

  flag(label: string, select: Select<T, boolean, Absent>) {
    const part = (it: boolean) => plain(it ? "Yes" : "No", `${it}`);
    return this.output<boolean, Value>(label, select, { schema: () => ({ type: "boolean" }), part });
  }

  /** The state of a record. Only a rule may derive it. */
  state<V, Status extends string>(
    rule: StateRule<V, Status>,
    select: Select<T, NoInfer<V>, Absent>,
    idOf?: (data: T) => string | undefined,
  ) {
    return this.output<V, Value>("Status", select, {
      ...statusKind(rule.badges),
      json: (record) => rule.of(record).status,
      part(record, data) {
        const { read } = rule;
        return stateValue(rule.of(record), read && ((client) => read(client, record, idOf?.(data))));
      },
    });
  }

  /** A state that a rule has already derived. */
  derivedState(badges: Badges, select: Select<T, ShownState, Absent>) {
    return this.output<ShownState, Value>("Status", select, {
      ...statusKind(badges),
      json: (it) => it.status,
      part: (it) => stateValue(it),
    });
  }

  /** The status of a row that has no record of its own. */
  status<Status extends string>(
    badges: Badges<Status>,
    select: Select<T, NoInfer<Status>, Absent>,
    exception?: Select<T, Badge>,
  ) {
    return this.output<Status, Value>("Status", select, {
      ...statusKind(badges),
      part: (it, data) => stateValue(shownState(badges, it, exception?.(data))),
    });
  }

  /** Returns the kind for amounts in one currency. JSON and CSV have only the number, so also declare `currency`. */
  moneyIn(currencyOf: (data: T) => string) {
    return (label: string, select: Select<T, number, Absent>) =>
      this.output<number, Value>(label, select, {
        isNumber: true,
        schema: (_, format) => format.money,
        json: (amount, format, data) => format.money(amount, currencyOf(data)),
        part(amount, data): Value {
          const currency = currencyOf(data);
          const text = async ({ client, isCsv }: TextContext) => {
            if (client === undefined) return `${amount} minor units of ${currency}`;
            if (isCsv) return formatDecimal(amount, (await client.currency(currency)).decimals);
            return await client.money(amount, currency);
          };
          return { kind: "money", amount, currency, text };
        },
      });
  }

  /** An amount that has its own currency. JSON has both. */
  price(label: string, select: Select<T, { readonly amount: number; readonly currency: string }, Absent>) {
    return this.output<{ readonly amount: number; readonly currency: string }, Value>(label, select, {
      isNumber: true,
      schema: (_, format) => ({
        title: "Money",
        type: "object",
        properties: { amount: format.money, currency: TEXT },
        required: ["amount", "currency"],
      }),
      json: ({ amount, currency }, format) => ({ amount: format.money(amount, currency), currency }),
      part: (it, data) => this.moneyIn(() => it.currency)(label, () => it.amount).definition.part(data),
    });
  }

  /** An amount in a currency that the ledger may not have, such as that of a purchase that is paid outside it. */
  outsideMoney(label: string, select: Select<T, number, Absent>, formatOf: (data: T) => CurrencyFormat) {
    return this.output<number, Value>(label, select, {
      isNumber: true,
      schema: (_, format) => format.money,
      json: (amount, format, data) => format.money(amount, formatOf(data)),
      part(amount, data): Value {
        const format = formatOf(data);
        const shown = formatMoney(amount, format);
        return {
          kind: "text",
          shown,
          text: (it) => (it.isCsv ? formatDecimal(amount, format.decimals) : shown),
        };
      },
    });
  }

  currency(select: Select<T, string, Absent>) {
    return this.text("Currency", select).only("csv", "json");
  }

  /** For example "2.5kg", which is also how a task takes it. A page shows "2.5 kg". */
  quantity(label: string, select: Select<T, readonly [value: number, unit: string], Absent>) {
    return this.output<readonly [value: number, unit: string], Value>(label, select, {
      isNumber: true,
      schema: () => TEXT,
      json: (it) => formatMeasurement(...it),
      part: (it): Value => ({
        kind: "text",
        shown: quantityText(...it),
        text: ({ isCsv }) => (isCsv ? formatMeasurement : formatQuantity)(...it),
      }),
    });
  }

  time(label: string, select: Select<T, Nanos, Absent>, { isRelative = false } = {}) {
    return this.output<Nanos, Value>(label, select, {
      schema: () => ({ ...TEXT, format: "date-time" }),
      json: (it) => timeToText(it),
      part: (time): Value => ({
        kind: "time",
        time,
        isRelative,
        text: ({ isCsv }) => (isCsv ? exactTimeText : formatDeadline)(time),
      }),
    });
  }

  /** JSON has the id, and the others the proven name. A string names a company outside the network. */
  participant(label: string, select: Select<T, Id<"acct"> | string, Absent>) {
    return this.output<Id<"acct"> | string, Value>(label, select, {
      schema: () => TEXT,
      json: (id) => (typeof id === "string" ? id : idToText("acct", id)),
      part: (id): Value =>
        typeof id === "string" ? plain(id) : { kind: "participant", id, text: (it) => nameOf(it, id) },
    });
  }

  /** A link to a record. JSON and CSV have its id. Without `name`, the proven name is read. */
  reference<Kind extends IdKind>(
    label: string,
    kind: Kind,
    select: Select<T, Id<Kind>, Absent>,
    name?: Select<T, string>,
  ) {
    const idOf = (data: T) => {
      const id: Id<Kind> | undefined = select(data);
      return id && idToText(kind, id);
    };
    return new OutputKinds<T>(this.isRequired).anyReference(label, idOf, name);
  }

  /** Like `reference`, for the text of an id of any kind. */
  anyReference(label: string, select: Select<T, string, Absent>, selectName?: Select<T, string>) {
    return this.output<string, Value>(label, select, {
      schema: () => TEXT,
      part(id, data): Value {
        const name = selectName?.(data);
        const text = async ({ client, isCsv }: TextContext) => {
          if (isCsv) return id;
          if (name !== undefined) return name;
          const proven = client && (await referenceName(client, id).catch(ignoreDenial));
          return shortIdText(id) + (proven ? ` (${proven})` : "");
        };
        return { kind: "reference", id, name, text };
      },
    });
  }

  /** A command in a terminal, and a link on a page. `by` is the participant that must act. */
  step(
    label: string,
    select: Select<T, readonly [suggestion: Suggestion, by?: Id<"acct"> | undefined], Absent>,
  ) {
    return this.output<readonly [suggestion: Suggestion, by?: Id<"acct"> | undefined], Value>(label, select, {
      schema: () => STEP,
      json: ([suggestion, by]) => ({ ...suggestion, by: by && idToText("acct", by) }),
      part: ([suggestion, by]): Value => ({
        kind: "step",
        suggestion,
        by,
        async text(context) {
          const command = (await context.commandOf?.(suggestion)) ?? suggestion.task;
          const name = by ? await nameOf(context, by) : suggestion.by;
          return name ? `${name}: ${command}` : command;
        },
      }),
    });
  }

  /** Several values in one cell. It has the label of its items. */
  list<Item>(
    select: Select<T, readonly Item[], Absent>,
    declare: (out: OutputKinds<Item>) => Output<Item, Value>,
    separator = ", ",
  ) {
    const item = declare(new OutputKinds()).definition;
    return this.output<readonly Item[], Value>(item.label, select, {
      schema: (title, format) => ({ type: "array", items: item.schema(title, format) }),
      json: (all, format) => all.map((it) => item.json(it, format)),
      part(all): Value | undefined {
        const items = all.flatMap((it) => item.part(it) ?? []);
        const text = async (context: TextContext) =>
          (await Promise.all(items.map((it) => it.text(context)))).join(separator);
        return items.length === 0 ? undefined : { kind: "list", items, text };
      },
    });
  }

  texts(label: string, select: Select<T, readonly string[], Absent>) {
    return this.list<string>(select, (out) => out.text(label, (it) => it), "; ");
  }

  /** Without `empty`, a table that has no rows is left out. */
  table<Row>(
    label: string,
    select: Select<T, readonly Row[]>,
    declare: DeclareColumns<Row, Absent>,
    empty?: string,
  ) {
    const columns = declare(new OutputKinds(this.isRequired));
    return this.required.output(label, (data: T) => select(data) ?? [], {
      isTable: true,
      schema: (title, format) => ({ type: "array", items: schemaOf(columns, title, format) }),
      json: (rows, format) => rows.map((it) => jsonOf(columns, it, format)),
      part: (rows): Section => ({ kind: "table", columns, rows, empty }),
    });
  }

  /** Values and notes under a heading. JSON has them in one object. */
  group(label: string, outputs: Outputs<T>) {
    return this.required.output(label, (data: T) => data, {
      schema: (title, format) => schemaOf(outputs, title, format),
      json: (data, format) => jsonOf(outputs, data, format),
      part: (data): Section => ({ kind: "group", outputs, data }),
    });
  }

  /** Outputs that were declared for a part of the data, such as those of a read. */
  from<Inner>(select: (data: T) => Inner, outputs: Outputs<Inner>): Outputs<T> {
    const moved = Object.entries(outputs).map(([name, { definition }]) => [
      name,
      new Output<T>({
        ...definition,
        json: (data, format) => definition.json(select(data), format),
        part: (data) => definition.part(select(data)),
        note: (data) => definition.note?.(select(data)),
      }),
    ]);
    return Object.fromEntries(moved);
  }

  /** Sentences. The label is their heading, and may be empty. */
  notes(label: string, select: Select<T, Lines>) {
    return this.required.output(label, (data: T) => presentLines(select(data)), {
      schema: () => TEXTS,
      part: (lines): Section | undefined => (lines.length === 0 ? undefined : { kind: "notes", lines }),
    });
  }

  warnings(select: Select<T, Lines>, tone: Badge[1] = "warning") {
    return this.required
      .output("Warnings", (data: T) => presentLines(select(data)), {
        schema: () => TEXTS,
        part: (lines): Section | undefined =>
          lines.length === 0 ? undefined : { kind: "warnings", lines, tone },
      })
      .at("top");
  }

  /** Groups whose labels depend on the data, such as those that a confirmation shows. JSON omits them. */
  summaries(select: Select<T, readonly (Summary | undefined)[]>) {
    return this.output("", select, {
      schema: () => ({}),
      part: (all): Section => ({ kind: "summaries", summaries: all.filter((it) => it !== undefined) }),
    }).only("text", "web");
  }

  documents(select: (data: T) => readonly ListedDocument[]) {
    const columns = documentColumns(new OutputKinds());
    return new Output<T, Section>({
      ...this.table("Documents", select, () => columns).definition,
      part: (data) => ({ kind: "table", columns, rows: select(data), documents: select(data) }),
    });
  }

  /** A value that has a schema of the ledger. Only JSON has it. Pass `currencyOf` unless it names its currency. */
  raw<V>(schema: Schema<V>, select: Select<T, NoInfer<V>, Absent>, currencyOf?: (data: T) => string) {
    return this.output<V, Value>("", select, {
      schema: (title, format) => format.ledger(schema.shape, title, currencyOf !== undefined),
      json: (it, format, data) => format.ledger(toJson(schema, it), schema.shape, currencyOf?.(data)),
      part: () => undefined,
    }).only("json");
  }

  /** The content of a JSON file that has its own specification. Only JSON has it. */
  content(select: Select<T, object, Absent>) {
    return this.output<object, Value>("", select, {
      schema: (title) => ({ title, type: "object", additionalProperties: true }),
      part: () => undefined,
    }).only("json");
  }

  /** The outputs that end a list whose limit can cut it short. */
  page(select: (data: T) => Page<unknown>) {
    return {
      warnings: this.warnings((it) => [select(it).next !== undefined && MORE_RESULTS]),
      next: this.optional.text("Next", (it) => select(it).next).only("text", "json"),
    };
  }

  /** The outputs `id` and `record`, with which the read of one record starts. */
  record<K, V>(entity: Entity<K, V>, select: (data: T) => NoInfer<{ readonly id: K; readonly record: V }>) {
    return {
      id: this.required.text(entity.noun, (it) => keyText(entity, select(it).id)).only("text", "csv", "json"),
      record: this.required.raw(entity.value, (it) => select(it).record),
    };
  }
}

export type ResultKinds<T> = OutputKinds<T, never>;
export type DeclareColumns<Row, Absent extends undefined = undefined> = (
  out: OutputKinds<Row, Absent>,
) => Columns<NoInfer<Row>>;

const documentColumns: DeclareColumns<ListedDocument> = (out) => ({
  purpose: out
    .text("Document", (it) => it.purpose)
    .note((it) => (it.file ? undefined : "not available to you")),
  by: out.participant("By", (it) => it.by),
  readWith: out
    .step("Read with", ({ file }) => file && [suggest("file.download", idToText("file", file))])
    .only("text", "csv"),
  file: out.reference("File", "file", (it) => it.file).only("csv", "json"),
});

/** Columns that several tables share. */
export function tableColumns<Row>(declare: DeclareColumns<Row>): Columns<Row> {
  return declare(new OutputKinds());
}
