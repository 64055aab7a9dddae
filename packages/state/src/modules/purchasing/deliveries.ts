/** OP-3 to OP-6: deliveries to customers outside the network. */
import {
  boolean,
  type Digest,
  digestSchema,
  equalBytes,
  type Id,
  list,
  optional,
  Quantity,
  tuple,
} from "@touchmark/core";
import {
  acct,
  type Context,
  check,
  event,
  named,
  openObject,
  operation,
  requireVerified,
} from "@touchmark/engine";
import { type LotQuantity, lotId, lots, partnerReference, portionFields } from "../../records/materials.ts";
import {
  DELIVERY_ITEMS_MAX,
  type DeliveryItem,
  deliveredLots,
  deliveryCounts,
  deliveryIndexes,
  deliveryLinks,
  deliveryReference,
  type OutsideDelivery,
  outsideDeliveries,
  partnerIndexes,
} from "../../records/partners.ts";
import { returnedPieces } from "../../records/recalls.ts";
import {
  authorOf,
  correctionFields,
  hasMarks,
  inheritMissedFailures,
} from "../../shared/stock/corrections.ts";
import { putLot } from "../../shared/stock/lot-writer.ts";
import { movePieces, takePositions } from "../../shared/stock/pieces.ts";
import {
  addQuantities,
  PIECE_CODES,
  removeFromLot,
  requireOpenLot,
  requirePositiveQuantity,
  SPLIT_EVENTS,
  STOCK_CODES,
  splitOff,
  ZERO,
} from "../../shared/stock/stock.ts";
import { countsOf } from "../../shared/warnings/marks.ts";
import { showLotOnLabels } from "../../shared/warnings/piece-labels.ts";

const noteFields = { sender: acct, reference: deliveryReference } as const;
const goodsFields = { lot: lotId, ...portionFields } as const;
const goodsList = list(tuple(goodsFields), 1, DELIVERY_ITEMS_MAX);

/** Emitted once per item. */
const sent = event(
  "delivery.sent",
  3401,
  { ...noteFields, partner: partnerReference, ...goodsFields },
  named("sender"),
);
/** The goods of the delivered `lot` are now in the lot `into`. */
export const deliveryReduced = event(
  "delivery.reduced",
  3402,
  { ...noteFields, ...correctionFields, isOffered: boolean, into: lotId, ...goodsFields },
  named("sender"),
);
const linkReplaced = event("delivery.linkReplaced", 3403, noteFields, named("sender"));

function putDelivery(ctx: Context, index: number, delivery: OutsideDelivery): void {
  ctx.put(outsideDeliveries, { company: ctx.acting, index }, delivery);
  if (delivery.token !== undefined) ctx.put(deliveryLinks, delivery.token, { note: delivery.note });
}

/** OP-4: a customer knows its token, and could otherwise overwrite the note. */
function requireNewToken(ctx: Context, token: Digest): void {
  check(ctx.get(deliveryLinks, token) === undefined, "DUPLICATE", { reason: "the token has been used" });
}

/** OP-3: the new lot is empty at once, so it is neither stock nor an open object. Marks still reach it. */
function deliverLot(ctx: Context, index: number, goods: LotQuantity) {
  const { version, batch, unit } = requireOpenLot(ctx, goods.lot);
  const { blocks, isPending } = countsOf(ctx, { kind: "lot", id: goods.lot });
  // Returning or restoring blocked goods creates a lot that can be OPEN, and has only the block's mark.
  check(blocks === 0, "LOT_BLOCKED", { lot: goods.lot });
  // A mark that has yet to arrive could be a block.
  check(!isPending, "RECALLS_PENDING", { lot: goods.lot });

  const lot = splitOff(ctx, goods.lot, goods);
  const { quantity } = goods;
  // CO-3: goods that have left their maker cannot be reversed.
  const positions = removeFromLot(
    ctx,
    lot,
    { ...ctx.require(lots, lot), transferred: true },
    { quantity },
    "moved",
  );
  movePieces(ctx, batch, positions, lot, "DELIVERED");

  ctx.put(deliveredLots, { company: ctx.acting, lot }, { index, quantity, positions });
  const item: DeliveryItem = { lot, version, batch, unit, quantity, returned: ZERO, offered: ZERO };
  return { item, positions };
}

export const sendDelivery = operation({
  name: "delivery.send",
  number: 3401,
  fields: {
    reference: deliveryReference,
    partner: partnerReference,
    customerOrder: optional(deliveryReference),
    token: optional(digestSchema),
    items: goodsList,
  },
  who: "The verified owner of the goods",
  rights: { staff: ["production", "warehouse", "integration"], session: "scoped", essential: false },
  staffCost: { counted: "The goods, as an outside delivery" },
  usesQueueReserve: true,
  description:
    "Deliver quantities of OPEN lots to one of your outside partners. They leave your stock, and recalls still reach them. Anyone who knows the random `token` can read the delivery note. A delivery to a subcontractor has none.",
  codes: ["REFERENCE_USED", "LOT_BLOCKED", "RECALLS_PENDING", ...PIECE_CODES, ...STOCK_CODES],
  events: [sent, ...SPLIT_EVENTS],
  objects: ({ items }) => items.map((it) => it.lot),
  run(ctx, { reference, partner, customerOrder, token, items: goods }) {
    const company = ctx.acting;
    requireVerified(ctx, company);
    ctx.require(partnerIndexes, { company, reference: partner });
    check(ctx.get(deliveryIndexes, { company, reference }) === undefined, "REFERENCE_USED", { reference });
    if (token !== undefined) requireNewToken(ctx, token);

    const index = ctx.get(deliveryCounts, { company }) ?? 0;
    const items = goods.map((entry) => {
      const { item, positions } = deliverLot(ctx, index, entry);
      ctx.emit(sent, {
        sender: company,
        reference,
        partner,
        lot: item.lot,
        quantity: item.quantity,
        positions,
      });
      return item;
    });

    ctx.put(deliveryCounts, { company }, index + 1);
    ctx.put(deliveryIndexes, { company, reference }, index);
    putDelivery(ctx, index, {
      partner,
      token,
      note: { sender: company, reference, customerOrder, sentAt: ctx.now, items },
    });
  },
});

