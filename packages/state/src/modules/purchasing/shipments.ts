/**
 * SH-1, SH-2, SH-4, SH-5: a shipment from its despatch until its receipt, which is in receipts.ts. It moves lots and
 * units between two participants without an escrow, and can fill the lines of a purchase order.
 *
 * Each item is a unit or a quantity of a lot. A handover records which carrier has the shipment, and changes no unit's
 * custodian. A logger is a device that travels with the goods and signs readings, such as temperatures. A breach is a
 * signed reading outside the shipment's limits. It puts a warning on the goods, but they can still be received.
 *
 *   IN_TRANSIT, or QUARANTINED after a breach --> RECEIVED by the receiver, or TAKEN_BACK by the sender
 *
 * A shipment has no timer. It can still be received after its deadline, which only decides when the sender can take it
 * back. A reversal takes back a wrong despatch earlier, but after a handover it needs the receiver's consent.
 *
 * These must stay true:
 *
 * - The goods stay the sender's until the receipt, but are locked, so they cannot be used, sold or shipped again. Both
 *   ways of ending a shipment must unlock every item, and `endedAt` ensures that only one of them happens.
 * - A shipped quantity is always a new lot, even if it is all that its source has left. The source's record would show
 *   the receiver what the sender has used and sold to others.
 * - On a purchase order, the despatch adds each item to its line's quantity in transit, and the end of the shipment
 *   subtracts it. Only accepted goods count as received, so the rest can be despatched again.
 */

import {
  binary,
  type Digest,
  encode,
  equalBytes,
  type Id,
  list,
  must,
  optional,
  Quantity,
  SIGNATURE_BYTES,
  type TupleOf,
  trailing,
  tuple,
  type ValueOf,
  variant,
} from "@touchmark/core";
import {
  acct,
  type ChainHasher,
  type Context,
  chainDigest,
  check,
  closeObject,
  event,
  includesId,
  isSameId,
  keys,
  named,
  openObject,
  operation,
  readersOf,
  refuse,
  requireActing,
  requireDistinct,
  requireNotClosed,
  requireRole,
  requireVerified,
  requireWithin,
} from "@touchmark/engine";
import { lotId, lots, portionFields } from "../../records/materials.ts";
import { deliveredLots } from "../../records/partners.ts";
import { unitId } from "../../records/units.ts";
import { permitOrdered } from "../../shared/bills/approved-bills.ts";
import { offerLapsed } from "../../shared/digital-thread/events.ts";
import { requireOwnUnit, requireSellable, SELLABLE_CODES } from "../../shared/digital-thread/transitions.ts";
import { changeUnit } from "../../shared/digital-thread/unit-writer.ts";
import { authorOf, correctionFields } from "../../shared/stock/corrections.ts";
import { requireFewRanges, SHIPPED_RANGES_MAX } from "../../shared/stock/pieces.ts";
import {
  PIECE_CODES,
  requireOpenLot,
  requireOwnLot,
  SPLIT_EVENTS,
  STOCK_CODES,
  setLotStatus,
  splitOff,
} from "../../shared/stock/stock.ts";
import { markAdded } from "../../shared/warnings/events.ts";
import { requireOwnFile } from "../files/permissions.ts";
import { deliveryReduced, reduceDelivery } from "./deliveries.ts";
import { chargeLogger, markBreach, markPendingReadings, requireMarkable } from "./late-readings.ts";
import { requirePurchase, withDelivery } from "./orders.ts";
import { recordPrice } from "./prices.ts";
import {
  type Adjustment,
  askingPrice,
  isDespatchReversible,
  isSuspectShipment,
  itemIndex,
  lineIndex,
  loggerReadingFields,
  type PurchaseOrder,
  packingKeySchema,
  purchaseOrderId,
  purchaseOrders,
  readingSubmitters,
  SHIPMENT_CARRIERS_MAX,
  SHIPMENT_ITEMS_MAX,
  type Shipment,
  type ShipmentItem,
  type SsccBlocks,
  shipmentId,
  shipmentItemFields,
  shipmentParties,
  shipmentReferences,
  shipments,
  shipmentTermsFields,
  ssccBlocksSchema,
  ssccOf,
  takeBackTime,
  toSsccBlocks,
  tradeReference,
  usedSsccs,
} from "./records.ts";

