/** The lots that a company has in stock. */

import type { Page } from "@touchmark/api";
import { type Id, idToText } from "@touchmark/core";
import { designVersions, ownerOfVersion, type StateView } from "@touchmark/state";
import {
  allOf,
  bindNamed,
  type Condition,
  marks,
  queryNamed,
  type Sql,
  textIn,
} from "../../indexer/database.ts";
import { type EventRange, recordFilter } from "../../indexer/event-range.ts";
import { accountText, storedId } from "../../indexer/ids.ts";
import { nameKey } from "../../indexer/terms.ts";

interface StockQuery {
  readonly versions: readonly Id<"vers">[] | undefined;
  readonly batchNumber: string | undefined;
  readonly status: string;
  readonly range: EventRange;
  readonly after: string | undefined;
  readonly limit: number;
}

/** Reads only the owner's rows, which its limit of open objects bounds. */
export async function findStock(
  sql: Sql,
  owner: Id<"acct">,
  { versions, batchNumber, status, range, after, limit }: StockQuery,
): Promise<Page<{ readonly id: Id<"lot">; readonly batchKey: string }>> {
  const filters: Condition[] = [["owner = ?", accountText(owner)]];
  if (batchNumber !== undefined) filters.push(["name_key = ?", nameKey(batchNumber)]);
  if (status !== "ANY") filters.push(["status = ?", status]);
  if (after !== undefined) {
    const [key = "", id = "~"] = after.split("-");
    filters.push(["(batch_key, id) > (?, ?)", key, id]);
  }
  if (versions !== undefined) {
    filters.push([`version IN (${marks(versions)})`, ...versions.map((it) => idToText("vers", it))]);
  }

  const rows = await queryNamed(
    sql,
    "SELECT id, batch_key FROM stock WHERE :where ORDER BY batch_key, id LIMIT :limit",
    {
      where: allOf([...filters, ...recordFilter("stock.id", range)]),
      limit: limit + 1,
    },
  );

  const items = rows
    .slice(0, limit)
    .map((it) => ({ id: storedId("lot", textIn(it, "id")), batchKey: textIn(it, "batch_key") }));
  const last = rows.length > limit ? items.at(-1) : undefined;
  return { items, next: last && `${last.batchKey}-${idToText("lot", last.id)}` };
}

/** With 32 suppliers' parts each, these stay within the databases' limits on parameters. */
const REVISIONS_MAX = 512;

/** DV-6: the version, and the other revisions if it is a part. */
export async function findRevisions(
  sql: Sql,
  state: StateView,
  id: Id<"vers">,
): Promise<readonly Id<"vers">[]> {
  const numberOf = (it: Id<"vers">) => state.get(designVersions, it)?.part?.number;
  const number = numberOf(id);
  const owner = ownerOfVersion(state, id);
  if (number === undefined || owner === undefined) return [id];
  const rows = await sql.query(
    "SELECT id FROM parts WHERE number_key = ? AND owner = ? AND id <> ? ORDER BY id LIMIT ?",
    [nameKey(number), accountText(owner), idToText("vers", id), REVISIONS_MAX],
  );
  // The index ignores case, but part numbers do not.
  return [
    id,
    ...rows.map((it) => storedId("vers", textIn(it, "id"))).filter((it) => numberOf(it) === number),
  ];
}

/** No limit bounds the units that a company owns, so a page for one part examines only this many rows. */
const SERIALS_EXAMINED_MAX = 20_000;

interface SerialQuery {
  readonly start: string;
  /** Empty for all parts. */
  readonly versions: readonly string[];
  readonly limit: number;
}

/** The owner's serialised lots and units. `end` is the key of the first row that a filter did not examine. */
export async function findSerialStock(
  sql: Sql,
  owner: Id<"acct">,
  { start, versions, limit }: SerialQuery,
  examinedMax = SERIALS_EXAMINED_MAX,
) {
  const remaining = bindNamed(
    "SELECT record, batch, series, stock_key FROM serials WHERE company = :company AND stock_key >= :start",
    { company: accountText(owner), start },
  );
  const find = (filters: readonly Condition[]) =>
    queryNamed(sql, ":remaining AND :where ORDER BY stock_key LIMIT :limit", {
      remaining,
      where: allOf(filters),
      limit,
    });
  if (versions.length === 0) return { rows: await find([]), end: undefined };

  const firstUnexamined = `:remaining ORDER BY stock_key LIMIT 1 OFFSET ${examinedMax}`;
  const [row] = await queryNamed(sql, firstUnexamined, { remaining });
  const end = row && textIn(row, "stock_key");

  const examined: Condition[] = end === undefined ? [] : [["stock_key < ?", end]];
  return { rows: await find([...examined, [`version IN (${marks(versions)})`, ...versions]]), end };
}
