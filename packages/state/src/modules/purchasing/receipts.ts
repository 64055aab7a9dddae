/** SH-3, PO-6: receiving goods. Ownership and payment change in one step, once for each shipment. */

import {
  Amount,
  type Id,
  list,
  Nanos,
  optional,
  Quantity,
  trailing,
  tuple,
  type ValueOf,
} from "@touchmark/core";
import {
  acct,
  type Context,
  check,
  closeObject,
  event,
  HOLDING_CODES,
  named,
  operation,
  refuse,
  requireActing,
  requireDistinct,
} from "@touchmark/engine";
import { mayMakePart } from "../../records/designs.ts";
import { batchNumber, lotId, lots, moneySchema, positionsSchema } from "../../records/materials.ts";
import { recallAcknowledgement } from "../../records/recalls.ts";
import { units } from "../../records/units.ts";
import { accepted as unitAccepted } from "../../shared/digital-thread/events.ts";
import { warrantyStarted } from "../../shared/digital-thread/later-life-events.ts";
import { recallAcknowledged } from "../../shared/digital-thread/recall-events.ts";
import { requireAcknowledged } from "../../shared/digital-thread/unit-warnings.ts";
import { changeUnit, emitUnitEvent } from "../../shared/digital-thread/unit-writer.ts";
import { startWarrantyOnSale } from "../../shared/digital-thread/warranties.ts";
import { takePositions } from "../../shared/stock/pieces.ts";
import {
  ACCEPTANCE_CODES,
  changeOwner,
  PIECE_CODES,
  requireAcceptable,
  requireMarksAcknowledged,
  SPLIT_EVENTS,
  splitOff,
} from "../../shared/stock/stock.ts";
import { IMPORT_EVENTS, importLot } from "../production/fabrication/batches.ts";
import type { Reversal } from "../production/fabrication/reversal.ts";
import { CHARGE_EVENTS } from "./accounts.ts";
import { chargeReceipt } from "./credits.ts";
import { markPendingReadings } from "./late-readings.ts";
import { purchaseEnded, putLoweredPurchase, putPurchase, requirePurchase, withDelivery } from "./orders.ts";
import { commitBuyer } from "./payment.ts";
import { payAskingPrice } from "./prices.ts";
import {
  excessOf,
  isGoingBack,
  isSuspectShipment,
  itemIndex,
  itemReceiptFields,
  lineIndex,
  outsideReceipts,
  PURCHASE_LINES_MAX,
  purchaseOrderId,
  purchaseOrders,
  SHIPMENT_ITEMS_MAX,
  type Shipment,
  type ShipmentItem,
  shipmentId,
  shipmentItemFields,
  shipments,
  shortfallFields,
  tradeReference,
} from "./records.ts";
import { ADJUSTMENT_EVENTS, acceptAdjustment } from "./returns.ts";
import {
  eventOf,
  requireShipment,
  SHIPMENT_READERS,
  shipmentEventFields,
  unlockGoods,
  withShipmentEnded,
} from "./shipments.ts";

/** Follows one `shipment.itemReceived` for each item. */
const received = event(
  "shipment.received",
  3225,
  { ...shipmentEventFields, purchase: optional(purchaseOrderId) },
  SHIPMENT_READERS,
);
const itemReceived = event(
  "shipment.itemReceived",
  3226,
  { ...shipmentEventFields, item: itemIndex, ...shipmentItemFields, ...itemReceiptFields },
  named("sender", "receiver"),
);

const difference = tuple({
  item: itemIndex,
  ...shortfallFields,
  /** The pieces that are not accepted. */
  positions: optional(positionsSchema),
  /** RC-6: for accepted goods that have a warning. */
  acknowledged: recallAcknowledgement,
});
export type ReceiptDifference = ValueOf<typeof difference>;

const ZERO = Quantity.of(0);
const NO_DIFFERENCE = { missing: ZERO, damaged: ZERO, rejected: ZERO, positions: undefined } as const;
type Difference = Omit<ReceiptDifference, "item">;

function acceptUnit(
  ctx: Context,
  { sender, receiver }: Shipment,
  id: Id<"unit">,
  { acknowledged }: Difference,
): void {
  const unit = ctx.require(units, id);
  check(unit.flag === "none", "UNIT_FLAGGED", { unit: id });
  requireAcknowledged(ctx, id, acknowledged);
  changeUnit(ctx, id, { owner: receiver, custodian: receiver });
  emitUnitEvent(ctx, unitAccepted, { unit: id, what: "both", from: sender, to: receiver, price: undefined });
  startWarrantyOnSale(ctx, id, unit);
}

