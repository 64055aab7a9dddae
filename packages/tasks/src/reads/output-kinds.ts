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
  quantityText,
  shortIdText,
  shownJson,
  timeToText,
} from "@touchmark/client/text";
import { type Id, type IdKind, idToText, type Nanos, type Schema, toId, toJson } from "@touchmark/core";
import { type Entity, publicUnits } from "@touchmark/state";
import type { ListedDocument } from "../records/listed-documents.ts";
import { participantName } from "../records/names.ts";
import { isNamedKind, recordName } from "../records/record-names.ts";
import type { Summary, TaskClient } from "../runtime/client.ts";
import { keyText } from "../runtime/ids.ts";
import { formatDeadline } from "../runtime/summary.ts";
import { suggest } from "../runtime/task.ts";
import { ledgerSchema, TEXT } from "./ledger-schema.ts";
import {
  type Badge,
  type Badges,
  type Columns,
  jsonOf,
  Output,
  type Outputs,
  type Section,
  type Select,
  schemaOf,
  type TextContext,
  type Value,
} from "./output.ts";

const MORE_RESULTS =
  "There are more results. Raise the limit, or start the next page after the value of `next`.";
const INTEGER = { type: "integer", format: "int64" };
const TEXTS = { type: "array", items: TEXT };
const STEP = {
  title: "NextStep",
  type: "object",
  properties: { task: TEXT, record: TEXT, by: TEXT, values: { type: "object", additionalProperties: TEXT } },
};

interface OutputKind<T, V, Part> extends Pick<Output<T>["definition"], "isNumber" | "isTable" | "badges"> {
  schema(title: string): JsonSchema;
  /** The default is the value itself. */
  json?(value: V): unknown;
  part(value: V, data: T): Part | undefined;
}

function output<T, V, Part>(
  label: string,
  select: Select<T, V>,
  kind: OutputKind<T, V, Part>,
): Output<T, Part> {
  const ifPresent =
    <R>(map: (value: V, data: T) => R) =>
    (data: T) => {
      const value = select(data);
      return value === undefined ? undefined : map(value, data);
    };
  return new Output({
    ...kind,
    label,
    json: ifPresent(kind.json ?? ((it) => it)),
    part: ifPresent(kind.part),
  });
}

