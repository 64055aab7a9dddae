/** Disposition of units: rework and concession (U-4), regularisation, scrapping and retirement (U-5). */
import { digestSchema, equalBytes } from "@touchmark/core";
import { type Context, operation } from "../../engine/module.ts";
import { check, refuse } from "../../engine/refusal.ts";
import { designs, designVersions } from "../../records/designs.ts";
import { jobs } from "../../records/fabrication.ts";
import { orders } from "../../records/orders.ts";
import { type Unit, unitId, units } from "../../records/units.ts";
import { royaltiesPaid, royaltiesWithheld } from "../designs/events.ts";
import { royaltyPerUnit } from "../designs/royalty-split.ts";
import { payDues } from "../job-lifecycle/transitions.ts";
import { feePaid } from "../kits/fees.ts";
import { ORDER_HOOK_EVENTS } from "../orders/events.ts";
import { isInDelivery, isOrderOpen, unitScrapped } from "../orders/hooks.ts";
import { addAmounts, HOLDING_CODES, takeHold } from "../payments/money.ts";
import { changeUnit, emitUnitEvent } from "../unit-lifecycle/digital-thread.ts";
import {
  endOffer,
  holdersOf,
  isEndOfLife,
  requireOwnUnit,
  requireSellable,
  SELLABLE_CODES,
} from "../unit-lifecycle/guards.ts";
import { retired as sealRetired } from "../unit-lifecycle/seal-events.ts";
import { payUnits, releaseParts, voidUnit } from "../unit-lifecycle/transitions.ts";
import {
  conceded,
  disposal,
  offerLapsed,
  paid,
  partRemoved,
  removed,
  retired,
  reworked,
  VOID_UNIT_EVENTS,
} from "../unit-lifecycle/unit-events.ts";
import { retireSeals } from "../unit-lifecycle/unit-seals.ts";

function requireFailed(unit: Unit): void {
  check(unit.quality === "FAIL" && !isEndOfLife(unit), "WRONG_STATUS");
}

export const rework = operation({
  name: "unit.rework",
  number: 805,
  fields: { unit: unitId, digest: digestSchema },
  who: "The unit's owner, or its maker while it has custody",
  guard:
    "Record the rework of a failed unit, which must then be inspected again. Not allowed while the unit is in delivery.",
  events: [reworked],
  objects: (fields) => [fields.unit],
  since: 1,
  run(ctx, { unit: id, digest }) {
    const unit = ctx.require(units, id);
    const by = ctx.acting;
    const { owner, custodian } = holdersOf(ctx, unit);
    const isMakerWithCustody = equalBytes(unit.maker, by) && equalBytes(custodian, by);
    check(isMakerWithCustody || equalBytes(owner, by), "NOT_YOURS");
    requireFailed(unit);
    // Otherwise a maker could clear the FAIL of a unit that is with the buyer and get paid for it.
    check(!isInDelivery(ctx, unit.order), "WRONG_STATUS");
    changeUnit(ctx, id, { quality: "NONE", concession: undefined });
    emitUnitEvent(ctx, reworked, { unit: id, by, digest });
  },
});

type Side = "designer" | "buyer";

/** The roles in which the acting participant can approve a concession. */
function concessionSides(ctx: Context, unit: Unit): readonly Side[] {
  const { owner: designer } = ctx.require(designs, ctx.require(designVersions, unit.version).design);
  const isOrdered = unit.order !== undefined && isOrderOpen(ctx, unit.order);
  const buyer = isOrdered ? ctx.require(orders, unit.order).terms.buyer : holdersOf(ctx, unit).owner;
  const sides = [
    equalBytes(designer, ctx.acting) && "designer",
    equalBytes(buyer, ctx.acting) && "buyer",
  ] as const;
  return sides.filter((it) => it !== false);
}

