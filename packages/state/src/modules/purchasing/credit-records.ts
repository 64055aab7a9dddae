/** What each receipt has charged, and the credit notes against it. Carriers and financiers can read neither. */
import {
  Amount,
  type Id,
  idSchema,
  list,
  Nanos,
  optional,
  Quantity,
  type TupleOf,
  trailing,
  tuple,
  type ValueOf,
} from "@touchmark/core";
import {
  acct,
  currencyCode,
  entity,
  isAmong,
  keyspace,
  type Manifest,
  recordParties,
} from "@touchmark/engine";
import { versionId } from "../../records/designs.ts";
import { invoiceId } from "../../records/finance.ts";
import { partChangesField } from "../../records/units.ts";
import {
  addedAmount,
  adjustmentReason,
  hiddenPricesSchema,
  itemIndex,
  lineIndex,
  purchaseOrderId,
  purchaseTermsFields,
  SHIPMENT_ITEMS_MAX,
  shipmentId,
  tradeReference,
  unitPrice,
} from "./records.ts";

export const creditNoteId = idSchema("crdn");

export interface ItemQuantity {
  readonly item: number;
  readonly quantity: Quantity;
}

/** RT-5: the amount for the whole quantity. Absent if the receipt charged no visible amount. */
export const creditField = { credit: trailing(Amount.schema) } as const;
export const creditLine = tuple({ item: itemIndex, quantity: Quantity.schema, ...creditField });
export type CreditLine = ValueOf<typeof creditLine>;

const chargedLineFields = {
  /** Absent without an order. */
  line: optional(lineIndex),
  /** Absent for raw material. */
  version: optional(versionId),
  quantity: Quantity.schema,
  price: optional(unitPrice),
  /** PO-5: the order line's quantity before this one. With it, a party can repeat the rounding of a hidden price. */
  offset: Quantity.schema,
} as const;
export type ChargedLine = TupleOf<typeof chargedLineFields>;

export function chargedTotal(lines: readonly ChargedLine[]): number {
  return lines.reduce((sum, { price, offset, quantity }) => sum + addedAmount(price, offset, quantity), 0);
}

const documentFields = {
  supplier: acct,
  buyer: acct,
  purchase: optional(purchaseOrderId),
  currency: currencyCode,
  hiddenPrices: hiddenPricesSchema,
  /** The receipt's invoice. */
  invoice: optional(invoiceId),
} as const;

const accountLine = tuple({
  ...chargedLineFields,
  /** RT-6: the quantity that has gone back, or has been credited. */
  credited: Quantity.schema,
  /** RT-2: that of a unit when it was received. */
  ...partChangesField,
});

/** RT-7: what the supplier paid into the invoice for the buyer, and what it paid to the buyer. */
const repaymentFields = { covered: Amount.schema, refunded: Amount.schema } as const;

const receiptCharge = tuple({
  ...documentFields,
  payment: purchaseTermsFields.payment,
  /** One for each item of the shipment. */
  lines: list(accountLine, 1, SHIPMENT_ITEMS_MAX),
  credited: Amount.schema,
  ...repaymentFields,
});
export type ReceiptCharge = ValueOf<typeof receiptCharge>;
/** RT-5: the account of each delivery, by shipment. Only `accounts.ts` writes it. */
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
  lines: list(creditLine, 0, SHIPMENT_ITEMS_MAX),
  /** Zero if the lines state no credit. */
  amount: Amount.schema,
  /** RT-7: the part that was deducted from `invoice`. */
  deducted: Amount.schema,
  ...repaymentFields,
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

/** Zero if the delivery is paid outside the ledger. */
export function settledAmount({ deducted, covered, refunded }: CreditNote): number {
  return deducted + covered + refunded;
}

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
    CREDIT_MISMATCH: [
      3804,
      "A credit is missing, or cannot be stated",
      "State a credit for each item if the receipt charged a visible amount. Otherwise state none.",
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
