/** RC-8, RC-9: remedies. The owner can ask for a refund, the issuer offers a remedy, and the owner accepts it. */

import { addNanos, DAY, Duration, encode, equalBytes, type Id, must, Nanos } from "@touchmark/core";
import {
  type Context,
  check,
  DEBIT_CODES,
  isSameId,
  operation,
  postHold,
  postponeUntil,
  refuse,
  releaseHold,
  requireActing,
  requireWithin,
  takeHold,
  timer,
} from "@touchmark/engine";
import {
  ISSUER_MARKS_MAX,
  type Recall,
  type Remedy,
  recallId,
  recallRemedy,
  recalls,
  refundRequests,
  remedies,
  remedyOffers,
  repairCounts,
  returnedPieces,
} from "../../records/recalls.ts";
import { holdersOf, partChangesField, type Unit, unitId, units } from "../../records/units.ts";
import { accepted, offerLapsed } from "../../shared/digital-thread/events.ts";
import { warrantyStarted } from "../../shared/digital-thread/later-life-events.ts";
import {
  refunded,
  refundLapsed,
  refundRequested,
  remedied,
  remedyOffered,
} from "../../shared/digital-thread/recall-events.ts";
import { recordRefund } from "../../shared/digital-thread/repayments.ts";
import {
  isEndOfLife,
  requireSameParts,
  requireSellable,
  requireUnit,
  SELLABLE_CODES,
} from "../../shared/digital-thread/transitions.ts";
import { acknowledgementOfUnit, hasReachedUnit } from "../../shared/digital-thread/unit-warnings.ts";
import { changeUnit, emitUnitEvent } from "../../shared/digital-thread/unit-writer.ts";
import { startWarrantyOnSale } from "../../shared/digital-thread/warranties.ts";
import { MARK_EVENTS } from "../../shared/warnings/events.ts";
import { updateUnitMark } from "../../shared/warnings/marks.ts";

interface RemedyKey {
  readonly recall: Id<"rcll">;
  readonly unit: Id<"unit">;
}

type Refund = Extract<Remedy, { kind: "refund" }>;

const REMEDY_CODES = ["NOT_RECALLED", "ALREADY_REMEDIED", "REPLACEMENT_RECALLED", ...SELLABLE_CODES] as const;

/** RC-8: an issuer declines a request by leaving it unanswered for this long. */
const REQUEST_PERIOD = Duration.of(30n * DAY);

export function requireOpenRecall(ctx: Context, id: Id<"rcll">): Recall {
  const recall = ctx.require(recalls, id);
  check(recall.status === "OPEN", "WRONG_STATUS", { reason: "the recall is withdrawn" });
  check(recall.cause === "recall", "WRONG_STATUS", { reason: `this is a ${recall.cause}, not a recall` });
  return recall;
}

function requireRemediable(ctx: Context, key: RemedyKey, kind: Remedy["kind"]): Unit {
  const unit = ctx.require(units, key.unit);
  check(ctx.get(remedies, key) === undefined, "ALREADY_REMEDIED");
  // The repair of a recycled unit would keep the recall from its material.
  check(kind !== "repair" || !isEndOfLife(unit), "WRONG_STATUS", {
    reason: "the unit is scrapped or retired",
  });
  return unit;
}

function requireReplacement(ctx: Context, id: Id<"unit">, { issuer }: Recall): Unit {
  const unit = requireUnit(ctx, id);
  check(equalBytes(holdersOf(ctx, unit).owner, issuer), "NOT_YOURS");
  requireSellable(unit);
  check(unit.offer === undefined, "WRONG_STATUS", { reason: "the replacement is on offer" });
  check(acknowledgementOfUnit(ctx, id) === undefined, "REPLACEMENT_RECALLED");
  return unit;
}

/** An owner may send the unit back because of an offered refund, so the issuer cannot replace that offer. */
function requireNoOfferedRefund(ctx: Context, key: RemedyKey): void {
  const offer = ctx.get(remedyOffers, key);
  if (offer?.remedy.kind === "refund") refuse("REFUND_OFFERED", { until: offer.until });
}

