/** Reads several lists in one order. Each list is a range of an index, so no page sorts a whole list. */

import type { RecordSort } from "@touchmark/api";
import { integer, text, tuple, type ValueOf } from "@touchmark/core";
import { allOf, type Condition, marks, numberIn, type Row, type Sql, textIn, unionOf } from "../database.ts";
import { type EventRange, inRange } from "../event-range.ts";
import { LAST_CHARACTER, matches } from "../matching.ts";
import type { List } from "./entries.ts";

/** One page of a text search examines this many entries, and makes at most this many comparisons. */
const EXAMINED_MAX = 100_000;
const COMPARISONS_MAX = 300_000;

const count = integer(0, Number.MAX_SAFE_INTEGER);
/** An entry's position in every order. */
export const entryKey = tuple({
  status: text(0, 32),
  name: text(0, 256),
  height: count,
  position: count,
  record: count,
});
export type EntryKey = ValueOf<typeof entryKey>;

export interface StoredList extends List {
  readonly number: number;
  /** The entries of these versions match whatever the patterns are. */
  readonly matchingVersions?: readonly string[];
}

export interface Merge {
  readonly lists: readonly StoredList[];
  readonly sort: RecordSort;
  readonly after: EntryKey | undefined;
  readonly patterns: readonly string[];
  readonly namePrefix?: string;
  /** Only for an order by age, without patterns. */
  readonly range?: EventRange;
}

interface Order {
  /** The order within one list. */
  readonly columns: readonly (keyof EntryKey)[];
  readonly direction: "ASC" | "DESC";
  /** Orders the lists first. */
  readonly byStatus?: "ASC" | "DESC";
}

const AGE = ["height", "position", "record"] as const;
const ORDERS: Readonly<Record<RecordSort, Order>> = {
  newest: { columns: AGE, direction: "DESC" },
  oldest: { columns: AGE, direction: "ASC" },
  name: { columns: ["name", ...AGE], direction: "ASC" },
  "name-desc": { columns: ["name", ...AGE], direction: "DESC" },
  status: { columns: AGE, direction: "DESC", byStatus: "ASC" },
  "status-desc": { columns: AGE, direction: "DESC", byStatus: "DESC" },
};

function orderBy({ columns, direction, byStatus }: Order): string {
  const within = columns.map((it) => `${it} ${direction}`).join(", ");
  return `ORDER BY ${byStatus ? `status_rank ${byStatus}, ` : ""}${within}`;
}

/** The entries of a list that follow a key, or those up to and including it. */
function bound(order: Order, list: List, side: "after" | "until", key: EntryKey | undefined): Condition {
  const { columns, direction, byStatus } = order;
  if (key === undefined) return ["1 = 1"];
  if (byStatus !== undefined && list.status !== key.status) {
    const isLater = byStatus === "ASC" ? list.status > key.status : list.status < key.status;
    return [isLater === (side === "after") ? "1 = 1" : "1 = 0"];
  }
  const comparison = { ASC: { after: ">", until: "<=" }, DESC: { after: "<", until: ">=" } }[direction][side];
  return [`(${columns.join(", ")}) ${comparison} (${marks(columns)})`, ...columns.map((it) => key[it])];
}

export function keyOfEntry(row: Row): EntryKey {
  return {
    status: textIn(row, "status"),
    name: textIn(row, "name"),
    height: numberIn(row, "height"),
    position: numberIn(row, "position"),
    record: numberIn(row, "record"),
  };
}

function selectFrom(
  merge: Merge,
  list: StoredList,
  conditions: readonly Condition[],
  columns: string,
  limit: string,
): Condition {
  const order = ORDERS[merge.sort];
  const [where, ...parameters] = allOf([
    ["list = ?", list.number],
    bound(order, list, "after", merge.after),
    ...conditions,
  ]);
  // PostgreSQL would sort the text of a status by its locale.
  const rank = merge.lists.filter((it) => it.status < list.status).length;
  return [
    `SELECT ${rank} AS status_rank, CAST(? AS TEXT) AS status, CAST(? AS TEXT) AS access,
       name, height, position, record, ${columns}
     FROM list_rows e WHERE ${where} ${orderBy({ columns: order.columns, direction: order.direction })} ${limit}`,
    list.status,
    list.access,
    ...parameters,
  ];
}

