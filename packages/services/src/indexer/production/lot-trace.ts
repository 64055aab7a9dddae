import { hash } from "node:crypto";
import { type Page, Problem, TRACE_LOTS_MAX } from "@touchmark/api";
import { equalBytes, type Id, idToText } from "@touchmark/core";
import { firstIndex } from "@touchmark/node/storage/level-files/search";
import { type Sql, textIn } from "../database.ts";
import { storedId } from "../ids.ts";
import { type Level, rowsFrom, type UnitRange, unitPage } from "../unit-pages.ts";

const LOTS_EXAMINED_MAX = 5 * TRACE_LOTS_MAX;
/** A trace holds the ids of all derived lots in memory. */
const FAMILY_LOTS_MAX = 100_000;
const CACHED_FAMILIES_MAX = 64;
/** About 15 MB. */
const CACHED_LOTS_MAX = 2 * FAMILY_LOTS_MAX;
const DIGEST_HEX_DIGITS = 14;

interface Family {
  /** Ascending. */
  readonly ids: readonly string[];
  readonly digest: string;
}

/**
 * The families of unfinished traces, least recently used first. The key includes the digest from the cursor, so a
 * page never uses an older family than the page before it.
 */
const families = new Map<string, Family>();

/** Without an order, the recursion ends at the limit. */
const FAMILY = `WITH RECURSIVE family (lot) AS (
  SELECT id FROM records WHERE id = ?
  UNION SELECT p.lot FROM lot_parents p JOIN family ON p.parent = family.lot)
  SELECT lot FROM family LIMIT ?`;

const JOBS = `SELECT j.job AS id,
  (SELECT string_agg(e.lot, ' ') FROM job_lots e WHERE e.job = j.job AND e.lot < j.lot) AS earlier_lots
  FROM job_lots j WHERE j.lot = ?`;

/** The lot and the lots that contain its material, ascending. */
async function familyOf(sql: Sql, lot: Id<"lot">, limit: number): Promise<readonly string[]> {
  return (await sql.query(FAMILY, [idToText("lot", lot), limit])).map((it) => textIn(it, "lot")).sort();
}

/** The lots that contain material from `lot`, other than itself. */
export async function derivedLots(
  sql: Sql,
  lot: Id<"lot">,
  isVisible: (id: Id<"lot">) => boolean,
): Promise<readonly Id<"lot">[]> {
  const lots = (await familyOf(sql, lot, LOTS_EXAMINED_MAX)).map((it) => storedId("lot", it));
  return lots.filter((it) => !equalBytes(it, lot) && isVisible(it)).slice(0, TRACE_LOTS_MAX);
}

async function readFamily(sql: Sql, lot: Id<"lot">): Promise<Family> {
  const ids = await familyOf(sql, lot, FAMILY_LOTS_MAX + 1);
  if (ids.length > FAMILY_LOTS_MAX)
    throw new Problem(
      "QUERY_TOO_LARGE",
      `The lot has more than ${FAMILY_LOTS_MAX} derived lots. Trace one of those.`,
    );
  return { ids, digest: hash("sha256", ids.join()).slice(0, DIGEST_HEX_DIGITS) };
}

function cacheFamily(key: string, family: Family): void {
  families.delete(key);
  families.set(key, family);
  let total = [...families.values()].reduce((sum, it) => sum + it.ids.length, 0);
  for (const [oldest, { ids }] of families) {
    if (total <= CACHED_LOTS_MAX && families.size <= CACHED_FAMILIES_MAX) return;
    families.delete(oldest);
    total -= ids.length;
  }
}

/** The index of the first id that is at least `from`. */
function lowerBound(ids: readonly string[], from: string): number {
  return firstIndex(ids.length, (at) => (ids[at] ?? "") >= from);
}

/** One page of the units of every job that reserved material from `lot` or from a lot derived from it. */
export async function unitsOfLot<T>(
  sql: Sql,
  lot: Id<"lot">,
  range: UnitRange,
  pick: (id: Id<"unit">) => T | undefined,
): Promise<Page<T>> {
  const root = idToText("lot", lot);
  const [digest, ...path] = (range.after ?? "").split("-");
  const family = families.get(`${root} ${digest}`) ?? (await readFamily(sql, lot));
  const { ids } = family;
  const lots: Level = function* (_, from) {
    for (let at = lowerBound(ids, from); at < ids.length; at++) yield { id: ids[at] };
  };
  // A job that reserved several of the lots is listed under the first.
  const jobs: Level = async function* (parent, from) {
    for await (const row of rowsFrom(sql, [JOBS, parent], "j.job", from)) {
      const earlier = textIn(row, "earlier_lots").split(" ");
      yield { ...row, is_skipped: Number(earlier.some((it) => ids[lowerBound(ids, it)] === it)) };
    }
  };
  const units: Level = (job, from) => rowsFrom(sql, ["SELECT id FROM units WHERE job = ?", job], "id", from);
  const { items, next } = await unitPage([lots, jobs, units], { ...range, after: path.join("-") }, pick);
  if (next !== undefined) cacheFamily(`${root} ${family.digest}`, family);
  return { items, next: next && `${family.digest}-${next}` };
}
