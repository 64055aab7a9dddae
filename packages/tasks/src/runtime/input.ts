/**
 * Turns what a user entered, or what a caller passed, into the values of a task's fields. One `TaskInput` serves one
 * call of a task, and its values are complete before the task's first step.
 *
 * A field takes the first of these that exists: a given value, which a program passes already typed; the user's
 * entries, which are parsed; the field's default text; and, for a field with `isInferred`, the task's currency. Fields
 * can depend on each other, as an amount depends on its currency. Each value is therefore computed on first use and
 * only once, so that all dependent fields and the task see the same one. The dependencies must have no cycle.
 *
 * The currency decides how many minor units "2.50" is, so a wrong currency also changes the amount. It comes from the
 * first of these sources:
 *
 * - If the task has a currency field: that field, a code written after an amount, or a record that the input names.
 * - Otherwise: a record that the input names, or a code written after an amount.
 * - In both cases, last: the network's only currency. That list has no proof, so `runTask` makes sure that the user
 *   gets a summary before such amounts are signed.
 *
 * `names` records what the currency and each name that passes through `lookUp` were resolved to. For `performTask`,
 * `saved-names.ts` stores it and supplies it to a repeated request, which then gets the same values and resumes the
 * same run.
 */

import { InputError } from "@touchmark/client";
import { type CurrencyFormat, formatMoney } from "@touchmark/client/text";
import { assert, equalBytes, type Id, propertiesOf } from "@touchmark/core";
import type { TaskClient } from "./client.ts";
import type { AnyField, Entry, Field, FieldContext, Fields, Values, Viewer } from "./field.ts";
import { getIfReadable } from "./ledger-reads.ts";
import type { SummaryLine } from "./summary.ts";

/** What a user entered, by field name. Empty text counts as left out. */
export type Entries = Readonly<Record<string, Entry | readonly Entry[] | undefined>>;
type Untyped = Readonly<Record<string, unknown>>;

/** A record's field can wrap the id, for example to note that a lot was named by its batch number. */
export function unwrapId(value: unknown): unknown {
  const { id = value } = propertiesOf(value);
  return id;
}

/** Splits "2.50 EUR" or "2.50EUR". */
export function splitAmount(text: string): { readonly number: string; readonly code: string | undefined } {
  const [, number = text, code] = /^([\d.]+) ?([A-Za-z]{3,})$/.exec(text) ?? [];
  return { number, code };
}

export async function viewerOf(client: TaskClient): Promise<Viewer> {
  const me = await client.me();
  return { client, now: client.now(), isMe: (id: Id<"acct"> | undefined) => !!id && equalBytes(id, me) };
}

export function entriesOf(entries: Entries, name: string): readonly Entry[] {
  return [entries[name] ?? []].flat().filter((it) => it !== "");
}

/** Whether a field applies to these entries. It does, unless it depends on another field that has a different value. */
export function applies(fields: Fields, name: string, entries: Entries): boolean {
  const condition = fields[name]?.options.condition;
  if (condition === undefined) return true;
  const [text = fields[condition.field]?.options.defaultText] = entriesOf(entries, condition.field);
  return condition.texts.some((it) => it === text);
}

export function currencyOfRecord(record: unknown): string | undefined {
  const { currency, terms, agreement } = propertiesOf(record);
  if (typeof currency === "string") return currency;
  return terms || agreement ? currencyOfRecord(terms ?? agreement) : undefined;
}

export class TaskInput implements FieldContext {
  readonly client: TaskClient;
  /** What each name was resolved to. */
  readonly names: Map<string, string>;
  readonly choices: SummaryLine[] = [];
  private readonly fields: Fields;
  private readonly given: Untyped;
  /** Undefined for a call of the SDK, whose types enforce the required fields. */
  private readonly entries: Entries | undefined;
  private readonly values = new Map<string, Promise<unknown>>();

  constructor(
    client: TaskClient,
    fields: Fields,
    source: { readonly given: object; readonly entries?: Entries; readonly names?: Map<string, string> },
  ) {
    this.client = client;
    this.fields = fields;
    this.given = { ...source.given };
    this.entries = source.entries;
    this.names = source.names ?? new Map();
  }

  valueOf<V>(field: Field<V, boolean>): Promise<V>;
  valueOf(field: AnyField): Promise<unknown> {
    const fields = Object.entries(this.fields);
    // A method such as `onlyIf` returns a copy of the field, which keeps the same `kind` object.
    const declared = fields.find(([, it]) => it === field) ?? fields.find(([, it]) => it.kind === field.kind);
    assert(declared !== undefined, `the task has no field "${field.options.label}"`);
    return this.value(...declared);
  }

  async lookUp(name: string, find: () => Promise<string>): Promise<string> {
    const found = this.names.get(name) ?? (await find());
    this.names.set(name, found);
    return found;
  }

  async currency(): Promise<CurrencyFormat> {
    const find = async () => (await this.client.currency(await this.currencyCode())).code;
    return await this.client.currency(await this.lookUp("currency", find));
  }

