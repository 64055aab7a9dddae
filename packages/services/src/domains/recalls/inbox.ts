/** The inbox rule for the holders of marked lots and units. */
import { recalls } from "@touchmark/state";
import { type Sql, textIn } from "../../indexer/database.ts";
import { accountText, storedId } from "../../indexer/ids.ts";
import { INBOX_CANDIDATES_MAX, type InboxStages } from "../../indexer/inbox-collector.ts";
import { about, entry, type InboxContext, type InboxEntry } from "../../indexer/inbox-rule.ts";
import { withdrawalEntries } from "./withdrawals.ts";

/** Many recalls must not push a holder's other entries out of its inbox. */
const RECALLS_MAX = 250;

const NEXT_RECALL = `SELECT recall FROM recall_marks WHERE party = ? AND is_waiting = 1 AND recall > ?
  ORDER BY recall LIMIT 1`;

const RECALLED = entry(
  "recall.read",
  undefined,
  "Passports show the recall, and a job or a buyer must acknowledge it.",
);
const BLOCKED = entry(
  "recall.readBlock",
  undefined,
  "Passports show the block, and no job can use the lots.",
);
const WARNED = entry(
  "recall.readWarning",
  undefined,
  "Passports show the warning, and a buyer must acknowledge it.",
);
const ENTRIES = {
  recall: RECALLED,
  block: BLOCKED,
  failure: WARNED,
  breach: WARNED,
  readings: WARNED,
  seal: WARNED,
  correction: WARNED,
} as const;

/** One entry for each recall. Each costs one row, however many records the recall has marked. */
export async function recallEntries(
  sql: Sql,
  ctx: InboxContext,
): Promise<{ readonly entries: readonly InboxEntry[]; readonly isComplete: boolean }> {
  const found: { readonly entry: InboxEntry; readonly rank: number }[] = [];
  const countsByIssuer = new Map<string, number>();
  let [row] = await sql.query(NEXT_RECALL, [accountText(ctx.acting), ""]);
  for (let count = 0; row !== undefined && count < INBOX_CANDIDATES_MAX; count++) {
    const id = storedId("rcll", textIn(row, "recall"));
    const { status, cause, issuer } = ctx.require(recalls, id);
    const rank = countsByIssuer.get(accountText(issuer)) ?? 0;
    countsByIssuer.set(accountText(issuer), rank + 1);
    if (status === "OPEN") found.push({ entry: about("rcll", id, ENTRIES[cause]), rank });
    [row] = await sql.query(NEXT_RECALL, [accountText(ctx.acting), textIn(row, "recall")]);
  }
  // RC-32: issuers take turns, so that one issuer's recalls do not hide another's.
  const entries = found.sort((a, b) => a.rank - b.rank).map((it) => it.entry);
  return {
    entries: entries.slice(0, RECALLS_MAX),
    isComplete: row === undefined && entries.length <= RECALLS_MAX,
  };
}

export const RECALL_INBOX: InboxStages = {
  async own(inbox) {
    for (const find of [recallEntries, withdrawalEntries]) {
      const found = await inbox.unlessTooLarge(find(inbox.sql, inbox.ctx));
      inbox.add("acct", inbox.ctx.acting, found?.entries ?? []);
      inbox.isComplete &&= found?.isComplete === true;
    }
  },
};
