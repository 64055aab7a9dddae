/** RC-32: a withdrawal removes its marks, so only its events show which holders must learn of it. */
import { DAY, idToText, MILLISECOND } from "@touchmark/core";
import { recalls } from "@touchmark/state";
import { numberIn, type Sql, textIn } from "../../indexer/database.ts";
import { eventRows } from "../../indexer/event-rule.ts";
import { accountText, storedId } from "../../indexer/ids.ts";
import { about, entry, type InboxContext, type InboxEntry, isMe } from "../../indexer/inbox-rule.ts";
import { toMilliseconds } from "../../indexer/row-rule.ts";
import type { Table } from "../../indexer/table.ts";

const NOTICE_DAYS = 30;
const WITHDRAWALS_MAX = 100;

export const WITHDRAWAL_TABLES: readonly Table[] = [
  {
    name: "cleared_marks",
    columns:
      "height INTEGER NOT NULL, time INTEGER NOT NULL, party TEXT NOT NULL, recall TEXT NOT NULL, subject TEXT NOT NULL",
    indexes: {
      cleared_by_time: "(party, time)",
      cleared_by_recall: "(recall, party, subject)",
      cleared_by_height: "(height)",
    },
    isHistory: true,
    rowsOf: eventRows(
      ["recall.cleared"],
      ({ recall, subject, owner, custodian = owner }, { height, time }) => {
        if (subject.kind !== "lot" && subject.kind !== "unit") return [];
        const goods = subject.kind === "lot" ? idToText("lot", subject.id) : idToText("unit", subject.id);
        const row = { height, time, recall: idToText("rcll", recall), subject: goods };
        return [...new Set([owner, custodian].map(accountText))].map((party) => ({ ...row, party }));
      },
    ),
  },
  {
    name: "quarantines",
    columns:
      "height INTEGER NOT NULL, position INTEGER NOT NULL, lot TEXT NOT NULL, PRIMARY KEY (height, position)",
    indexes: { quarantines_by_lot: "(lot, height)" },
    isHistory: true,
    rowsOf: eventRows(["lot.quarantined"], ({ lot }, { height, position }) => [
      { height, position, lot: idToText("lot", lot) },
    ]),
  },
];

const IS_IN_STOCK = "s.id = c.subject AND s.owner = c.party";
/** A quarantine that began after the withdrawal has another reason. */
const IS_RELEASABLE = `s.status = 'QUARANTINED'
  AND NOT EXISTS (SELECT 1 FROM recall_marks m WHERE m.subject = c.subject)
  AND NOT EXISTS (SELECT 1 FROM quarantines q WHERE q.lot = c.subject AND q.height > c.height)`;

/** Takes a party, a recall, the bounds of the ids and a limit. `party` is the condition on the first of these. */
export function releasableLots(party: string): string {
  return `SELECT DISTINCT c.subject, s.status AS outcome FROM cleared_marks c CROSS JOIN stock s
    WHERE ${party} AND c.recall = ? AND c.subject > ? AND c.subject < ? AND ${IS_IN_STOCK} AND ${IS_RELEASABLE}
    ORDER BY c.subject LIMIT ?`;
}

const RECENT = `SELECT c.recall, COUNT(CASE WHEN ${IS_RELEASABLE} THEN 1 END) AS releasable
  FROM cleared_marks c LEFT JOIN stock s ON ${IS_IN_STOCK}
  WHERE c.party = ? AND c.time > ? AND (s.id IS NOT NULL OR c.subject > 'unit')
  GROUP BY c.recall ORDER BY releasable DESC, MAX(c.time) DESC LIMIT ?`;

const RELEASE = entry("recall.release", undefined, "The lots stay in quarantine.");
const WITHDRAWN = entry(
  "recall.readWithdrawal",
  undefined,
  `This item disappears within ${NOTICE_DAYS} days.`,
);

export async function withdrawalEntries(sql: Sql, ctx: InboxContext) {
  const since = toMilliseconds(ctx.now) - NOTICE_DAYS * Number(DAY / MILLISECOND);
  const rows = await sql.query(RECENT, [accountText(ctx.acting), since, WITHDRAWALS_MAX + 1]);
  const entries = rows.slice(0, WITHDRAWALS_MAX).flatMap((row): readonly InboxEntry[] => {
    const id = storedId("rcll", textIn(row, "recall"));
    const { status, isSpreading, issuer } = ctx.require(recalls, id);
    // A repair also clears a mark.
    if (status === "OPEN" || isSpreading) return [];
    if (numberIn(row, "releasable") > 0) return [about("rcll", id, RELEASE)];
    return isMe(ctx, issuer) ? [] : [about("rcll", id, WITHDRAWN)];
  });
  return { entries, isComplete: rows.length <= WITHDRAWALS_MAX };
}
