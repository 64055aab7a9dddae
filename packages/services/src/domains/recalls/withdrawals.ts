/** RC-32: a withdrawal removes its marks, so only its events show which holders must learn of it. */
import { DAY, type Id, idToText, MILLISECOND } from "@touchmark/core";
import { recalls } from "@touchmark/state";
import { bindNamed, type Row } from "../../indexer/database.ts";
import { eventRows } from "../../indexer/event-rule.ts";
import { accountText } from "../../indexer/ids.ts";
import { entry, type InboxContext, type InboxEntry, isMe } from "../../indexer/inbox-rule.ts";
import { tableSource } from "../../indexer/inbox-source.ts";
import { toMilliseconds } from "../../indexer/row-rule.ts";
import type { Table } from "../../indexer/table.ts";

const NOTICE_DAYS = 30;

export const WITHDRAWAL_TABLES: readonly Table[] = [
  {
    name: "cleared_marks",
    columns:
      "height INTEGER NOT NULL, time INTEGER NOT NULL, party TEXT NOT NULL, recall TEXT NOT NULL, subject TEXT NOT NULL",
    indexes: {
      cleared_by_party: "(party, recall, time)",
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
/** The party despatched the lot, and got it back in quarantine, for example because the goods are missing. */
const IS_HELD_SINCE_DESPATCH = `NOT EXISTS (SELECT 1 FROM quarantines q WHERE q.lot = c.subject)
  AND EXISTS (SELECT 1 FROM flows f WHERE f.source = c.subject AND f.company = c.party AND f.kind = 'inTransit')`;
/** A quarantine that began after the withdrawal has another reason too. */
const IS_RELEASABLE = `s.status = 'QUARANTINED' AND NOT (${IS_HELD_SINCE_DESPATCH})
  AND NOT EXISTS (SELECT 1 FROM recall_marks m WHERE m.subject = c.subject)
  AND NOT EXISTS (SELECT 1 FROM quarantines q WHERE q.lot = c.subject AND q.height > c.height)`;

/** `party` is the condition on the parameter `:party`. */
export function releasableLots(party: string): string {
  return `SELECT DISTINCT c.subject, s.status AS outcome FROM cleared_marks c CROSS JOIN stock s
    WHERE ${party} AND c.recall = :recall AND c.subject > :after AND c.subject < :before
    AND ${IS_IN_STOCK} AND ${IS_RELEASABLE} ORDER BY c.subject LIMIT :limit`;
}

/** The party still holds goods that the recall has cleared after the time `:since`. */
const RECENTLY_CLEARED = `SELECT 1 FROM cleared_marks c LEFT JOIN stock s ON ${IS_IN_STOCK}
  WHERE c.party = :party AND c.recall = found.id AND c.time > :since AND (s.id IS NOT NULL OR c.subject > 'unit')`;

const FINDINGS = `(${RECENTLY_CLEARED} LIMIT 1) AS is_recent,
  (${RECENTLY_CLEARED} AND ${IS_RELEASABLE} LIMIT 1) AS is_releasable`;

const RELEASE = entry("recall.release", undefined, "The lots stay in quarantine.");
const WITHDRAWN = entry(
  "recall.readWithdrawal",
  undefined,
  `This item disappears within ${NOTICE_DAYS} days.`,
);

function* withdrawalEntries(ctx: InboxContext, id: Id<"rcll">, row: Row): Iterable<InboxEntry> {
  if (!row["is_recent"]) return;

  // A repair also clears a mark.
  const { status, isSpreading, issuer } = ctx.require(recalls, id);
  if (status === "OPEN" || isSpreading) return;

  if (row["is_releasable"]) yield RELEASE;
  else if (!isMe(ctx, issuer)) yield WITHDRAWN;
}

export const WITHDRAWAL_SOURCE = tableSource("rcll", {
  section: "ownUnsigned",
  table: "cleared_marks",
  column: "recall",
  where: ({ acting }) => ["party = ?", accountText(acting)],
  select({ acting, now }) {
    const party = accountText(acting);
    const since = toMilliseconds(now) - NOTICE_DAYS * Number(DAY / MILLISECOND);
    return bindNamed(FINDINGS, { party, since });
  },
  entries: withdrawalEntries,
});
