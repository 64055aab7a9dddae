/**
 * RT-5 to RT-8: the charge of a receipt, and credit notes. See docs/spec/manufacturing/modules/returns.md.
 */
import { Amount, type Id, list, must, optional, Quantity, variant } from "@touchmark/core";
import {
  acct,
  type Context,
  check,
  event,
  HOLDING_CODES,
  named,
  operation,
  refuse,
  requireActing,
} from "@touchmark/engine";
import { invoiceId } from "../../records/finance.ts";
import { authorOf, correctionFields } from "../../shared/stock/corrections.ts";
import { addQuantities, ZERO } from "../../shared/stock/stock.ts";
import { type Credit, chargeDelivery, creditDelivery, REPAYMENT_EVENTS } from "./accounts.ts";
import {
  type CreditLine,
  type CreditNote,
  chargedTotal,
  creditLine,
  creditNoteId,
  creditNotes,
  quantityOfItem,
  type ReceiptCharge,
  receiptCharges,
} from "./credit-records.ts";
import { commitSupplier } from "./payment.ts";
import {
  adjustmentReason,
  purchaseOrderId,
  purchaseOrders,
  SHIPMENT_ITEMS_MAX,
  type ShipmentItem,
  shipmentId,
  shipments,
  tradeReference,
} from "./records.ts";

const creditIssued = event(
  "credit.issued",
  3801,
  {
    credit: creditNoteId,
    supplier: acct,
    buyer: acct,
    purchase: optional(purchaseOrderId),
    shipment: shipmentId,
    invoice: optional(invoiceId),
    ...correctionFields,
  },
  named("supplier", "buyer"),
);
export const CREDIT_EVENTS = [creditIssued, ...REPAYMENT_EVENTS] as const;

/** PO-5, RT-5: pays for a receipt, and records its lines. Call it before the order counts the receipt. */
export function chargeReceipt(
  ctx: Context,
  shipment: Id<"ship">,
  purchase: Id<"pord">,
  items: readonly ShipmentItem[],
): void {
  const order = ctx.require(purchaseOrders, purchase);
  // Rounding each line's cumulative amount makes the total independent of how deliveries are split.
  const offsets = new Map<number, Quantity>();
  const lines = items.map((item) => {
    const line = must(item.line, "the item's line");
    const { version, price, received, returned = ZERO } = must(order.lines[line], "the order's line");
    const quantity = must(item.receipt, "the item's receipt").accepted;
    const offset = offsets.get(line) ?? addQuantities(received, returned);
    offsets.set(line, addQuantities(offset, quantity));
    return { line, version, quantity, price, offset };
  });
  const { buyer, currency, payment, hiddenPrices } = order;
  const supplier = must(order.supplier, "the supplier");
  chargeDelivery(ctx, shipment, { supplier, buyer, purchase, currency, payment, hiddenPrices, lines });
}

function requireWithinCharge(charge: ReceiptCharge, amount: number): Amount {
  check(amount <= chargedTotal(charge.lines) - charge.credited, "CREDIT_EXCEEDED");
  return Amount.of(amount);
}

/** RT-5: the sum of the stated credits. `charge` is undefined if nothing can be credited. */
export function requireCredits(charge: ReceiptCharge | undefined, lines: readonly CreditLine[]): Amount {
  const hasAmount = charge !== undefined && chargedTotal(charge.lines) > 0;
  for (const { item, credit } of lines) {
    check((credit !== undefined) === hasAmount, "CREDIT_MISMATCH", { item });
  }
  const total = lines.reduce((sum, it) => sum + (it.credit ?? 0), 0);
  return hasAmount ? requireWithinCharge(charge, total) : Amount.of(0);
}

/** RT-7: the supplier is acting. */
export function issueCreditNote(
  ctx: Context,
  { shipment, reference, reason }: Pick<CreditNote, "shipment" | "reference" | "reason">,
  basis: Credit,
): void {
  const charge = ctx.require(receiptCharges, shipment);
  const { supplier, buyer, purchase, currency, payment, hiddenPrices, invoice } = charge;
  const { lines, amount } = basis;

  const settlement = creditDelivery(ctx, shipment, basis);
  const prices = lines.map((it) => must(charge.lines[it.item], "the item's charge"));
  // The payments have been counted as debits.
  commitSupplier(
    ctx,
    { currency, payment, lines: prices },
    amount - settlement.covered - settlement.refunded,
  );

  const credit = ctx.newTrackedId("crdn");
  const subject = { supplier, buyer, purchase, shipment, invoice, reason };
  const money = { hiddenPrices, currency, amount, ...settlement };
  ctx.put(creditNotes, credit, { ...subject, ...money, reference, lines, issuedAt: ctx.now });
  ctx.emit(creditIssued, { credit, ...subject, by: authorOf(ctx) });
}

/** RT-6: the supplier credits quantities of a received shipment, or reduces its price. */
export const issueCredit = operation({
  name: "credit.issue",
  number: 3801,
  fields: {
    shipment: shipmentId,
    reference: tradeReference,
    reason: adjustmentReason,
    basis: variant({
      goods: [1, { items: list(creditLine, 1, SHIPMENT_ITEMS_MAX) }],
      price: [2, { amount: Amount.schema }],
    }),
  },
  who: "The supplier",
  rights: { staff: ["finance", "integration"], session: "scoped", essential: false },
  staffCost: { counted: "The credit, and any interest that ends with it" },
  description:
    "Credit quantities of a received shipment, or reduce its price by an amount. Each item states its `credit`, unless the receipt charged no visible amount. The buyer keeps the goods. The credit reduces your part of the invoice, and you pay the rest at once.",
  codes: ["CREDIT_EXCEEDED", "CREDIT_MISMATCH", "AMOUNT_ZERO", "QUANTITY_ZERO", ...HOLDING_CODES],
  events: CREDIT_EVENTS,
  objects: (fields) => [fields.shipment],
  run(ctx, fields) {
    const { shipment, basis } = fields;
    requireActing(ctx, ctx.require(shipments, shipment).sender);
    const charge =
      ctx.get(receiptCharges, shipment) ??
      refuse("WRONG_STATUS", { reason: "the shipment has charged nothing" });

    const lines = basis.kind === "goods" ? basis.items : [];
    for (const { item, quantity } of lines) {
      const line = charge.lines[item] ?? refuse("NOT_FOUND", { item });
      check(quantity > 0, "QUANTITY_ZERO");
      check(quantityOfItem(lines, item) <= line.quantity - line.credited, "CREDIT_EXCEEDED", { item });
    }
    if (basis.kind === "price") check(basis.amount > 0, "AMOUNT_ZERO");

    const amount =
      basis.kind === "price" ? requireWithinCharge(charge, basis.amount) : requireCredits(charge, lines);
    const credited = charge.lines.map((it, at) => Quantity.of(it.credited + quantityOfItem(lines, at)));
    issueCreditNote(ctx, fields, { lines, amount, credited });
  },
});