export const shipmentEventFields = { shipment: shipmentId, sender: acct, receiver: acct } as const;
export const SHIPMENT_READERS = readersOf(shipments, "shipment");

/** Follows one `shipment.itemDespatched` for each item. */
const despatched = event(
  "shipment.despatched",
  3220,
  { ...shipmentEventFields, reference: tradeReference, purchase: optional(purchaseOrderId) },
  SHIPMENT_READERS,
);
const itemDespatched = event(
  "shipment.itemDespatched",
  3221,
  { ...shipmentEventFields, item: itemIndex, ...shipmentItemFields },
  named("sender", "receiver"),
);
const handedOver = event(
  "shipment.handedOver",
  3222,
  { ...shipmentEventFields, from: acct, carrier: acct },
  SHIPMENT_READERS,
);
const breached = event(
  "shipment.breached",
  3223,
  { ...shipmentEventFields, ...loggerReadingFields },
  SHIPMENT_READERS,
);
/** A reversal (CO-17) has `by` and `reason`. */
const takenBack = event(
  "shipment.takenBack",
  3224,
  { ...shipmentEventFields, by: trailing(acct), reason: trailing(correctionFields.reason) },
  SHIPMENT_READERS,
);
const reversalAllowed = event("shipment.reversalAllowed", 3510, shipmentEventFields, SHIPMENT_READERS);

export function eventOf(shipment: Id<"ship">, { sender, receiver }: Shipment) {
  return { shipment, sender, receiver };
}

const objects = (fields: { readonly shipment: Id<"ship"> }) => [fields.shipment];

/** Returns a shipment that has not ended, and to which the acting participant is a party. */
export function requireShipment(ctx: Context, id: Id<"ship">): Shipment {
  const shipment = ctx.require(shipments, id);
  requireActing(ctx, ...shipmentParties(shipment));
  check(shipment.endedAt === undefined, "WRONG_STATUS", { status: shipment.status });
  return shipment;
}

export const despatchItem = variant({
  lot: [1, { lot: lotId, line: optional(lineIndex), ...portionFields }],
  unit: [2, { unit: unitId, line: optional(lineIndex) }],
});
export type DespatchItem = ValueOf<typeof despatchItem>;

/** OP-6: offers an earlier outside delivery. It fills no order line, so no order pays for it again. */
function lockDelivered(
  ctx: Context,
  item: Extract<DespatchItem, { kind: "lot" }>,
): Omit<ShipmentItem, "receipt"> {
  const id = reduceDelivery(ctx, item, "offered", "The customer has joined the network");
  const { version, unit, positions = [] } = ctx.require(lots, id);
  requireFewRanges(positions, SHIPPED_RANGES_MAX);
  setLotStatus(ctx, id, "IN_TRANSIT");
  return { goods: { kind: "lot", id }, version, quantity: item.quantity, unit, line: undefined };
}

function lockGoods(
  ctx: Context,
  item: DespatchItem,
  adjusts: Adjustment | undefined,
): Omit<ShipmentItem, "receipt"> {
  if (item.kind !== "lot") return lockUnit(ctx, item);

  const isDelivered =
    item.line === undefined &&
    adjusts === undefined &&
    ctx.get(deliveredLots, { company: ctx.acting, lot: item.lot });
  return isDelivered ? lockDelivered(ctx, item) : lockLot(ctx, item, adjusts);
}

