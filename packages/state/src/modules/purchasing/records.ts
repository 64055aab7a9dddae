/** Purchase orders and shipments between companies that need no escrow. */
import {
  Amount,
  addNanos,
  boolean,
  DAY,
  Duration,
  digestSchema,
  type Id,
  idSchema,
  integer,
  list,
  must,
  Nanos,
  optional,
  Quantity,
  text,
  trailing,
  tuple,
  type ValueOf,
  variant,
  where,
} from "@touchmark/core";
import {
  acct,
  BPS,
  canRead,
  choice,
  countSchema,
  currencyCode,
  entity,
  isAmong,
  keyParties,
  keyspace,
  type Manifest,
  measureSchema,
  publicKey,
  recordParties,
} from "@touchmark/engine";
import { unitName } from "../../records/certification.ts";
import { bps, versionId } from "../../records/designs.ts";
import { fileId } from "../../records/files.ts";
import { paymentTermsSchema } from "../../records/finance.ts";
import { gtinCheckDigit } from "../../records/gtins.ts";
import { CORRECTION_REASON_BYTES_MAX, lotId, partnerReference } from "../../records/materials.ts";
import { recallId } from "../../records/recalls.ts";
import { unitId } from "../../records/units.ts";

export const purchaseOrderId = idSchema("pord");
export const shipmentId = idSchema("ship");

export const PURCHASE_LINES_MAX = 256;
export const SHIPMENT_ITEMS_MAX = 256;
export const SHIPMENT_PALLETS_MAX = 256;
export const SHIPMENT_CARRIERS_MAX = 8;
const SHIPMENT_LIMITS_MAX = 4;
export const TRADE_REFERENCE_BYTES_MAX = 64;

/** A company's own number for a purchase order or a shipment. */
export const tradeReference = text(1, TRADE_REFERENCE_BYTES_MAX);
export const lineIndex = integer(0, PURCHASE_LINES_MAX - 1);
export const itemIndex = integer(0, SHIPMENT_ITEMS_MAX - 1);

/** `amount` for each `per` base units, so a unit can cost a fraction of a cent. Without `vatBps`, it includes VAT. */
export const unitPrice = tuple({
  amount: Amount.schema,
  per: integer(1, Number.MAX_SAFE_INTEGER),
  vatBps: trailing(bps),
});
export type UnitPrice = ValueOf<typeof unitPrice>;

/** The price with its VAT, as an exact fraction. */
export function grossPrice({ amount, per, vatBps = 0 }: UnitPrice) {
  return { amount: BigInt(amount) * BigInt(BPS + vatBps), per: BigInt(per) * BigInt(BPS) };
}

/** PO-5: the cost of `quantity`, with VAT, on a line that has been charged for `offset`. */
export function addedAmount(price: UnitPrice | undefined, offset: number, quantity: number): number {
  if (price === undefined) return 0;
  const { amount, per } = grossPrice(price);
  const rounded = (total: bigint) => (2n * amount * total + per) / (2n * per);
  return Number(rounded(BigInt(offset) + BigInt(quantity)) - rounded(BigInt(offset)));
}

/** PO-5: the amount for a quantity, rounded half up. The ledger checks that an order's total is an `Amount`. */
export function lineAmount(price: UnitPrice | undefined, quantity: number): number {
  return addedAmount(price, 0, quantity);
}

export function purchaseTotal(lines: readonly LineTerms[]): number {
  return lines.reduce((sum, it) => sum + lineAmount(it.price, it.quantity), 0);
}

export const lineTermsFields = {
  version: versionId,
  quantity: Quantity.schema,
  dueAt: Nanos.schema,
  price: optional(unitPrice),
} as const;
/** DV-7: the over-delivery that the buyer accepts and pays for. */
export const toleranceField = { toleranceBps: trailing(bps) } as const;
const lineTerms = tuple({ ...lineTermsFields, ...toleranceField });
export type LineTerms = ValueOf<typeof lineTerms>;

