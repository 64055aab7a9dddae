/** RT-5 to RT-8: the charge of a receipt, and credit notes. See docs/spec/modules/returns.md. */
import { Amount, type Id, list, must, optional, type Quantity, variant } from "@touchmark/core";
import { requireActing } from "../../engine/checks.ts";
import { type Context, event, operation } from "../../engine/module.ts";
import { check, refuse } from "../../engine/refusal.ts";
import { invoiceId } from "../../records/finance.ts";
import { acct } from "../../records/identity.ts";
import { named } from "../../store/visibility.ts";
import { authorOf, correctionFields } from "../lot-lifecycle/corrections.ts";
import { addQuantities, ZERO } from "../lot-lifecycle/stock.ts";
import { HOLDING_CODES } from "../payments/money.ts";
import { chargeDelivery, creditDelivery, REPAYMENT_EVENTS } from "./accounts.ts";
import {
  type Credit,
  type CreditNote,
  chargedTotal,
  creditFor,
  creditNoteId,
  creditNotes,
  itemQuantity,
  quantityOfItem,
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

/** RT-7: the supplier is acting. */
export function issueCreditNote(
  ctx: Context,
  { shipment, reference, reason }: Pick<CreditNote, "shipment" | "reference" | "reason">,
  basis: Credit,
): void {
  const { supplier, buyer, purchase, currency, payment, hiddenPrices, invoice } = ctx.require(
    receiptCharges,
    shipment,
  );
  const { lines, amount } = basis;
  const settlement = creditDelivery(ctx, shipment, basis);
  // The payments have been counted as debits.
  commitSupplier(ctx, { currency, payment, lines }, amount - settlement.covered - settlement.refunded);
  const credit = ctx.newId("crdn");
  const subject = { supplier, buyer, purchase, shipment, invoice, reason };
  const money = { hiddenPrices, currency, amount, ...settlement };
  ctx.put(creditNotes, credit, { ...subject, ...money, reference, lines, issuedAt: ctx.now });
  ctx.emit(creditIssued, { credit, ...subject, by: authorOf(ctx) });
}

/** RT-6 */
export const issueCredit = operation({
  name: "credit.issue",
  number: 3801,
  fields: {
    shipment: shipmentId,
    reference: tradeReference,
    reason: adjustmentReason,
    basis: variant({
      goods: [1, { items: list(itemQuantity, 1, SHIPMENT_ITEMS_MAX) }],
      price: [2, { amount: Amount.schema }],
    }),
  },
  who: "The supplier",
  rights: { staff: ["finance", "integration"], session: "scoped", essential: false },
  description:
    "Credit quantities of a received shipment at their original cost, or reduce its price by an amount. The buyer keeps the goods. The credit reduces your part of the invoice, and you pay the rest at once.",
  codes: ["CREDIT_EXCEEDED", "AMOUNT_ZERO", "QUANTITY_ZERO", ...HOLDING_CODES],
  events: CREDIT_EVENTS,
  objects: (fields) => [fields.shipment],
  run(ctx, fields) {
    const { shipment, basis } = fields;
    requireActing(ctx, ctx.require(shipments, shipment).sender);
    const charge =
      ctx.get(receiptCharges, shipment) ??
      refuse("WRONG_STATUS", { reason: "the shipment has charged nothing" });
    if (basis.kind === "price") {
      check(basis.amount > 0, "AMOUNT_ZERO");
      check(basis.amount <= chargedTotal(charge.lines) - charge.credited, "CREDIT_EXCEEDED");
      issueCreditNote(ctx, fields, { lines: [], amount: basis.amount, chargedLines: charge.lines });
      return;
    }
    for (const { item, quantity } of basis.items) {
      const line = charge.lines[item] ?? refuse("NOT_FOUND", { item });
      check(quantity > 0, "QUANTITY_ZERO");
      check(quantityOfItem(basis.items, item) <= line.quantity - line.credited, "CREDIT_EXCEEDED", { item });
    }
    issueCreditNote(ctx, fields, creditFor(charge, basis.items));
  },
});