function plain(shown: string, text = shown): Value {
  return { kind: "text", shown, text: () => text };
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

export class OutputKinds<T> {
  text(label: string, select: Select<T, string>) {
    return output(label, select, { schema: () => TEXT, part: (it) => (it === "" ? undefined : plain(it)) });
  }

  integer(label: string, select: Select<T, number>) {
    const part = (it: number) => plain(it.toLocaleString("en-GB"), `${it}`);
    return output(label, select, { isNumber: true, schema: () => INTEGER, part });
  }

  flag(label: string, select: Select<T, boolean>) {
    const part = (it: boolean) => plain(it ? "Yes" : "No", `${it}`);
    return output(label, select, { schema: () => ({ type: "boolean" }), part });
  }

  /** Only a page shows the badge, which `exception` can replace. The others show the code, which filters accept. */
  status<Status extends string>(
    badges: Badges<Status>,
    select: Select<T, NoInfer<Status>>,
    exception?: Select<T, Badge>,
  ) {
    return output<T, Status, Value>("Status", select, {
      badges,
      schema: () => ({ ...TEXT, description: `One of: ${Object.keys(badges).join(", ")}.` }),
      part: (it, data) => ({ kind: "status", badge: exception?.(data) ?? badges[it], text: () => it }),
    });
  }

  /** Returns the kind for amounts in one currency. JSON and CSV have only the number, so also declare `currency`. */
  moneyIn(currencyOf: (data: T) => string) {
    return (label: string, select: Select<T, number>) =>
      output(label, select, {
        isNumber: true,
        schema: () => ({ ...INTEGER, description: "In minor units, such as cents." }),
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
  price(label: string, select: Select<T, { readonly amount: number; readonly currency: string }>) {
    return output(label, select, {
      isNumber: true,
      schema: (title) => ({ title, type: "object", properties: { amount: INTEGER, currency: TEXT } }),
      json: ({ amount, currency }) => ({ amount, currency }),
      part: (it, data) => this.moneyIn(() => it.currency)(label, () => it.amount).definition.part(data),
    });
  }

  /** An amount in a currency that the ledger may not have, such as that of a purchase that is paid outside it. */
  outsideMoney(label: string, select: Select<T, number>, formatOf: (data: T) => CurrencyFormat) {
    return output(label, select, {
      isNumber: true,
      schema: () => ({ ...INTEGER, description: "In minor units, such as cents." }),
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

  currency(select: Select<T, string>) {
    return this.text("Currency", select).only("csv", "json");
  }

  /** For example "2.5kg", which is also how a task takes it. A page shows "2.5 kg". */
  quantity(label: string, select: Select<T, readonly [value: number, unit: string]>) {
    return output(label, select, {
      isNumber: true,
      schema: () => TEXT,
      json: (it) => formatMeasurement(...it),
      part: (it) => plain(quantityText(...it), formatMeasurement(...it)),
    });
  }

  time(label: string, select: Select<T, Nanos>, { isRelative = false } = {}) {
    return output(label, select, {
      schema: () => ({ ...TEXT, format: "date-time" }),
      json: timeToText,
      part: (time): Value => ({
        kind: "time",
        time,
        isRelative,
        text: ({ isCsv }) => (isCsv ? exactTimeText : formatDeadline)(time),
      }),
    });
  }

  /** JSON has the id, and the others the proven name. A string names a company outside the network. */
  participant(label: string, select: Select<T, Id<"acct"> | string>) {
    return output(label, select, {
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
    select: Select<T, Id<Kind>>,
    name?: Select<T, string>,
  ) {
    const idOf = (data: T) => {
      const id = select(data);
      return id && idToText(kind, id);
    };
    return this.anyReference(label, idOf, name);
  }

  /** Like `reference`, for the text of an id of any kind. */
  anyReference(label: string, select: Select<T, string>, selectName?: Select<T, string>) {
    return output(label, select, {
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
  step(label: string, select: Select<T, readonly [suggestion: Suggestion, by?: Id<"acct"> | undefined]>) {
    return output(label, select, {
      schema: () => STEP,
      json: ([suggestion, by]) => ({ ...suggestion, by: by && idToText("acct", by) }),
      part: ([suggestion, by]): Value => ({
        kind: "step",
        suggestion,
        by,
        async text(context) {
          const command = (await context.commandOf?.(suggestion)) ?? suggestion.task;
          return by ? `${await nameOf(context, by)}: ${command}` : command;
        },
      }),
    });
  }

  /** Several values in one cell. It has the label of its items. */
  list<Item>(
    select: Select<T, readonly Item[]>,
    declare: (out: OutputKinds<Item>) => Output<Item, Value>,
    separator = ", ",
  ) {
    const item = declare(new OutputKinds()).definition;
    return output(item.label, select, {
      schema: (title) => ({ type: "array", items: item.schema(title) }),
      json: (all) => all.map((it) => item.json(it)),
      part(all): Value | undefined {
        const items = all.flatMap((it) => item.part(it) ?? []);
        const text = async (context: TextContext) =>
          (await Promise.all(items.map((it) => it.text(context)))).join(separator);
        return items.length === 0 ? undefined : { kind: "list", items, text };
      },
    });
  }

  texts(label: string, select: Select<T, readonly string[]>) {
    return this.list(select, (out) => out.text(label, (it) => it), "; ");
  }

  /** Without `empty`, a table that has no rows is left out. */
  table<Row>(label: string, select: Select<T, readonly Row[]>, declare: DeclareColumns<Row>, empty?: string) {
    const columns = declare(new OutputKinds());
    return output(label, (data: T) => select(data) ?? [], {
      isTable: true,
      schema: (title) => ({ type: "array", items: schemaOf(columns, title) }),
      json: (rows) => rows.map((it) => jsonOf(columns, it)),
      part: (rows): Section => ({ kind: "table", columns, rows, empty }),
    });
  }

  /** Values and notes under a heading. JSON has them in one object. */
  group(label: string, outputs: Outputs<T>) {
    return output(label, (data: T) => data, {
      schema: (title) => schemaOf(outputs, title),
      json: (data) => jsonOf(outputs, data),
      part: (data): Section => ({ kind: "group", outputs, data }),
    });
  }

  /** Sentences. The label is their heading, and may be empty. */
  notes(label: string, select: Select<T, Lines>) {
    return output(label, (data: T) => presentLines(select(data)), {
      schema: () => TEXTS,
      part: (lines): Section | undefined => (lines.length === 0 ? undefined : { kind: "notes", lines }),
    });
  }

  warnings(select: Select<T, Lines>, tone: Badge[1] = "warning") {
    return output("Warnings", (data: T) => presentLines(select(data)), {
      schema: () => TEXTS,
      part: (lines): Section | undefined =>
        lines.length === 0 ? undefined : { kind: "warnings", lines, tone },
    }).at("top");
  }

  /** Groups whose labels depend on the data, such as those that a confirmation shows. JSON omits them. */
  summaries(select: Select<T, readonly (Summary | undefined)[]>) {
    return output("", select, {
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

  /** A value in the ledger's own JSON form. Only JSON has it. */
  raw<V>(schema: Schema<V>, select: Select<T, NoInfer<V>>) {
    return output<T, V, Value>("", select, {
      schema: (title) => ledgerSchema(schema.shape, title),
      json: (it) => shownJson(schema.shape, toJson(schema, it)),
      part: () => undefined,
    }).only("json");
  }

  /** The content of a JSON file that has its own specification. Only JSON has it. */
  content(select: Select<T, object>) {
    return output<T, object, Value>("", select, {
      schema: (title) => ({ title, type: "object", additionalProperties: true }),
      part: () => undefined,
    }).only("json");
  }

  /** The outputs that end a list whose limit can cut it short. */
  page(select: (data: T) => Page<unknown>) {
    return {
      warnings: this.warnings((it) => [select(it).next !== undefined && MORE_RESULTS]),
      next: this.text("Next", (it) => select(it).next).only("text", "json"),
    };
  }

  /** The outputs `id` and `record`, with which the read of one record starts. */
  record<K, V>(entity: Entity<K, V>, select: (data: T) => NoInfer<{ readonly id: K; readonly record: V }>) {
    return {
      id: this.text(entity.noun, (it) => keyText(entity, select(it).id)).only("text", "csv", "json"),
      record: this.raw(entity.value, (it) => select(it).record),
    };
  }
}

export type DeclareColumns<Row> = (out: OutputKinds<Row>) => Columns<NoInfer<Row>>;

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
