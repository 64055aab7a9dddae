import { type Page, TRACE_LOTS_MAX } from "@touchmark/api";
import { type Id, idToText } from "@touchmark/core";
import { type Sql, textIn } from "../database.ts";
import { storedId } from "../ids.ts";
import { type UnitRange, unitPage } from "../unit-pages.ts";

const LOTS_EXAMINED_MAX = 5 * TRACE_LOTS_MAX;

const DESCENDANTS = `WITH RECURSIVE family (lot) AS (
  SELECT id FROM records WHERE id = ?
  UNION SELECT p.lot FROM lot_parents p JOIN family ON p.parent = family.lot)`;

/** The lots that contain material from `lot`, other than itself. */
export async function derivedLots(
  sql: Sql,
  lot: Id<"lot">,
  isVisible: (id: Id<"lot">) => boolean,
): Promise<readonly Id<"lot">[]> {
  const own = idToText("lot", lot);
  const statement = `${DESCENDANTS} SELECT lot FROM family WHERE lot <> ? ORDER BY 1 LIMIT ?`;
  const rows = await sql.query(statement, [own, own, LOTS_EXAMINED_MAX]);
  const lots = rows.map((it) => storedId("lot", textIn(it, "lot")));
  return lots.filter(isVisible).slice(0, TRACE_LOTS_MAX);
}

/** One page of the units of every job that reserved material from `lot` or from a lot derived from it. */
export function unitsOfLot<T>(
  sql: Sql,
  lot: Id<"lot">,
  range: UnitRange,
  pick: (id: Id<"unit">) => T | undefined,
): Promise<Page<T>> {
  // The concatenation keeps the planner from scanning all units in order of id.
  const select = `${DESCENDANTS} SELECT id FROM units
    WHERE job IN (SELECT job FROM job_lots WHERE lot IN (SELECT lot FROM family)) AND id || '' > ?`;
  return unitPage(sql, [select, idToText("lot", lot)], range, pick);
}
