/** Runs EPCIS queries on the search index. */
import type { Sqlite } from "@touchmark/client/native";
import type { EpcisFilter, EpcisQuery, JsonObject } from "@touchmark/standards";
import type { Parameters } from "../server/database.ts";
import { HttpError } from "../server/http-error.ts";

/** A page ends early once it has this much JSON. */
const PAGE_CHARS_MAX = 4 * 1_024 * 1_024;
/** A longer value would not fit in a path or a page token, and would end paging there. */
const LISTED_CHARS_MAX = 2_048;
const COLUMNS = new Map([
  ["eventTime", "event_time"],
  ["recordTime", "record_time"],
]);

/** Where the previous page ended. */
export interface Position {
  /** The last `seq` that existed when the first page was read. Later events are left out of all pages. */
  readonly snapshot: number;
  readonly sortKey: number;
  readonly seq: number;
  readonly returned: number;
}

export interface FoundEvent {
  readonly event: JsonObject;
  /** Undefined for a ledger event. */
  readonly capture: { readonly partner: string; readonly file: string } | undefined;
}

export interface Page {
  readonly events: readonly FoundEvent[];
  readonly next: Position | undefined;
}

type Condition = readonly [sql: string, parameters: Parameters];

const LIST = "(SELECT value FROM json_each(?))";
/** "0" is the character after "/". */
const inClass = (column: string) => `${column} > class.value || '/' AND ${column} < class.value || '0'`;

/** A unit or lot is found by its record URI and by its current GS1 identifier. */
const MATCH = `seq IN (
  SELECT seq FROM epcis_terms WHERE field IN ${LIST} AND value IN (
    SELECT value FROM json_each(?)
    UNION ALL SELECT record FROM epcis_valid_gtins WHERE identifier IN ${LIST}
    UNION ALL SELECT identifier FROM epcis_valid_gtins WHERE record IN ${LIST}
    UNION ALL SELECT record FROM json_each(?) AS class CROSS JOIN epcis_valid_gtins ON ${inClass("identifier")})
  UNION ALL SELECT seq FROM json_each(?) AS class CROSS JOIN epcis_terms AS term
    ON field IN ${LIST} AND ${inClass("term.value")})`;

function hasTerm(field: string, test: string, parameters: Parameters): Condition {
  return [`seq IN (SELECT seq FROM epcis_terms WHERE field = ? AND ${test})`, [field, ...parameters]];
}

function conditionOf(filter: EpcisFilter): Condition {
  switch (filter.kind) {
    case "exists":
      return hasTerm(filter.field, "TRUE", []);
    case "equals":
      return hasTerm(filter.field, `value IN ${LIST}`, [JSON.stringify(filter.values)]);
    case "compare": {
      const column = COLUMNS.get(filter.field);
      if (column !== undefined) return [`${column} ${filter.operator} ?`, [filter.value]];
      return hasTerm(filter.field, `value ${filter.operator} ?`, [filter.value]);
    }
    case "match": {
      const { fields, values, classes } = filter;
      return [
        MATCH,
        [fields, values, values, values, classes, classes, fields].map((it) => JSON.stringify(it)),
      ];
    }
  }
}

/** Selects only keys, so that sorting does not load the events. */
export function selectionOf(query: EpcisQuery, snapshot: number, after: Position | undefined): Condition {
  const key = COLUMNS.get(query.orderBy ?? "recordTime");
  const [beyond, direction] = query.isDescending ? ["<", "DESC"] : [">", "ASC"];
  // The plus sign stops SQLite from preferring this range to a more selective index.
  const conditions: Condition[] = [["+seq <= ?", [snapshot]], ...query.filters.map(conditionOf)];
  if (after !== undefined) conditions.push([`(${key}, seq) ${beyond} (?, ?)`, [after.sortKey, after.seq]]);
  const sql = `SELECT seq, ${key} AS sort_key FROM epcis_events
    WHERE ${conditions.map((it) => it[0]).join(" AND ")} ORDER BY ${key} ${direction}, seq ${direction} LIMIT ?`;
  return [sql, conditions.flatMap((it) => it[1])];
}

function checkEventCount(db: Sqlite, [sql, parameters]: Condition, max: number): void {
  if (Number(db.get(`SELECT count(*) AS count FROM (${sql})`, [...parameters, max + 1])?.["count"]) <= max) {
    return;
  }
  const detail = `More than ${max} events match. Add filters, or raise maxEventCount.`;
  throw new HttpError(413, "QUERY_TOO_LARGE", detail, "epcisException:QueryTooLargeException");
}

/**
 * Returns one page of the events that match a query. The first page fixes the highest `seq`, so later pages
 * leave out events that have arrived since. One key more than a page is selected, to learn whether another
 * page follows.
 */
export function searchEvents(db: Sqlite, query: EpcisQuery, perPage: number, after?: Position): Page {
  const snapshot = after?.snapshot ?? Number(db.get("SELECT max(seq) AS seq FROM epcis_events")?.["seq"]);
  const selection = selectionOf(query, snapshot, after);
  if (after === undefined && query.maxEventCount !== undefined) {
    checkEventCount(db, selection, query.maxEventCount);
  }

  const returned = after?.returned ?? 0;
  const left = Math.max(0, (query.eventCountLimit ?? Number.POSITIVE_INFINITY) - returned);
  const keys = db.all(selection[0], [...selection[1], Math.min(perPage + 1, left)]);

  const events: FoundEvent[] = [];
  let chars = 0;
  let last = after;
  for (const key of keys) {
    if (events.length === perPage || chars > PAGE_CHARS_MAX) return { events, next: last };

    const seq = Number(key["seq"]);
    const { json, partner, file } = db.get("SELECT * FROM epcis_events WHERE seq = ?", [seq]) ?? {};
    const capture = typeof partner === "string" ? { partner, file: String(file) } : undefined;
    events.push({ event: JSON.parse(String(json)), capture });
    chars += String(json).length;
    last = { snapshot, sortKey: Number(key["sort_key"]), seq, returned: returned + events.length };
  }
  return { events, next: undefined };
}

/** The distinct values of some fields, in order. A unit with a GTIN is listed only under its GS1 identifier. */
export function listValues(
  db: Sqlite,
  fields: readonly string[],
  after: string,
  limit: number,
): readonly string[] {
  const ofField = `SELECT * FROM (SELECT DISTINCT value FROM epcis_terms WHERE field = ? AND value > ?
    AND length(value) <= ${LISTED_CHARS_MAX}
    AND NOT EXISTS (SELECT * FROM epcis_valid_gtins WHERE record = value) ORDER BY value LIMIT ?)`;
  const sql = `${fields.map(() => ofField).join(" UNION ")} ORDER BY value LIMIT ?`;
  return db.all(sql, [...fields.flatMap((it) => [it, after, limit]), limit]).map((it) => String(it["value"]));
}
