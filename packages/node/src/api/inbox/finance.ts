/** Inbox rules for invoices, receivables and advances. */
import { firstClaim } from "@touchmark/api";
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
import { type InboxContext, isMe, type Task, task } from "./rule.ts";

export function* invoiceTasks(ctx: InboxContext, { debtor, status, dueAt }: Invoice): Iterable<Task> {
  if (!isMe(ctx, debtor)) return;
  if (status === "OPEN")
    yield task("invoice.pay", dueAt, "Your balance is debited. If it is too low, you are in default.");
  if (status === "DEFAULTED")
    yield task(
      "invoice.pay",
      undefined,
      "You are in default. Interest may accrue, and you cannot take on new debt.",
    );
}

export function* receivableTasks(ctx: InboxContext, receivable: Receivable): Iterable<Task> {
  const { status, dueAt, recourseUntil } = ctx.require(invoices, receivable.invoice);
  const { offer } = receivable;
  if (status === "OPEN" && offer !== undefined && isMe(ctx, offer.to))
    yield task("receivable.accept", offer.until < dueAt ? offer.until : dueAt, "The offer expires.");
  const { claimant, seller } = firstClaim(receivable);
  if (recourseUntil !== undefined && seller !== undefined && isMe(ctx, claimant))
    yield task("receivable.claim", recourseUntil, "Your recourse ends, and only the debtor owes you.");
}

export function* advanceTasks(ctx: InboxContext, { financier, status, order: id }: Advance): Iterable<Task> {
  if (!isMe(ctx, financier)) return;
  if (status === "REQUESTED") yield task("advance.fund", undefined, "The request ends with the order.");
  const [order, proposal] = [ctx.require(orders, id), ctx.get(orderProposals, id)];
  if (proposal === undefined || order.proposal?.hasConsent === true || status !== "FUNDED") return;
  if (needsConsent(ctx, order, earnedUnder(order, proposal, ctx.now)))
    yield task(
      "advance.consent",
      order.until,
      "The proposal lapses, or earlier if the order's status changes.",
    );
}
