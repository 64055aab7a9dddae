/** FI-12, FI-13: a maker borrows against its share of an order. `trade/orders/financing.ts` repays it. */
import { Amount, equalBytes, type Id, type Nanos } from "@touchmark/core";
import {
  acct,
  addDependent,
  type Context,
  check,
  HOLDING_CODES,
  operation,
  refuse,
  requireActing,
  requireIndependent,
  requireRole,
  requireVerified,
  transfer,
} from "@touchmark/engine";
import { type Advance, advanceId, advances, lateInterestSchema } from "../../records/finance.ts";
import { type Order, type OrderProposal, orderId, orderProposal, orders } from "../../records/orders.ts";
import { advanceCancelled, advanceEnded } from "../invoices/events.ts";
import { requireCreditworthy } from "../invoices/issuing.ts";
import { cancelAdvanceRequest, endAdvance, loanFields } from "../trade/orders/financing.ts";
import { changeOrder, replaceOrder, requireOrder, requireOwnOrder } from "../trade/orders/lifecycle.ts";
import { earnedUnder, proposalDigest } from "../trade/orders/proposals.ts";
import { makerShare, priceCoversDues } from "../trade/orders/terms.ts";
import { advanceConsented, advanceFunded, advanceRequested } from "./events.ts";
import { requireNotFrozen } from "./receivables.ts";

/** The maker has accepted the order, and nobody disputes it. */
export const ADVANCE_ORDER_STATUSES = ["ACCEPTED", "MAKING", "READY", "SHIPPED", "DELIVERED"] as const;

const objects = (fields: { readonly advance: Id<"advn"> }) => [fields.advance];

function requireAdvance(ctx: Context, id: Id<"advn">, status: Advance["status"]): Advance {
  const advance = ctx.require(advances, id);
  requireActing(ctx, advance.maker, advance.financier);
  check(advance.status === status, "WRONG_STATUS", { status: advance.status, expected: status });
  return advance;
}

export const request = operation({
  name: "advance.request",
  number: 1630,
  fields: {
    order: orderId,
    financier: acct,
    amount: Amount.schema,
    repayment: Amount.schema,
    lateInterest: lateInterestSchema,
  },
  who: "The order's maker, with its own key",
  rights: { staff: [], session: "never", essential: false },
  description:
    "Ask a financier to pay you `amount` now, against `repayment` out of your share of an accepted order. The order must have no payment terms and no other advance. The financier can then read the order.",
  codes: ["NOT_IN_ESCROW", "AMOUNT_ZERO", "AMOUNT_NOT_COVERED", "IN_DEFAULT"],
  events: [advanceRequested],
  by: ["key"],
  run(ctx, { order: id, financier, amount, repayment, lateInterest }) {
    const order = requireOwnOrder(ctx, id, ...ADVANCE_ORDER_STATUSES);
    const { terms } = order;
    const { maker, version, currency } = terms;
    requireActing(ctx, maker);
    check(terms.paymentTerms === undefined, "NOT_IN_ESCROW");
    check(order.advance === undefined, "DUPLICATE", { reason: "the order already has an advance" });
    requireRole(ctx, financier, "financier");
    check(amount > 0, "AMOUNT_ZERO");
    const max = makerShare(terms);
    check(amount <= repayment && repayment <= max, "AMOUNT_NOT_COVERED", { max, currency });
    requireCreditworthy(ctx);

    const advance = ctx.newId("advn");
    const loan = { order: id, maker, financier, currency, amount, repayment };
    ctx.put(advances, advance, { ...loan, version, lateInterest, shortfall: undefined, status: "REQUESTED" });
    changeOrder(ctx, id, { advance });
    ctx.emit(advanceRequested, { advance, ...loan });
  },
});

export const cancel = operation({
  name: "advance.cancel",
  number: 1631,
  fields: { advance: advanceId },
  who: "The advance's maker or financier",
  rights: { staff: ["finance", "integration"], session: "daily", essential: true },
  staffCost: { none: "No money has been lent yet" },
  description: "Withdraw or decline a request for an advance. The maker can then make another request.",
  events: [advanceCancelled],
  alwaysAllowed: true,
  objects,
  run(ctx, { advance: id }) {
    cancelAdvanceRequest(ctx, id, requireAdvance(ctx, id, "REQUESTED"));
  },
});

