/**
 * FI-4 to FI-6, FI-10: selling, pledging and splitting receivables. A receivable has one holder and at most one
 * offer or pledge, and acceptance changes it in the same step as the payment. It therefore cannot be used twice.
 */
import { Amount, equalBytes, type Id, Nanos } from "@touchmark/core";
import {
  acct,
  balanceOf,
  type Context,
  check,
  HOLDING_CODES,
  operation,
  refuse,
  requireActing,
  requireIndependent,
  requireNotClosed,
  requireRole,
  requireVerified,
  transfer,
} from "@touchmark/engine";
import {
  type Invoice,
  invoices,
  type Receivable,
  receivableId,
  receivables,
  receivableTermsFields,
} from "../../records/finance.ts";
import { invoiceIssued } from "../invoices/events.ts";
import { issueInvoice, putReceivable, requireCreditworthy } from "../invoices/issuing.ts";
import { highestClaim, requireFirstClaimant, requireInDefault } from "../invoices/waivers.ts";
import {
  receivableOffered,
  receivablePledged,
  receivableRedeemed,
  receivableRescinded,
  receivableReturned,
  receivableSold,
  receivableSplit,
} from "./events.ts";

const objects = (fields: { readonly receivable: Id<"rcv"> }) => [fields.receivable];

/**
 * Until maturity, nothing has been paid out, so a receivable is worth its full amount. A payment therefore
 * cannot reduce its value between an offer and its acceptance.
 */
function requireBeforeMaturity(ctx: Context, receivable: Receivable): Invoice {
  const invoice = ctx.require(invoices, receivable.invoice);
  check(invoice.status === "OPEN", "WRONG_STATUS", {
    reason: "the invoice has matured or is paid",
    status: invoice.status,
  });
  check(ctx.now <= invoice.dueAt, "DEADLINE_PASSED");
  return invoice;
}

/** FI-5: a frozen account must not redirect the money that it is about to receive. */
export function requireNotFrozen(ctx: Context, account: Id<"acct">, currency: string): void {
  check(balanceOf(ctx, account, currency).frozen === undefined, "FROZEN");
}

/**
 * FI-4: moves `amount` into a new receivable. The right to split further is divided in proportion, so that no
 * holder can use up the parts that the other holders need.
 */
function splitOff(ctx: Context, source: Id<"rcv">, amount: Amount): Id<"rcv"> {
  const before = ctx.require(receivables, source);
  const { invoice, holder, currency } = before;
  check(before.partsMax > 1, "TOO_MANY_PARTS");

  // The new part gets its share of `partsMax`, rounded up. The rest keeps at least one.
  const whole = BigInt(before.amount);
  const share = Number((BigInt(before.partsMax) * BigInt(amount) + whole - 1n) / whole);
  const partsMax = Math.min(share, before.partsMax - 1);
  const rest = Amount.of(before.amount - amount);

  const id = ctx.newId("rcv");
  const common = { ...before, offer: undefined };
  putReceivable(ctx, source, { ...common, amount: rest, unpaid: rest, partsMax: before.partsMax - partsMax });
  putReceivable(ctx, id, { ...common, amount, unpaid: amount, partsMax });
  const record = ctx.require(invoices, invoice);
  ctx.put(invoices, invoice, { ...record, receivables: [...record.receivables, id] });

  ctx.emit(receivableSplit, { invoice, receivable: id, source, holder, currency, amount });
  return id;
}

