/**
 * U-3: assemblies. Only top-level units can be installed or receive parts, so cycles are impossible. A part
 * has no owner or custodian of its own, so an assembly of any size is transferred in constant time.
 */

import { equalBytes, type Id } from "@touchmark/core";
import { type Context, operation } from "../../engine/module.ts";
import { check, refuse } from "../../engine/refusal.ts";
import {
  ASSEMBLY_DEPTH_MAX,
  CHILDREN_MAX,
  MADE_CHILDREN_MAX,
  slotName,
  type Unit,
  unitId,
  units,
} from "../../records/units.ts";
import { isInDelivery } from "../orders/hooks.ts";
import { changeUnit, emitUnitEvent } from "../unit-lifecycle/digital-thread.ts";
import { isSameId, requireOwnUnit, requireSellable, SELLABLE_CODES } from "../unit-lifecycle/guards.ts";
import { heightOf, releasePart } from "../unit-lifecycle/transitions.ts";
import {
  installed,
  offerLapsed,
  partInstalled,
  partRemoved,
  removed,
} from "../unit-lifecycle/unit-events.ts";

/** An offered or shipped assembly cannot be modified: it must stay as its receiver expects it. */
function requireModifiableAssembly(ctx: Context, id: Id<"unit">): Unit {
  const assembly = requireOwnUnit(ctx, id);
  check(assembly.offer === undefined, "WRONG_STATUS");
  // Modifying a pledged unit would change the collateral.
  check(assembly.lien === undefined, "UNIT_PLEDGED");
  check(!isInDelivery(ctx, assembly.order), "WRONG_STATUS");
  return assembly;
}

/** Modifying a unit before it is sold resets its inspection result, unless that result is FAIL. */
function qualityAfterChange({ status, quality, owner, maker }: Unit): Unit["quality"] {
  return (status === "MADE" || isSameId(owner, maker)) && quality !== "FAIL" ? "NONE" : quality;
}

export const install = operation({
  name: "unit.install",
  number: 803,
  fields: { unit: unitId, into: unitId, slot: slotName },
  who: "The owner of both units",
  guard:
    "Install a live unit in a free slot of another unit with the same custodian. Neither may be offered or pledged. An unsold assembly must then be inspected again.",
  codes: [...SELLABLE_CODES, "CUSTODY_MISMATCH", "SLOT_TAKEN", "LIST_FULL", "ASSEMBLY_TOO_DEEP"],
  events: [installed, partInstalled, offerLapsed],
  objects: ({ unit, into }) => [unit, into],
  since: 1,
  run(ctx, { unit: id, into, slot }) {
    check(!equalBytes(id, into), "DUPLICATE");
    const part = requireOwnUnit(ctx, id);
    requireSellable(part);
    check(part.offer === undefined, "WRONG_STATUS");
    const assembly = requireModifiableAssembly(ctx, into);
    // Otherwise the part's custodian would lose custody without consent.
    check(isSameId(part.custodian, assembly.custodian), "CUSTODY_MISMATCH");
    const { children } = assembly;
    check(!children.some((it) => it.slot === slot), "SLOT_TAKEN");
    const max = assembly.status === "MADE" ? MADE_CHILDREN_MAX : CHILDREN_MAX;
    check(children.length < max, "LIST_FULL", { max });
    const height = Math.max(assembly.height, part.height + 1);
    check(height <= ASSEMBLY_DEPTH_MAX, "ASSEMBLY_TOO_DEEP");
    changeUnit(ctx, into, {
      children: [...children, { unit: id, slot }],
      height,
      quality: qualityAfterChange(assembly),
    });
    const noHolders = { owner: undefined, custodian: undefined };
    changeUnit(ctx, id, { parent: into, slot, status: "INSTALLED", ...noHolders });
    emitUnitEvent(ctx, installed, { unit: id, into, slot });
    emitUnitEvent(ctx, partInstalled, { unit: into, part: id, slot });
  },
});

export const remove = operation({
  name: "unit.remove",
  number: 804,
  fields: { unit: unitId },
  who: "The unit's owner",
  guard:
    "Remove a part from a top-level assembly that is not offered, pledged or in delivery. An unsold assembly must then be inspected again.",
  codes: ["UNIT_PLEDGED"],
  events: [removed, partRemoved, offerLapsed],
  objects: (fields) => [fields.unit],
  since: 1,
  run(ctx, { unit: id }) {
    const { parent } = ctx.require(units, id);
    if (parent === undefined) return refuse("WRONG_STATUS");
    const assembly = requireModifiableAssembly(ctx, parent);
    const children = assembly.children.filter((it) => !equalBytes(it.unit, id));
    changeUnit(ctx, parent, {
      children,
      height: heightOf(ctx, children),
      quality: qualityAfterChange(assembly),
    });
    releasePart(ctx, parent, id);
  },
});