function lockLot(
  ctx: Context,
  item: Extract<DespatchItem, { kind: "lot" }>,
  adjusts: Adjustment | undefined,
): Omit<ShipmentItem, "receipt"> {
  const { version, unit, status } = requireOwnLot(ctx, item.lot);
  const isAdjustable = status === "QUARANTINED" || (status === "BLOCKED" && adjusts?.purpose !== "raise");
  if (adjusts === undefined || !isAdjustable) requireOpenLot(ctx, item.lot);

  // Even a whole lot is split, because its record shows what the sender has used and sold to others.
  const id = splitOff(ctx, item.lot, item);
  requireFewRanges(ctx.require(lots, id).positions ?? [], SHIPPED_RANGES_MAX);
  setLotStatus(ctx, id, "IN_TRANSIT");
  return { goods: { kind: "lot", id }, version, quantity: item.quantity, unit, line: item.line };
}

function lockUnit(
  ctx: Context,
  item: Extract<DespatchItem, { kind: "unit" }>,
): Omit<ShipmentItem, "receipt"> {
  const unit = requireOwnUnit(ctx, item.unit);
  requireActing(ctx, unit.custodian);
  requireSellable(unit);
  check(unit.offer === undefined, "WRONG_STATUS", { reason: "the unit is on offer" });

  changeUnit(ctx, item.unit, { isInTransit: true });
  return {
    goods: { kind: "unit", id: item.unit },
    version: unit.version,
    quantity: Quantity.of(1),
    unit: "pcs",
    line: item.line,
  };
}

/** PO-4: every item of a shipment for an order fills one of its lines. */
function bookDespatch(ctx: Context, { order: id, receiver, items, adjusts }: Shipment): void {
  if (id === undefined) {
    const namesNoLine = items.every((it) => it.line === undefined);
    check(namesNoLine, "LINE_MISMATCH", { reason: "the shipment names no order" });
    return;
  }

  // RT-4: the goods of a raised receipt arrived before the order ended.
  const ended = adjusts === undefined ? [] : (["COMPLETED", "CLOSED"] as const);
  let order = requirePurchase(ctx, id, "CONFIRMED", ...ended);
  requireActing(ctx, order.supplier);
  check(equalBytes(receiver, order.buyer), "LINE_MISMATCH", { reason: "the receiver is not the buyer" });

  for (const [item, { line, version, quantity }] of items.entries()) {
    check(line !== undefined && isSameId(version, order.lines[line]?.version), "LINE_MISMATCH", { item });
    order = withDelivery(order, line, { inTransit: quantity, received: 0 });
  }
  ctx.put(purchaseOrders, id, order);

  const goods = items.map((it) => it.goods);
  permitOrdered(ctx, goods, order.placedAt);
}

function checkLogger(ctx: Context, { key, limits }: NonNullable<Shipment["logger"]>): void {
  // A breach marks the goods, and every warning needs an accountable author.
  requireVerified(ctx, ctx.acting);
  // A participant, session or machine key would let a person sign readings.
  check(ctx.get(keys, key) === undefined, "KEY_USED");
  check(ctx.chain.isRegistrableKey("ed25519", key), "KEY_INVALID");
  requireDistinct(limits.map((it) => it.measure));
}

/** SH-6: a sender uses each SSCC once. */
function recordSsccs(ctx: Context, blocks: SsccBlocks): void {
  for (const { block, numbers } of blocks) {
    const key = { sender: ctx.acting, block };
    const used = [...(ctx.get(usedSsccs, key) ?? [])];
    for (const number of numbers) {
      if (used.includes(number)) refuse("SSCC_USED", { sscc: ssccOf(block, number) });
      used.push(number);
    }
    ctx.put(usedSsccs, key, used);
  }
}