export const offer = operation({
  name: "receivable.offer",
  number: 1610,
  fields: { receivable: receivableId, to: acct, ...receivableTermsFields, until: Nanos.schema },
  who: "The receivable's holder",
  rights: { staff: [], withApproval: ["finance", "integration"], session: "scoped", essential: false },
  staffCost: { counted: "The face value or the repayment, less the price" },
  description:
    "Offer `amount` of a receivable to one participant, before the invoice matures. Less than the whole amount is split off into a new receivable at once. Without `repayment` this is a sale, and the price may be zero. With it, this is a pledge for a loan of `price`. An offer with recourse must be signed with your own key.",
  codes: [
    "RECEIVABLE_PLEDGED",
    "RECEIVABLE_OFFERED",
    "AMOUNT_NOT_COVERED",
    "AMOUNT_ZERO",
    "TOO_MANY_PARTS",
    "SAME_PARTY",
    "IN_DEFAULT",
  ],
  events: [receivableSplit, receivableOffered],
  objects,
  run(ctx, { receivable: source, to, amount, price, repayment, hasRecourse, until }) {
    const before = ctx.require(receivables, source);
    const { invoice, holder: from, currency } = before;
    requireActing(ctx, from);
    requireBeforeMaturity(ctx, before);
    check(before.pledge === undefined, "RECEIVABLE_PLEDGED");
    check(before.offer === undefined || ctx.now > before.offer.until, "RECEIVABLE_OFFERED");
    check(!equalBytes(from, to), "SAME_PARTY");
    requireNotClosed(ctx, to);
    check(ctx.now <= until, "DEADLINE_PASSED");
    check(amount > 0 && (repayment === undefined || price > 0), "AMOUNT_ZERO");
    check(amount <= before.amount, "AMOUNT_NOT_COVERED", { max: before.amount, currency });
    const owed = repayment ?? amount;
    check(owed <= amount, "AMOUNT_NOT_COVERED", { max: amount, currency });
    check(price <= owed, "AMOUNT_NOT_COVERED", { max: owed, currency });
    if (hasRecourse) requireCreditworthy(ctx);

    // I-21: the recipient can accept without the holder, so the discount counts now.
    ctx.countOutflow(from, currency, owed - price);

    const id = amount === before.amount ? source : splitOff(ctx, source, amount);
    const terms = { to, price, repayment, hasRecourse, until };
    putReceivable(ctx, id, { ...ctx.require(receivables, id), offer: terms });
    ctx.emit(receivableOffered, { invoice, receivable: id, from, currency, amount, ...terms });
  },
});

export const rescind = operation({
  name: "receivable.rescind",
  number: 1611,
  fields: { receivable: receivableId },
  who: "The receivable's holder or the recipient of its offer",
  rights: { staff: ["finance", "integration"], session: "daily", essential: true },
  staffCost: { none: "The receivable stays with its holder" },
  description: "Withdraw or decline the offer of a receivable. A split that the offer made is not undone.",
  events: [receivableRescinded],
  alwaysAllowed: true,
  objects,
  run(ctx, { receivable: id }) {
    const receivable = ctx.require(receivables, id);
    const { invoice, holder: from, offer: pending } = receivable;
    requireActing(ctx, from, pending?.to);
    if (pending === undefined) refuse("WRONG_STATUS", { reason: "the receivable is not on offer" });
    putReceivable(ctx, id, { ...receivable, offer: undefined });
    ctx.emit(receivableRescinded, { invoice, receivable: id, from, to: pending.to });
  },
});

export const accept = operation({
  name: "receivable.accept",
  number: 1612,
  fields: { receivable: receivableId, from: acct, ...receivableTermsFields },
  who: "The verified recipient of the offer. For a pledge, a financier",
  rights: { staff: ["finance", "integration"], session: "daily", essential: false },
  staffCost: { counted: "The price" },
  description:
    "Accept the offer of a receivable by repeating its holder and terms, and pay the price. A sale makes you the holder and ends any recourse against earlier sellers. To accept recourse, you must be independent of the debtor.",
  codes: ["TERMS_CHANGED", ...HOLDING_CODES],
  events: [receivableSold, receivablePledged],
  objects,
  run(ctx, { receivable: id, from, amount, price, repayment, hasRecourse }) {
    const receivable = ctx.require(receivables, id);
    const { invoice, holder, currency, offer: pending } = receivable;
    const to = ctx.acting;
    if (pending === undefined || !equalBytes(pending.to, to)) refuse("NOT_YOURS");
    const { debtor } = requireBeforeMaturity(ctx, receivable);
    check(ctx.now <= pending.until, "DEADLINE_PASSED");

    // Recourse is only as good as the seller, so the holder is a term too.
    const isSameGoods = equalBytes(from, holder) && amount === receivable.amount;
    const isSamePrice = price === pending.price && repayment === pending.repayment;
    check(isSameGoods && isSamePrice && hasRecourse === pending.hasRecourse, "TERMS_CHANGED");

    for (const party of [from, to]) requireVerified(ctx, party);
    if (repayment !== undefined) requireRole(ctx, to, "financier");
    // FI-10: otherwise a debtor could buy its own debt, default, and collect from the seller.
    if (hasRecourse) requireIndependent(ctx, to, debtor);
    requireNotFrozen(ctx, from, currency);

    if (price > 0) transfer(ctx, { from: to, to: from, currency, amount: price });
    const change =
      repayment === undefined
        ? { holder: to, recourse: hasRecourse ? from : undefined }
        : { pledge: { financier: to, owed: repayment, hasRecourse } };
    putReceivable(ctx, id, { ...receivable, ...change, offer: undefined });

    const deal = { invoice, receivable: id, from, to, currency, amount, price, repayment, hasRecourse };
    ctx.emit(repayment === undefined ? receivableSold : receivablePledged, deal);
  },
});

