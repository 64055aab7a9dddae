/** RT-7: deducting a credit note from an invoice. */
import { Amount, equalBytes, type Id } from "@touchmark/core";
import { acct, type Context, event, moneyFields, named } from "@touchmark/engine";
import { invoiceId, invoices, type Receivable, receivableId, receivables } from "../../records/finance.ts";
import { putReceivable } from "./issuing.ts";
import { chargeInterest, closeIfNothingOwed, distributePool } from "./payments.ts";

export const receivableCredited = event(
  "receivable.credited",
  3802,
  { invoice: invoiceId, receivable: receivableId, holder: acct, ...moneyFields },
  named("holder"),
);

/** A mere offer gives its recipient no claim, and ends with the deduction. */
function isOwnAndFree(ctx: Context, { holder, pledge }: Receivable): boolean {
  return equalBytes(holder, ctx.acting) && pledge === undefined;
}

function reduceReceivable(ctx: Context, id: Id<"rcv">, amount: Amount): void {
  const before = ctx.require(receivables, id);
  const { invoice, holder, currency } = before;
  const debt = ctx.require(invoices, invoice);

  const isSettled = amount === before.unpaid;
  // FI-9: interest cannot outlast the face value.
  const waived = isSettled ? before.interest : 0;
  ctx.countOutflow(holder, currency, waived);

  const reduced = (balance: Pick<Receivable, "amount" | "unpaid" | "interest">) => ({
    amount: Amount.of(balance.amount - amount),
    unpaid: Amount.of(balance.unpaid - amount),
    interest: Amount.of(balance.interest - waived),
  });
  putReceivable(ctx, id, {
    ...before,
    ...reduced(before),
    offer: undefined,
    ...(isSettled && { status: "PAID", recourse: undefined }),
  });
  ctx.put(invoices, invoice, {
    ...debt,
    ...reduced(debt),
    credited: Amount.of((debt.credited ?? 0) + amount),
  });

  ctx.emit(receivableCredited, { invoice, receivable: id, holder, currency, amount });
}

/** Reduces the acting participant's own receivables by up to `max`, and returns the reduction. */
export function deductFromInvoice(ctx: Context, id: Id<"inv">, max: Amount): Amount {
  const { unpaid, pooled, receivables: parts } = ctx.require(invoices, id);
  const due = unpaid - pooled;
  let deducted = 0;
  for (const part of parts) {
    const record = ctx.require(receivables, part);
    const amount = Math.min(record.unpaid, Math.min(max, due) - deducted);
    if (amount === 0 || !isOwnAndFree(ctx, record)) continue;
    chargeInterest(ctx, id);
    reduceReceivable(ctx, part, Amount.of(amount));
    deducted += amount;
  }
  if (deducted > 0 && deducted === due) {
    if (pooled > 0) distributePool(ctx, id);
    else closeIfNothingOwed(ctx, id);
  }
  return Amount.of(deducted);
}
