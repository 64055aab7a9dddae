/** Follows a lot through splits and merges to the units that were made from it. */
import { TRACE_LOTS_MAX } from "@touchmark/api";
import { type Id, idToText } from "@touchmark/core";
import { type Sql, textIn } from "../database.ts";
import { storedId } from "../ids.ts";

const ROWS_PER_QUERY = 1_000;

const DESCENDANTS = `WITH RECURSIVE family (lot) AS (
  SELECT id FROM records WHERE id = ?
  UNION SELECT p.lot FROM lot_parents p JOIN family ON p.parent = family.lot)`;

/** Reads pages until `limit` ids have a result, so that the size of a page says nothing about the others. */
async function collect<T>(
  sql: Sql,
  lot: Id<"lot">,
  select: string,
  { after, limit }: { readonly after: string; readonly limit: number },
  pick: (id: string) => T | undefined,
): Promise<readonly T[]> {
  const found: T[] = [];
  for (let last = after; ; ) {
    const rows = await sql.query(`${DESCENDANTS} ${select} ORDER BY 1 LIMIT ?`, [
      idToText("lot", lot),
      last,
      ROWS_PER_QUERY,
    ]);
    for (const row of rows) {
      last = textIn(row, "id");
      const item = pick(last);
      if (item !== undefined && found.push(item) === limit) return found;
    }
    if (rows.length < ROWS_PER_QUERY) return found;
  }
}

/** The lots that contain material from `lot`, other than itself. */
export function derivedLots(
  sql: Sql,
  lot: Id<"lot">,
  isVisible: (id: Id<"lot">) => boolean,
): Promise<readonly Id<"lot">[]> {
  const own = idToText("lot", lot);
  return collect(
    sql,
    lot,
    "SELECT lot AS id FROM family WHERE lot > ?",
    { after: "", limit: TRACE_LOTS_MAX },
    (text) => {
      const id = storedId("lot", text);
      return text !== own && isVisible(id) ? id : undefined;
    },
  );
}

/** One page of the units of every job that reserved material from `lot` or from a lot derived from it. */
export async function unitsOfLot<T extends { readonly id: Id<"unit"> }>(
  sql: Sql,
  lot: Id<"lot">,
  { after, limit }: { readonly after: Id<"unit"> | undefined; readonly limit: number },
  pick: (id: Id<"unit">) => T | undefined,
): Promise<{ readonly items: readonly T[]; readonly last: Id<"unit"> | undefined }> {
  // The concatenation keeps the planner from scanning all units in order of id.
  const select = `SELECT id FROM units
    WHERE job IN (SELECT job FROM job_lots WHERE lot IN (SELECT lot FROM family)) AND id || '' > ?`;
  const range = { after: after === undefined ? "" : idToText("unit", after), limit: limit + 1 };
  const found = await collect(sql, lot, select, range, (text) => pick(storedId("unit", text)));
  return { items: found.slice(0, limit), last: found.length > limit ? found[limit - 1]?.id : undefined };
}
