/** Writes events and parties. Most of their text is repeated ids, so they refer to the table `strings` by number. */
import { type Json, must, toJson } from "@touchmark/core";
import { idsIn } from "@touchmark/node/execution/block-records";
import { derived, type Named, registry } from "@touchmark/state";
import { insert, numberIn, queryEach, type Sql, type SqlValue, textIn } from "./database.ts";
import type { NewRow, Reference } from "./row-rule.ts";
import { EVENT_ID_COLUMNS } from "./schema.ts";

/** A subquery for the number of the string in its parameter. */
export const NUMBER_OF = "(SELECT number FROM strings WHERE value = ?)";

/** A row whose text is replaced with numbers when it is written. */
export type CompactRow = Record<string, SqlValue>;

/** Replaces the text in `columns` with numbers. The text must not be free text, because `strings` is never pruned. */
export async function numberTexts(
  sql: Sql,
  rows: readonly CompactRow[],
  columns: readonly string[],
): Promise<void> {
  const texts = new Set<SqlValue>();
  for (const column of columns) for (const row of rows) texts.add(row[column]);
  texts.delete(undefined);
  const values = [...texts];
  const stored = await queryEach(sql, "SELECT number, value FROM strings WHERE value IN (?)", values);
  const numbers = new Map<SqlValue, number>(
    stored.map((it) => [textIn(it, "value"), numberIn(it, "number")]),
  );
  if (numbers.size < values.length) {
    const [highest = {}] = await sql.query("SELECT COALESCE(MAX(number), 0) AS number FROM strings");
    const first = numberIn(highest, "number") + 1;
    const added = values.filter((it) => !numbers.has(it)).map((value, at) => ({ number: first + at, value }));
    await insert(sql, "strings", added);
    for (const { number, value } of added) numbers.set(value, number);
  }
  for (const column of columns) for (const row of rows) row[column] = numbers.get(row[column]);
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
    } else others[name] = toJson(schema, value);
  }
  const rest = JSON.stringify(others).slice(1);
  const template = `{${members.join(",")}${ids.length > 0 && rest !== "}" ? "," : ""}`;
  const [id1, id2, id3, id4, id5, id6] = ids;
  return { height, position, time, txid, kind: event.kind, template, id1, id2, id3, id4, id5, id6, rest };
}

export async function insertEvents(sql: Sql, rows: readonly CompactRow[]): Promise<void> {
  await numberTexts(sql, rows, ["kind", "template", ...EVENT_ID_COLUMNS]);
  await insert(sql, "event_rows", rows);
}

/** A participant's records of one category are one range of an index, in order of age. */
export function categoryOf(kind: string, role: string, status = ""): string {
  return `${kind} ${role} ${status}`;
}

export async function replaceParties(
  sql: Sql,
  records: readonly string[],
  rows: readonly CompactRow[],
): Promise<void> {
  const stale = "DELETE FROM party_rows WHERE record IN (SELECT number FROM strings WHERE value IN (?))";
  await queryEach(sql, stale, records);
  await numberTexts(sql, rows, ["record", "participant", "role", "category"]);
  await insert(sql, "party_rows", rows, "ON CONFLICT DO NOTHING");
}
