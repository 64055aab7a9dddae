/**
 * RT-5, RT-7: the account of a delivery. All money for a shipment moves here, in both directions. A credit is settled
 * in the step that issues it, so a delivery never has two opposite debts on which one party could default.
 */
import { Amount, Duration, type Id, must, type Quantity } from "@touchmark/core";
import { type Context, check, payCommitment, transfer, transferred } from "@touchmark/engine";
import { invoices, type PaymentTerms } from "../../records/finance.ts";
import { units } from "../../records/units.ts";
import { ZERO } from "../../shared/stock/stock.ts";
import { deductFromInvoice, receivableCredited } from "../invoices/deductions.ts";
import { invoiceIssued } from "../invoices/events.ts";
import { issueInvoice } from "../invoices/issuing.ts";
import { PAYMENT_EVENTS, payInvoice } from "../invoices/payments.ts";
import {
  type ChargedLine,
  type CreditNote,
  chargedTotal,
  type ReceiptCharge,
  receiptCharges,
} from "./credit-records.ts";
import { shipments } from "./records.ts";

export const CHARGE_EVENTS = [transferred, invoiceIssued] as const;
export const REPAYMENT_EVENTS = [receivableCredited, ...PAYMENT_EVENTS] as const;

const NOTHING = Amount.of(0);
/** A timer must be due after the transaction that sets it. */
const DUE_AT_ONCE: PaymentTerms = { period: Duration.of(1n), lateInterest: { bpsPerYear: 0, capBps: 0 } };

interface Delivery
  extends Pick<ReceiptCharge, "supplier" | "buyer" | "purchase" | "currency" | "payment" | "hiddenPrices"> {
  /** One for each item of the shipment, with its accepted quantity. */
  readonly lines: readonly ChargedLine[];
}

/** PO-5: returns the invoice, unless the buyer pays at once or outside the ledger. */
function collect(
  ctx: Context,
  shipment: Id<"ship">,
  delivery: Delivery,
  amount: Amount,
): Id<"inv"> | undefined {
  const { supplier, buyer, purchase, currency, payment, lines } = delivery;
  if (payment.kind === "outside" || amount === 0) return undefined;

  const price = { from: buyer, to: supplier, currency, amount };
  // Without an order, the buyer has made no commitment, and the supplier has given no credit.
  if (purchase === undefined) {
    transfer(ctx, price);
    ctx.emit(transferred, price);
    return undefined;
  }

  const isPaidAtOnce = payment.kind !== "invoice" && payCommitment(ctx, supplier, currency, amount);
  if (isPaidAtOnce) {
    ctx.emit(transferred, price);
    return undefined;
  }

  const { period, lateInterest } = payment.kind === "invoice" ? payment.terms : DUE_AT_ONCE;
  const version = must(lines.find((it) => it.quantity > 0)?.version, "the part of an order's line");
  const source = {
    origin: "purchase",
    order: undefined,
    purchaseOrder: purchase,
    shipment,
    version,
  } as const;
  const debt = { ...source, debtor: buyer, creditor: supplier, currency, amount, lateInterest };
  return issueInvoice(ctx, debt, period);
}

/** Opens the account, and charges the acting buyer for the goods that it accepts. */
export function chargeDelivery(ctx: Context, shipment: Id<"ship">, delivery: Delivery): void {
  if (delivery.lines.every((it) => it.quantity === 0)) return;
  const total = chargedTotal(delivery.lines);
  check(Amount.is(total), "OVERFLOW");
  const lines = ctx.require(shipments, shipment).items.map(({ goods }, at) => {
    const line = must(delivery.lines[at], "the item's charge");
    const unit = goods.kind === "unit" && line.quantity > 0 ? ctx.require(units, goods.id) : undefined;
    return { ...line, credited: ZERO, partChanges: unit?.partChanges };
  });
  const invoice = collect(ctx, shipment, delivery, Amount.of(total));
  ctx.put(receiptCharges, shipment, {
    ...delivery,
    lines,
    invoice,
    credited: NOTHING,
    covered: NOTHING,
    refunded: NOTHING,
  });
}

/** What the buyer has paid with its own money, and has not got back. A waived debt was never paid. */
function buyerOutlay(ctx: Context, { invoice, lines, covered, refunded }: ReceiptCharge): number {
  const debt = invoice && ctx.require(invoices, invoice);
  const paid = debt === undefined ? chargedTotal(lines) : debt.paid + debt.pooled;
  // A vote can return the pool of a faulty timer to the buyer, with the covered amount.
  return Math.max(0, paid - covered - refunded);
}

type Settlement = Pick<CreditNote, "deducted" | "covered" | "refunded">;

function settle(ctx: Context, account: ReceiptCharge, credit: Amount): Settlement {
  const { supplier, buyer, currency, payment, invoice } = account;
  if (payment.kind === "outside") return { deducted: NOTHING, covered: NOTHING, refunded: NOTHING };
  const outlay = buyerOutlay(ctx, account);
  const deducted = invoice === undefined ? NOTHING : deductFromInvoice(ctx, invoice, credit);
  const covered = invoice === undefined ? NOTHING : payInvoice(ctx, invoice, credit - deducted);
  const refunded = Amount.of(Math.min(credit - deducted - covered, outlay));
  if (refunded > 0) transfer(ctx, { from: supplier, to: buyer, currency, amount: refunded });
  return { deducted, covered, refunded };
}

export interface Credit extends Pick<CreditNote, "lines" | "amount"> {
  /** Each item's credited quantity after this credit. */
  readonly credited: readonly Quantity[];
}

/** Settles a credit at the acting supplier's cost, or refuses with one of `HOLDING_CODES`. */
export function creditDelivery(ctx: Context, shipment: Id<"ship">, { amount, credited }: Credit): Settlement {
  const account = ctx.require(receiptCharges, shipment);
  const settlement = settle(ctx, account, amount);
  ctx.put(receiptCharges, shipment, {
    ...account,
    lines: account.lines.map((it, at) => ({ ...it, credited: must(credited[at], "the credited quantity") })),
    credited: Amount.of(account.credited + amount),
    covered: Amount.of(account.covered + settlement.covered),
    refunded: Amount.of(account.refunded + settlement.refunded),
  });
  return settlement;
}