const despatchFields = {
  ...shipmentTermsFields,
  items: list(despatchItem, 1, SHIPMENT_ITEMS_MAX),
  packingKey: packingKeySchema,
  caseCodes: trailing(ssccBlocksSchema),
  price: trailing(askingPrice),
} as const;
export const DESPATCH_CODES = [
  "REFERENCE_USED",
  "LINE_EXCEEDED",
  ...PIECE_CODES,
  ...STOCK_CODES,
  ...SELLABLE_CODES,
] as const;
export const DESPATCH_EVENTS = [despatched, itemDespatched, ...SPLIT_EVENTS, offerLapsed] as const;

export const despatch = operation({
  name: "shipment.despatch",
  number: 3220,
  fields: despatchFields,
  who: "The owner of the goods. For a purchase order, its supplier",
  rights: { staff: ["production", "warehouse", "integration"], session: "scoped", essential: false },
  staffCost: { counted: "Goods that no confirmed order covers, and a logger as a warning" },
  usesQueueReserve: true,
  description:
    "Send quantities of OPEN lots, and units that you hold and could sell, to any participant. They stay yours, but cannot be used until the shipment ends. With a confirmed purchase order, each item names its line. Without one, `price` can state an amount for each item.",
  codes: [...DESPATCH_CODES, "SSCC_USED", "SAME_PARTY", "LINE_MISMATCH"],
  events: [...DESPATCH_EVENTS, deliveryReduced],
  objects: ({ order, items }) => [
    ...(order === undefined ? [] : [order]),
    ...items.map((it) => (it.kind === "lot" ? it.lot : it.unit)),
  ],
  run: (ctx, fields) => sendShipment(ctx, fields),
});

export function sendShipment(
  ctx: Context,
  fields: TupleOf<typeof despatchFields>,
  adjusts?: Adjustment,
): void {
  const {
    reference,
    receiver,
    order,
    packingList,
    ssccs,
    logger,
    until,
    items,
    packingKey,
    caseCodes = [],
  } = fields;
  const sender = ctx.acting;

  check(!equalBytes(sender, receiver), "SAME_PARTY");
  if (order === undefined) requireNotClosed(ctx, receiver);
  else for (const party of [sender, receiver]) requireVerified(ctx, party);
  check(ctx.get(shipmentReferences, { sender, reference }) === undefined, "REFERENCE_USED", { reference });
  check(until > ctx.now, "DEADLINE_PASSED");
  requireWithin(ctx, until, "deadlineMax");

  requireDistinct(ssccs);
  recordSsccs(ctx, [...toSsccBlocks(ssccs), ...caseCodes]);
  if (packingList !== undefined) requireOwnFile(ctx, packingList);
  if (logger !== undefined) {
    checkLogger(ctx, logger);
    // I-32: the holder of the key can mark the goods later.
    ctx.reportGoods({ kind: "effect", effect: "warning" });
  }

  const id = ctx.newTrackedId("ship");
  const locked = items.map((it) => lockGoods(ctx, it, adjusts));
  const shipment: Shipment = {
    sender,
    reference,
    receiver,
    order,
    packingList,
    ssccs,
    logger,
    until,
    packingKey,
    adjusts,
    items: locked.map((it) => ({ ...it, receipt: undefined })),
    despatchedAt: ctx.now,
    handovers: [],
    breach: undefined,
    endedAt: undefined,
    status: "IN_TRANSIT",
  };
  if (logger !== undefined) {
    requireMarkable(ctx, shipment);
    chargeLogger(ctx, shipment);
  }

  bookDespatch(ctx, shipment);
  if (fields.price !== undefined) recordPrice(ctx, id, shipment, fields.price);
  // This also keeps the sender's account open for its payment.
  openObject(ctx, sender);
  ctx.put(shipments, id, shipment);
  ctx.put(shipmentReferences, { sender, reference }, id);

  for (const [item, sent] of locked.entries()) {
    ctx.emit(itemDespatched, { ...eventOf(id, shipment), item, ...sent });
  }
  ctx.emit(despatched, { ...eventOf(id, shipment), reference, purchase: order });
}

