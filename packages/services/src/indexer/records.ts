/** Finds records by kind, status and party. */
import type { Id, IdKind, Nanos } from "@touchmark/core";
import type { StateView } from "@touchmark/state";
import { marks, type Sql, textIn } from "./database.ts";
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

/** The ids of matching records, newest first. The caller must read each record and apply the `Viewer`. */
export async function findRecords<Kind extends IdKind>(
  sql: Sql,
  kind: Kind,
  { party, roles = [], statuses = [], limit }: RecordQuery,
): Promise<readonly Id<Kind>[]> {
  const withStatus = statuses.length === 0 ? "" : `AND r.status IN (${marks(statuses)})`;
  const withRole = roles.length === 0 ? "" : `AND role IN (${marks(roles)})`;
  const source =
    party === undefined
      ? { condition: "r.kind = ?", parameters: [kind] }
      : {
          condition: `r.id IN (SELECT record FROM parties WHERE participant = ? AND record > ? AND record < ? ${withRole})`,
          parameters: [accountText(party), `${kind}1`, `${kind}2`, ...roles],
        };
  const rows = await sql.query(
    `SELECT r.id FROM records r WHERE ${source.condition} ${withStatus} ORDER BY ${NEWEST_FIRST} LIMIT ?`,
    [...source.parameters, ...statuses, limit],
  );
  return rows.map((it) => storedId(kind, textIn(it, "id")));
}

export interface Present {
  readonly state: StateView;
  readonly now: Nanos;
}