export const fund = operation({
  name: "advance.fund",
  number: 1632,
  fields: { advance: advanceId },
  who: "The advance's financier",
  rights: { staff: ["finance", "integration"], session: "daily", essential: false },
  staffCost: { counted: "The amount lent" },
  description:
    "Pay a requested advance to the maker. The order must not be disputed. You must be independent of the maker, the inspector and the arbiter.",
  codes: HOLDING_CODES,
  events: [advanceFunded],
  objects,
  run(ctx, { advance: id }) {
    const advance = requireAdvance(ctx, id, "REQUESTED");
    const { order, maker, financier, currency, amount } = advance;
    requireActing(ctx, financier);
    requireRole(ctx, financier, "financier");
    requireVerified(ctx, maker);

    const { inspector, arbiter } = requireOrder(ctx, order, ...ADVANCE_ORDER_STATUSES).terms;
    // The financier gains if the maker is paid, so it must not be the one to decide that.
    for (const party of [maker, inspector, arbiter]) {
      if (party !== undefined) requireIndependent(ctx, financier, party);
    }
    requireNotFrozen(ctx, maker, currency);

    transfer(ctx, { from: financier, to: maker, currency, amount });
    addDependent(ctx, financier);
    ctx.put(advances, id, { ...advance, status: "FUNDED" });
    ctx.emit(advanceFunded, { ...loanFields(id, advance), currency, amount });
  },
});

/** The maker's share of the escrow, which repays the advance, if the proposal takes effect. */
function securityUnder(order: Order, proposal: OrderProposal, now: Nanos): number {
  if (proposal.kind !== "amend") return earnedUnder(order, proposal, now) ?? 0;

  const amended = { ...order.terms, ...proposal.terms };
  return priceCoversDues(amended) ? makerShare(amended) : 0;
}

export const consent = operation({
  name: "advance.consent",
  number: 1633,
  fields: { advance: advanceId, proposal: orderProposal },
  who: "The financier of a funded advance",
  rights: { staff: [], withApproval: ["finance", "integration"], session: "scoped", essential: true },
  staffCost: { counted: "The part of the repayment that the order would no longer cover" },
  description:
    "Consent to the order's pending proposal by repeating it. The consent lapses with the proposal. Whatever the order then fails to repay becomes an invoice against the maker.",
  codes: ["TERMS_CHANGED"],
  events: [advanceConsented],
  objects,
  run(ctx, { advance: id, proposal }) {
    const advance = requireAdvance(ctx, id, "FUNDED");
    requireActing(ctx, advance.financier);
    // A change of status discards the proposal, so only the deadline needs a check.
    const order = requireOrder(ctx, advance.order, ctx.require(orders, advance.order).status);
    const { proposal: pending } = order;
    const digest = proposalDigest(ctx.chain, advance.order, proposal);
    if (pending === undefined || !equalBytes(pending.digest, digest)) refuse("TERMS_CHANGED");

    // I-21: the invoice for the rest offsets nothing, because the maker may have no money.
    const uncovered = advance.repayment - securityUnder(order, proposal, ctx.now);
    ctx.countOutflow(advance.financier, advance.currency, uncovered);

    replaceOrder(ctx, advance.order, { ...order, proposal: { ...pending, hasConsent: true } });
    ctx.emit(advanceConsented, { order: advance.order, digest });
  },
});

export const repay = operation({
  name: "advance.repay",
  number: 1634,
  fields: { advance: advanceId },
  who: "The advance's maker",
  rights: { staff: ["finance", "integration"], session: "daily", essential: true },
  staffCost: { counted: "The repayment" },
  description:
    "Repay a funded advance in full before the order ends. Changes to the order then no longer need the financier's consent.",
  codes: HOLDING_CODES,
  events: [advanceEnded],
  objects,
  run(ctx, { advance: id }) {
    const advance = requireAdvance(ctx, id, "FUNDED");
    const { maker, financier, currency, repayment: amount } = advance;
    requireActing(ctx, maker);
    transfer(ctx, { from: maker, to: financier, currency, amount });
    endAdvance(ctx, id, advance, amount);
  },
});