/** OP-5, OP-6: moves delivered goods to a new lot in quarantine, and deducts them from the delivery note. */
export function reduceDelivery(
  ctx: Context,
  goods: LotQuantity,
  as: "returned" | "offered",
  reason: string,
): Id<"lot"> {
  const company = ctx.acting;
  const { lot: id, quantity } = goods;
  const { index, ...outside } = ctx.require(deliveredLots, { company, lot: id });
  requirePositiveQuantity(quantity);
  check(quantity <= outside.quantity, "QUANTITY_EXCEEDED", { free: outside.quantity, quantity });
  const { taken: positions, left } = takePositions(outside.positions, quantity, goods.positions);
  ctx.put(
    deliveredLots,
    { company, lot: id },
    { index, quantity: Quantity.of(outside.quantity - quantity), positions: left },
  );

  // RC-8: only the sender says that the pieces came back. The new lot inherits this entry.
  if (positions !== undefined) ctx.put(returnedPieces, { kind: "lot", id }, true);

  const { note, ...delivery } = ctx.require(outsideDeliveries, { company, index });
  const lot = ctx.require(lots, id);
  // The link has shown the certificates to a customer that may still have the goods.
  const losesCertificates = delivery.token !== undefined && lot.certificates.length > 0;
  if (losesCertificates) {
    ctx.reportGoods({ kind: "effect", effect: "downgrade", id, size: { quantity, unit: lot.unit } });
  }
  // The delivered lot holds the goods only for the split, which gives the new lot its history.
  putLot(ctx, id, {
    ...lot,
    left: quantity,
    moved: Quantity.of(lot.moved - quantity),
    positions,
    certificates: losesCertificates ? [] : lot.certificates,
    status: "QUARANTINED",
  });
  openObject(ctx, company);
  const into = splitOff(ctx, id, { quantity });
  putLot(ctx, id, lot);
  if (delivery.token !== undefined) inheritMissedFailures(ctx, id, into);
  // PC-9: earlier lots still have the certificates. If the new lot has marks, its labels already move to it.
  if (losesCertificates && !hasMarks(ctx, { kind: "lot", id: into })) showLotOnLabels(ctx, into, company);

  const items = note.items.map((it) =>
    equalBytes(it.lot, id) ? { ...it, [as]: addQuantities(it[as], quantity) } : it,
  );
  putDelivery(ctx, index, { ...delivery, note: { ...note, items } });
  const change = { by: authorOf(ctx), reason, isOffered: as === "offered", into };
  ctx.emit(deliveryReduced, {
    sender: company,
    reference: note.reference,
    ...change,
    lot: id,
    quantity,
    positions,
  });
  return into;
}

export const takeBackDelivery = operation({
  name: "delivery.takeBack",
  number: 3402,
  fields: { items: goodsList, reason: correctionFields.reason },
  who: "The sender",
  rights: {
    staff: ["production", "warehouse", "quality", "integration"],
    session: "scoped",
    essential: false,
  },
  staffCost: { counted: "The goods, as an outside delivery, and their loss of certificates" },
  description:
    "Record that delivered goods have come back. They form new lots in quarantine. If the delivery has a link, that no longer vouches for them, and they lose their certificates.",
  codes: [...PIECE_CODES, ...STOCK_CODES],
  events: [deliveryReduced, ...SPLIT_EVENTS],
  objects: ({ items }) => items.map((it) => it.lot),
  run(ctx, { items, reason }) {
    for (const goods of items) reduceDelivery(ctx, goods, "returned", reason);
  },
});

export const replaceDeliveryLink = operation({
  name: "delivery.replaceLink",
  number: 3403,
  fields: { reference: deliveryReference, token: digestSchema },
  who: "The sender",
  rights: { staff: ["production", "warehouse", "integration"], session: "scoped", essential: false },
  staffCost: { counted: "It needs an approver, except for a server without a cap" },
  description:
    "Give a delivery a new random token. The old link then shows only the goods and their warnings.",
  events: [linkReplaced],
  run(ctx, { reference, token }) {
    const company = ctx.acting;
    const index = ctx.require(deliveryIndexes, { company, reference });
    const delivery = ctx.require(outsideDeliveries, { company, index });
    check(delivery.token !== undefined, "WRONG_STATUS", {
      reason: "a delivery to a subcontractor has no link",
    });
    requireNewToken(ctx, token);
    const goods = delivery.note.items.map(({ lot, version, batch }) => ({ lot, version, batch }));
    ctx.put(deliveryLinks, delivery.token, { note: undefined, goods });
    putDelivery(ctx, index, { ...delivery, token });
    // It needs the same approval as the delivery, because the customer's link no longer shows the note.
    ctx.countTrade();
    ctx.emit(linkReplaced, { sender: company, reference });
  },
});
