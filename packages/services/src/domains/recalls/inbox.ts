/** The inbox rules for the holders of marked lots and units, and for remedies. */
import { MILLISECOND, Nanos } from "@touchmark/core";
import { recalls } from "@touchmark/state";
import { numberIn, type Sql, textIn } from "../../indexer/database.ts";
import { accountText, storedId } from "../../indexer/ids.ts";
import { type Collector, INBOX_CANDIDATES_MAX, type InboxStages } from "../../indexer/inbox-collector.ts";
import { about, entry, type InboxContext, type InboxEntry, OFFER_EXPIRES } from "../../indexer/inbox-rule.ts";
import { toMilliseconds } from "../../indexer/row-rule.ts";
import { withdrawalEntries } from "./withdrawals.ts";

/** Many recalls must not push a holder's other entries out of its inbox. */
const RECALLS_MAX = 250;

const NEXT_RECALL = `SELECT m.recall, (SELECT 1 FROM recall_marks o
    WHERE o.party = m.party AND o.is_waiting = 1 AND o.recall = m.recall AND o.outcome = 'OPEN' LIMIT 1) AS has_open_lot
  FROM recall_marks m WHERE m.party = ? AND m.is_waiting = 1 AND m.recall > ? ORDER BY m.recall LIMIT 1`;

const QUARANTINE = entry("recall.quarantine", undefined, "Your staff can still use and ship the lots.");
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
    const next = cause === "recall" && row["has_open_lot"] ? QUARANTINE : ENTRIES[cause];
    if (status === "OPEN") found.push({ entry: about("rcll", id, next), rank });
    [row] = await sql.query(NEXT_RECALL, [accountText(ctx.acting), textIn(row, "recall")]);
  }
  // RC-32: issuers take turns, so that one issuer's recalls do not hide another's.
  const entries = found.sort((a, b) => a.rank - b.rank).map((it) => it.entry);
  return {
    entries: entries.slice(0, RECALLS_MAX),
    isComplete: row === undefined && entries.length <= RECALLS_MAX,
  };
}

/** An issuer gets one entry for each recall, however many owners ask. An owner gets one for each unit. */
const REMEDY_STEPS = [
  {
    step: "request",
    column: "recall",
    action: "recall.answerRequests",
    otherwise: "The oldest request expires.",
  },
  { step: "offer", column: "unit", action: "recall.acceptRemedy", otherwise: OFFER_EXPIRES },
] as const;

async function addRemedyEntries(inbox: Collector): Promise<void> {
  const { sql, ctx } = inbox;
  for (const { step, column, action, otherwise } of REMEDY_STEPS) {
    const select = `SELECT ${column} AS record, MIN(deadline) AS deadline FROM remedy_steps
      WHERE party = ? AND step = ? AND deadline >= ? GROUP BY ${column} LIMIT ?`;
    const parameters = [accountText(ctx.acting), step, toMilliseconds(ctx.now), RECALLS_MAX + 1];
    const rows = (await inbox.unlessTooLarge(sql.query(select, parameters))) ?? [];
    const entries = rows.slice(0, RECALLS_MAX).map((row) => ({
      ...entry(action, Nanos.of(BigInt(numberIn(row, "deadline")) * MILLISECOND), otherwise),
      record: textIn(row, "record"),
    }));
    inbox.add("acct", ctx.acting, entries);
    inbox.isComplete &&= rows.length <= RECALLS_MAX;
  }
}

export const RECALL_INBOX: InboxStages = {
  async own(inbox) {
    for (const find of [recallEntries, withdrawalEntries]) {
      const found = await inbox.unlessTooLarge(find(inbox.sql, inbox.ctx));
      inbox.add("acct", inbox.ctx.acting, found?.entries ?? []);
      inbox.isComplete &&= found?.isComplete === true;
    }
  },
  incoming: addRemedyEntries,
};
