/** The inbox rule for the holders of marked lots and units. */
import { recalls } from "@touchmark/state";
import { type Sql, textIn } from "../../indexer/database.ts";
import { accountText, storedId } from "../../indexer/ids.ts";
import type { InboxStages } from "../../indexer/inbox-collector.ts";
import { about, entry, type InboxContext, type InboxEntry } from "../../indexer/inbox-rule.ts";

/** Many recalls must not push a holder's other entries out of its inbox. */
const RECALLS_MAX = 100;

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
const ENTRIES = { recall: RECALLED, block: BLOCKED, failure: WARNED, breach: WARNED } as const;

/** One entry for each recall. Each costs one row, however many records the recall has marked. */
export async function recallEntries(
  sql: Sql,
  ctx: InboxContext,
): Promise<{ readonly entries: readonly InboxEntry[]; readonly isComplete: boolean }> {
  const entries: InboxEntry[] = [];
  for (let [after, count] = ["", 0]; ; count++) {
    const [row] = await sql.query(NEXT_RECALL, [accountText(ctx.acting), after]);
    if (row === undefined || count === RECALLS_MAX) return { entries, isComplete: row === undefined };
    after = textIn(row, "recall");
    const id = storedId("rcll", after);
    const { status, cause } = ctx.require(recalls, id);
    if (status === "OPEN") entries.push(about("rcll", id, ENTRIES[cause]));
  }
}

export const RECALL_INBOX: InboxStages = {
  async own(inbox) {
    const found = await inbox.unlessTooLarge(recallEntries(inbox.sql, inbox.ctx));
    inbox.add("acct", inbox.ctx.acting, found?.entries ?? []);
    inbox.isComplete &&= found?.isComplete === true;
  },
};
