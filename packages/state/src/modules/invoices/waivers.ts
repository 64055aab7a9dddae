/** FI-11: giving up a claim on an invoice in default. */
import { Amount, type Id } from "@touchmark/core";
import { type Context, check, isSameId, operation, requireActing } from "@touchmark/engine";
import { type Invoice, invoices, type Receivable, receivableId, receivables } from "../../records/finance.ts";
import { invoiceClosed, receivableWaived } from "./events.ts";
import { putReceivable } from "./issuing.ts";
import { chargeInterest, closeIfNothingOwed } from "./payments.ts";

export function requireInDefault(ctx: Context, receivable: Receivable): Invoice {
  const invoice = ctx.require(invoices, receivable.invoice);
  check(receivable.status === "OPEN", "WRONG_STATUS", { status: receivable.status });
  check(invoice.status === "DEFAULTED", "WRONG_STATUS", { reason: "the invoice is not in default" });
  return invoice;
}

/** The financier of a pledge ranks before the holder. Returns the pledge if that financier is acting. */
export function requireFirstClaimant(ctx: Context, { holder, pledge }: Receivable): Receivable["pledge"] {
  requireActing(ctx, holder, pledge?.financier);
  check(pledge === undefined || isSameId(pledge.financier, ctx.acting), "RECEIVABLE_PLEDGED");
  return pledge;
}

export const waive = operation({
  name: "receivable.waive",
  number: 1615,
  fields: { receivable: receivableId },
  who: "The receivable's holder or, if it is pledged, the financier",
  rights: { staff: [], withApproval: ["finance", "integration"], session: "scoped", essential: false },
  staffCost: { counted: "The unpaid amount with its highest interest, or what a pledge still secures" },
  description:
    "Give up your claim on an invoice in default, for example after a settlement off the chain. A holder's waiver reduces the debt. A financier's waiver only ends the pledge.",
  codes: ["RECEIVABLE_PLEDGED"],
  events: [receivableWaived, invoiceClosed],
  objects: (fields) => [fields.receivable],
  run(ctx, { receivable: id }) {
    const before = ctx.require(receivables, id);
    const { invoice, holder, currency } = before;
    const pledge = requireFirstClaimant(ctx, before);
    const debt = requireInDefault(ctx, before);

    ctx.countOutflow(ctx.acting, currency, pledge?.owed ?? highestClaim(before, debt));

    const amount = pledge?.owed ?? before.unpaid;
    const waiver = { invoice, receivable: id, by: ctx.acting, holder, currency, amount };
    ctx.emit(receivableWaived, { ...waiver, isPledge: pledge !== undefined });
    if (pledge === undefined) writeOff(ctx, id, invoice);
    else putReceivable(ctx, id, { ...before, pledge: undefined });
  },
});

/**
 * I-21: the most that a receivable can still earn. It includes future interest, because the cost must not rise
 * above that of a request while the request waits for its approval.
 */
export function highestClaim({ unpaid, interest }: Receivable, debt: Invoice): number {
  const futureInterest = (BigInt(debt.interestLeft) * BigInt(unpaid)) / BigInt(debt.unpaid);
  return unpaid + interest + Number(futureInterest);
}

/** FI-11: removes a receivable and its interest from the debt. */
function writeOff(ctx: Context, id: Id<"rcv">, invoice: Id<"inv">): void {
  chargeInterest(ctx, invoice);
  const receivable = ctx.require(receivables, id);
  const debt = ctx.require(invoices, invoice);
  const nothingOwed = { unpaid: Amount.of(0), interest: Amount.of(0), offer: undefined, recourse: undefined };
  putReceivable(ctx, id, { ...receivable, ...nothingOwed, status: "WAIVED" });
  ctx.put(invoices, invoice, {
    ...debt,
    unpaid: Amount.of(debt.unpaid - receivable.unpaid),
    interest: Amount.of(debt.interest - receivable.interest),
  });
  closeIfNothingOwed(ctx, invoice);
}
