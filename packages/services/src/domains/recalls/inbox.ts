/** The inbox rules for the holders of marked lots and units, and for remedies. */
import { type Id, type IdKind, MILLISECOND, Nanos } from "@touchmark/core";
import { recalls } from "@touchmark/state";
import { numberIn, type Row } from "../../indexer/database.ts";
import { accountText } from "../../indexer/ids.ts";
import { entry, type InboxContext, type InboxEntry, OFFER_EXPIRES } from "../../indexer/inbox-rule.ts";
import { type InboxSource, tableSource } from "../../indexer/inbox-source.ts";
import { toMilliseconds } from "../../indexer/row-rule.ts";
import { WITHDRAWAL_SOURCE } from "./withdrawals.ts";

const HAS_OPEN_LOT = `(SELECT 1 FROM recall_marks
  WHERE party = ? AND is_waiting = 1 AND recall = found.id AND outcome = 'OPEN' LIMIT 1) AS has_open_lot`;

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

/** One entry for each recall, however many of the holder's records it has marked. */
function* recallEntries(ctx: InboxContext, id: Id<"rcll">, row: Row): Iterable<InboxEntry> {
  const { status, cause } = ctx.require(recalls, id);
  if (status !== "OPEN") return;

  yield cause === "recall" && row["has_open_lot"] ? QUARANTINE : ENTRIES[cause];
}

interface RemedyStep {
  readonly step: "request" | "offer";
  readonly column: "recall" | "unit";
  readonly action: InboxEntry["action"];
  readonly otherwise: string;
}

/** One entry for each of the participant's own recalls or units, with the first deadline of its waiting steps. */
function remedySource(kind: IdKind, { step, column, action, otherwise }: RemedyStep): InboxSource {
  const isWaiting = `party = ? AND step = '${step}'`;
  const firstDeadline = `(SELECT deadline FROM remedy_steps
    WHERE ${isWaiting} AND ${column} = found.id AND deadline >= ? ORDER BY deadline LIMIT 1) AS deadline`;

  return tableSource(kind, {
    section: "ownSigned",
    table: "remedy_steps",
    column,
    where: ({ acting }) => [isWaiting, accountText(acting)],
    select: ({ acting, now }) => [firstDeadline, accountText(acting), toMilliseconds(now)],
    entries(_ctx, _id, row) {
      if (row["deadline"] === null) return [];

      const deadline = Nanos.of(BigInt(numberIn(row, "deadline")) * MILLISECOND);
      return [entry(action, deadline, otherwise)];
    },
  });
}

export const RECALL_INBOX: readonly InboxSource[] = [
  tableSource("rcll", {
    section: "warnings",
    table: "recall_marks",
    column: "recall",
    where: ({ acting }) => ["party = ? AND is_waiting = 1", accountText(acting)],
    select: ({ acting }) => [HAS_OPEN_LOT, accountText(acting)],
    entries: recallEntries,
  }),
  remedySource("rcll", {
    step: "request",
    column: "recall",
    action: "recall.answerRequests",
    otherwise: "The oldest request expires.",
  }),
  remedySource("unit", {
    step: "offer",
    column: "unit",
    action: "recall.acceptRemedy",
    otherwise: OFFER_EXPIRES,
  }),
  WITHDRAWAL_SOURCE,
];
