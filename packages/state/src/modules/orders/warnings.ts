/** how the warnings of an order's units affect its payment. */
import { equalBytes, type Id } from "@touchmark/core";
import type { Context } from "../../engine/module.ts";
import type { Order } from "../../records/orders.ts";
import { recalls, subjectsOfUnit } from "../../records/recalls.ts";
import { units } from "../../records/units.ts";
import { isImpartial } from "../identity/guards.ts";
import { isRepaired, marksOf } from "../unit-lifecycle/recall-marks.ts";
import { originatorOf } from "../unit-lifecycle/recall-queue.ts";
import { acknowledgementOfUnit } from "../unit-lifecycle/recalls.ts";

export function hasWarnings(ctx: Context, order: Order): boolean {
  return order.units.some((unit) => acknowledgementOfUnit(ctx, unit) !== undefined);
}

/**
 * Whether a mark voids the unit when no arbiter rules. A buyer can own the design or supply the material, so neither
 * its own recall nor an accomplice's recall after shipping may give it the goods for free.
 */
export function isVoidedByMark(ctx: Context, { terms, shippedAt }: Order, unit: Id<"unit">): boolean {
  const marks = subjectsOfUnit(unit, ctx.require(units, unit)).flatMap((it) => marksOf(ctx, it));
  return marks.some(({ recall, isInPart }) => {
    if (!isInPart && isRepaired(ctx, recall, unit)) return false;
    const originator = originatorOf(ctx, recall);
    if (equalBytes(originator, terms.maker)) return true;
    const isBeforeShipping = shippedAt !== undefined && ctx.require(recalls, recall).openedAt <= shippedAt;
    return isBeforeShipping && isImpartial(ctx, terms.buyer, originator, ctx.now);
  });
}