export const concede = operation({
  name: "unit.concede",
  number: 806,
  fields: { unit: unitId, digest: digestSchema },
  who: "The design's owner and the buyer. Without an open order, the unit's owner acts as the buyer",
  guard:
    "Approve a deviation on a failed unit. The concession is granted once the design's owner and the buyer have approved the same digest.",
  events: [conceded],
  objects: (fields) => [fields.unit],
  since: 1,
  run(ctx, { unit: id, digest }) {
    const unit = ctx.require(units, id);
    const [side, other] = concessionSides(ctx, unit);
    if (side === undefined) return refuse("NOT_YOURS");
    requireFailed(unit);
    const { concession } = unit;
    const isAgreed =
      concession !== undefined && concession.by !== side && equalBytes(concession.digest, digest);
    if (isAgreed || other !== undefined)
      changeUnit(ctx, id, { quality: "CONCESSION", concession: undefined });
    else changeUnit(ctx, id, { concession: { digest, by: side } });
    const as = other === undefined ? side : "both";
    emitUnitEvent(ctx, conceded, { unit: id, by: ctx.acting, as, digest });
  },
});

export const regularise = operation({
  name: "unit.regularise",
  number: 807,
  fields: { unit: unitId },
  who: "The unit's maker",
  guard:
    "Pay the royalties and kit fee of a unit whose order ended without paying for it. The unit becomes live and can be sold.",
  codes: HOLDING_CODES,
  events: [paid, royaltiesPaid, royaltiesWithheld, feePaid],
  objects: (fields) => [fields.unit],
  since: 1,
  run(ctx, { unit: id }) {
    const unit = ctx.require(units, id);
    const payer = ctx.acting;
    check(equalBytes(unit.maker, payer), "NOT_YOURS");
    check(unit.status === "MADE" && unit.royalty === "DUE", "WRONG_STATUS");
    check(!isOrderOpen(ctx, unit.order), "WRONG_STATUS");
    const job = ctx.require(jobs, unit.job);
    const amount = addAmounts(royaltyPerUnit(job.table), job.fee);
    const owner = { kind: "object", id } as const;
    const hold = amount === 0 ? undefined : takeHold(ctx, { payer, currency: job.currency, amount, owner });
    payDues(ctx, job, hold, 1);
    payUnits(ctx, [id], payer);
  },
});

export const scrap = operation({
  name: "unit.scrap",
  number: 808,
  fields: { unit: unitId, how: disposal },
  who: "The unit's owner",
  guard:
    "Scrap a unit that is not pledged or in delivery. Unpaid royalties are voided, its parts are released and its seals are retired. An open order must replace it.",
  codes: ["UNIT_PLEDGED"],
  events: [...VOID_UNIT_EVENTS, offerLapsed, ...ORDER_HOOK_EVENTS],
  alwaysAllowed: true,
  objects: (fields) => [fields.unit],
  since: 1,
  run(ctx, { unit: id, how }) {
    const { lien, order } = requireOwnUnit(ctx, id);
    check(lien === undefined, "UNIT_PLEDGED");
    check(!isInDelivery(ctx, order), "WRONG_STATUS");
    voidUnit(ctx, id, how);
    unitScrapped(ctx, order, id);
  },
});

export const retire = operation({
  name: "unit.retire",
  number: 809,
  fields: { unit: unitId, how: disposal },
  who: "The unit's owner",
  guard:
    "Retire a live unit at the end of its life. It must not be flagged or pledged. Its parts are released and its seals are retired.",
  codes: SELLABLE_CODES,
  events: [retired, removed, partRemoved, sealRetired, offerLapsed],
  objects: (fields) => [fields.unit],
  since: 1,
  run(ctx, { unit: id, how }) {
    requireSellable(requireOwnUnit(ctx, id));
    endOffer(ctx, id);
    releaseParts(ctx, id);
    retireSeals(ctx, id);
    changeUnit(ctx, id, { status: "RETIRED" });
    emitUnitEvent(ctx, retired, { unit: id, how });
  },
});
