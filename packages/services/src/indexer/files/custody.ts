/** F-8: counts the encrypted files that would have too few key shares if a validator left. */
import type { CustodyOutlook } from "@touchmark/api";
import { equalBytes, type Id } from "@touchmark/core";
import { currentValidators, type StateView, safeShareCount } from "@touchmark/state";
import { type Sql, textIn } from "../database.ts";
import { accountText } from "../ids.ts";

const BY_CUSTODIANS =
  "SELECT threshold, custodians, COUNT(*) AS files FROM file_custody GROUP BY threshold, custodians";

export async function countCustody(sql: Sql, state: StateView, without: Id<"acct">): Promise<CustodyOutlook> {
  const remaining = currentValidators(state).filter((it) => !equalBytes(it.participant, without));
  const operators = new Set(remaining.map((it) => accountText(it.participant)));
  const total = { files: 0, atRisk: 0, unreadable: 0 };
  for (const row of await sql.query(BY_CUSTODIANS, [])) {
    const [threshold, files] = [Number(row["threshold"]), Number(row["files"])];
    const left = textIn(row, "custodians")
      .split(" ")
      .filter((it) => operators.has(it)).length;
    total.files += files;
    if (left < safeShareCount(threshold, remaining.length)) total.atRisk += files;
    if (left < threshold) total.unreadable += files;
  }
  return total;
}