export const requestRefund = operation({
  name: "recall.requestRefund",
  number: 1304,
  fields: { recall: recallId, unit: unitId },
  who: "The unit's owner",
  rights: { staff: ["quality", "integration"], session: "scoped", essential: true },
  staffCost: { none: "The company keeps the unit, and only asks for an offer" },
  description:
    "Ask the recall's issuer to offer a refund for your unit. The issuer learns who you are, and whether the unit has come back from outside. The request expires after 30 days.",
  codes: ["NOT_RECALLED", "ALREADY_REMEDIED", "REFUND_OFFERED"],
  events: [refundRequested],
  objects: ({ recall, unit }) => [recall, unit],
  run(ctx, { recall, unit }) {
    const key = { recall, unit };
    const { owner } = holdersOf(ctx, ctx.require(units, unit));
    requireActing(ctx, owner);
    const { issuer } = requireOpenRecall(ctx, recall);
    requireRemediable(ctx, key, "refund");
    check(hasReachedUnit(ctx, recall, unit), "NOT_RECALLED");
    requireNoOfferedRefund(ctx, key);
    const before = ctx.get(refundRequests, key);
    const isRepeated = before !== undefined && isSameId(before.owner, owner) && ctx.now <= before.until;
    check(!isRepeated, "DUPLICATE", { reason: "your request is still open" });
    const wasReturned = ctx.get(returnedPieces, { kind: "unit", id: unit }) === true;
    ctx.put(refundRequests, key, { owner, until: addNanos(ctx.now, REQUEST_PERIOD), wasReturned });
    emitUnitEvent(ctx, refundRequested, { ...key, issuer, owner });
  },
});

function returnRefund(ctx: Context, key: RemedyKey): void {
  releaseHold(ctx, must(ctx.require(remedyOffers, key).hold, "the hold of a refund"));
  ctx.remove(remedyOffers, key);
  emitUnitEvent(ctx, refundLapsed, { ...key, issuer: ctx.require(recalls, key.recall).issuer });
}

export const refundEnds = timer({
  name: "recall.refundEnds",
  number: 1300,
  fields: { recall: recallId, unit: unitId },
  description: "Return a refund that the owner has not accepted to the recall's issuer.",
  events: [refundLapsed],
  run: (ctx, { recall, unit }) => returnRefund(ctx, { recall, unit }),
  postpone: (ctx, { recall, unit }, by) => postponeUntil(ctx, remedyOffers, { recall, unit }, by),
  refund: (ctx, { recall, unit }) => returnRefund(ctx, { recall, unit }),
});

function holdRefund(ctx: Context, key: RemedyKey, { currency, amount }: Refund, until: Nanos): Id<"hold"> {
  ctx.setTimer(refundEnds, until, key);
  return takeHold(ctx, { payer: ctx.acting, currency, amount, owner: { kind: "object", id: key.recall } });
}

function payRefund(ctx: Context, key: RemedyKey, { currency, amount }: Refund, { issuer }: Recall): void {
  const { hold, until } = ctx.require(remedyOffers, key);
  ctx.cancelTimer(refundEnds, until, key);
  postHold(ctx, must(hold, "the hold of a refund"), ctx.acting, amount);
  emitUnitEvent(ctx, refunded, { ...key, issuer, owner: ctx.acting, currency, amount });
}

export const offerRemedy = operation({
  name: "recall.offerRemedy",
  number: 1305,
  fields: { recall: recallId, unit: unitId, remedy: recallRemedy, until: Nanos.schema },
  who: "The recall's issuer",
  rights: { staff: [], withApproval: ["quality", "integration"], session: "scoped", essential: true },
  staffCost: { counted: "A refund's amount, or a replacement as a transfer without a quantity" },
  description:
    "Offer the owner of a recalled unit a repair, a replacement that you own, or a refund. The offer expires at `until`, and replaces any earlier one of a repair or a replacement. The amount of a refund is held until then, and you cannot take it back.",
  codes: [...REMEDY_CODES, "REFUND_OFFERED", ...DEBIT_CODES],
  events: [remedyOffered, offerLapsed],
  objects: ({ recall, unit, remedy }) => [
    recall,
    unit,
    ...(remedy.kind === "replacement" ? [remedy.unit] : []),
  ],
  run(ctx, { recall: id, unit, remedy, until }) {
    const recall = requireOpenRecall(ctx, id);
    requireActing(ctx, recall.issuer);
    const key = { recall: id, unit };
    requireRemediable(ctx, key, remedy.kind);
    check(hasReachedUnit(ctx, id, unit), "NOT_RECALLED");

    // I-32: the owner can take the replacement without the issuer.
    if (remedy.kind === "replacement") ctx.reportGoods({ kind: "effect", effect: "transfer" });
    const replacement =
      remedy.kind === "replacement" ? requireReplacement(ctx, remedy.unit, recall) : undefined;

    requireNoOfferedRefund(ctx, key);
    check(ctx.now < until, "DEADLINE_PASSED");
    requireWithin(ctx, until, "deadlineMax");

    const hold = remedy.kind === "refund" ? holdRefund(ctx, key, remedy, until) : undefined;
    ctx.put(remedyOffers, key, { remedy, until, hold, partChanges: replacement?.partChanges });
    ctx.remove(refundRequests, key);
    emitUnitEvent(ctx, remedyOffered, { ...key, issuer: recall.issuer, remedy: remedy.kind, until });
  },
});