/** DV-7: the ordered quantity and its tolerance, rounded down. */
export function maxDelivery({ quantity, toleranceBps = 0 }: LineTerms): number {
  return Math.min(Quantity.max, quantity + Number((BigInt(quantity) * BigInt(toleranceBps)) / BigInt(BPS)));
}

/** DV-7: the most that the lines can cost. */
export function committedTotal(lines: readonly LineTerms[]): number {
  return lines.reduce((sum, it) => sum + lineAmount(it.price, maxDelivery(it)), 0);
}

/** PO-4: with a member, inTransit + received ≤ `maxDelivery`. */
const purchaseLine = tuple({
  ...lineTermsFields,
  inTransit: Quantity.schema,
  received: Quantity.schema,
  ...toleranceField,
  /** RT-8: deducted from `received`. Rounding still counts it, so a return makes no later receipt dearer. */
  returned: trailing(Quantity.schema),
});
export type PurchaseLine = ValueOf<typeof purchaseLine>;

/** PO-6: the part of a further delivery that the buyer has not committed to, and its cost. */
export function excessOf(line: PurchaseLine, delivered: number) {
  const committed = Math.max(line.received, maxDelivery(line));
  const quantity = Math.max(0, line.received + delivered - committed);
  return { quantity, cost: addedAmount(line.price, committed, quantity) };
}

export const purchaseTermsFields = {
  reference: tradeReference,
  /** Exactly one of these is set. */
  supplier: optional(acct),
  outsideSupplier: optional(partnerReference),
  /** Amounts in a currency that the ledger does not have are in hundredths. */
  currency: currencyCode,
  payment: variant({ outside: [1, {}], receipt: [2, {}], invoice: [3, { terms: paymentTermsSchema }] }),
} as const;

/** F-15: the confidential document that has the prices, and the party that stored it. */
export const hiddenPricesSchema = optional(tuple({ registrant: acct, digest: digestSchema }));

/** PO-3: every line of the order after the change. */
export const purchaseChange = tuple({
  lines: list(lineTerms, 1, PURCHASE_LINES_MAX),
  hiddenPrices: hiddenPricesSchema,
});
export type PurchaseChange = ValueOf<typeof purchaseChange>;

export const purchaseStatus = choice(["PLACED", "CONFIRMED", "COMPLETED", "CLOSED", "CANCELLED"]);

const purchaseOrder = tuple({
  buyer: acct,
  ...purchaseTermsFields,
  hiddenPrices: hiddenPricesSchema,
  lines: list(purchaseLine, 1, PURCHASE_LINES_MAX),
  placedAt: Nanos.schema,
  /** Counts proposals and changes, so that a party acts only on the terms that it has seen. */
  revision: countSchema,
  proposal: optional(tuple({ by: acct, change: purchaseChange })),
  status: purchaseStatus,
});
export type PurchaseOrder = ValueOf<typeof purchaseOrder>;
export const purchaseOrders = entity(
  keyspace(
    "purchaseOrders",
    850,
    purchaseOrderId,
    purchaseOrder,
    recordParties<Id<"pord">, PurchaseOrder>("The buyer and the supplier", (member, it) =>
      isAmong(member, [it.buyer, it.supplier]),
    ),
    // A carrier knows the id, and could otherwise watch the entry change with each later delivery.
    "blinded",
  ),
  {
    noun: "purchase",
    namedBy: "reference",
    path: "purchases",
    columns: ["reference", "status", "buyer", "supplier"],
    linkIndex: 85,
  },
);

export function isPurchaseOpen({ status }: PurchaseOrder): boolean {
  return status === "PLACED" || status === "CONFIRMED";
}

export const purchaseReferences = keyspace(
  "purchaseReferences",
  851,
  tuple({ buyer: acct, reference: tradeReference }),
  purchaseOrderId,
  {
    who: "The buyer, and the order's supplier",
    includes: (member, { key, value }) =>
      isAmong(member, [key.buyer]) || canRead(member, purchaseOrders, value),
  },
  "blinded",
);