export const redeem = operation({
  name: "receivable.redeem",
  number: 1613,
  fields: { receivable: receivableId },
  who: "The receivable's holder",
  rights: { staff: ["finance", "integration"], session: "daily", essential: true },
  staffCost: { counted: "What the financier is still owed" },
  description: "Pay the financier of a pledge what it is still owed, which ends the pledge.",
  codes: HOLDING_CODES,
  events: [receivableRedeemed],
  objects,
  run(ctx, { receivable: id }) {
    const receivable = ctx.require(receivables, id);
    const { invoice, holder, currency, pledge } = receivable;
    requireActing(ctx, holder);
    if (pledge === undefined) refuse("WRONG_STATUS", { reason: "the receivable is not pledged" });
    const { financier, owed: amount } = pledge;
    transfer(ctx, { from: holder, to: financier, currency, amount });
    putReceivable(ctx, id, { ...receivable, pledge: undefined });
    ctx.emit(receivableRedeemed, { invoice, receivable: id, holder, financier, currency, amount });
  },
});

export const claimRecourse = operation({
  name: "receivable.claimRecourse",
  number: 1614,
  fields: { receivable: receivableId },
  who: "The participant that bought the receivable, or lent against it, with recourse",
  rights: { staff: ["finance", "integration"], session: "scoped", essential: true },
  staffCost: { counted: "The claim on the debtor that it gives up, as in a waiver" },
  description:
    "After a default, and within the `recourseTerm` parameter, return the receivable to the participant that sold or pledged it to you. You receive an invoice against that participant for the face value less all payments, or the rest of the repayment, due after the `repaymentTerm` parameter.",
  codes: ["NO_RECOURSE", "RECEIVABLE_PLEDGED"],
  events: [invoiceIssued, receivableReturned],
  alwaysAllowed: true,
  objects,
  run(ctx, { receivable: id }) {
    const receivable = ctx.require(receivables, id);
    const { invoice, holder, currency } = receivable;
    const pledge = requireFirstClaimant(ctx, receivable);
    const defaulted = requireInDefault(ctx, receivable);
    const { order, purchaseOrder, version, lateInterest, recourseUntil } = defaulted;
    const pledgor = pledge?.hasRecourse === true ? holder : undefined;
    const seller = pledge === undefined ? receivable.recourse : pledgor;
    if (seller === undefined || recourseUntil === undefined || ctx.now > recourseUntil) refuse("NO_RECOURSE");
    // FI-10: a payment covers interest first, so a seller's credit (RT-7) leaves part of the face value unpaid.
    const by = ctx.acting;
    const amount = pledge?.owed ?? Amount.of(Math.max(0, receivable.amount - receivable.paid));
    check(amount > 0, "NO_RECOURSE");

    // I-21: the new invoice offsets nothing, because the seller may have no money while the debtor still pays.
    ctx.countOutflow(by, currency, pledge?.owed ?? highestClaim(receivable, defaulted));

    const debt = {
      debtor: seller,
      creditor: by,
      order,
      purchaseOrder,
      version,
      currency,
      amount,
      lateInterest,
    };
    const claim = issueInvoice(ctx, { ...debt, origin: "recourse" }, ctx.parameter("repaymentTerm"));
    const change = pledge === undefined ? { holder: seller, recourse: undefined } : { pledge: undefined };
    putReceivable(ctx, id, { ...receivable, ...change, offer: undefined });
    ctx.emit(receivableReturned, { invoice, receivable: id, by, seller, claim });
  },
});
