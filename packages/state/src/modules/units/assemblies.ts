/**
 * U-3: assemblies. Only top-level units can be installed or receive parts, so cycles are impossible. A part
 * has no owner or custodian of its own, so an assembly of any size is transferred in constant time.
 */

import { equalBytes, type Id, type TupleOf } from "@touchmark/core";
import { type Context, check, isSameId, operation, refuse } from "@touchmark/engine";
import { recallAcknowledgement } from "../../records/recalls.ts";
import {
  ASSEMBLY_DEPTH_MAX,
  CHILDREN_MAX,
  holdersOf,
  type InstalledPart,
  installedParts,
  MADE_CHILDREN_MAX,
  slotName,
  type Unit,
  unitId,
  units,
} from "../../records/units.ts";
import { permitInstallation } from "../../shared/bills/approved-bills.ts";
import { requireFitForEscrow } from "../../shared/bills/strict-output.ts";
import { requireCompletePart } from "../../shared/digital-thread/bills.ts";
import { requireContractAllowsRepair } from "../../shared/digital-thread/contract-lock.ts";
import { isFrozen } from "../../shared/digital-thread/delivery.ts";
import {
  installed,
  offerLapsed,
  partInstalled,
  partRemoved,
  removed,
} from "../../shared/digital-thread/events.ts";
import { handlesOf, problemsOf, showsPart } from "../../shared/digital-thread/passports.ts";
import { recallAcknowledged } from "../../shared/digital-thread/recall-events.ts";
import { passRefundToAssembly } from "../../shared/digital-thread/repayments.ts";
import {
  heightOf,
  releasePart,
  requireOwnUnit,
  requireSellable,
  SELLABLE_CODES,
} from "../../shared/digital-thread/transitions.ts";
import { requireAcknowledged } from "../../shared/digital-thread/unit-warnings.ts";
import {
  changeParts,
  changeUnit,
  dropCertificates,
  emitUnitEvent,
} from "../../shared/digital-thread/unit-writer.ts";
import { requireServiceable, SERVICEABLE_CODES, startAccrual } from "../../shared/digital-thread/usage.ts";
import { ONE_PIECE } from "../../shared/goods/effects.ts";
import { MARK_EVENTS } from "../../shared/warnings/events.ts";
import { markAssembly, recheckAssembly } from "../../shared/warnings/links.ts";

/** An offered or shipped assembly cannot be modified: it must stay as its receiver expects it. */
function requireModifiableAssembly(ctx: Context, id: Id<"unit">, owner: Id<"acct">): Unit {
  const assembly = requireOwnUnit(ctx, id, owner);
  check(assembly.offer === undefined, "WRONG_STATUS", { reason: "the assembly is on offer" });
  // Modifying a pledged unit would change the collateral.
  check(assembly.lien === undefined, "UNIT_PLEDGED");
  requireContractAllowsRepair(ctx, assembly);
  check(!isFrozen(ctx, id), "WRONG_STATUS", { reason: "the assembly is being delivered" });
  return assembly;
}

/** Other parts end a unit's certificates, pass and pending concession. Before its sale they also end an agreed one. */
function modifyAssembly(ctx: Context, id: Id<"unit">, parts: readonly InstalledPart[], height: number): void {
  const { status, quality, owner, custodian, maker } = ctx.require(units, id);
  const isUnsold = status === "MADE" || isSameId(owner, maker);
  const isReset = quality === "PASS" || (isUnsold && quality === "CONCESSION");
  changeParts(ctx, id, parts, { height, quality: isReset ? "NONE" : quality, concession: undefined });
  // Only a unit that its maker owns can be inspected again.
  const isDowngrade = dropCertificates(ctx, id) || (isReset && !isUnsold);
  // I-32 protects the goods that a company owns or holds. A service organisation can work on others.
  if (isDowngrade && [owner, custodian].some((it) => isSameId(it, ctx.acting))) {
    ctx.reportGoods({ kind: "effect", effect: "downgrade", id, size: ONE_PIECE });
  }
}

const installFields = {
  unit: unitId,
  into: unitId,
  slot: slotName,
  acknowledged: recallAcknowledgement,
} as const;