/** CO-3: by batch, the line on which it was received from an outside supplier. */
export const outsideReceipts = keyspace(
  "outsideReceipts",
  861,
  lotId,
  tuple({ purchase: purchaseOrderId, line: lineIndex, deliveryNote: trailing(tradeReference) }),
  "operator",
  "blinded",
);

/** Whether this is a GS1 Serial Shipping Container Code. */
export function isSscc(digits: string): boolean {
  return /^\d{18}$/.test(digits) && digits.endsWith(`${gtinCheckDigit(digits.slice(0, -1))}`);
}

/** SSCCs are recorded in blocks that share their first 15 digits, so that many cases need few entries. */
export const SSCC_BLOCK_DIGITS = 15;
export const SSCC_BLOCK_SIZE = 100;
export const SSCC_BLOCKS_MAX = 256;
const ssccBlock = where(text(SSCC_BLOCK_DIGITS, SSCC_BLOCK_DIGITS), (it) => /^\d+$/.test(it));
const ssccNumbers = list(integer(0, SSCC_BLOCK_SIZE - 1), 1, SSCC_BLOCK_SIZE);
export const ssccBlocksSchema = list(tuple({ block: ssccBlock, numbers: ssccNumbers }), 0, SSCC_BLOCKS_MAX);
export type SsccBlocks = ValueOf<typeof ssccBlocksSchema>;

/** The blocks are in the order of their first codes. */
export function toSsccBlocks(ssccs: readonly string[]): SsccBlocks {
  const blocks = new Map<string, number[]>();
  for (const sscc of ssccs) {
    const block = sscc.slice(0, SSCC_BLOCK_DIGITS);
    blocks.set(block, [...(blocks.get(block) ?? []), Number(sscc.slice(SSCC_BLOCK_DIGITS, -1))]);
  }
  return [...blocks].map(([block, numbers]) => ({ block, numbers }));
}

export function ssccOf(block: string, number: number): string {
  const digits = block + `${number}`.padStart(2, "0");
  return `${digits}${gtinCheckDigit(digits)}`;
}

/** SH-6: kept for each sender, so that nobody can probe or use up another company's codes. */
export const usedSsccs = keyspace(
  "usedSsccs",
  860,
  tuple({ sender: acct, block: ssccBlock }),
  ssccNumbers,
  keyParties("The sender", ({ sender }) => [sender]),
  "blinded",
);

/** Decrypts the packing list, so that every reader of the shipment can open it without a grant. */
export const packingKeySchema = trailing(digestSchema);

/** Names a measured quantity and its unit, as in "temperature C". */
const measureName = text(1, 32);

/** Limits and readings are in thousandths of the measure's unit. */
export const LOGGER_DECIMALS = 3;
export const loggerReadingFields = { measure: measureName, value: measureSchema, at: Nanos.schema } as const;
const limit = where(
  tuple({ measure: measureName, min: measureSchema, max: measureSchema }),
  (it) => it.min <= it.max,
);

export const shipmentTermsFields = {
  reference: tradeReference,
  receiver: acct,
  order: optional(purchaseOrderId),
  packingList: optional(fileId),
  /** The codes of the outermost packages, by which the receiver finds the shipment. */
  ssccs: list(where(text(18, 18), isSscc), 0, SHIPMENT_PALLETS_MAX),
  /** SH-5: the Ed25519 key of a data logger that travels with the goods. */
  logger: optional(tuple({ key: publicKey, limits: list(limit, 1, SHIPMENT_LIMITS_MAX) })),
  /** SH-4: after this time, the sender can take the shipment back. */
  until: Nanos.schema,
} as const;

/** The parts of an item that the receiver does not accept. `rejected` is for any other reason. */
export const shortfallFields = {
  missing: Quantity.schema,
  damaged: Quantity.schema,
  rejected: Quantity.schema,
} as const;

export const shipmentItemFields = {
  /** A lot here is the one that the despatch split off. */
  goods: variant({ lot: [1, { id: lotId }], unit: [2, { id: unitId }] }),
  version: optional(versionId),
  quantity: Quantity.schema,
  unit: unitName,
  line: optional(lineIndex),
} as const;

