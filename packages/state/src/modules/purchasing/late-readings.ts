/** SH-5, CO-17: what a logger can still mark after its shipment has ended. */
import { addNanos, equalBytes, type Id } from "@touchmark/core";
import { type Context, timer } from "../../engine/module.ts";
import { check } from "../../engine/refusal.ts";
import {
  linkCounts,
  QUALITY_SUBJECTS_MAX,
  qualitySources,
  type Recall,
  type RecallSubject,
  recallId,
  recalls,
} from "../../records/recalls.ts";
import { holdersOf, installedParts, units } from "../../records/units.ts";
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

/** A mark on an assembly does not stay on a part that is removed. Stops once there are more than one notice can mark. */
function withParts(ctx: Context, goods: readonly Goods[]): readonly Goods[] {
  const all = [...goods];
  // The loop also visits the entries that it adds.
  for (const { kind, id } of all)
    if (kind === "unit" && all.length <= QUALITY_SUBJECTS_MAX)
      all.push(...installedParts(ctx, id).map((it) => ({ kind, id: it.unit })));
  return all;
}

function shippedGoods(ctx: Context, { items }: Shipment): readonly Goods[] {
  return withParts(
    ctx,
    items.map((it) => it.goods),
  );
}

/** An assembly cannot change in transit, so a logger can then mark all the goods. */
export function requireMarkable(ctx: Context, shipment: Shipment): void {
  check(shippedGoods(ctx, shipment).length <= QUALITY_SUBJECTS_MAX, "LIST_FULL", {
    max: QUALITY_SUBJECTS_MAX,
  });
}

/** A sender could otherwise hide a breach by reversing the despatch. Returns the notice, if one is needed. */
export function markPendingReadings(ctx: Context, shipment: Shipment): Id<"rcll"> | undefined {
  const { logger, breach } = shipment;
  if (logger === undefined || breach !== undefined || ctx.now > takeBackTime(shipment)) return undefined;
  // I-33: this warning ends by itself.
  ctx.reportGoods({ kind: "permit", effect: "warning" });
  const notice = openQualityNotice(ctx, "readings", "owner", shippedGoods(ctx, shipment));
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
function breachedGoods(ctx: Context, shipment: Shipment): readonly RecallSubject[] {
  const { status, items, pendingReadings } = shipment;
  if (status === "RECEIVED") {
    const goods = items.flatMap(acceptedGoods);
    check(goods.length > 0 && goods.every((it) => isUnusedAndHeld(ctx, it)), "WRONG_STATUS", {
      reason: "the goods were rejected, split, used or passed on, so inspect those that you hold instead",
    });
    return withParts(ctx, goods).slice(0, QUALITY_SUBJECTS_MAX);
  }
  if (pendingReadings === undefined) return shippedGoods(ctx, shipment);
  check(ctx.require(recalls, pendingReadings).status === "OPEN", "WRONG_STATUS", {
    reason: "a vote has ended the period for readings",
  });
  // The sender may have exchanged parts since the reversal. A preview cannot read the source.
  return ctx.get(qualitySources, pendingReadings)?.subjects ?? items.map((it) => it.goods);
}

export function markBreach(ctx: Context, shipment: Shipment): void {
  const goods = breachedGoods(ctx, shipment);
  openQualityNotice(ctx, "breach", roleIn(shipment, ctx.acting), goods, { labelPayer: shipment.sender });
}
