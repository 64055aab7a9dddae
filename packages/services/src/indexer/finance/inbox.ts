/** Inbox rules for invoices, receivables and advances. */
import { firstClaim } from "@touchmark/api/finance";
import {
  type Advance,
  earnedUnder,
  type Invoice,
  invoices,
  needsConsent,
  orderProposals,
  orders,
  type Receivable,
} from "@touchmark/state";
import { entry, type InboxContext, type InboxEntry, isMe } from "../inbox-rule.ts";

export function* invoiceEntries(ctx: InboxContext, { debtor, status, dueAt }: Invoice): Iterable<InboxEntry> {
  if (!isMe(ctx, debtor)) return;
  if (status === "OPEN")
    yield entry("invoice.pay", dueAt, "Your balance is debited. If it is too low, you are in default.");
  if (status === "DEFAULTED")
    yield entry(
      "invoice.pay",
      undefined,
      "You are in default. Interest may accrue, and you cannot take on new debt.",
    );
}

export function* receivableEntries(ctx: InboxContext, receivable: Receivable): Iterable<InboxEntry> {
  const { status, dueAt, recourseUntil } = ctx.require(invoices, receivable.invoice);
  const { offer } = receivable;
  if (status === "OPEN" && offer !== undefined && isMe(ctx, offer.to))
    yield entry("receivable.accept", offer.until < dueAt ? offer.until : dueAt, "The offer expires.");
  const { claimant, seller } = firstClaim(receivable);
  if (recourseUntil !== undefined && seller !== undefined && isMe(ctx, claimant))
    yield entry("receivable.claim", recourseUntil, "Your recourse ends, and only the debtor owes you.");
}

export function* advanceEntries(
  ctx: InboxContext,
  { financier, status, order: id }: Advance,
): Iterable<InboxEntry> {
  if (!isMe(ctx, financier)) return;
  if (status === "REQUESTED") yield entry("advance.fund", undefined, "The request ends with the order.");
  const [order, proposal] = [ctx.require(orders, id), ctx.get(orderProposals, id)];
  if (proposal === undefined || order.proposal?.hasConsent === true || status !== "FUNDED") return;
  if (needsConsent(ctx, order, earnedUnder(order, proposal, ctx.now)))
    yield entry(
      "advance.consent",
      order.until,
      "The proposal lapses, or earlier if the order's status changes.",
    );
}