export const itemReceiptFields = {
  accepted: Quantity.schema,
  ...shortfallFields,
  /** The receiver's lot. It is the shipped lot if all of that was accepted. */
  lot: optional(lotId),
} as const;

const shipmentItem = tuple({ ...shipmentItemFields, receipt: optional(tuple(itemReceiptFields)) });
export type ShipmentItem = ValueOf<typeof shipmentItem>;

/** RT-1: goods travel only in a return. The other two purposes correct a receipt. */
export const adjustmentPurpose = choice(["return", "lower", "raise"]);
export const adjustmentReason = text(1, CORRECTION_REASON_BYTES_MAX);
const adjustment = tuple({
  /** The received shipment. */
  shipment: shipmentId,
  purpose: adjustmentPurpose,
  reopens: boolean,
  /** For each item, its index in the received shipment. */
  items: list(itemIndex, 1, SHIPMENT_ITEMS_MAX),
  by: acct,
  reason: adjustmentReason,
  /** RT-2: the items of this shipment whose installed parts have changed since their delivery. */
  changedItems: list(itemIndex, 0, SHIPMENT_ITEMS_MAX),
  /** RT-2: the items of this shipment that have earned a refund or a replacement since their delivery. */
  refundedItems: list(itemIndex, 0, SHIPMENT_ITEMS_MAX),
});
export type Adjustment = ValueOf<typeof adjustment>;

const shipment = tuple({
  sender: acct,
  ...shipmentTermsFields,
  items: list(shipmentItem, 1, SHIPMENT_ITEMS_MAX),
  despatchedAt: Nanos.schema,
  handovers: list(tuple({ carrier: acct, at: Nanos.schema }), 0, SHIPMENT_CARRIERS_MAX),
  breach: optional(tuple(loggerReadingFields)),
  endedAt: optional(Nanos.schema),
  status: choice(["IN_TRANSIT", "QUARANTINED", "RECEIVED", "TAKEN_BACK"]),
  packingKey: packingKeySchema,
  /** CO-17: the receiver has allowed a reversal, or the sender has made one. */
  reversal: trailing(choice(["ALLOWED", "DONE"])),
  adjusts: trailing(adjustment),
  /** CO-17: the notice that shows that the logger can still report a breach. */
  pendingReadings: trailing(recallId),
});
export type Shipment = ValueOf<typeof shipment>;

/** The sender sets the deadline, and could otherwise end a shipment before anyone has read its logger. */
const LOGGER_READING_PERIOD = Duration.of(14n * DAY);

/** SH-4: the sender can take the shipment back after this time. */
export function takeBackTime({ until, logger, breach }: Shipment): Nanos {
  return logger !== undefined && breach === undefined ? addNanos(until, LOGGER_READING_PERIOD) : until;
}

export function isGoingBack({ adjusts }: Shipment): boolean {
  return adjusts !== undefined && adjusts.purpose !== "raise";
}

/** SH-5, RT-1: whether the lots that stay with the sender enter quarantine. */
export function isSuspectShipment({ breach, adjusts }: Shipment): boolean {
  return breach !== undefined || adjusts !== undefined;
}

/** CO-17: whether the sender can reverse a shipment that has not ended. */
export function isDespatchReversible({ handovers, reversal, until }: Shipment, now: Nanos): boolean {
  return handovers.length === 0 || reversal === "ALLOWED" || now > until;
}

/** SH-5: how long after a receipt or a reversal a reading can be submitted. */
export const LATE_READING_PERIOD = Duration.of(3n * DAY);

/** SH-5: who can submit a reading. Any party may hold the logger's key, and must not surprise a later buyer with it. */
export function readingSubmitters(record: Shipment, now: Nanos): readonly Id<"acct">[] {
  const { endedAt, status, receiver, pendingReadings } = record;
  if (endedAt === undefined) return shipmentParties(record);
  if (now >= endedAt + LATE_READING_PERIOD) return [];
  if (status === "RECEIVED") return [receiver];
  return pendingReadings === undefined ? [] : shipmentParties(record);
}