export const handOver = operation({
  name: "shipment.handOver",
  number: 3221,
  fields: { shipment: shipmentId, carrier: acct },
  who: "The latest carrier, or the sender if there is none",
  rights: { staff: ["production", "warehouse", "integration"], session: "daily", essential: false },
  staffCost: { none: "The goods counted at their despatch" },
  description: "Record that you have handed the shipment to a carrier, which can then read it.",
  codes: ["SAME_PARTY", "LIST_FULL"],
  events: [handedOver],
  objects,
  run(ctx, { shipment: id, carrier }) {
    const shipment = requireShipment(ctx, id);
    const { handovers, sender } = shipment;
    const from = handovers.at(-1)?.carrier ?? sender;
    requireActing(ctx, from);
    check(!equalBytes(from, carrier), "SAME_PARTY");
    requireRole(ctx, carrier, "carrier");
    check(handovers.length < SHIPMENT_CARRIERS_MAX, "LIST_FULL", { max: SHIPMENT_CARRIERS_MAX });
    ctx.put(shipments, id, { ...shipment, handovers: [...handovers, { carrier, at: ctx.now }] });
    ctx.emit(handedOver, { ...eventOf(id, shipment), from, carrier });
  },
});

const readingFields = { shipment: shipmentId, ...loggerReadingFields } as const;
const readingSchema = tuple(readingFields);

/** SH-5: the message that a logger signs. It is valid for one shipment on one chain. */
export function loggerReadingDigest(chain: ChainHasher, reading: TupleOf<typeof readingFields>): Digest {
  return chainDigest(chain, "logger-reading", encode(readingSchema, reading));
}

export const reportBreach = operation({
  name: "shipment.reportBreach",
  number: 3222,
  fields: { ...readingFields, signature: binary(SIGNATURE_BYTES) },
  who: "The sender, the receiver or a carrier. After a receipt, only the receiver",
  rights: {
    staff: ["buyer", "production", "warehouse", "quality", "integration"],
    session: "daily",
    essential: true,
  },
  staffCost: { counted: "The warning, if the goods were already received" },
  description:
    "Submit a reading that the shipment's logger signed in transit, and that is outside a limit. The goods get a permanent warning, and the receiver decides whether to accept them. This is possible until 3 days after a reversal, or after a receipt whose goods are still unused.",
  codes: ["READING_UNSIGNED", "NOT_A_BREACH"],
  events: [breached, markAdded],
  alwaysAllowed: true,
  objects,
  run(ctx, reading) {
    const { shipment: id, measure, value, at, signature } = reading;
    const shipment = ctx.require(shipments, id);
    const { status, endedAt } = shipment;
    requireActing(ctx, ...shipmentParties(shipment));
    check(includesId(readingSubmitters(shipment, ctx.now), ctx.acting), "WRONG_STATUS", { status });
    check(shipment.breach === undefined, "WRONG_STATUS", { reason: "a breach is already on record" });

    const { key, limits } =
      shipment.logger ?? refuse("NOT_A_BREACH", { reason: "the shipment has no logger" });
    const message = loggerReadingDigest(ctx.chain, reading);
    check(
      ctx.chain.verifier.verify({ algorithm: "ed25519", publicKey: key, message, signature }),
      "READING_UNSIGNED",
    );

    const isOutside = limits.some((it) => it.measure === measure && (value < it.min || value > it.max));
    check(isOutside && at >= shipment.despatchedAt && at <= (endedAt ?? at), "NOT_A_BREACH");
    requireWithin(ctx, at, "skew");

    // I-33: until the receipt, the goods belong to the company that chose the logger.
    if (status !== "RECEIVED") ctx.reportGoods({ kind: "permit", effect: "warning" });
    const breach = { measure, value, at };
    ctx.put(shipments, id, { ...shipment, breach, status: endedAt === undefined ? "QUARANTINED" : status });
    ctx.emit(breached, { ...eventOf(id, shipment), ...breach });
    markBreach(ctx, shipment);
  },
});

