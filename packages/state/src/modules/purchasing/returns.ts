/**
 * RT-1 to RT-4: returns and corrections of a receipt. Each is a shipment, so its goods are locked until the other
 * party agrees, and keep their links and marks. See docs/spec/manufacturing/modules/returns.md.
 */
import {
  Amount,
  boolean,
  equalBytes,
  type Id,
  list,
  must,
  Nanos,
  optional,
  Quantity,
  tuple,
  type ValueOf,
} from "@touchmark/core";
import { type Context, check, event, named, operation, refuse, requireActing } from "@touchmark/engine";
import { lotId, lots, portionFields } from "../../records/materials.ts";
import { unitDepartures } from "../../records/units.ts";
import { hasRefundSince, recordReturn } from "../../shared/digital-thread/repayments.ts";
import { requireOwnUnit } from "../../shared/digital-thread/transitions.ts";
import { ONE_PIECE } from "../../shared/goods/effects.ts";
import { authorOf, correctionFields } from "../../shared/stock/corrections.ts";
import { purchaseChanged } from "../../shared/stock/purchase-events.ts";
import { addQuantities, requireOwnLot, ZERO } from "../../shared/stock/stock.ts";
import {
  type CreditLine,
  type CreditNote,
  creditField,
  type ItemQuantity,
  quantityOfItem,
  type ReceiptAdjustment,
  type ReceiptCharge,
  receiptAdjustments,
  receiptCharges,
} from "./credit-records.ts";
import { CREDIT_EVENTS, issueCreditNote, requireCredits } from "./credits.ts";
import { putLoweredPurchase } from "./orders.ts";
import { commitBuyer } from "./payment.ts";
import { priceOfRaise } from "./prices.ts";
import {
  type Adjustment,
  adjustmentPurpose,
  adjustmentReason,
  grossPrice,
  isGoingBack,
  itemIndex,
  lineAmount,
  priceOfItem,
  purchaseOrders,
  SHIPMENT_ITEMS_MAX,
  type Shipment,
  shipmentId,
  shipmentPrices,
  shipments,
  tradeReference,
  type UnitPrice,
} from "./records.ts";
import {
  DESPATCH_CODES,
  DESPATCH_EVENTS,
  type DespatchItem,
  eventOf,
  sendShipment,
  shipmentEventFields,
} from "./shipments.ts";

/** The lots that can lie between a returned lot and its delivery. */
const RETURN_ANCESTORS_MAX = 32;

/** `shipment` is the original. `received` has each item's accepted quantity, less what corrections have removed. */
const adjusted = event(
  "shipment.adjusted",
  3800,
  {
    ...shipmentEventFields,
    adjustment: shipmentId,
    purpose: adjustmentPurpose,
    received: list(Quantity.schema, 1, SHIPMENT_ITEMS_MAX),
    ...correctionFields,
  },
  named("sender", "receiver"),
);
export const ADJUSTMENT_EVENTS = [adjusted, purchaseChanged, ...CREDIT_EVENTS] as const;

/** `lot` is needed only for goods that were split off the delivered lot. */
const adjustedGoods = tuple({ item: itemIndex, lot: optional(lotId), ...portionFields, ...creditField });
export type AdjustedGoods = ValueOf<typeof adjustedGoods>;

/** RT-2: goods that have been with the other party since then belong to a later delivery. */
function requireFromDelivery(ctx: Context, lot: Id<"lot">, delivered: Id<"lot">, other: Id<"acct">): void {
  const ancestors = [lot];
  for (const id of ancestors) {
    if (equalBytes(id, delivered)) continue;
    const { parents, owner } = ctx.require(lots, id);
    ancestors.push(...parents);
    check(
      parents.length > 0 && !equalBytes(owner, other) && ancestors.length <= RETURN_ANCESTORS_MAX,
      "RECEIPT_MISMATCH",
      { lot },
    );
  }
}

