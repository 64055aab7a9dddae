/** Assigning GTINs to units and lots (GT-5), and removing wrong assignments (GT-7). */
import { type Id, list, tuple } from "@touchmark/core";
import {
  acct,
  type Context,
  check,
  either,
  event,
  includesId,
  named,
  operation,
  type RefusalCode,
  readersOf,
  requireActing,
} from "@touchmark/engine";
import { isListedId } from "../../../records/designs.ts";
import { JOB_UNITS_MAX } from "../../../records/fabrication.ts";
import {
  batchFields,
  companyPrefixes,
  type GtinOrigin,
  gs1Text,
  gtinLots,
  gtinProducts,
  gtinSchema,
  gtinUnits,
  isGtinValid,
  lotGtins,
  PRODUCT_VERSIONS_MAX,
  unitGtins,
} from "../../../records/gtins.ts";
import { lotId, lotProducers, lots } from "../../../records/materials.ts";
import { holdersOf, unitId, units } from "../../../records/units.ts";
import { gtinAssigned, gtinRemoved } from "../../../shared/digital-thread/events.ts";
import { isEndOfLife } from "../../../shared/digital-thread/transitions.ts";
import { emitUnitEvent } from "../../../shared/digital-thread/unit-writer.ts";
import { requireOrigin, requireRightToAssign } from "./prefixes.ts";

const lotEventFields = { lot: lotId, ...batchFields, brand: acct } as const;
const lotParties = either(named("brand"), readersOf(lots, "lot"));
const lotGtinAssigned = event("lot.gtinAssigned", 2112, lotEventFields, lotParties);
const lotGtinRemoved = event("lot.gtinRemoved", 2113, lotEventFields, lotParties);

const ASSIGN_CODES: readonly RefusalCode[] = [
  "PREFIX_UNCONFIRMED",
  "GTIN_NOT_AUTHORIZED",
  "GTIN_TAKEN",
  "GTIN_ALREADY_ASSIGNED",
];

function isValid(ctx: Context, assignment: GtinOrigin): boolean {
  return isGtinValid(assignment, ctx.get(companyPrefixes, assignment.prefix));
}

function removeUnitGtin(ctx: Context, unit: Id<"unit">): void {
  const { gtin, serial, brand } = ctx.require(unitGtins, unit);
  ctx.remove(unitGtins, unit);
  ctx.remove(gtinUnits, { gtin, serial });
  emitUnitEvent(ctx, gtinRemoved, { unit, gtin, serial, brand });
}

function removeLotGtin(ctx: Context, lot: Id<"lot">): void {
  const { gtin, batch, brand } = ctx.require(lotGtins, lot);
  ctx.remove(lotGtins, lot);
  ctx.remove(gtinLots, { gtin, batch });
  ctx.emit(lotGtinRemoved, { lot, gtin, batch, brand });
}

/** GT-6: an invalid assignment blocks neither its unit nor its serial number. */
function clearInvalidUnitGtin(ctx: Context, unit: Id<"unit"> | undefined, code: RefusalCode): void {
  const assignment = unit && ctx.get(unitGtins, unit);
  if (unit === undefined || assignment === undefined) return;
  check(!isValid(ctx, assignment), code, { gtin: assignment.gtin, serial: assignment.serial });
  removeUnitGtin(ctx, unit);
}

function clearInvalidLotGtin(ctx: Context, lot: Id<"lot"> | undefined, code: RefusalCode): void {
  const assignment = lot && ctx.get(lotGtins, lot);
  if (lot === undefined || assignment === undefined) return;
  check(!isValid(ctx, assignment), code, { gtin: assignment.gtin, batch: assignment.batch });
  removeLotGtin(ctx, lot);
}

/** GT-8: only a version's first unit changes the entry, so it counts nothing. */
function addToProduct(ctx: Context, key: { brand: Id<"acct">; gtin: string }, version: Id<"vers">): void {
  const versions = ctx.get(gtinProducts, key) ?? [];
  if (!includesId(versions, version) && isListedId(ctx, version)) {
    ctx.put(gtinProducts, key, [version, ...versions].slice(0, PRODUCT_VERSIONS_MAX));
  }
}