/** The last entry that a text search examines, unless it can examine all. The long lists share the work. */
async function endOfSearch(sql: Sql, merge: Merge): Promise<EntryKey | undefined> {
  const examined = Math.min(EXAMINED_MAX, COMPARISONS_MAX / merge.patterns.length);
  const endsOf = async (lists: readonly StoredList[]) => {
    if (lists.length === 0) return [];
    const last = `LIMIT 1 OFFSET ${Math.floor(examined / lists.length)}`;
    const [ends, ...parameters] = unionOf(lists.map((it) => selectFrom(merge, it, [], "list", last)));
    return await sql.query(`SELECT * FROM (${ends}) ends ${orderBy(ORDERS[merge.sort])}`, parameters);
  };
  const ends = await endsOf(merge.lists);
  const long = merge.lists.filter((list) => ends.some((it) => numberIn(it, "list") === list.number));
  const [first] = long.length < merge.lists.length ? await endsOf(long) : ends;
  return first && keyOfEntry(first);
}

const WORDS = "e.words || COALESCE((SELECT t.words FROM title_rows t WHERE t.version = e.version), '')";

export interface Entries {
  /** Each has the columns of its key, and `access`, `id`, `title` and `time`. */
  readonly rows: readonly Row[];
  /** The last entry examined, if the search stopped before the end of the lists. */
  readonly end: EntryKey | undefined;
}

/**
 * Returns the first `limit` entries after the cursor, across all lists. Each list supplies at most `limit` entries
 * in the order of its index, and only those are sorted. A text search first fixes one last entry for all lists,
 * which bounds its work, and lets the next page continue there without skipping an entry.
 */
export async function mergeLists(sql: Sql, merge: Merge, limit: number): Promise<Entries> {
  const { lists, patterns, namePrefix } = merge;
  const order = ORDERS[merge.sort];
  const end = patterns.length > 0 ? await endOfSearch(sql, merge) : undefined;

  const [hasWords, ...words] = allOf(patterns.map((it) => matches(sql.dialect, WORDS, it)));
  const textFilter = ({ matchingVersions: ids = [] }: StoredList): Condition =>
    ids.length === 0
      ? [hasWords, ...words]
      : [
          `(${hasWords} OR e.version IN (SELECT number FROM strings WHERE value IN (${marks(ids)})))`,
          ...words,
          ...ids,
        ];

  const filters: Condition[] = [];
  if (namePrefix !== undefined) filters.push(["name < ?", namePrefix + LAST_CHARACTER]);
  // With two lower bounds, SQLite may start every page at the first.
  if (namePrefix !== undefined && merge.after === undefined) filters.push(["name >= ?", namePrefix]);
  // For the same reason, the cursor replaces the bound at which the first page starts.
  const passed = merge.after && (order.direction === "ASC" ? { start: undefined } : { end: undefined });
  filters.push(...inRange("height, position", { ...merge.range, ...passed }));

  const [entries, ...parameters] = unionOf(
    lists.map((it) =>
      selectFrom(
        merge,
        it,
        [bound(order, it, "until", end), textFilter(it), ...filters],
        "version",
        `LIMIT ${limit}`,
      ),
    ),
  );
  const rows = await sql.query(
    `SELECT p.*, (SELECT value FROM strings WHERE number = p.record) AS id,
       (SELECT title FROM title_rows t WHERE t.version = p.version) AS title,
       (SELECT time FROM event_rows v WHERE v.height = p.height AND v.position = p.position) AS time
     FROM (SELECT * FROM (${entries}) entries ${orderBy(order)} LIMIT ${limit}) p ${orderBy(order)}`,
    parameters,
  );
  return { rows, end };
}