function toDespatchItem(
  ctx: Context,
  original: Shipment,
  isRaise: boolean,
  { item, lot: part, quantity, positions }: AdjustedGoods,
): DespatchItem {
  const { goods, receipt, line: ordered } = original.items[item] ?? refuse("NOT_FOUND", { item });
  const line = isRaise ? ordered : undefined;
  if (goods.kind === "unit") {
    check(part === undefined && quantity === 1, "RECEIPT_MISMATCH", { item });
    return { kind: "unit", unit: goods.id, line };
  }
  const delivered = (isRaise ? goods.id : receipt?.lot) ?? refuse("RECEIPT_MISMATCH", { item });
  const lot = part ?? delivered;
  // Ownership comes first, so that nobody can probe the origin of another company's lot.
  requireOwnLot(ctx, lot);
  requireFromDelivery(ctx, lot, delivered, isRaise ? original.receiver : original.sender);
  return { kind: "lot", lot, line, quantity, positions };
}

/** RT-2: the totals with these quantities added. Refuses if they exceed the receipt. */
function totalsWith(
  ctx: Context,
  { shipment, purpose }: Adjustment,
  added: readonly ItemQuantity[],
): ReceiptAdjustment {
  const { sender, receiver, items } = ctx.require(shipments, shipment);
  const earlier = ctx.get(receiptAdjustments, shipment)?.items;
  const totals = items.map(({ quantity: sent, receipt }, item) => {
    const { accepted } = must(receipt, "the item's receipt");
    const before = earlier?.[item] ?? { return: ZERO, lower: ZERO, raise: ZERO };
    const free =
      purpose === "raise" ? sent - accepted - before.raise : accepted - before.return - before.lower;
    const quantity = quantityOfItem(added, item);
    check(quantity <= free, "QUANTITY_EXCEEDED", {
      item,
      reason: "the delivery does not have this quantity left",
    });
    return { ...before, [purpose]: Quantity.of(before[purpose] + quantity) };
  });
  return { sender, receiver, items: totals };
}

/** Rounded up, because the replacement's place in the rounding of PO-5 is not known yet. */
function maxCost(price: UnitPrice | undefined, quantity: number): number {
  if (price === undefined) return 0;
  const { amount, per } = grossPrice(price);
  return Number((amount * BigInt(quantity) + per - 1n) / per);
}

/** RT-8: a replacement is a new commitment. */
function countReturn(ctx: Context, { shipment, reopens }: Adjustment, items: readonly ItemQuantity[]): void {
  const charge = ctx.get(receiptCharges, shipment);
  if (!reopens || charge?.purchase === undefined) return;
  const order = ctx.require(purchaseOrders, charge.purchase);
  check(order.status !== "CLOSED", "WRONG_STATUS", { reason: "a closed order cannot reopen" });
  const cost = charge.lines.reduce((sum, it, at) => sum + maxCost(it.price, quantityOfItem(items, at)), 0);
  commitBuyer(ctx, order, cost);
}

/** RT-2: the units among these items of a charged delivery, and what has happened to each since then. */
function requireCreditableUnits(ctx: Context, shipment: Id<"ship">, returned: readonly ItemQuantity[]) {
  const { items, endedAt, sender } = ctx.require(shipments, shipment);
  const charge = ctx.get(receiptCharges, shipment);
  return returned.flatMap(({ item, quantity }, at) => {
    const goods = items[item]?.goods;
    const line = charge?.lines[item];
    if (goods?.kind !== "unit" || line === undefined || quantity === 0) return [];
    // Ownership comes first, so that a former owner cannot probe for a refund.
    const { partChanges } = requireOwnUnit(ctx, goods.id);
    const receivedAt = must(endedAt, "the time of the receipt");
    // A unit that the supplier has sold again belongs to that later sale.
    const soldAt = ctx.get(unitDepartures, { unit: goods.id, owner: sender }) ?? receivedAt;
    check(soldAt <= receivedAt, "RECEIPT_MISMATCH", { item });
    const isRefunded = hasRefundSince(ctx, goods.id, receivedAt);
    return [{ unit: goods.id, at, hasChanged: partChanges !== line.partChanges, isRefunded }];
  });
}

