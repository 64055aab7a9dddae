/** Finds records by kind, status and party. */
import { type Id, type IdKind, must, type Nanos } from "@touchmark/core";
import type { StateView } from "@touchmark/state";
import { NUMBER_OF } from "./compact-rows.ts";
import { type Condition, numberIn, type Sql, textIn, unionOf } from "./database.ts";
import { accountText, storedId } from "./ids.ts";

export interface RecordQuery {
  /** A participant that the record names, or that the index adds as a party (see rows.ts). */
  readonly party?: Id<"acct"> | undefined;
  /** The fields of the record in which `party` must appear, such as `maker` or `offer`. */
  readonly roles?: readonly string[] | undefined;
  readonly statuses?: readonly string[] | undefined;
  readonly limit: number;
}

export const NEWEST_FIRST = "r.first_height DESC, r.first_position DESC, r.id";

/** The categories of one kind in which a participant has records. */
const CATEGORIES = `SELECT c.number, c.value FROM strings c WHERE c.value > ? AND c.value < ?
  AND (SELECT 1 FROM party_rows WHERE participant = ${NUMBER_OF} AND category = c.number
    ORDER BY first_height LIMIT 1) = 1`;

const NEWEST_OF_CATEGORY = `SELECT (SELECT value FROM strings WHERE number = record) AS id FROM party_rows
  WHERE participant = ${NUMBER_OF} AND category = ? ORDER BY first_height DESC LIMIT ?`;

/** One subquery for each role and status. Each selects the newest `limit` ids, and reads no other rows. */
export async function recordRanges(
  sql: Sql,
  kind: IdKind,
  { party, roles, statuses, limit }: RecordQuery,
): Promise<readonly Condition[]> {
  if (party === undefined) {
    const newest = "SELECT id FROM records WHERE kind = ? AND status = ? ORDER BY first_height DESC LIMIT ?";
    return must(statuses, "a party or a status").map((it) => [newest, kind, it, limit]);
  }
  const participant = accountText(party);
  const categories = await sql.query(CATEGORIES, [`${kind} `, `${kind}!`, participant]);
  return categories
    .filter((it) => {
      const [, role = "", status = ""] = textIn(it, "value").split(" ");
      return (roles?.includes(role) ?? true) && (statuses?.includes(status) ?? true);
    })
    .map((it) => [NEWEST_OF_CATEGORY, participant, numberIn(it, "number"), limit]);
}

/** The ids of matching records, newest first. The caller must read each record and apply the `Viewer`. */
export async function findRecords<Kind extends IdKind>(
  sql: Sql,
  kind: Kind,
  query: RecordQuery,
): Promise<readonly Id<Kind>[]> {
  const ranges = await recordRanges(sql, kind, query);
  if (ranges.length === 0) return [];
  const [ids, ...parameters] = unionOf(ranges);
  const rows = await sql.query(
    `SELECT r.id FROM records r WHERE r.id IN (${ids}) ORDER BY ${NEWEST_FIRST} LIMIT ?`,
    [...parameters, query.limit],
  );
  return rows.map((it) => storedId(kind, textIn(it, "id")));
}

/** A condition: the participant in its parameter is a party to the record whose id is in `column`. */
export function hasParty(column: string, roles?: readonly string[]): string {
  const names = roles?.map((it) => `'${it}'`).join(", ");
  return `(SELECT 1 FROM party_rows WHERE record = (SELECT number FROM strings WHERE value = ${column})
    AND participant = ${NUMBER_OF} ${names ? `AND role IN (SELECT number FROM strings WHERE value IN (${names}))` : ""}
    LIMIT 1) IS NOT NULL`;
}

/** Whether one of the subqueries returns as many rows as its limit allows. */
export async function reachesLimit(sql: Sql, ranges: readonly Condition[], limit: number): Promise<boolean> {
  for (const [select, ...parameters] of ranges) {
    const [row = {}] = await sql.query(`SELECT COUNT(*) AS total FROM (${select}) part`, parameters);
    if (numberIn(row, "total") >= limit) return true;
  }
  return false;
}

export interface Present {
  readonly state: StateView;
  readonly now: Nanos;
}
