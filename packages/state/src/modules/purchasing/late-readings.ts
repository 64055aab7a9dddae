/** SH-5, CO-17: what a logger can still mark after its shipment has ended. */
import { addNanos, equalBytes, type Id } from "@touchmark/core";
import { type Context, check, timer } from "@touchmark/engine";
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
import { MARK_EVENTS, recallWithdrawn } from "../../shared/warnings/events.ts";
import { endRecall, openQualityNotice } from "../../shared/warnings/notices.ts";
import { labelWorkOf } from "../../shared/warnings/piece-labels.ts";
import { STEP_BYTES } from "../../shared/warnings/spread-queue.ts";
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
  for (const { kind, id } of all) {
    if (kind === "unit" && all.length <= QUALITY_SUBJECTS_MAX) {
      all.push(...installedParts(ctx, id).map((it) => ({ kind, id: it.unit })));
    }
  }
  return all;
}

function goodsOf(ctx: Context, items: readonly ShipmentItem[]): readonly Goods[] {
  return withParts(
    ctx,
    items.map((it) => it.goods),
  );
}

/** An assembly cannot change in transit, so a logger can then mark all the goods. */
export function requireMarkable(ctx: Context, shipment: Shipment): void {
  check(goodsOf(ctx, shipment.items).length <= QUALITY_SUBJECTS_MAX, "LIST_FULL", {
    max: QUALITY_SUBJECTS_MAX,
  });
}

/** L-102: nothing refuses a logger's notices, so the despatch pays in advance for the labels that they can change. */
export function chargeLogger(ctx: Context, { sender, items }: Shipment): void {
  let bytes = STEP_BYTES;
  for (const { goods } of items) if (goods.kind === "lot") bytes += labelWorkOf(ctx, goods.id);
  ctx.chargeLaterWork(sender, bytes);
}

function isAcceptedInFull({ quantity, receipt }: ShipmentItem): boolean {
  return receipt?.accepted === quantity;
}

/**
 * When a shipment ends, its sender could otherwise hide a breach by selling the goods that it keeps.
 * Returns the notice, if one is needed.
 */
export function markPendingReadings(ctx: Context, shipment: Shipment): Id<"rcll"> | undefined {
  const { logger, breach, items, status, sender } = shipment;
  const kept = items.filter((it) => !isAcceptedInFull(it));
  const isReceived = status === "RECEIVED";
  if (logger === undefined || breach !== undefined || kept.length === 0) return undefined;
  if (!isReceived && ctx.now > takeBackTime(shipment)) return undefined;
  // I-33: this warning ends by itself.
  ctx.reportGoods({ kind: "permit", effect: "warning" });
  const as = isReceived ? "receiver" : "owner";
  const notice = openQualityNotice(ctx, "readings", as, goodsOf(ctx, kept), { labelPayer: sender });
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
function breachedGoods(
  ctx: Context,
  { endedAt, items, pendingReadings }: Shipment,
): readonly RecallSubject[] {
  if (endedAt === undefined) return goodsOf(ctx, items);
  const accepted = items.flatMap(acceptedGoods);
  check(
    accepted.every((it) => isUnusedAndHeld(ctx, it)),
    "WRONG_STATUS",
    { reason: "the goods were split, used or passed on, so inspect those that you hold instead" },
  );
  if (pendingReadings === undefined || ctx.require(recalls, pendingReadings).status !== "OPEN") {
    return withParts(ctx, accepted);
  }
  // The sender may have exchanged parts since the shipment ended. A preview cannot read the source.
  const kept = ctx.get(qualitySources, pendingReadings)?.subjects ?? items.map((it) => it.goods);
  // A lot that was accepted in part was split off a kept one, so the mark spreads to it.
  return [...kept, ...goodsOf(ctx, items.filter(isAcceptedInFull))];
}

export function markBreach(ctx: Context, shipment: Shipment): void {
  const goods = breachedGoods(ctx, shipment).slice(0, QUALITY_SUBJECTS_MAX);
  check(goods.length > 0, "WRONG_STATUS", { reason: "a vote has ended the period for readings" });
  openQualityNotice(ctx, "breach", roleIn(shipment, ctx.acting), goods, { labelPayer: shipment.sender });
}