export const adjust = operation({
  name: "shipment.adjust",
  number: 3800,
  fields: {
    shipment: shipmentId,
    purpose: adjustmentPurpose,
    reference: tradeReference,
    reason: adjustmentReason,
    reopens: boolean,
    until: Nanos.schema,
    items: list(adjustedGoods, 1, SHIPMENT_ITEMS_MAX),
  },
  who: "The receiver of a received shipment. To raise the receipt, its sender",
  rights: {
    staff: ["buyer", "production", "warehouse", "quality", "integration"],
    session: "scoped",
    essential: false,
  },
  staffCost: { counted: "The goods, as a transfer, and the price of a reopened line" },
  description:
    "Return received goods, or propose to lower or raise a wrong receipt. This creates a shipment, which can carry quarantined lots, and which the other party accepts with `shipment.receive`. Each item that goes back states its `credit`, unless the receipt charged no visible amount. With `reopens`, the supplier is to deliver the goods again.",
  codes: [...DESPATCH_CODES, "RECEIPT_MISMATCH", "IN_DEFAULT", "CREDIT_MISMATCH", "CREDIT_EXCEEDED"],
  events: DESPATCH_EVENTS,
  objects: ({ shipment, items }) => [shipment, ...items.flatMap((it) => (it.lot ? [it.lot] : []))],
  run(ctx, { shipment, purpose, reference, reason, reopens, until, items }) {
    const original = ctx.require(shipments, shipment);
    const { sender, receiver, status, order } = original;
    const isRaise = purpose === "raise";
    requireActing(ctx, isRaise ? sender : receiver);
    check(status === "RECEIVED", "WRONG_STATUS", { status, expected: "RECEIVED" });
    check(!isGoingBack(original), "WRONG_STATUS", { reason: "the receipt of a return is final" });
    check(!isRaise || original.adjusts === undefined, "WRONG_STATUS", {
      reason: "raise the receipt of the original shipment",
    });
    check(!reopens || (!isRaise && order !== undefined), "WRONG_STATUS", {
      reason: "there is no order line to reopen",
    });

    const returned = isRaise ? [] : requireCreditableUnits(ctx, shipment, items);
    const adjusts = {
      shipment,
      purpose,
      reopens,
      items: items.map((it) => it.item),
      by: authorOf(ctx),
      reason,
      changedItems: returned.filter((it) => it.hasChanged).map((it) => it.at),
      refundedItems: returned.filter((it) => it.isRefunded).map((it) => it.at),
    };
    const goods = items.map((it) => toDespatchItem(ctx, original, isRaise, it));
    totalsWith(ctx, adjusts, items);

    const charge = isRaise ? undefined : ctx.get(receiptCharges, shipment);
    requireCredits(charge, items);
    const amounts = items.flatMap((it) => it.credit ?? []);
    const credit = charge && amounts.length > 0 ? { currency: charge.currency, amounts } : undefined;
    if (!isRaise) countReturn(ctx, adjusts, items);

    const route = isRaise
      ? { receiver, order, price: priceOfRaise(ctx, shipment, items) }
      : { receiver: sender, order: undefined, price: credit };
    const packing = { packingList: undefined, ssccs: [], logger: undefined };
    sendShipment(ctx, { ...route, ...packing, reference, until, items: goods }, adjusts);
  },
});

/** RT-3: an open proposal ends, because the buyer committed to it against the old quantities. */
function reduceOrder(
  ctx: Context,
  { purchase, lines: charged }: ReceiptCharge,
  { reopens }: Adjustment,
  items: readonly ItemQuantity[],
): void {
  if (purchase === undefined) return;
  const order = ctx.require(purchaseOrders, purchase);
  const lines = [...order.lines];
  for (const { item, quantity: back } of items) {
    if (back === 0) continue;
    const at = must(charged[item]?.line, "the item's line");
    const line = must(lines[at], "the order's line");
    const received = Quantity.of(line.received - back);
    const returned = addQuantities(line.returned ?? ZERO, back);
    // A tolerance would let the supplier deliver the returned quantity again without a commitment.
    const quantity = Quantity.of(Math.max(line.quantity - back, received + line.inTransit));
    lines[at] = {
      ...line,
      received,
      returned,
      ...(!reopens && { quantity, toleranceBps: undefined }),
    };
  }
  putLoweredPurchase(
    ctx,
    purchase,
    { ...order, lines, proposal: undefined, revision: order.revision + 1 },
    reopens,
  );
}