/** Returns the receiver's lot. */
function acceptLot(
  ctx: Context,
  shipment: Shipment,
  shipped: Id<"lot">,
  quantity: Quantity,
  { positions, acknowledged }: Difference,
): Id<"lot"> {
  const { receiver, adjusts } = shipment;
  // RT-4: the goods of a raised receipt travelled in the original shipment.
  const { breach } = adjusts === undefined ? shipment : ctx.require(shipments, adjusts.shipment);
  const lot = ctx.require(lots, shipped);
  if (isGoingBack(shipment)) requireMarksAcknowledged(ctx, shipped, lot, acknowledged);
  else requireAcceptable(ctx, shipped, lot, acknowledged);
  const { left } = takePositions(lot.positions, Quantity.of(lot.left - quantity), positions);
  // The new lot is the receiver's from the start, so that the sender's limit of open objects cannot stop it.
  const id =
    quantity === lot.left ? shipped : splitOff(ctx, shipped, { quantity, positions: left }, receiver);
  changeOwner(ctx, id, receiver, breach === undefined && !isGoingBack(shipment) ? "OPEN" : "QUARANTINED");
  return id;
}

function receiveItem(
  ctx: Context,
  shipment: Shipment,
  { goods, quantity }: ShipmentItem,
  found: Difference,
): NonNullable<ShipmentItem["receipt"]> {
  const { missing, damaged, rejected } = found;
  const shortfall = missing + damaged + rejected;
  check(shortfall <= quantity, "QUANTITY_EXCEEDED", {
    reason: "the differences exceed the shipped quantity",
  });

  const accepted = Quantity.of(quantity - shortfall);
  const receipt = { accepted, missing, damaged, rejected, lot: undefined };
  // Missing and damaged goods must not count as usable stock until the sender has checked them.
  unlockGoods(ctx, goods, missing + damaged > 0 || isSuspectShipment(shipment));

  if (accepted === 0) return receipt;
  if (goods.kind === "lot") return { ...receipt, lot: acceptLot(ctx, shipment, goods.id, accepted, found) };
  acceptUnit(ctx, shipment, goods.id, found);
  return receipt;
}

export const receive = operation({
  name: "shipment.receive",
  number: 3224,
  fields: {
    shipment: shipmentId,
    differences: list(difference, 0, SHIPMENT_ITEMS_MAX),
    price: trailing(moneySchema),
    credited: trailing(Amount.schema),
  },
  who: "The receiver",
  // An order's cost counted when the buyer committed to it. Any other price counts against the signer's limit.
  rights: { staff: ["buyer", "production", "warehouse", "integration"], session: "scoped", essential: false },
  staffCost: {
    counted: "A price or a credit, warnings, and the quantity that a return reopens, as a transfer",
  },
  usesQueueReserve: true,
  description:
    "Accept everything in a shipment except the missing, damaged and rejected quantities in `differences`, which stay the sender's. With a purchase order, pay for the accepted goods as it says. If the shipment has a price, repeat its total, and pay for the accepted share. An item with a recall or a quality warning needs `acknowledged` in its difference. After a breach, lots arrive in quarantine. The price of a return or a lower receipt is its credit, which is settled at once. `credited`, if set, must be the total of your earlier credits for that delivery.",
  codes: [
    "QUANTITY_EXCEEDED",
    ...PIECE_CODES,
    ...ACCEPTANCE_CODES,
    "UNIT_FLAGGED",
    "TERMS_CHANGED",
    ...HOLDING_CODES,
    "CREDIT_EXCEEDED",
  ],
  events: [
    received,
    itemReceived,
    ...SPLIT_EVENTS,
    unitAccepted,
    recallAcknowledged,
    warrantyStarted,
    ...CHARGE_EVENTS,
    ...ADJUSTMENT_EVENTS,
    purchaseEnded,
  ],
  objects: (fields) => [fields.shipment],
  run(ctx, { shipment: id, differences, price, credited }) {
    const shipment = requireShipment(ctx, id);
    const { sender, receiver, order } = shipment;
    requireActing(ctx, receiver);
    requireDistinct(differences.map((it) => it.item));
    for (const { item } of differences) check(item < shipment.items.length, "NOT_FOUND", { item });

    closeObject(ctx, sender);
    const byItem = new Map(differences.map((it) => [it.item, it]));
    const items = shipment.items.map((sent, item) => ({
      ...sent,
      receipt: receiveItem(ctx, shipment, sent, byItem.get(item) ?? NO_DIFFERENCE),
    }));
    const ended: Shipment = { ...shipment, items, endedAt: ctx.now, status: "RECEIVED" };
    ctx.put(shipments, id, ended);

    for (const [item, { receipt, ...sent }] of items.entries()) {
      ctx.emit(itemReceived, { ...eventOf(id, shipment), item, ...sent, ...receipt });
    }
    ctx.emit(received, { ...eventOf(id, shipment), purchase: order });

    payAskingPrice(ctx, id, { ...shipment, items }, price);
    if (shipment.adjusts !== undefined) acceptAdjustment(ctx, id, shipment.adjusts, credited);
    if (order !== undefined) {
      chargeReceipt(ctx, id, order, items);
      putPurchase(ctx, order, withShipmentEnded(ctx.require(purchaseOrders, order), items));
    }

    const pendingReadings = markPendingReadings(ctx, ended);
    if (pendingReadings !== undefined) ctx.put(shipments, id, { ...ended, pendingReadings });
  },
});