  /** The value of every field. They are read in order, so that the first error is that of the first field. */
  async all(): Promise<Untyped> {
    const values: Record<string, unknown> = {};
    for (const [name, field] of Object.entries(this.fields)) values[name] = await this.value(name, field);
    return values;
  }

  /** Identifies the request when it is repeated. */
  async identity(): Promise<readonly unknown[]> {
    const values = await this.all();
    return Object.entries(this.fields).flatMap(([name, { kind }]) => {
      const value = values[name];
      return value === undefined ? [] : [[name, kind.identify ? kind.identify(value) : value]];
    });
  }

  /** Each value as text for a message. A value that was left out is an empty string. */
  async displayed(): Promise<Readonly<Record<string, string>>> {
    const values = await this.all();
    const texts = Object.entries(this.fields).map(async ([name, { kind }]) => {
      const value = values[name];
      return [name, value === undefined ? "" : ((await kind.display?.(value, this)) ?? "")] as const;
    });
    return Object.fromEntries(await Promise.all(texts));
  }

  /** The amounts that a user entered without a currency, if neither a field nor a record determines one. */
  async amountsInListedCurrency(): Promise<readonly SummaryLine[]> {
    const values = await this.all();
    const amounts = Object.entries(this.fields).flatMap(([name, { kind, options }]) => {
      const value = values[name];
      const isEntered = kind.control.kind === "money" && entriesOf(this.entries ?? {}, name).length > 0;
      return isEntered && typeof value === "number" && value > 0 ? [{ label: options.label, value }] : [];
    });
    if (amounts.length === 0 || (await this.currencyCode()) !== undefined) return [];
    const format = await this.currency();
    return amounts.map(({ label, value }) => ({ label, value: formatMoney(value, format) }));
  }

  private value(name: string, field: AnyField): Promise<unknown> {
    const prepared = async () => {
      const value = this.given[name] ?? (await this.parse(name, field));
      return value !== undefined && field.kind.prepare ? await field.kind.prepare(value, this) : value;
    };
    const withField = (error: unknown): never => {
      if (error instanceof InputError) error.field ??= name;
      throw error;
    };
    const value = this.values.get(name) ?? prepared().catch(withField);
    this.values.set(name, value);
    return value;
  }

  private async parse(name: string, { kind, options }: AnyField): Promise<unknown> {
    const { label, hint, isRequired, defaultText, condition } = options;
    const entries = entriesOf(this.entries ?? {}, name);
    if (this.entries !== undefined && condition !== undefined && !applies(this.fields, name, this.entries)) {
      if (entries.length === 0) return undefined;
      const other = this.fields[condition.field]?.options.label;
      throw new InputError(
        `"${label}" applies only if "${other}" is ${condition.texts.join(" or ")}`,
        "Leave it out.",
      );
    }

    if (entries.length > 0) return await kind.parse(entries, this);
    if (defaultText !== undefined) return await kind.parse([defaultText], this);
    if (options.isInferred === true) return (await this.currency()).code;
    if (!isRequired || (this.entries === undefined && condition !== undefined)) return undefined;
    throw new InputError(`"${label}" is required`, hint === undefined ? "Enter a value." : `${hint}.`);
  }

  /**
   * Without a currency field, the record's currency is the only valid one, so it takes precedence. A denied read is
   * then an error. Otherwise a node could have the amounts parsed with the decimals of another currency.
   */
  private async currencyCode(): Promise<string | undefined> {
    const namesOf = (kind: string) =>
      Object.keys(this.fields).filter((it) => this.fields[it]?.kind.control.kind === kind);
    const textsOf = (kind: string) =>
      namesOf(kind)
        .flatMap((it) => [this.given[it], ...entriesOf(this.entries ?? {}, it)])
        .filter((it) => typeof it === "string");
    const written = textsOf("money").flatMap((it) => splitAmount(it).code ?? []);
    if (namesOf("currency").length === 0) return (await this.recordCurrency("required")) ?? written[0];
    return textsOf("currency")[0] ?? written[0] ?? (await this.recordCurrency("optional"));
  }

  private async recordCurrency(access: "required" | "optional"): Promise<string | undefined> {
    for (const [name, field] of Object.entries(this.fields)) {
      const { control } = field.kind;
      const implying = field.kind.currencyOf && (await this.value(name, field));
      const implied = implying === undefined ? undefined : await field.kind.currencyOf?.(implying, this);
      if (implied !== undefined) return implied;
      if (control.kind !== "record") continue;
      const [id] = [await this.value(name, field)].flat().map(unwrapId);
      if (!id) continue;
      const { client } = this;
      const code = currencyOfRecord(
        await (access === "required"
          ? client.get(control.entity, id)
          : getIfReadable(client, control.entity, id)),
      );
      if (code !== undefined) return code;
    }
    return undefined;
  }
}

/** The values that a task would receive for these entries, for a preview. */
export function readEntries<F extends Fields>(
  client: TaskClient,
  fields: F,
  entries: Entries,
): Promise<Values<F>>;
export function readEntries(client: TaskClient, fields: Fields, entries: Entries): Promise<Untyped> {
  return new TaskInput(client, fields, { given: {}, entries }).all();
}
