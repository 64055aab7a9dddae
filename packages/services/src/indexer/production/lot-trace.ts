import { type Page, Problem, TRACE_LOTS_MAX } from "@touchmark/api";
import { equalBytes, type Id, idToText } from "@touchmark/core";
import { type Sql, textIn } from "../database.ts";
import { storedId } from "../ids.ts";
import { type Level, rowsFrom, type UnitRange, unitPage } from "../unit-pages.ts";

const LOTS_EXAMINED_MAX = 5 * TRACE_LOTS_MAX;
/** Each page of a trace holds the ids of all derived lots in memory. */
const FAMILY_LOTS_MAX = 100_000;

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

/** One page of the units of every job that reserved material from `lot` or from a lot derived from it. */
export async function unitsOfLot<T>(
  sql: Sql,
  lot: Id<"lot">,
  range: UnitRange,
  pick: (id: Id<"unit">) => T | undefined,
): Promise<Page<T>> {
  const family = new Set(await familyOf(sql, lot, FAMILY_LOTS_MAX + 1));
  if (family.size > FAMILY_LOTS_MAX)
    throw new Problem(
      "QUERY_TOO_LARGE",
      `The lot has more than ${FAMILY_LOTS_MAX} derived lots. Trace one of those.`,
    );
  const lots: Level = (_, from) => [...family].filter((it) => it > from).map((id) => ({ id }));
  // A job that reserved several of the lots is listed under the first.
  const jobs: Level = async function* (parent, from) {
    for await (const row of rowsFrom(sql, [JOBS, parent], "j.job", from)) {
      const earlier = textIn(row, "earlier_lots").split(" ");
      yield { ...row, is_skipped: Number(earlier.some((it) => family.has(it))) };
    }
  };
  const units: Level = (job, from) => rowsFrom(sql, ["SELECT id FROM units WHERE job = ?", job], "id", from);
  return await unitPage([lots, jobs, units], range, pick);
}
