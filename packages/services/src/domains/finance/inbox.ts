/** Inbox rules for receivables and advances. */
import { firstClaim } from "@touchmark/api/finance";
import {
  type Advance,
  advances,
  earnedUnder,
  invoices,
  needsConsent,
  orderProposals,
  orders,
  type Receivable,
  receivables,
} from "@touchmark/state";
import type { InboxStages } from "../../indexer/inbox-collector.ts";
import { about, entry, type InboxContext, type InboxEntry, isMe } from "../../indexer/inbox-rule.ts";
import { OrderSteps } from "../trade/order-steps.ts";

function* receivableEntries(ctx: InboxContext, receivable: Receivable): Iterable<InboxEntry> {
  const { status, dueAt, recourseUntil } = ctx.require(invoices, receivable.invoice);
  const { offer } = receivable;
  if (status === "OPEN" && offer !== undefined && isMe(ctx, offer.to))
    yield entry("receivable.accept", offer.until < dueAt ? offer.until : dueAt, "The offer expires.");
  const { claimant, seller } = firstClaim(receivable);
  if (recourseUntil !== undefined && seller !== undefined && isMe(ctx, claimant))
    yield entry("receivable.claim", recourseUntil, "Your recourse ends, and only the debtor owes you.");
}

function* advanceEntries(ctx: InboxContext, advance: Advance): Iterable<InboxEntry> {
  const { financier, status, order: id } = advance;
  if (!isMe(ctx, financier)) return;
  if (status === "REQUESTED") yield entry("advance.fund", undefined, "The request ends with the order.");
  if (status !== "FUNDED") return;
  const [order, proposal] = [ctx.require(orders, id), ctx.get(orderProposals, id)];
  const next = new OrderSteps(ctx, id, order);
  if (next.pending !== undefined && next.pending.division.earned < advance.repayment)
    yield about("ordr", id, next.announce("order.reviewOutcome"));
  if (next.can("giveEvidence") && order.ruling === undefined)
    yield about("ordr", id, next.entry("order.giveEvidence"));
  if (proposal === undefined || order.proposal?.hasConsent === true) return;
  if (needsConsent(ctx, order, earnedUnder(order, proposal, ctx.now)))
    yield entry(
      "advance.consent",
      order.until,
      "The proposal lapses, or earlier if the order's status changes.",
    );
}

export const FINANCE_INBOX: InboxStages = {
  async own(inbox) {
    const party = inbox.ctx.acting;
    await inbox.apply("rcv", receivables, { party, statuses: ["OPEN"] }, receivableEntries);
    await inbox.apply("advn", advances, { party, statuses: ["REQUESTED", "FUNDED"] }, advanceEntries);
  },
};
