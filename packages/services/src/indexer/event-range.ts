/** Turns a period into positions of events. Events are in the order of their times, so they need no index of times. */
import { bisect, type Period, Problem } from "@touchmark/api";
import { allOf, type Condition, numberIn, queryEach, type Sql, textIn } from "./database.ts";

type Position = readonly [height: number, position: number];

export interface EventRange {
  readonly start?: Position | undefined;
  /** The first position after the range. */
  readonly end?: Position | undefined;
}

async function lastEventBelow(sql: Sql, height: number) {
  const [row] = await sql.query(
    "SELECT height, position FROM event_rows WHERE height < ? ORDER BY height DESC, position DESC LIMIT 1",
    [height],
  );
  return row && { height: numberIn(row, "height"), position: numberIn(row, "position") };
}

/** The position from which no event is earlier than `time`. */
async function positionAt(sql: Sql, firstHeight: number, time: number): Promise<Position> {
  const isReached = async (...position: Position) => {
    const [row] = await sql.query(
      "SELECT time FROM event_rows WHERE (height, position) >= (?, ?) ORDER BY height, position LIMIT 1",
      position,
    );
    return row === undefined || numberIn(row, "time") >= time;
  };
  const newest = await lastEventBelow(sql, Number.MAX_SAFE_INTEGER);
  const last =
    newest && (await lastEventBelow(sql, await bisect(0, newest.height + 1, (it) => isReached(it, 0))));
  if (last !== undefined) {
    return [last.height, await bisect(0, last.position + 1, (it) => isReached(last.height, it))];
  }
  if (firstHeight > 1) {
    throw new Problem("BLOCK_PRUNED", "The date is before this node's first stored event.");
  }
  // The records of the genesis count as created with the first event.
  return [0, 0];
}

export async function eventRange(
  sql: Sql,
  { first }: { readonly first: number },
  { since, until }: Period,
): Promise<EventRange> {
  if (since !== undefined && until !== undefined && since > until) {
    throw new Problem("PARAMETER_INVALID", "`since` must not be after `until`.");
  }
  return {
    start: since === undefined ? undefined : await positionAt(sql, first, since),
    end: until === undefined ? undefined : await positionAt(sql, first, until + 1),
  };
}

/** `columns` names a height and a position. */
export function inRange(columns: string, { start, end }: EventRange = {}): Condition[] {
  const conditions: Condition[] = [];
  if (start) conditions.push([`(${columns}) >= (?, ?)`, ...start]);
  if (end) conditions.push([`(${columns}) < (?, ?)`, ...end]);
  return conditions;
}

const CREATED = "r.first_height, r.first_position";

/** Tests the row `r` of `records` that has this id. With EXISTS, PostgreSQL could read that whole table. */
export function recordFilter(
  idColumn: string,
  range: EventRange | undefined,
  ...more: Condition[]
): Condition[] {
  const conditions = [...inRange(CREATED, range), ...more];
  const [where, ...values] = allOf(conditions);
  return conditions.length === 0
    ? []
    : [[`(SELECT 1 FROM records r WHERE r.id = ${idColumn} AND ${where}) = 1`, ...values]];
}

/** The ids of the records that were created in the range. */
export async function createdIn(
  sql: Sql,
  { start, end }: EventRange,
  ids: readonly string[],
): Promise<ReadonlySet<string>> {
  const rows = await queryEach(sql, `SELECT id, ${CREATED} FROM records r WHERE id IN (?)`, ids);
  const found = rows.filter((it) => {
    const isBefore = ([height, position]: Position) =>
      (numberIn(it, "first_height") - height || numberIn(it, "first_position") - position) < 0;
    return !(start && isBefore(start)) && (end === undefined || isBefore(end));
  });
  return new Set(found.map((it) => textIn(it, "id")));
}
