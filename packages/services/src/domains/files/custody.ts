/** F-8: counts the encrypted files that would have too few key shares if a validator left. */
import { hash } from "node:crypto";
import type { CustodyOutlook } from "@touchmark/api";
import { equalBytes, type Id } from "@touchmark/core";
import { currentValidators, type StateView, safeShareCount } from "@touchmark/state";
import { insert, numberIn, queryEach, type Sql, textIn } from "../../indexer/database.ts";
import { accountText } from "../../indexer/ids.ts";

const BY_CUSTODIANS = `SELECT threshold, custodians, COUNT(*) AS files FROM file_custody WHERE file IN (?)
  GROUP BY threshold, custodians`;
const ADD_FILES = "ON CONFLICT (digest) DO UPDATE SET files = custody_counts.files + excluded.files";

/** Subtract the files before their rows in `file_custody` change, and add them afterwards. */
export async function adjustCustodyCounts(sql: Sql, files: readonly string[], sign: 1 | -1): Promise<void> {
  for (const row of await queryEach(sql, BY_CUSTODIANS, files)) {
    const threshold = numberIn(row, "threshold");
    const custodians = textIn(row, "custodians");
    // A list of custodians can exceed the size of a key in PostgreSQL.
    const digest = hash("sha256", `${threshold} ${custodians}`);
    const change = { digest, threshold, custodians, files: sign * numberIn(row, "files") };
    await insert(sql, "custody_counts", [change], ADD_FILES);
    await sql.query("DELETE FROM custody_counts WHERE digest = ? AND files = 0", [digest]);
  }
}

export async function countCustody(sql: Sql, state: StateView, without: Id<"acct">): Promise<CustodyOutlook> {
  const remaining = currentValidators(state).filter((it) => !equalBytes(it.participant, without));
  const operators = new Set(remaining.map((it) => accountText(it.participant)));
  const total = { files: 0, atRisk: 0, unreadable: 0 };
  for (const row of await sql.query("SELECT * FROM custody_counts")) {
    const threshold = Number(row["threshold"]);
    const files = Number(row["files"]);
    const left = textIn(row, "custodians")
      .split(" ")
      .filter((it) => operators.has(it)).length;
    total.files += files;
    if (left < safeShareCount(threshold, remaining.length)) total.atRisk += files;
    if (left < threshold) total.unreadable += files;
  }
  return total;
}
