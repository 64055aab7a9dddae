/** What each receipt has charged, and the credit notes against it. Carriers and financiers can read neither. */
import {
  Amount,
  type Id,
  idSchema,
  list,
  Nanos,
  optional,
  Quantity,
  tuple,
  type ValueOf,
} from "@touchmark/core";
import { versionId } from "../../records/designs.ts";
import { currencyCode } from "../../records/fields.ts";
import { invoiceId } from "../../records/finance.ts";
import { acct } from "../../records/identity.ts";
import { entity, type Manifest } from "../../records/manifest.ts";
import { keyspace } from "../../store/keyspace.ts";
import { isAmong, recordParties } from "../../store/visibility.ts";
import {
  addedAmount,
  adjustmentReason,
  hiddenPricesSchema,
  itemIndex,
  lineIndex,
  purchaseOrderId,
  SHIPMENT_ITEMS_MAX,
  shipmentId,
  tradeReference,
  unitPrice,
} from "./records.ts";

export const creditNoteId = idSchema("crdn");

export const itemQuantity = tuple({ item: itemIndex, quantity: Quantity.schema });
export type ItemQuantity = ValueOf<typeof itemQuantity>;

const chargedLineFields = {
  line: lineIndex,
  version: versionId,
  quantity: Quantity.schema,
  price: optional(unitPrice),
  /** PO-5: the order line's quantity before this one. With it, a party can repeat the rounding of a hidden price. */
  offset: Quantity.schema,
} as const;
const chargedLine = tuple(chargedLineFields);
export type ChargedLine = ValueOf<typeof chargedLine>;

export function chargedTotal(lines: readonly ChargedLine[]): number {
  return lines.reduce((sum, { price, offset, quantity }) => sum + addedAmount(price, offset, quantity), 0);
}

const documentFields = {
  supplier: acct,
  buyer: acct,
  purchase: purchaseOrderId,
  hiddenPrices: hiddenPricesSchema,
  /** The receipt's invoice. */
  invoice: optional(invoiceId),
} as const;

const receiptCharge = tuple({
  ...documentFields,
  /** One for each item of the shipment. */
  lines: list(tuple({ ...chargedLineFields, credited: Quantity.schema }), 1, SHIPMENT_ITEMS_MAX),
  credited: Amount.schema,
});
export type ReceiptCharge = ValueOf<typeof receiptCharge>;
/** RT-5: by shipment. */
export const receiptCharges = keyspace(
  "receiptCharges",
  3800,
  shipmentId,
  receiptCharge,
  recordParties<Id<"ship">, ReceiptCharge>("The buyer and the supplier", (member, it) =>
    isAmong(member, [it.buyer, it.supplier]),
  ),
  "blinded",
);

/** RT-5: the credit for these goods at their original cost, as far as they have not been credited. */
export function creditFor(charge: ReceiptCharge, items: readonly ItemQuantity[]) {
  const credits = charge.lines.map(({ credited, ...line }, at) => {
    const left = line.quantity - credited;
    const quantity = Quantity.of(Math.min(left, quantityOfItem(items, at)));
    return {
      after: { ...line, credited: Quantity.of(credited + quantity) },
      line: { ...line, quantity, offset: Quantity.of(line.offset + left - quantity) },
    };
  });
  const lines = credits.map((it) => it.line).filter((it) => it.quantity > 0);
  const amount = Amount.of(Math.min(chargedTotal(lines), chargedTotal(charge.lines) - charge.credited));
  return { lines, amount, chargedLines: credits.map((it) => it.after) };
}

export function quantityOfItem(items: readonly ItemQuantity[], item: number): number {
  return items.reduce((sum, it) => sum + (it.item === item ? it.quantity : 0), 0);
}

const adjustedItem = tuple({ return: Quantity.schema, lower: Quantity.schema, raise: Quantity.schema });
const receiptAdjustment = tuple({
  sender: acct,
  receiver: acct,
  items: list(adjustedItem, 1, SHIPMENT_ITEMS_MAX),
});
export type ReceiptAdjustment = ValueOf<typeof receiptAdjustment>;
/** RT-2: the quantities of each item that adjustments have moved, by purpose. */
export const receiptAdjustments = keyspace(
  "receiptAdjustments",
  3801,
  shipmentId,
  receiptAdjustment,
  recordParties<Id<"ship">, ReceiptAdjustment>("The sender and the receiver", (member, it) =>
    isAmong(member, [it.sender, it.receiver]),
  ),
  "blinded",
);

const creditNote = tuple({
  ...documentFields,
  reference: tradeReference,
  reason: adjustmentReason,
  /** The shipment whose receipt is credited. */
  shipment: shipmentId,
  /** Empty for a price reduction. */
  lines: list(chargedLine, 0, SHIPMENT_ITEMS_MAX),
  currency: currencyCode,
  /** Goods without a visible price count as zero. */
  amount: Amount.schema,
  /** RT-7: the part that was deducted from `invoice`, and the invoice against the supplier for the rest. */
  deducted: Amount.schema,
  refund: optional(invoiceId),
  issuedAt: Nanos.schema,
});
export type CreditNote = ValueOf<typeof creditNote>;
export const creditNotes = entity(
  keyspace(
    "creditNotes",
    3802,
    creditNoteId,
    creditNote,
    recordParties<Id<"crdn">, CreditNote>("The buyer and the supplier", (member, it) =>
      isAmong(member, [it.buyer, it.supplier]),
    ),
  ),
  {
    noun: "credit",
    namedBy: "reference",
    path: "credits",
    columns: ["reference", "supplier", "buyer"],
    linkIndex: 77,
  },
);

export const creditsManifest = {
  name: "credits",
  keyspaces: [receiptCharges, receiptAdjustments, creditNotes],
  commands: { credit: "Credit notes for received goods" },
  refusals: {
    RECEIPT_MISMATCH: [
      3800,
      "The goods are not from this delivery",
      "Name the shipment that delivered them. A lot that was merged with other goods cannot be returned.",
    ],
    CREDIT_EXCEEDED: [
      3801,
      "Credits would exceed what the receipt charged",
      "Credit less. If prices are hidden, credit quantities instead of an amount.",
    ],
  },
  staffAreas: {
    orders: { reads: ["receiptCharges", "receiptAdjustments", "creditNotes"], events: ["credit"] },
  },
} as const satisfies Manifest;
