/** RC-9: remedies. The issuer offers one and the owner accepts it. Most refunds need no offer. */

import { encode, equalBytes, type Id, Nanos } from "@touchmark/core";
import { requireActing, requireWithin } from "../../engine/checks.ts";
import { type Context, operation } from "../../engine/module.ts";
import { check } from "../../engine/refusal.ts";
import {
  ISSUER_MARKS_MAX,
  type Recall,
  type Remedy,
  recallFunds,
  recallId,
  recallRemedy,
  remedies,
  remedyOffers,
  repairCounts,
} from "../../records/recalls.ts";
import { holdersOf, partChangesField, type Unit, unitId, units } from "../../records/units.ts";
import { HOLDING_CODES } from "../payments/money.ts";
import { changeUnit, emitUnitEvent } from "../unit-lifecycle/digital-thread.ts";
import { accepted, offerLapsed } from "../unit-lifecycle/events.ts";
import { warrantyStarted } from "../unit-lifecycle/later-life-events.ts";
import { refunded, remedied, remedyOffered } from "../unit-lifecycle/recall-events.ts";
import { recordRefund } from "../unit-lifecycle/repayments.ts";
import {
  isEndOfLife,
  requireSameParts,
  requireSellable,
  requireUnit,
  SELLABLE_CODES,
} from "../unit-lifecycle/transitions.ts";
import { acknowledgementOfUnit, hasReachedUnit } from "../unit-lifecycle/unit-warnings.ts";
import { startWarrantyOnSale } from "../unit-lifecycle/warranties.ts";
import { MARK_EVENTS } from "../warnings/events.ts";
import { updateUnitMark } from "../warnings/marks.ts";
import { addOfferedRefund, funded, payRefund, requireOpenRecall } from "./fund.ts";
import { earnsRefund } from "./refund-claims.ts";

interface RemedyKey {
  readonly recall: Id<"rcll">;
  readonly unit: Id<"unit">;
}

const REMEDY_CODES = ["NOT_RECALLED", "ALREADY_REMEDIED", "REPLACEMENT_RECALLED", ...SELLABLE_CODES] as const;

function requireRemediable(ctx: Context, key: RemedyKey, { kind }: Remedy): Unit {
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

function requireFunded(ctx: Context, recall: Id<"rcll">, refund: Extract<Remedy, { kind: "refund" }>): void {
  const fund = ctx.get(recallFunds, recall);
  const isSame = fund?.currency === refund.currency && fund.perUnit === refund.amount;
  check(isSame && ctx.now <= fund.until, "REMEDY_NOT_OFFERED");
}

export const offerRemedy = operation({
  name: "recall.offerRemedy",
  number: 1305,
  fields: { recall: recallId, unit: unitId, remedy: recallRemedy, until: Nanos.schema },
  who: "The recall's issuer",
  rights: { staff: [], withApproval: ["quality", "integration"], session: "scoped", essential: true },
  description:
    "Offer the owner of a recalled unit a repair, a replacement that you own, or a refund. The offer replaces any earlier one for the unit, and expires at `until`. Offering a refund adds its amount to the fund, and the offer expires with the fund at the latest.",
  codes: [...REMEDY_CODES, "REMEDY_NOT_OFFERED", ...HOLDING_CODES],
  events: [remedyOffered, offerLapsed, funded],
  objects: ({ recall, unit, remedy }) => [
    recall,
    unit,
    ...(remedy.kind === "replacement" ? [remedy.unit] : []),
  ],
  run(ctx, { recall: id, unit, remedy, until: requested }) {
    const recall = requireOpenRecall(ctx, id);
    requireActing(ctx, recall.issuer);
    const key = { recall: id, unit };
    requireRemediable(ctx, key, remedy);
    check(hasReachedUnit(ctx, id, unit), "NOT_RECALLED");
    // I-32: the owner can take the replacement without the issuer.
    if (remedy.kind === "replacement") ctx.reportGoods({ kind: "effect", effect: "transfer" });
    const replacement =
      remedy.kind === "replacement" ? requireReplacement(ctx, remedy.unit, recall) : undefined;
    if (remedy.kind === "refund") requireFunded(ctx, id, remedy);
    check(ctx.now < requested, "DEADLINE_PASSED");
    requireWithin(ctx, requested, "deadlineMax");
    // The issuer could otherwise empty this fund, or a later one, by offering refunds for its own new units.
    const latest = remedy.kind === "refund" ? addOfferedRefund(ctx, id, recall.issuer) : requested;
    const until = latest < requested ? latest : requested;
    ctx.put(remedyOffers, key, { remedy, until, partChanges: replacement?.partChanges });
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
  const [from, to] = [recall.issuer, ctx.acting];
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
  isDisposal: true,
  description:
    "Accept the offered remedy, once per unit and recall. A refund needs no offer if the unit is paid for, and was itself in the recall's source when the recall opened. For a replacement, repeat the offer's `partChanges`. Only a repair clears the recall from the unit.",
  codes: [...REMEDY_CODES, "REMEDY_NOT_OFFERED", "SAME_PARTY", "TERMS_CHANGED"],
  events: [remedied, refunded, accepted, warrantyStarted, ...MARK_EVENTS, offerLapsed],
  // A suspension must not make the owner miss the fund's deadline.
  alwaysAllowed: true,
  objects: ({ recall, unit }) => [recall, unit],
  run(ctx, { recall: id, unit: recalled, remedy, partChanges }) {
    const recall = requireOpenRecall(ctx, id);
    const key = { recall: id, unit: recalled };
    const unit = requireRemediable(ctx, key, remedy);
    requireActing(ctx, holdersOf(ctx, unit).owner);
    if (remedy.kind !== "refund" || !earnsRefund(ctx, id, recalled)) {
      check(hasReachedUnit(ctx, id, recalled), "NOT_RECALLED");
      check(isOffered(ctx, key, remedy), "REMEDY_NOT_OFFERED");
    }
    if (remedy.kind === "repair") countRepair(ctx, recalled, recall);
    else recordRefund(ctx, recalled);
    if (remedy.kind === "replacement") transferReplacement(ctx, key, remedy.unit, recall, partChanges);
    if (remedy.kind === "refund") {
      requireFunded(ctx, id, remedy);
      payRefund(ctx, id, recalled, ctx.acting);
    }
    ctx.remove(remedyOffers, key);
    ctx.put(remedies, key, { kind: remedy.kind, at: ctx.now });
    emitUnitEvent(ctx, remedied, { ...key, remedy: remedy.kind });
    updateUnitMark(ctx, id, recalled);
  },
});
