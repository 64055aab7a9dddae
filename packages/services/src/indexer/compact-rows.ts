/** Writes events and parties. Most of their text is repeated ids, so they refer to the table `strings` by number. */
import { must } from "@touchmark/core";
import { insert, numberIn, queryEach, type Sql, textIn } from "./database.ts";
import type { NewRow } from "./row-rule.ts";
import { EVENT_ID_COLUMNS } from "./schema.ts";

/** A subquery for the number of the string in its parameter. */
export const NUMBER_OF = "(SELECT number FROM strings WHERE value = ?)";

async function storedNumbers(sql: Sql, values: readonly string[]): Promise<Map<string, number>> {
  const rows = await queryEach(sql, "SELECT number, value FROM strings WHERE value IN (?)", values);
  return new Map(rows.map((it) => [textIn(it, "value"), numberIn(it, "number")]));
}

/** Replaces the text in `columns` with numbers. The text must not be free text, because `strings` is never pruned. */
async function withNumbers(
  sql: Sql,
  rows: readonly NewRow[],
  columns: readonly string[],
): Promise<readonly NewRow[]> {
  const texts = rows.flatMap((row) => columns.map((it) => row[it])).filter((it) => typeof it === "string");
  const values = [...new Set(texts)];
  const numbers = await storedNumbers(sql, values);
  if (numbers.size < values.length) {
    const [highest = {}] = await sql.query("SELECT COALESCE(MAX(number), 0) AS number FROM strings");
    const first = numberIn(highest, "number") + 1;
    const added = values.filter((it) => !numbers.has(it)).map((value, at) => ({ number: first + at, value }));
    await insert(sql, "strings", added);
    for (const { number, value } of added) numbers.set(value, number);
  }
  return rows.map((row) => {
    const copy = { ...row };
    for (const it of columns) copy[it] = row[it] && must(numbers.get(textIn(row, it)), "a numbered string");
    return copy;
  });
}

export interface EventField {
  readonly name: string;
  readonly json: unknown;
  readonly isId: boolean;
}

/** The JSON of an event is `template`, with an id in place of each `%s`, followed by `rest`. */
export function eventDataColumns(fields: readonly EventField[]): NewRow {
  const ids = fields.filter((it) => it.isId).slice(0, EVENT_ID_COLUMNS.length);
  const others = fields.filter((it) => !ids.includes(it));
  const members = ids.map(({ name }) => `${JSON.stringify(name).replaceAll("%", "%%")}:"%s"`);
  return {
    template: `{${members.join(",")}${ids.length > 0 && others.length > 0 ? "," : ""}`,
    ...Object.fromEntries(ids.map(({ json }, at) => [EVENT_ID_COLUMNS[at], json])),
    rest: JSON.stringify(Object.fromEntries(others.map((it) => [it.name, it.json]))).slice(1),
  };
}

export async function insertEvents(sql: Sql, rows: readonly NewRow[]): Promise<void> {
  await insert(sql, "event_rows", await withNumbers(sql, rows, ["kind", "template", ...EVENT_ID_COLUMNS]));
}

/** A participant's records of one category are one range of an index, in order of age. */
export function categoryOf(kind: string, role: string, status = ""): string {
  return `${kind} ${role} ${status}`;
}

export async function replaceParties(
  sql: Sql,
  records: readonly string[],
  rows: readonly NewRow[],
): Promise<void> {
  const stale = await storedNumbers(sql, records);
  await queryEach(sql, "DELETE FROM party_rows WHERE record IN (?)", [...stale.values()]);
  const numbered = await withNumbers(sql, rows, ["record", "participant", "role", "category"]);
  await insert(sql, "party_rows", numbered, "ON CONFLICT DO NOTHING");
}
