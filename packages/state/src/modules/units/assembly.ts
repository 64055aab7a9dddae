/**
 * Things made of things (U-3). Only what is in nothing can be built in or added to, so an assembly is built from within,
 * no circle can arise, and a part goes with the whole at no cost, however many there are.
 */
import { equalBytes, type Id } from "@touchmark/core";
import { type Context, operation } from "../../engine/module.ts";
import { check, refuse } from "../../engine/refusal.ts";
import { isInTheMaking, isOrderOpen } from "../orders/progress.ts";
import { fitted, installed, offerLapsed, removed, stripped } from "./events.ts";
import { freePart, heightOf } from "./parts.ts";
import {
  ASSEMBLY_DEPTH_MAX,
  CHILDREN_MAX,
  MADE_CHILDREN_MAX,
  slotName,
  type Unit,
  unitId,
  units,
} from "./records.ts";
import { changeUnit, extendThread } from "./thread.ts";
import { needOwnUnit, needSellable, SELLABLE_CODES } from "./unit.ts";

/**
 * The unit that something is built into or taken out of. What is offered stays as its receiver saw it, and what has left
 * for an order's buyer as it was inspected.
 */
function needOpenWhole(ctx: Context, id: Id<"unit">): Unit {
  const whole = needOwnUnit(ctx, id);
  check(whole.offer === undefined, "WRONG_STATUS");
  // Else a lien would be on what is left of it, or on what was built in since.
  check(whole.lien === undefined, "UNIT_PLEDGED");
  check(!isOrderOpen(ctx, whole.order) || isInTheMaking(ctx, whole.order), "WRONG_STATUS");
  return whole;
}

/** What was inspected before it was sold isn't that any more. A FAIL stays. */
function qualityOf({ status, quality, owner, maker }: Unit): Unit["quality"] {
  return (status === "MADE" || isSame(owner, maker)) && quality !== "FAIL" ? "NONE" : quality;
}

export const install = operation({
  name: "unit.install",
  number: 803,
  fields: { unit: unitId, into: unitId, slot: slotName },
  who: "owner of both",
  guard:
    "the part LIVE, not flagged, not pledged; the whole MADE or LIVE, in nothing, of an open order only in MAKING or READY; neither offered, nor the whole pledged; one custodian has both; the slot free; at most 64 parts, 16 while it is MADE, and 8 generations below the whole → INSTALLED: it goes with the whole; a whole that its maker has has to be inspected anew",
  codes: [...SELLABLE_CODES, "CUSTODY_DIFFERS", "SLOT_TAKEN", "LIST_FULL", "ASSEMBLY_TOO_DEEP"],
  events: [installed, fitted, offerLapsed],
  objects: ({ unit, into }) => [unit, into],
  since: 1,
  run(ctx, { unit: id, into, slot }) {
    check(!equalBytes(id, into), "DUPLICATE");
    const part = needOwnUnit(ctx, id);
    needSellable(part);
    check(part.offer === undefined, "WRONG_STATUS");
    const whole = needOpenWhole(ctx, into);
    // Else whoever has the part would lose it without a word.
    check(isSame(part.custodian, whole.custodian), "CUSTODY_DIFFERS");
    const { children } = whole;
    check(!children.some((it) => it.slot === slot), "SLOT_TAKEN");
    const most = whole.status === "MADE" ? MADE_CHILDREN_MAX : CHILDREN_MAX;
    check(children.length < most, "LIST_FULL", { most });
    const height = Math.max(whole.height, part.height + 1);
    check(height <= ASSEMBLY_DEPTH_MAX, "ASSEMBLY_TOO_DEEP");
    changeUnit(ctx, into, { children: [...children, { unit: id, slot }], height, quality: qualityOf(whole) });
    const nobody = { owner: undefined, custodian: undefined };
    changeUnit(ctx, id, { parent: into, slot, status: "INSTALLED", ...nobody });
    extendThread(ctx, installed, { unit: id, into, slot });
    extendThread(ctx, fitted, { unit: into, part: id, slot });
  },
});

function isSame(a: Uint8Array | undefined, b: Uint8Array | undefined): boolean {
  return a !== undefined && b !== undefined && equalBytes(a, b);
}

export const remove = operation({
  name: "unit.remove",
  number: 804,
  fields: { unit: unitId },
  who: "owner",
  guard:
    "INSTALLED; what it is in is itself in nothing, not offered, not pledged, of an open order only in MAKING or READY → LIVE, the owner's and custodian's of the whole; a whole that its maker has has to be inspected anew",
  codes: ["UNIT_PLEDGED"],
  events: [removed, stripped, offerLapsed],
  objects: (fields) => [fields.unit],
  since: 1,
  run(ctx, { unit: id }) {
    const { parent } = ctx.need(units, id);
    if (parent === undefined) return refuse("WRONG_STATUS");
    const whole = needOpenWhole(ctx, parent);
    const children = whole.children.filter((it) => !equalBytes(it.unit, id));
    changeUnit(ctx, parent, { children, height: heightOf(ctx, children), quality: qualityOf(whole) });
    freePart(ctx, parent, id);
  },
});