const deliveryFields = { line: lineIndex, quantity: Quantity.schema } as const;
const lineReceived = event(
  "purchase.received",
  3246,
  { purchase: purchaseOrderId, buyer: acct, ...deliveryFields, lot: lotId },
  named("buyer"),
);

const PLAIN_IMPORT = {
  licence: undefined,
  maxPerUnit: undefined,
  pieces: undefined,
  reference: undefined,
  producedAt: undefined,
  isQuarantined: false,
} as const;

export const receiveOutside = operation({
  name: "purchase.receive",
  number: 3246,
  fields: {
    purchase: purchaseOrderId,
    deliveries: list(
      tuple({ ...deliveryFields, number: batchNumber, bestBefore: optional(Nanos.schema) }),
      1,
      PURCHASE_LINES_MAX,
    ),
    deliveryNote: trailing(tradeReference),
  },
  who: "The buyer",
  rights: { staff: ["buyer", "production", "warehouse", "integration"], session: "daily", essential: false },
  staffCost: { counted: "The price of any excess over the order" },
  description:
    "Receive goods from a supplier outside the network. Each delivery is imported as a batch with this `number`, as in `lot.import`. The part must be yours, or shared with you for making. An excess over the order counts against staff limits.",
  codes: ["LINE_MISMATCH", "QUANTITY_ZERO", "JOB_REQUIRED"],
  events: [lineReceived, ...IMPORT_EVENTS, purchaseEnded],
  objects: (fields) => [fields.purchase],
  run(ctx, { purchase: id, deliveries, deliveryNote }) {
    let order = requirePurchase(ctx, id, "CONFIRMED");
    const { buyer, outsideSupplier: supplier } = order;
    check(supplier !== undefined, "WRONG_STATUS", { reason: "a member delivers by shipment" });
    for (const { line, quantity, number, bestBefore } of deliveries) {
      const terms = order.lines[line] ?? refuse("LINE_MISMATCH");
      const { version } = terms;
      check(mayMakePart(ctx, version, buyer), "NOT_YOURS", { reason: "you may not import this part" });
      const excess = excessOf(terms, quantity);
      if (excess.quantity > 0) commitBuyer(ctx, { ...order, lines: [terms] }, excess.cost);
      order = withDelivery(order, line, { inTransit: 0, received: quantity });
      const lot = importLot(ctx, { ...PLAIN_IMPORT, version, quantity, number, supplier, bestBefore });
      ctx.put(outsideReceipts, lot, { purchase: id, line, deliveryNote });
      ctx.emit(lineReceived, { purchase: id, buyer, line, quantity, lot });
    }
    putPurchase(ctx, id, order);
  },
});

/** CO-3: the ordered quantity stays, so this commits the buyer to nothing new. */
export function lowerOutsideReceipt(ctx: Context, { batch, quantity }: Reversal): void {
  const receipt = ctx.get(outsideReceipts, batch);
  if (receipt === undefined) return;
  const before = ctx.require(purchaseOrders, receipt.purchase);
  const order = withDelivery(before, receipt.line, { inTransit: 0, received: -quantity });
  putLoweredPurchase(ctx, receipt.purchase, order);
}