/** OP-6: a refused offer of an outside delivery must not become usable stock. */
function isOfferedDelivery(ctx: Context, id: Id<"lot">): boolean {
  const { owner: company, parents } = ctx.require(lots, id);
  return parents.some((lot) => ctx.get(deliveredLots, { company, lot }) !== undefined);
}

export function unlockGoods(ctx: Context, goods: ShipmentItem["goods"], isSuspect: boolean): void {
  if (goods.kind === "unit") changeUnit(ctx, goods.id, { isInTransit: undefined });
  else setLotStatus(ctx, goods.id, isSuspect || isOfferedDelivery(ctx, goods.id) ? "QUARANTINED" : "OPEN");
}

export const takeBack = operation({
  name: "shipment.takeBack",
  number: 3223,
  fields: { shipment: shipmentId, reason: trailing(correctionFields.reason) },
  who: "The sender",
  rights: { staff: ["production", "warehouse", "integration"], session: "daily", essential: true },
  staffCost: { none: "The goods return to the company's stock" },
  description:
    "End a shipment that was not received by its deadline, or 14 days later if its logger has reported no breach. The goods can be used again. After a breach, its lots are in quarantine. With `reason`, reverse a wrong despatch at once. After a handover, that needs the receiver's consent or the deadline. If it has a logger, the goods then show for 3 days that readings are pending.",
  events: [takenBack, markAdded],
  alwaysAllowed: true,
  objects,
  run(ctx, { shipment: id, reason }) {
    const shipment = requireShipment(ctx, id);
    const { sender, items } = shipment;
    const until = takeBackTime(shipment);
    requireActing(ctx, sender);
    if (reason === undefined) {
      check(ctx.now > until, "WRONG_STATUS", { reason: "the shipment's deadline has not passed", until });
    } else {
      check(isDespatchReversible(shipment, ctx.now), "WRONG_STATUS", {
        reason: "a carrier has the goods, so the receiver must allow this",
      });
    }

    for (const { goods } of items) unlockGoods(ctx, goods, isSuspectShipment(shipment));
    if (shipment.order !== undefined) {
      const order = ctx.require(purchaseOrders, shipment.order);
      ctx.put(purchaseOrders, shipment.order, withShipmentEnded(order, items));
    }

    closeObject(ctx, sender);
    ctx.put(shipments, id, {
      ...shipment,
      endedAt: ctx.now,
      status: "TAKEN_BACK",
      reversal: reason ? "DONE" : undefined,
      pendingReadings: markPendingReadings(ctx, shipment),
    });
    ctx.emit(takenBack, { ...eventOf(id, shipment), by: reason ? authorOf(ctx) : undefined, reason });
  },
});

export const allowReversal = operation({
  name: "shipment.allowReversal",
  number: 3510,
  fields: { shipment: shipmentId },
  who: "The receiver",
  rights: { staff: ["buyer", "production", "warehouse", "integration"], session: "daily", essential: false },
  staffCost: { none: "The company has not received or paid for the goods" },
  description: "Let the sender reverse a despatch that a carrier has. You can still receive it until then.",
  events: [reversalAllowed],
  objects,
  run(ctx, { shipment: id }) {
    const shipment = requireShipment(ctx, id);
    requireActing(ctx, shipment.receiver);
    ctx.put(shipments, id, { ...shipment, reversal: "ALLOWED" });
    ctx.emit(reversalAllowed, eventOf(id, shipment));
  },
});

/** PO-4: quantities that were not accepted can be despatched again. */
export function withShipmentEnded(before: PurchaseOrder, items: readonly ShipmentItem[]): PurchaseOrder {
  let order = before;
  for (const { line, quantity, receipt } of items) {
    order = withDelivery(order, must(line, "the item's line"), {
      inTransit: -quantity,
      received: receipt?.accepted ?? 0,
    });
  }
  return order;
}