export function shipmentParties({ sender, receiver, handovers }: Shipment): readonly Id<"acct">[] {
  return [sender, receiver, ...handovers.map((it) => it.carrier)];
}

export const shipments = entity(
  keyspace(
    "shipments",
    852,
    shipmentId,
    shipment,
    recordParties<Id<"ship">, Shipment>("The sender, the receiver and the carriers", (member, it) =>
      isAmong(member, shipmentParties(it)),
    ),
  ),
  {
    noun: "shipment",
    namedBy: "reference",
    columns: ["reference", "status", "sender", "receiver"],
    linkIndex: 86,
  },
);

/** B-3, RT-5: one amount for each item, for its whole quantity. The price of goods that go back is their credit. */
const askingPriceFields = {
  currency: currencyCode,
  amounts: list(Amount.schema, 1, SHIPMENT_ITEMS_MAX),
} as const;
export const askingPrice = tuple(askingPriceFields);
export type AskingPrice = ValueOf<typeof askingPrice>;

/** B-3: the price that the receiver repeats. */
export function totalPrice({ currency, amounts }: AskingPrice) {
  return { currency, amount: Amount.of(amounts.reduce((sum: number, it) => sum + it, 0)) };
}

export function priceOfItem({ amounts }: AskingPrice, { items }: Shipment, item: number): UnitPrice {
  return { amount: must(amounts[item], "the item's price"), per: must(items[item], "the item").quantity };
}

const shipmentPrice = tuple({ sender: acct, receiver: acct, ...askingPriceFields });
/** B-3: separate from the shipment, which its carriers read. */
export const shipmentPrices = keyspace(
  "shipmentPrices",
  3820,
  shipmentId,
  shipmentPrice,
  recordParties<Id<"ship">, ValueOf<typeof shipmentPrice>>("The sender and the receiver", (member, it) =>
    isAmong(member, [it.sender, it.receiver]),
  ),
  "blinded",
);

export const shipmentReferences = keyspace(
  "shipmentReferences",
  853,
  tuple({ sender: acct, reference: tradeReference }),
  shipmentId,
  {
    who: "The sender, and the readers of the shipment",
    includes: (member, { key, value }) => isAmong(member, [key.sender]) || canRead(member, shipments, value),
  },
  "blinded",
);

export const purchasingManifest = {
  name: "purchasing",
  keyspaces: [
    purchaseOrders,
    purchaseReferences,
    shipments,
    shipmentPrices,
    shipmentReferences,
    usedSsccs,
    outsideReceipts,
  ],
  commands: {
    purchase: "Order parts from a supplier, without escrow",
    shipment: "Despatch and receive lots and units",
  },
  refusals: {
    REFERENCE_USED: [3240, "You have already used this reference", "Choose another reference."],
    PURCHASE_TERMS: [
      3241,
      "The terms of the purchase order are inconsistent",
      "Correct the term that the reason names.",
    ],
    LINE_MISMATCH: [
      3242,
      "The goods do not match a line of the purchase order",
      "Name the order's buyer, and a line that has the same part and revision.",
    ],
    LINE_EXCEEDED: [
      3243,
      "Deliveries would exceed the ordered quantity",
      "Deliver less, or agree on a larger quantity first.",
    ],
    SSCC_USED: [3255, "You have already used this SSCC", "Give each pallet and case a new code."],
    NOT_A_BREACH: [
      3245,
      "The reading shows no breach of the shipment's limits",
      "Send a reading that was taken in transit and is outside a limit.",
    ],
  },
  staffAreas: {
    orders: {
      reads: [
        "purchaseOrders",
        "purchaseReferences",
        "shipments",
        "shipmentPrices",
        "shipmentReferences",
        "usedSsccs",
      ],
      events: ["purchase", "shipment"],
    },
  },
} as const satisfies Manifest;