function isOffered(ctx: Context, key: RemedyKey, remedy: Remedy): boolean {
  const offer = ctx.get(remedyOffers, key);
  if (offer === undefined || ctx.now > offer.until) return false;
  return equalBytes(encode(recallRemedy, offer.remedy), encode(recallRemedy, remedy));
}

function transferReplacement(
  ctx: Context,
  key: RemedyKey,
  id: Id<"unit">,
  recall: Recall,
  partChanges = 0,
): void {
  const from = recall.issuer;
  const to = ctx.acting;
  const unit = requireReplacement(ctx, id, recall);
  check(!equalBytes(from, to), "SAME_PARTY");
  requireSameParts(unit, partChanges);
  // I-32: the offer does not lock the unit, so staff could add parts that the issuer never offered.
  requireSameParts(unit, ctx.require(remedyOffers, key).partChanges ?? 0);

  changeUnit(ctx, id, { owner: to });
  emitUnitEvent(ctx, accepted, { unit: id, what: "ownership", from, to, price: undefined });
  startWarrantyOnSale(ctx, id, unit);
}

/** RC-18: a recall can be waiting at the unit's job or material. Repairing all the others must not clear the unit. */
function countRepair(ctx: Context, unit: Id<"unit">, { issuer }: Recall): void {
  const count = (ctx.get(repairCounts, { unit, issuer }) ?? 0) + 1;
  check(count < ISSUER_MARKS_MAX, "WRONG_STATUS", {
    reason: `this issuer has repaired the unit ${count - 1} times: ask for a replacement or a refund`,
  });
  ctx.put(repairCounts, { unit, issuer }, count);
}

export const acceptRemedy = operation({
  name: "recall.acceptRemedy",
  number: 1306,
  fields: { recall: recallId, unit: unitId, remedy: recallRemedy, ...partChangesField },
  who: "The unit's owner",
  rights: { staff: ["integration"], session: "scoped", essential: true },
  staffCost: { counted: "A transfer without a quantity" },
  isDisposal: true,
  description:
    "Accept the offered remedy, once per unit and recall. For a replacement, repeat the offer's `partChanges`. Only a repair clears the recall from the unit.",
  codes: [...REMEDY_CODES, "REMEDY_NOT_OFFERED", "SAME_PARTY", "TERMS_CHANGED"],
  events: [remedied, refunded, accepted, warrantyStarted, ...MARK_EVENTS, offerLapsed],
  // A suspension must not make the owner miss the offer's deadline.
  alwaysAllowed: true,
  objects: ({ recall, unit }) => [recall, unit],
  run(ctx, { recall: id, unit: recalled, remedy, partChanges }) {
    // The issuer could otherwise take back a refund by withdrawing the recall.
    const recall = remedy.kind === "refund" ? ctx.require(recalls, id) : requireOpenRecall(ctx, id);
    const key = { recall: id, unit: recalled };
    const unit = requireRemediable(ctx, key, remedy.kind);
    requireActing(ctx, holdersOf(ctx, unit).owner);
    check(remedy.kind === "refund" || hasReachedUnit(ctx, id, recalled), "NOT_RECALLED");
    check(isOffered(ctx, key, remedy), "REMEDY_NOT_OFFERED");

    if (remedy.kind === "repair") countRepair(ctx, recalled, recall);
    else recordRefund(ctx, recalled);
    if (remedy.kind === "replacement") transferReplacement(ctx, key, remedy.unit, recall, partChanges);
    if (remedy.kind === "refund") payRefund(ctx, key, remedy, recall);

    ctx.remove(refundRequests, key);
    ctx.remove(remedyOffers, key);
    ctx.put(remedies, key, { kind: remedy.kind, at: ctx.now });
    emitUnitEvent(ctx, remedied, { ...key, remedy: remedy.kind });
    updateUnitMark(ctx, id, recalled);
  },
});
