/** SH-5, CO-17: what a logger can still mark after its shipment has ended. */
import { addNanos, equalBytes, type Id } from "@touchmark/core";
import { type Context, timer } from "../../engine/module.ts";
import { check } from "../../engine/refusal.ts";
import { linkCounts, type Recall, recallId, recalls } from "../../records/recalls.ts";
import { holdersOf, units } from "../../records/units.ts";
import { MARK_EVENTS, recallWithdrawn } from "../warnings/events.ts";
import { endRecall, openQualityNotice } from "../warnings/notices.ts";
import { LATE_READING_PERIOD, type Shipment, type ShipmentItem, takeBackTime } from "./records.ts";

type Goods = ShipmentItem["goods"];

export const readingsEnd = timer({
  name: "shipment.readingsEnd",
  number: 3840,
  fields: { notice: recallId },
  description: "Withdraw the warning that the logger of a reversed despatch can still report a breach.",
  events: [recallWithdrawn, ...MARK_EVENTS],
  run(ctx, { notice }) {
    if (ctx.require(recalls, notice).status === "OPEN") endRecall(ctx, notice, undefined);
  },
});

/** A sender could otherwise hide a breach by reversing the despatch. Returns the notice, if one is needed. */
export function markPendingReadings(ctx: Context, shipment: Shipment): Id<"rcll"> | undefined {
  const { logger, breach, items } = shipment;
  if (logger === undefined || breach !== undefined || ctx.now > takeBackTime(shipment)) return undefined;
  const goods = items.map((it) => it.goods);
  // I-33: this warning ends by itself.
  ctx.reportGoods({ kind: "permit", effect: "warning" });
  const notice = openQualityNotice(ctx, "readings", "owner", goods);
  ctx.setTimer(readingsEnd, addNanos(ctx.now, LATE_READING_PERIOD), { notice });
  return notice;
}

function acceptedGoods({ goods, receipt }: ShipmentItem): readonly Goods[] {
  if (!receipt?.accepted) return [];
  return [receipt.lot === undefined ? goods : { kind: "lot", id: receipt.lot }];
}

function isUnusedAndHeld(ctx: Context, goods: Goods): boolean {
  // Every despatch, split and use of a lot adds a link.
  if (ctx.get(linkCounts, goods) !== undefined) return false;
  return goods.kind === "lot" || equalBytes(holdersOf(ctx, ctx.require(units, goods.id)).owner, ctx.acting);
}

function roleIn({ sender, receiver, endedAt }: Shipment, party: Id<"acct">): Recall["as"] {
  if (equalBytes(party, sender)) return endedAt === undefined ? "owner" : "sender";
  return equalBytes(party, receiver) ? "receiver" : "carrier";
}

/** Refuses if the mark would reach a buyer that was not warned of it. */
export function markBreach(ctx: Context, shipment: Shipment): void {
  const { status, items, pendingReadings } = shipment;
  const goods = status === "RECEIVED" ? items.flatMap(acceptedGoods) : items.map((it) => it.goods);
  if (status === "RECEIVED")
    check(goods.length > 0 && goods.every((it) => isUnusedAndHeld(ctx, it)), "WRONG_STATUS", {
      reason: "the goods were rejected, split, used or passed on, so inspect those that you hold instead",
    });
  if (pendingReadings !== undefined)
    check(ctx.require(recalls, pendingReadings).status === "OPEN", "WRONG_STATUS", {
      reason: "a vote has ended the period for readings",
    });
  openQualityNotice(ctx, "breach", roleIn(shipment, ctx.acting), goods, { labelPayer: shipment.sender });
}
