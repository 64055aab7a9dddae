/** RT-5 to RT-8: the charge of a receipt, and credit notes. See docs/spec/modules/returns.md. */
import { Amount, type Id, list, must, optional, type Quantity, variant } from "@touchmark/core";
import { requireActing } from "../../engine/checks.ts";
import { type Context, event, operation } from "../../engine/module.ts";
import { check, refuse } from "../../engine/refusal.ts";
import { invoiceId } from "../../records/finance.ts";
import { acct } from "../../records/identity.ts";
import { named } from "../../store/visibility.ts";
import { invoiceIssued } from "../invoice-lifecycle/events.ts";
import { issueInvoice } from "../invoice-lifecycle/transitions.ts";
import { DEDUCTION_EVENTS, deductFromInvoice } from "../invoices/deductions.ts";
import { authorOf, correctionFields } from "../lot-lifecycle/corrections.ts";
import { addQuantities, ZERO } from "../lot-lifecycle/stock.ts";
import {
  type CreditNote,
  chargedTotal,
  creditFor,
  creditNoteId,
  creditNotes,
  itemQuantity,
  quantityOfItem,
  receiptCharges,
} from "./credit-records.ts";
import { commitSupplier, NO_INTEREST, payForReceipt } from "./payment.ts";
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
    purchase: purchaseOrderId,
    shipment: shipmentId,
    invoice: optional(invoiceId),
    ...correctionFields,
  },
  named("supplier", "buyer"),
);
export const CREDIT_EVENTS = [creditIssued, invoiceIssued, ...DEDUCTION_EVENTS] as const;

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
    return { line, version, quantity, price, offset, credited: ZERO };
  });
  const version = lines.find((it) => it.quantity > 0)?.version;
  if (version === undefined) return;
  const total = chargedTotal(lines);
  check(Amount.is(total), "OVERFLOW");
  const source = { purchaseOrder: purchase, shipment, version };
  ctx.put(receiptCharges, shipment, {
    supplier: must(order.supplier, "the supplier"),
    buyer: order.buyer,
    purchase,
    hiddenPrices: order.hiddenPrices,
    invoice: payForReceipt(ctx, source, order, Amount.of(total)),
    lines,
    credited: Amount.of(0),
  });
}

/** RT-7: the supplier is acting. */
export function issueCreditNote(
  ctx: Context,
  { shipment, reference, reason }: Pick<CreditNote, "shipment" | "reference" | "reason">,
  { lines, amount, chargedLines }: ReturnType<typeof creditFor>,
): void {
  const charge = ctx.require(receiptCharges, shipment);
  const { supplier, buyer, purchase, hiddenPrices, invoice } = charge;
  const order = ctx.require(purchaseOrders, purchase);
  const { currency } = order;
  commitSupplier(ctx, { ...order, lines }, amount);
  ctx.put(receiptCharges, shipment, {
    ...charge,
    lines: chargedLines,
    credited: Amount.of(charge.credited + amount),
  });
  const credit = ctx.newId("crdn");
  const deducted = invoice === undefined ? Amount.of(0) : deductFromInvoice(ctx, invoice, amount);
  const rest = Amount.of(order.payment.kind === "outside" ? 0 : amount - deducted);
  const { version } = must(lines[0] ?? chargedLines[0], "a line");
  const source = {
    origin: "credit",
    order: undefined,
    purchaseOrder: purchase,
    creditNote: credit,
    version,
  } as const;
  const debt = {
    ...source,
    debtor: supplier,
    creditor: buyer,
    currency,
    amount: rest,
    lateInterest: NO_INTEREST,
  };
  const refund = rest === 0 ? undefined : issueInvoice(ctx, debt, ctx.parameter("repaymentTerm"));
  const subject = { supplier, buyer, purchase, shipment, invoice, reason };
  const money = { hiddenPrices, currency, amount, deducted, refund };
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
    "Credit quantities of a received shipment at their original cost, or reduce its price by an amount. The buyer keeps the goods. Payment on the ledger needs your own key or a staff member within its limit.",
  codes: ["CREDIT_EXCEEDED", "AMOUNT_ZERO", "QUANTITY_ZERO"],
  events: CREDIT_EVENTS,
  objects: (fields) => [fields.shipment],
  run(ctx, fields) {
    const { shipment, basis } = fields;
    requireActing(ctx, ctx.require(shipments, shipment).sender);
    const charge =
      ctx.get(receiptCharges, shipment) ??
      refuse("WRONG_STATUS", { reason: "nothing was received on a purchase order" });
    if (basis.kind === "price") {
      check(basis.amount > 0, "AMOUNT_ZERO");
      check(basis.amount <= chargedTotal(charge.lines) - charge.credited, "CREDIT_EXCEEDED");
      issueCreditNote(ctx, fields, { lines: [], amount: basis.amount, chargedLines: [...charge.lines] });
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
