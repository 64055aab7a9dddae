/** What becomes of a unit that failed its inspection (U-4): it is mended, or the deviation is conceded. */
import { digestSchema, equalBytes } from "@touchmark/core";
import { type Context, operation } from "../../engine/module.ts";
import { check, refuse } from "../../engine/refusal.ts";
import { designs, designVersions } from "../designs/records.ts";
import { isInTheMaking, isOrderOpen } from "../orders/progress.ts";
import { orders } from "../orders/records.ts";
import { conceded, reworked } from "./events.ts";
import { type Unit, unitId, units } from "./records.ts";
import { changeUnit, extendThread } from "./thread.ts";
import { holdersOf, isOver } from "./unit.ts";

function needFailed(unit: Unit): void {
  check(unit.quality === "FAIL" && !isOver(unit), "WRONG_STATUS");
}

export const rework = operation({
  name: "unit.rework",
  number: 805,
  fields: { unit: unitId, digest: digestSchema },
  who: "owner; the maker while it has the unit",
  guard: "FAIL, of an open order only in MAKING or READY → to be inspected anew",
  codes: [],
  events: [reworked],
  objects: (fields) => [fields.unit],
  since: 1,
  run(ctx, { unit: id, digest }) {
    const unit = ctx.need(units, id);
    const by = ctx.acting;
    const { owner, custodian } = holdersOf(ctx, unit);
    const isMakers = equalBytes(unit.maker, by) && equalBytes(custodian, by);
    check(isMakers || equalBytes(owner, by), "NOT_YOURS");
    needFailed(unit);
    // Else a maker could mend on paper what lies with its buyer, and be paid for it.
    check(!isOrderOpen(ctx, unit.order) || isInTheMaking(ctx, unit.order), "WRONG_STATUS");
    changeUnit(ctx, id, { quality: "NONE", concession: undefined });
    extendThread(ctx, reworked, { unit: id, by, digest });
  },
});

type Side = "designer" | "buyer";

/** As whom the acting participant may agree: as the design's owner, as the buyer, or as both. */
function sidesOf(ctx: Context, unit: Unit): readonly Side[] {
  const { owner: designer } = ctx.need(designs, ctx.need(designVersions, unit.version).design);
  const isOrdered = unit.order !== undefined && isOrderOpen(ctx, unit.order);
  const buyer = isOrdered ? ctx.need(orders, unit.order).terms.buyer : holdersOf(ctx, unit).owner;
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
  who: "the design's owner and the buyer: of an open order, else the unit's owner",
  guard: "FAIL; with the word of both on one deviation → CONCESSION",
  codes: [],
  events: [conceded],
  objects: (fields) => [fields.unit],
  since: 1,
  run(ctx, { unit: id, digest }) {
    const unit = ctx.need(units, id);
    const [side, other] = sidesOf(ctx, unit);
    if (side === undefined) return refuse("NOT_YOURS");
    needFailed(unit);
    const { concession } = unit;
    const isAgreed =
      concession !== undefined && concession.by !== side && equalBytes(concession.digest, digest);
    if (isAgreed || other !== undefined)
      changeUnit(ctx, id, { quality: "CONCESSION", concession: undefined });
    else changeUnit(ctx, id, { concession: { digest, by: side } });
    const as = other === undefined ? side : "both";
    extendThread(ctx, conceded, { unit: id, by: ctx.acting, as, digest });
  },
});
