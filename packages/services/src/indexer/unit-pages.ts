/**
 * Pages of the units of a lot. A page walks the indexes from its cursor, from lots to
 * jobs to units, so it never sorts the whole list.
 */
import type { Page } from "@touchmark/api";
import type { Id } from "@touchmark/core";
import { type Condition, type Row, type Sql, textIn } from "./database.ts";
import { storedId } from "./ids.ts";

/** The work of one page, in units. It can therefore be short or empty and still have a `next`. */
const WORK_MAX = 1_000;
/** A lot or a job needs a statement of its own, so it counts as this many units. */
const GROUP_WORK = 2;
/** Each statement on a range reads twice as many rows as the one before. */
const CHUNK_ROWS = { first: 32, max: 2_048 };
/** The kind and about 100 of the 160 bits of an id: too many for a collision, and too few to guess the rest. */
const CURSOR_ID_LENGTH = 24;

export interface UnitRange {
  readonly after: string | undefined;
  readonly limit: number;
}

/**
 * Lists the rows below `parent` whose `id` is at least `from`, ascending. The last level lists units. The walk
 * skips a row whose `is_skipped` is 1, such as one that it also reaches by another path.
 */
export type Level = (parent: string, from: string) => AsyncIterable<Row> | Iterable<Row>;

/** `select` must end with a WHERE clause, and return `column` as `id`. */
export async function* rowsFrom(
  sql: Sql,
  [select, ...parameters]: Condition,
  column: string,
  from: string,
): AsyncIterable<Row> {
  const statement = `${select} AND ${column} > ? ORDER BY ${column} LIMIT ?`;
  // `from` is shorter than an id, so the comparison includes the id that starts with it.
  for (let [after, limit] = [from, CHUNK_ROWS.first]; ; limit = Math.min(2 * limit, CHUNK_ROWS.max)) {
    const rows = await sql.query(statement, [...parameters, after, limit]);
    yield* rows;
    const last = rows[limit - 1];
    if (last === undefined) return;
    after = textIn(last, "id");
  }
}

interface Visit {
  /** The ids from the first level down to this row. */
  readonly path: readonly string[];
  readonly unit: Row | undefined;
}

async function* walk(
  levels: readonly Level[],
  parents: readonly string[],
  cursor: readonly string[],
): AsyncIterable<Visit> {
  const [from = "", ...below] = cursor;
  for await (const row of levels[parents.length]?.(parents.at(-1) ?? "", from) ?? []) {
    const id = textIn(row, "id");
    const path = [...parents, id];
    const isSkipped = Number(row["is_skipped"]) === 1;
    const isUnit = path.length === levels.length;
    yield { path, unit: isUnit && !isSkipped ? row : undefined };
    if (!isUnit && !isSkipped) yield* walk(levels, path, id.startsWith(from) ? below : []);
  }
}

/** N-174: the ids may belong to hidden records, so cursors in both directions have only the start of each. */
function shortened(ids: readonly string[]): readonly string[] {
  return ids.map((it) => it.slice(0, CURSOR_ID_LENGTH));
}

/** `pick` returns undefined to leave a unit out. The cursor is the path of the first row of the next page. */
export async function unitPage<T>(
  levels: readonly Level[],
  { after = "", limit }: UnitRange,
  pick: (id: Id<"unit">) => T | undefined,
): Promise<Page<T>> {
  const items: T[] = [];
  let work = 0;
  for await (const { path, unit } of walk(levels, [], shortened(after.split("-")))) {
    work += unit === undefined ? GROUP_WORK : 1;
    const item = unit && pick(storedId("unit", textIn(unit, "id")));
    if (work > WORK_MAX || (item !== undefined && items.length === limit)) {
      return { items, next: shortened(path).join("-") };
    }
    if (item !== undefined) items.push(item);
  }
  return { items, next: undefined };
}
