/** The lots that a company has in stock. */
import type { Page } from "@touchmark/api";
import { type Id, idToText } from "@touchmark/core";
import { type Sql, textIn } from "../../indexer/database.ts";
import { accountText, storedId } from "../../indexer/ids.ts";
import { nameKey } from "../../indexer/terms.ts";

interface StockQuery {
  readonly versions: readonly Id<"vers">[] | undefined;
  readonly batch: string | undefined;
  readonly status: string;
  readonly after: Id<"lot"> | undefined;
  readonly limit: number;
}

/** Reads only the owner's rows, which its limit of open objects bounds. */
export async function findStock(
  sql: Sql,
  owner: Id<"acct">,
  { versions, batch, status, after, limit }: StockQuery,
): Promise<Page<Id<"lot">>> {
  const filters = Object.entries({
    "owner = ?": accountText(owner),
    "name_key = ?": batch && nameKey(batch),
    "status = ?": status === "ANY" ? undefined : status,
    "id > ?": after && idToText("lot", after),
  }).flatMap(([test, value]) => (value === undefined ? [] : [{ test, values: [value] }]));
  if (versions !== undefined)
    filters.push({
      test: `version IN (${versions.map(() => "?").join(", ")})`,
      values: versions.map((it) => idToText("vers", it)),
    });
  const rows = await sql.query(
    `SELECT id FROM stock WHERE ${filters.map((it) => it.test).join(" AND ")} ORDER BY id LIMIT ?`,
    [...filters.flatMap((it) => it.values), limit + 1],
  );
  const ids = rows.slice(0, limit).map((it) => textIn(it, "id"));
  return { items: ids.map((it) => storedId("lot", it)), next: rows.length > limit ? ids.at(-1) : undefined };
}
