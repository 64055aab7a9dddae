/** Writes events and parties. Most of their text is repeated ids, so they refer to the table `strings` by number. */
import { type Json, must, toJson } from "@touchmark/core";
import { idsIn } from "@touchmark/node/execution/block-records";
import { derived, type Named, registry } from "@touchmark/state";
import { insert, numberIn, queryEach, type Sql, type SqlValue, textIn } from "./database.ts";
import type { NewRow, Reference } from "./row-rule.ts";

/** The columns of `event_rows` that hold ids. Any further ids of an event stay in its JSON. */
export const EVENT_ID_COLUMNS = ["id1", "id2", "id3", "id4", "id5", "id6"];

/** A subquery for the number of the string in its parameter. */
export const NUMBER_OF = numberOf("?");

/** The number of the string that a parameter such as `:record` holds. */
export function numberOf(parameter: string): string {
  return `(SELECT number FROM strings WHERE value = ${parameter})`;
}

/** A row whose text is replaced with numbers when it is written. */
export type CompactRow = Record<string, SqlValue>;

const CACHED_STRINGS_MAX = 16_384;

/**
 * Remembers the numbers of strings, because consecutive blocks mostly name the same ids and lists. Discard it after
 * a rollback, and when the table is cleared.
 */
export class Strings {
  readonly sql: Sql;
  private readonly numbers = new Map<SqlValue, number>();

  constructor(sql: Sql) {
    this.sql = sql;
  }

  /** Replaces the text in `columns` with numbers. The text must not be free text, because `strings` is never pruned. */
  async number(rows: readonly CompactRow[], columns: readonly string[]): Promise<void> {
    const { sql, numbers } = this;
    if (numbers.size > CACHED_STRINGS_MAX) numbers.clear();
    const pending: [row: CompactRow, column: string][] = [];
    for (const column of columns) {
      for (const row of rows) {
        const text = row[column];
        if (text === undefined) continue;
        const known = numbers.get(text);
        if (known === undefined) pending.push([row, column]);
        else row[column] = known;
      }
    }
    const missing = await this.load([...new Set(pending.map(([row, column]) => row[column]))]);
    if (missing.length > 0) {
      const [highest = {}] = await sql.query("SELECT COALESCE(MAX(number), 0) AS number FROM strings");
      const first = numberIn(highest, "number") + 1;
      const added = missing.map((value, at) => ({ number: first + at, value }));
      await insert(sql, "strings", added);
      for (const { number, value } of added) numbers.set(value, number);
    }
    for (const [row, column] of pending) row[column] = numbers.get(row[column]);
  }

  /** The numbers of those values that have one. */
  async find(values: readonly string[]): Promise<readonly number[]> {
    await this.load(values);
    return values.flatMap((it) => this.numbers.get(it) ?? []);
  }

  /** Returns the values that have no number. */
  private async load(values: readonly SqlValue[]): Promise<readonly SqlValue[]> {
    const unknown = values.filter((it) => !this.numbers.has(it));
    for (const it of await queryEach(
      this.sql,
      "SELECT number, value FROM strings WHERE value IN (?)",
      unknown,
    )) {
      this.numbers.set(textIn(it, "value"), numberIn(it, "number"));
    }
    return unknown.filter((it) => !this.numbers.has(it));
  }
}

const fieldsByEvent = derived(
  () =>
    new Map(
      registry.events.map((event) => [
        event.name,
        Object.entries(event.fields).map(([name, schema]) => ({
          name,
          schema,
          shape: schema.shape.kind === "optional" ? schema.shape.of : schema.shape,
          member: `${JSON.stringify(name).replaceAll("%", "%%")}:"%s"`,
        })),
      ]),
    ),
);

/**
 * The JSON of an event is `template`, with an id in place of each `%s`, followed by `rest`.
 * `textOf` is called for every id in the event.
 */
export function eventRow(
  event: Named,
  { height, position, time, txid }: NewRow,
  textOf: (id: Reference) => string,
): CompactRow {
  const ids: string[] = [];
  const members: string[] = [];
  const others: Record<string, Json> = {};
  for (const { name, schema, shape, member } of must(fieldsByEvent().get(event.kind), "a known event")) {
    const value = event[name];
    if (value === undefined) continue;
    const [id] = idsIn(shape, value).map(textOf);
    if (id !== undefined && shape.kind === "id" && ids.length < EVENT_ID_COLUMNS.length) {
      ids.push(id);
      members.push(member);
    } else {
      others[name] = toJson(schema, value);
    }
  }
  const rest = JSON.stringify(others).slice(1);
  const template = `{${members.join(",")}${ids.length > 0 && rest !== "}" ? "," : ""}`;
  const [id1, id2, id3, id4, id5, id6] = ids;
  return { height, position, time, txid, kind: event.kind, template, id1, id2, id3, id4, id5, id6, rest };
}

export async function insertEvents(strings: Strings, rows: readonly CompactRow[]): Promise<void> {
  await strings.number(rows, ["kind", "template", ...EVENT_ID_COLUMNS]);
  await insert(strings.sql, "event_rows", rows);
}

/** A participant's records of one category are one range of an index, in order of age. */
export function categoryOf(kind: string, role: string, status = ""): string {
  return `${kind} ${role} ${status}`;
}

export async function insertParties(strings: Strings, rows: readonly CompactRow[]): Promise<void> {
  await strings.number(rows, ["record", "participant", "role", "category"]);
  await insert(strings.sql, "party_rows", rows, "ON CONFLICT DO NOTHING");
}
