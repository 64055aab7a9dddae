import { idToText, toId } from "@touchmark/core";
import { type Sql, textIn } from "../database.ts";
import { storedId } from "../ids.ts";

export interface IdRange {
  readonly after: Uint8Array | undefined;
  readonly limit: number;
}

/** The ids of designs or of their versions, including private ones. The table `versions` has no parts. */
export async function designIds(
  sql: Sql,
  kind: "dsgn" | "vers",
  { after, limit }: IdRange,
): Promise<readonly Uint8Array[]> {
  const column = kind === "dsgn" ? "design" : "id";
  const rows = await sql.query(
    `SELECT DISTINCT ${column} FROM versions WHERE ${column} > ? ORDER BY ${column} LIMIT ?`,
    [after === undefined ? "" : idToText(kind, toId(kind, after)), limit],
  );
  return rows.map((it) => storedId(kind, textIn(it, column)));
}