export const assignUnits = operation({
  name: "gtin.assignUnits",
  number: 2110,
  fields: { gtin: gtinSchema, units: list(tuple({ unit: unitId, serial: gs1Text }), 1, JOB_UNITS_MAX) },
  who: "The maker or owner of the units, if it holds the GTIN's company prefix or the holder has authorised it",
  rights: { staff: ["warehouse", "integration"], session: "scoped", essential: false },
  staffCost: { none: "It adds an identifier, and changes no owner or warning" },
  description:
    "Give units a GTIN and a serial number each. A unit must have no valid GTIN, and must not be retired or scrapped. No other unit may have the same GTIN and serial number.",
  codes: ASSIGN_CODES,
  events: [gtinAssigned, gtinRemoved],
  objects: (fields) => fields.units.map((it) => it.unit),
  run(ctx, { gtin, units: assigned }) {
    const origin = requireRightToAssign(ctx, gtin);
    for (const { unit, serial } of assigned) {
      const record = ctx.require(units, unit);
      requireActing(ctx, record.maker, holdersOf(ctx, record).owner);
      check(!isEndOfLife(record), "WRONG_STATUS", { reason: "the unit is scrapped or retired" });
      clearInvalidUnitGtin(ctx, unit, "GTIN_ALREADY_ASSIGNED");
      clearInvalidUnitGtin(ctx, ctx.get(gtinUnits, { gtin, serial }), "GTIN_TAKEN");
      ctx.put(unitGtins, unit, { gtin, serial, ...origin });
      ctx.put(gtinUnits, { gtin, serial }, unit);
      addToProduct(ctx, { brand: origin.brand, gtin }, record.version);
      emitUnitEvent(ctx, gtinAssigned, { unit, gtin, serial, brand: origin.brand });
    }
  },
});

export const unassignUnit = operation({
  name: "gtin.unassignUnit",
  number: 2111,
  fields: { unit: unitId },
  who: "The holder of the GTIN's company prefix",
  rights: { staff: ["integration"], session: "scoped", essential: false },
  staffCost: { none: "The identifier can be assigned again" },
  description:
    "Remove your GTIN from a unit. The serial number can then be assigned again. The unit's digital thread keeps both events.",
  codes: ["PREFIX_UNCONFIRMED"],
  events: [gtinRemoved],
  objects: (fields) => [fields.unit],
  run(ctx, { unit }) {
    const gtin = ctx.get(unitGtins, unit)?.gtin;
    check(gtin !== undefined, "NOT_FOUND", { record: "GTIN of the unit" });
    requireActing(ctx, requireOrigin(ctx, gtin).brand);
    removeUnitGtin(ctx, unit);
  },
});

export const assignLot = operation({
  name: "gtin.assignLot",
  number: 2112,
  fields: { lot: lotId, ...batchFields },
  who: "The supplier or owner of the lot, if it holds the GTIN's company prefix or the holder has authorised it",
  rights: { staff: ["warehouse", "integration"], session: "scoped", essential: false },
  staffCost: { none: "It adds an identifier, and changes no owner or warning" },
  description:
    "Give a lot a GTIN and a batch number. The lot must have no valid GTIN, and must not be withdrawn. No other lot may have the same GTIN and batch number. Lots that are split or merged from it do not inherit them.",
  codes: ASSIGN_CODES,
  events: [lotGtinAssigned, lotGtinRemoved],
  objects: (fields) => [fields.lot],
  run(ctx, { lot, gtin, batch }) {
    const origin = requireRightToAssign(ctx, gtin);
    const { owner, parents, status } = ctx.require(lots, lot);
    requireActing(ctx, owner, parents.length === 0 ? ctx.require(lotProducers, lot)[0] : undefined);
    check(status !== "WITHDRAWN", "WRONG_STATUS", { reason: "the lot is withdrawn" });
    clearInvalidLotGtin(ctx, lot, "GTIN_ALREADY_ASSIGNED");
    clearInvalidLotGtin(ctx, ctx.get(gtinLots, { gtin, batch }), "GTIN_TAKEN");
    ctx.put(lotGtins, lot, { gtin, batch, ...origin });
    ctx.put(gtinLots, { gtin, batch }, lot);
    ctx.emit(lotGtinAssigned, { lot, gtin, batch, brand: origin.brand });
  },
});

export const unassignLot = operation({
  name: "gtin.unassignLot",
  number: 2113,
  fields: { lot: lotId },
  who: "The holder of the GTIN's company prefix",
  rights: { staff: ["integration"], session: "scoped", essential: false },
  staffCost: { none: "The identifier can be assigned again" },
  description: "Remove your GTIN from a lot. The batch number can then be assigned again.",
  codes: ["PREFIX_UNCONFIRMED"],
  events: [lotGtinRemoved],
  objects: (fields) => [fields.lot],
  run(ctx, { lot }) {
    const gtin = ctx.get(lotGtins, lot)?.gtin;
    check(gtin !== undefined, "NOT_FOUND", { record: "GTIN of the lot" });
    requireActing(ctx, requireOrigin(ctx, gtin).brand);
    removeLotGtin(ctx, lot);
  },
});