/** RT-3: `items` have been accepted, and `totals` include them. */
function creditReturn(
  ctx: Context,
  document: Pick<CreditNote, "shipment" | "reference" | "reason">,
  items: readonly CreditLine[],
  totals: ReceiptAdjustment,
): void {
  const charge = ctx.require(receiptCharges, document.shipment);
  // RT-6: goods that were credited while the buyer kept them go back first.
  const added = charge.lines.map((line, item) => {
    const moved = must(totals.items[item], "the item's totals");
    return { item, quantity: Quantity.of(Math.max(0, moved.return + moved.lower - line.credited)) };
  });
  const credited = charge.lines.map((it, at) => Quantity.of(it.credited + quantityOfItem(added, at)));
  // Without amounts, the quantities are the credit, so they must not repeat an earlier one.
  const lines = (items.some((it) => it.credit !== undefined) ? items : added).filter((it) => it.quantity > 0);
  if (lines.length > 0) {
    issueCreditNote(ctx, document, { lines, amount: requireCredits(charge, lines), credited });
  }
}

/** RT-8: staff can ship a reopened line alone, so a buyer could strip or fail one replacement after another. */
function reportReplacements(ctx: Context, { items }: Shipment): void {
  for (const { goods, receipt } of items) {
    const unit = goods.kind === "lot" ? ctx.require(lots, goods.id).unit : ONE_PIECE.unit;
    const quantity = receipt?.accepted ?? ZERO;
    ctx.reportGoods({ kind: "effect", effect: "transfer", size: { quantity, unit } });
  }
}

/** RT-3, RT-4: applies the accepted part of an adjustment that has just been received. */
export function acceptAdjustment(
  ctx: Context,
  id: Id<"ship">,
  adjusts: Adjustment,
  seenCredits: Amount | undefined,
): void {
  const record = ctx.require(shipments, id);
  const { reference, order, despatchedAt } = record;
  const { shipment, purpose, by, reason } = adjusts;
  const price = ctx.get(shipmentPrices, id);
  const items = adjusts.items.map((item, at) => {
    const quantity = record.items[at]?.receipt?.accepted ?? ZERO;
    return {
      item,
      quantity,
      credit: price && Amount.of(lineAmount(priceOfItem(price, record, at), quantity)),
    };
  });
  if (items.every((it) => it.quantity === 0)) return;
  const original = ctx.require(shipments, shipment);
  const totals = totalsWith(ctx, adjusts, items);
  ctx.put(receiptAdjustments, shipment, totals);
  const received = totals.items.map((it, at) =>
    Quantity.of((original.items[at]?.receipt?.accepted ?? 0) - it.lower),
  );
  ctx.emit(adjusted, { ...eventOf(shipment, original), adjustment: id, purpose, received, by, reason });
  // RT-8: closing an order must stop staff from paying for more.
  if (order !== undefined && ctx.require(purchaseOrders, order).status === "CLOSED") ctx.requireApproval();
  const charge = ctx.get(receiptCharges, shipment);
  if (purpose === "raise" || charge === undefined) return;
  check((seenCredits ?? charge.credited) === charge.credited, "TERMS_CHANGED", {
    reason: "the delivery has had another credit",
  });

  if (adjusts.reopens) reportReplacements(ctx, record);

  for (const { unit } of requireCreditableUnits(ctx, shipment, items)) {
    // RT-2: the supplier has seen only earlier refunds. Parts cannot change in transit.
    check(!hasRefundSince(ctx, unit, despatchedAt), "TERMS_CHANGED", {
      unit,
      reason: "the unit has earned a refund on its way back, so reject it and ask for a new return",
    });
    recordReturn(ctx, unit);
  }
  reduceOrder(ctx, charge, adjusts, items);
  creditReturn(ctx, { shipment, reference, reason }, items, totals);
}
