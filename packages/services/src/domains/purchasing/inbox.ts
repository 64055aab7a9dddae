/** Inbox rules for purchase orders and shipments. No entry has a deadline, because none ends by itself. */

import { isPurchaseOverdue, linesToDespatch } from "@touchmark/api";
import { addNanos, DAY, Duration, type Nanos } from "@touchmark/core";
import {
  lots,
  type PurchaseOrder,
  purchaseOrders,
  type Shipment,
  shipments,
  takeBackTime,
} from "@touchmark/state";
import { entry, type InboxContext, type InboxEntry, isMe } from "../../indexer/inbox-rule.ts";
import { type InboxSource, recordSource } from "../../indexer/inbox-source.ts";

function* purchaseEntries(ctx: InboxContext, order: PurchaseOrder): Iterable<InboxEntry> {
  const { buyer, supplier, status, proposal } = order;
  if (proposal !== undefined && !isMe(ctx, proposal.by)) {
    yield entry("purchase.agree", undefined, "The order stays as it is.");
  }
  const isLate = isPurchaseOverdue(order, ctx.now);
  // Orders with outside suppliers are often imported in bulk, and would fill the inbox.
  if (isLate && supplier !== undefined && isMe(ctx, buyer)) {
    yield entry("purchase.overdue", undefined, "The order stays open, and work that needs its goods waits.");
  }
  if (!isMe(ctx, supplier)) return;
  if (status === "PLACED" && proposal === undefined) {
    yield entry("purchase.confirm", undefined, "Nothing can be despatched.");
  }
  if (status !== "CONFIRMED" || linesToDespatch(order).length === 0) return;
  yield entry("purchase.despatch", undefined, isLate ? "The delivery is overdue." : "The order stays open.");
}

/** How long the inbox reports a shipment that was received short, or reversed. */
const NOTICE_TERM = Duration.of(7n * DAY);

function noticeEnd({ endedAt }: Shipment): Nanos | undefined {
  return endedAt === undefined ? undefined : addNanos(endedAt, NOTICE_TERM);
}

function isInNotice(ctx: InboxContext, shipment: Shipment): boolean {
  const end = noticeEnd(shipment);
  return end !== undefined && ctx.now <= end;
}

function isShortLot({ goods, receipt }: Shipment["items"][number]): boolean {
  return goods.kind === "lot" && receipt !== undefined && receipt.missing + receipt.damaged > 0;
}

/** For the sender. The entry stays until it has dealt with its quarantined lots or, if there were none, for a week. */
function* shortReceiptEntries(ctx: InboxContext, shipment: Shipment): Iterable<InboxEntry> {
  const short = shipment.items.filter(isShortLot);
  const suspect = short.flatMap(({ goods }) => (goods.kind === "lot" ? [ctx.get(lots, goods.id)] : []));

  if (suspect.some((it) => it?.status === "QUARANTINED" && isMe(ctx, it.owner))) {
    yield entry(
      "shipment.short",
      undefined,
      "Missing goods stay unaccounted for, and damaged goods stay in quarantine.",
    );
  } else if (suspect.length === 0 && isInNotice(ctx, shipment)) {
    yield entry("shipment.short", undefined, "The goods that were not accepted are still yours.");
  }
}

function* reversalEntries(ctx: InboxContext, shipment: Shipment): Iterable<InboxEntry> {
  if (isInNotice(ctx, shipment)) {
    yield entry("shipment.reversed", undefined, "The shipment can no longer be received.");
  }
}

function* shipmentEntries(ctx: InboxContext, shipment: Shipment): Iterable<InboxEntry> {
  const { sender, receiver, breach, endedAt } = shipment;
  if (endedAt !== undefined) return;
  if (isMe(ctx, receiver) && shipment.adjusts !== undefined) {
    yield entry("shipment.acceptAdjustment", undefined, "The receipt and its charge stay as they are.");
  }
  // A receiver that ordered nothing need not sign anything to be rid of the entry.
  else if (isMe(ctx, receiver) && (shipment.order !== undefined || ctx.now <= takeBackTime(shipment))) {
    yield entry(
      "shipment.receive",
      undefined,
      breach ? "The goods stay in quarantine, because a limit was breached." : "The goods stay the sender's.",
    );
  }
  if (isMe(ctx, sender) && ctx.now > takeBackTime(shipment)) {
    yield entry("shipment.takeBack", undefined, "The goods cannot be used.");
  }
}

function isOnItsWay({ status }: Shipment): boolean {
  return status === "IN_TRANSIT" || status === "QUARANTINED";
}

/** Whether the shipment belongs to the receiver's own purchase. Anyone can send any other shipment. */
function isExpected({ order, adjusts }: Shipment): boolean {
  return order !== undefined || adjusts !== undefined;
}

export const PURCHASING_INBOX: readonly InboxSource[] = [
  recordSource("pord", purchaseOrders, {
    name: "purchase",
    parties: {
      ownSigned({ status, buyer, supplier }) {
        if (supplier === undefined) return [];
        if (status === "CONFIRMED") return [buyer, supplier];
        return status === "PLACED" ? [buyer] : [];
      },
      addressed: ({ status, supplier }) => (status === "PLACED" ? [supplier] : []),
    },
    entries: purchaseEntries,
  }),
  recordSource("ship", shipments, {
    name: "shipment",
    parties: {
      ownSigned: (it) => (isOnItsWay(it) ? [it.sender] : []),
      ownUnsigned: (it) => (isOnItsWay(it) && isExpected(it) ? [it.receiver] : []),
      addressed: (it) => (isOnItsWay(it) ? [it.receiver] : []),
    },
    entries: shipmentEntries,
  }),
  recordSource("ship", shipments, {
    name: "shortReceipt",
    parties: {
      ownSigned: ({ items, sender }) =>
        items.some((it) => it.receipt && it.receipt.accepted < it.quantity) ? [sender] : [],
    },
    deadline: (it) => (it.items.some(isShortLot) ? undefined : noticeEnd(it)),
    endsAtDeadline: true,
    entries: shortReceiptEntries,
  }),
  recordSource("ship", shipments, {
    name: "reversal",
    parties: {
      ownUnsigned: (it) => (it.reversal === "DONE" && isExpected(it) ? [it.receiver] : []),
      addressed: (it) => (it.reversal === "DONE" ? [it.receiver] : []),
    },
    deadline: noticeEnd,
    endsAtDeadline: true,
    entries: reversalEntries,
  }),
];