export const install = operation({
  name: "unit.install",
  number: 803,
  fields: installFields,
  who: "The owner of both units",
  rights: { staff: ["production", "integration"], session: "daily", essential: false },
  staffCost: { counted: "A part beyond an approved bill, as consumption" },
  description:
    "Install a LIVE unit in a free slot of another unit with the same custodian. Neither may be offered or pledged. A recalled part needs `acknowledged`. The assembly loses its pass and its certificates.",
  codes: [
    ...SELLABLE_CODES,
    "CUSTODY_MISMATCH",
    "SLOT_TAKEN",
    "LIST_FULL",
    "ASSEMBLY_TOO_DEEP",
    "WARNING_UNACKNOWLEDGED",
    "SUBASSEMBLY_INCOMPLETE",
    ...SERVICEABLE_CODES,
  ],
  events: [installed, partInstalled, recallAcknowledged, ...MARK_EVENTS, offerLapsed],
  objects: ({ unit, into }) => [unit, into],
  run(ctx, fields) {
    installUnit(ctx, ctx.acting, fields);
  },
});

/** Installs a part for `owner`, who must own both units. A service organisation can act for the owner (MT-10). */
export function installUnit(
  ctx: Context,
  owner: Id<"acct">,
  { unit: id, into, slot, acknowledged }: TupleOf<typeof installFields>,
): void {
  check(!equalBytes(id, into), "DUPLICATE");
  const part = requireOwnUnit(ctx, id, owner);
  requireSellable(part);
  check(part.offer === undefined, "WRONG_STATUS", { reason: "the part is on offer" });

  const assembly = requireModifiableAssembly(ctx, into, owner);
  // Otherwise the part's custodian would lose custody without consent.
  check(isSameId(part.custodian, assembly.custodian), "CUSTODY_MISMATCH");

  const children = installedParts(ctx, into);
  check(!children.some((it) => it.slot === slot), "SLOT_TAKEN");
  const max = assembly.status === "MADE" ? MADE_CHILDREN_MAX : CHILDREN_MAX;
  check(children.length < max, "LIST_FULL", { max });
  const height = Math.max(assembly.height, part.height + 1);
  check(height <= ASSEMBLY_DEPTH_MAX, "ASSEMBLY_TOO_DEEP");

  requireServiceable(ctx, id);
  requireAcknowledged(ctx, id, acknowledged);
  requireCompletePart(ctx, id, assembly);
  if (assembly.order !== undefined && assembly.status === "MADE") {
    requireFitForEscrow(ctx, { kind: "unit", id });
  }

  startAccrual(ctx, id, into);
  const child = {
    unit: id,
    slot,
    isShown: showsPart(ctx, assembly, part),
    problems: problemsOf(ctx, id, part),
  };
  modifyAssembly(ctx, into, [...children, child], height);

  const noHolders = { owner: undefined, custodian: undefined };
  changeUnit(ctx, id, {
    parent: into,
    slot,
    status: "INSTALLED",
    installedAt: ctx.now,
    ...noHolders,
    ...handlesOf(ctx.chain, into),
  });
  passRefundToAssembly(ctx, id);

  emitUnitEvent(ctx, installed, { unit: id, into, slot, owner });
  emitUnitEvent(ctx, partInstalled, { unit: into, part: id, slot, owner });
  markAssembly(ctx, into, id);
  permitInstallation(ctx, id, into);
}

export const remove = operation({
  name: "unit.remove",
  number: 804,
  fields: { unit: unitId },
  who: "The unit's owner",
  rights: { staff: ["integration"], session: "scoped", essential: false },
  staffCost: { counted: "The assembly's loss of value, as a downgrade" },
  description:
    "Remove a part from a top-level assembly that is not offered, pledged or in delivery. The assembly loses its pass and its certificates.",
  codes: ["UNIT_PLEDGED", "UNIT_UNDER_CONTRACT"],
  events: [removed, partRemoved, ...MARK_EVENTS, offerLapsed],
  objects: (fields) => [fields.unit],
  run(ctx, { unit }) {
    removeUnit(ctx, ctx.acting, unit);
  },
});

export function removeUnit(ctx: Context, owner: Id<"acct">, id: Id<"unit">): void {
  const part = ctx.require(units, id);
  check(equalBytes(holdersOf(ctx, part).owner, owner), "NOT_YOURS");
  const { parent } = part;
  if (parent === undefined) return refuse("WRONG_STATUS", { reason: "the unit is not installed" });
  requireModifiableAssembly(ctx, parent, owner);

  const children = installedParts(ctx, parent).filter((it) => !equalBytes(it.unit, id));
  modifyAssembly(ctx, parent, children, heightOf(ctx, children));
  releasePart(ctx, parent, id);
  recheckAssembly(ctx, parent, id, owner);
}
