/** Pages of units that the index suggests and that the caller may not all read. */
import type { Page } from "@touchmark/api";
import type { Id } from "@touchmark/core";
import { type Condition, type Sql, textIn } from "./database.ts";
import { storedId } from "./ids.ts";

/** The units that one page examines. It can therefore be short or empty and still have a `next`. */
const EXAMINED_MAX = 1_000;
/** The kind and the first 15 bits of an id. */
const PREFIX_LENGTH = "unit1".length + 3;

export interface UnitRange {
  /** The id of a unit, or a prefix of one. */
  readonly after: string | undefined;
  readonly limit: number;
}

/** `select` gives the ids above its last parameter. `pick` returns undefined to leave a unit out. */
export async function unitPage<T>(
  sql: Sql,
  [select, ...parameters]: Condition,
  { after = "", limit }: UnitRange,
  pick: (id: Id<"unit">) => T | undefined,
): Promise<Page<T>> {
  const rowsMax = 2 * EXAMINED_MAX;
  const rows = await sql.query(`${select} ORDER BY 1 LIMIT ?`, [...parameters, after, rowsMax]);
  const ids = rows.map((it) => textIn(it, "id"));
  // N-174: the end is a prefix and depends only on the prefix of `after`, so no choice of cursor reveals a hidden id.
  const prefixes = ids.map((it) => it.slice(0, PREFIX_LENGTH)).filter((it) => it > after);
  const end = prefixes[EXAMINED_MAX] ?? (ids.length === rowsMax ? ids.at(-1) : undefined);
  const items: T[] = [];
  let last = after;
  for (const id of ids) {
    if (end !== undefined && id > end) break;
    const item = pick(storedId("unit", id));
    if (item === undefined) continue;
    if (items.length === limit) return { items, next: last };
    items.push(item);
    last = id;
  }
  return { items, next: end };
}
