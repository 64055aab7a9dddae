/** Inbox rules for receivables and advances. */
import { firstClaim } from "@touchmark/api/finance";
import type { Nanos } from "@touchmark/core";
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
  type StateView,
} from "@touchmark/state";
import { about, entry, type InboxContext, type InboxEntry, isMe } from "../../indexer/inbox-rule.ts";
import { type InboxSource, recordSource } from "../../indexer/inbox-source.ts";
import { OrderSteps } from "../trade/order-steps.ts";

function* offerEntries(ctx: InboxContext, receivable: Receivable): Iterable<InboxEntry> {
  const { status, dueAt } = ctx.require(invoices, receivable.invoice);
  const { offer } = receivable;
  if (status === "OPEN" && offer !== undefined && isMe(ctx, offer.to)) {
    yield entry("receivable.accept", offer.until < dueAt ? offer.until : dueAt, "The offer expires.");
  }
}

function recourseDeadline(state: StateView, { invoice }: Receivable): Nanos | undefined {
  return state.get(invoices, invoice)?.recourseUntil;
}

function* recourseEntries(ctx: InboxContext, receivable: Receivable): Iterable<InboxEntry> {
  const recourseUntil = recourseDeadline(ctx, receivable);
  const { claimant, seller } = firstClaim(receivable);
  if (recourseUntil !== undefined && seller !== undefined && isMe(ctx, claimant)) {
    yield entry("receivable.claim", recourseUntil, "Your recourse ends, and only the debtor owes you.");
  }
}

function* advanceEntries(ctx: InboxContext, advance: Advance): Iterable<InboxEntry> {
  const { financier, status, order: id } = advance;
  if (!isMe(ctx, financier)) return;
  if (status === "REQUESTED") yield entry("advance.fund", undefined, "The request ends with the order.");
  if (status !== "FUNDED") return;

  const order = ctx.require(orders, id);
  const proposal = ctx.get(orderProposals, id);
  const next = new OrderSteps(ctx, id, order);
  if (next.pending !== undefined && next.pending.division.earned < advance.repayment) {
    yield about("ordr", id, next.announce("order.reviewOutcome"));
  }
  if (next.can("giveEvidence") && order.ruling === undefined) {
    yield about("ordr", id, next.entry("order.giveEvidence"));
  }

  if (proposal === undefined || order.proposal?.hasConsent === true) return;
  if (needsConsent(ctx, order, earnedUnder(order, proposal, ctx.now))) {
    yield entry(
      "advance.consent",
      order.until,
      "The proposal lapses, or earlier if the order's status changes.",
    );
  }
}

export const FINANCE_INBOX: readonly InboxSource[] = [
  recordSource("rcv", receivables, {
    name: "receivableOffer",
    parties: { addressed: ({ status, offer }) => (status === "OPEN" ? [offer?.to] : []) },
    deadline: (it) => it.offer?.until,
    entries: offerEntries,
  }),
  recordSource("rcv", receivables, {
    name: "recourse",
    parties: {
      ownSigned(receivable, { state }) {
        const { claimant, seller } = firstClaim(receivable);
        const hasRecourse = receivable.status === "OPEN" && seller !== undefined;
        return hasRecourse && recourseDeadline(state, receivable) !== undefined ? [claimant] : [];
      },
    },
    deadline: (receivable, { state }) => recourseDeadline(state, receivable),
    entries: recourseEntries,
  }),
  recordSource("advn", advances, {
    name: "advance",
    parties: {
      ownSigned: ({ status, financier }) => (status === "FUNDED" ? [financier] : []),
      addressed: ({ status, financier }) => (status === "REQUESTED" ? [financier] : []),
    },
    deadline: ({ status, order }, { state }) =>
      status === "FUNDED" ? state.get(orders, order)?.until : undefined,
    about: ["ordr"],
    entries: advanceEntries,
  }),
];
