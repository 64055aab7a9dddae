/** Remanufacturing licences (RM-1), remanufacture (RM-2), and reconditioning and repair (RM-3). */

import {
  Amount,
  Duration,
  digestSchema,
  durationToText,
  equalBytes,
  type Id,
  idSchema,
  integer,
  Nanos,
} from "@touchmark/core";
import {
  acct,
  arbiterRoster,
  type Context,
  check,
  currencies,
  currencyCode,
  event,
  HOLDING_CODES,
  includesId,
  isSameId,
  operation,
  readersOf,
  refuse,
  requireActing,
  requireImpartial,
  requireNotClosed,
  requireRole,
  requireVerified,
  SINGLETON_KEY,
  takeHold,
} from "@touchmark/engine";
import { designs, designVersions, versionId } from "../../records/designs.ts";
import { licenceId, licences, remanufactureQuotaAt } from "../../records/licences.ts";
import { faultsOf, servicePlanOf, usageChainOf } from "../../records/meters.ts";
import { type UnitCondition, unitConditions } from "../../records/remanufacture.ts";
import { type Unit, unitId, units } from "../../records/units.ts";
import { type WarrantyTerms, warrantyTermRange, warrantyTerms } from "../../records/warranties.ts";
import { requireArbiterFee } from "../../shared/arbitration/disputes.ts";
import { offerLapsed } from "../../shared/digital-thread/events.ts";
import {
  refurbished,
  refurbishment,
  remanufactured,
  warrantyStarted,
} from "../../shared/digital-thread/later-life-events.ts";
import {
  isHeldBy,
  requireNotInTransit,
  requireOwnUnit,
  requireSellable,
  requireUnit,
  SELLABLE_CODES,
} from "../../shared/digital-thread/transitions.ts";
import { changeUnit, emitUnitEvent } from "../../shared/digital-thread/unit-writer.ts";
import { startWarranty } from "../../shared/digital-thread/warranties.ts";
import { postRoyalties, royaltiesPaid, royaltiesWithheld } from "../../shared/licensing/royalty-split.ts";
import { addLicence, granted as licenceGranted } from "../designs/licences/module.ts";
import { requireNotOffered } from "../designs/versions.ts";
import {
  compareMeasurements,
  measurements,
  requireCalibrated,
} from "../production/fabrication/inspection.ts";
import { requireAuthorised } from "../service/meters/access.ts";

/** The grantee paid `royalty` for one unit. */
const licenceUsed = event(
  "licence.remanufactured",
  1403,
  { licence: licenceId, grantee: acct, currency: currencyCode, royalty: Amount.schema },
  readersOf(licences, "licence"),
);

export const grant = operation({
  name: "licence.grantRemanufacture",
  number: 1400,
  fields: {
    version: versionId,
    grantee: acct,
    quota: integer(1, Number.MAX_SAFE_INTEGER),
    period: Duration.schema,
    /** Per unit, in the version's currency. */
    royalty: Amount.schema,
    until: Nanos.schema,
  },
  who: "The design's owner",
  rights: { staff: [], session: "scoped", essential: false },
  description:
    "Grant a licence to remanufacture `quota` units of a version in each `period`, counted from now. The version may be retired. The licence gives access to the version's files, and no right to make new units.",
  events: [licenceGranted],
  objects: (fields) => [fields.version],
  run(ctx, { version, grantee, quota, period, royalty, until }) {
    const { design, currency, wrongful } = ctx.require(designVersions, version);
    requireActing(ctx, ctx.require(designs, design).owner);
    requireNotOffered(ctx, design);
    // Otherwise the loser of a contest could hand out the rightful author's files.
    check(!wrongful, "WRONG_STATUS", { reason: "a contest of the version was upheld" });
    requireNotClosed(ctx, grantee);
    check(period > 0n, "DEADLINE_OUT_OF_BOUNDS", { reason: "the period is zero" });
    addLicence(ctx, {
      subject: { kind: "version", id: version },
      version,
      grantor: ctx.acting,
      grantee,
      taken: false,
      machine: undefined,
      order: undefined,
      quota: 0,
      scrapLeft: 0,
      testLeft: 0,
      until,
      remanufacture: { quota, period, periodStart: ctx.now, used: 0, total: 0, currency, royalty },
    });
  },
});

/** RM-1: counts one unit against the current period's quota, and pays its royalty to the version's authors. */
function useLicence(ctx: Context, id: Id<"licn">, unit: Id<"unit">, { version }: Unit): void {
  const licence = ctx.require(licences, id);
  const { grantee, remanufacture: terms } = licence;
  requireActing(ctx, grantee);
  if (terms === undefined || !equalBytes(licence.version, version)) refuse("LICENCE_MISMATCH");
  check(licence.status === "ACTIVE", "WRONG_STATUS", { expected: "ACTIVE" });
  check(ctx.now <= licence.until, "DEADLINE_PASSED");

  const { quota, total, currency, royalty } = terms;
  const { periodStart, used } = remanufactureQuotaAt(terms, ctx.now);
  check(used < quota, "REMANUFACTURE_QUOTA", { quota });
  ctx.put(licences, id, {
    ...licence,
    remanufacture: { ...terms, periodStart, used: used + 1, total: total + 1 },
  });
  ctx.emit(licenceUsed, { licence: id, grantee, currency, royalty });

  if (royalty === 0) return;
  const hold = takeHold(ctx, {
    payer: grantee,
    currency,
    amount: royalty,
    owner: { kind: "object", id: unit },
  });
  postRoyalties(ctx, hold, [{ version, amount: royalty }], 1);
}

const NO_WORK = {
  remanufactured: undefined,
  reconditioned: undefined,
  repaired: undefined,
  recycled: undefined,
};

export function recordCondition(ctx: Context, unit: Id<"unit">, label: UnitCondition["label"]): void {
  const before = ctx.get(unitConditions, unit) ?? NO_WORK;
  ctx.put(unitConditions, unit, { ...before, label, [label]: { by: ctx.acting, at: ctx.now } });
}

/** Labels the unit and starts the warranty that the acting participant gives for its work. */
function completeWork(
  ctx: Context,
  id: Id<"unit">,
  basis: "remanufactured" | "reconditioned" | "repaired",
  { term, arbiter, fee }: WarrantyTerms,
): void {
  const warrantor = ctx.acting;
  const plan = servicePlanOf(ctx, id);
  const { min, max } = warrantyTermRange(basis, plan?.warranty ?? ctx.parameter("defaultWarranty"));
  check(min <= term && term <= max, "WARRANTY_TERM", { min: durationToText(min), max: durationToText(max) });

  const roster = ctx.get(arbiterRoster, SINGLETON_KEY) ?? [];
  check(includesId(roster, arbiter), "ROLE_MISSING", { role: "arbiter" });
  requireImpartial(ctx, arbiter, warrantor);

  const unit = ctx.require(units, id);
  const currency = fee?.currency ?? ctx.require(designVersions, unit.version).currency;
  requireArbiterFee(ctx, currency, fee?.amount ?? Amount.of(0));
  if (fee !== undefined) {
    check(fee.amount > 0, "AMOUNT_ZERO");
    ctx.require(currencies, fee.currency);
  }

  recordCondition(ctx, id, basis);
  // I-32: the label is permanent.
  if (isSameId(unit.owner, warrantor)) {
    ctx.reportGoods({ kind: "effect", effect: "downgrade", id, size: { quantity: 1, unit: "pcs" } });
  }
  startWarranty(ctx, id, term, { basis, warrantor, arbiter, fee });
}

/** An offered unit must stay as its receiver expects it. */
function requireNoOffer({ offer }: Unit): void {
  check(offer === undefined, "WRONG_STATUS", { reason: "the unit is on offer" });
}

/** The unit, if the acting participant owns and holds it, could sell it, and has not offered it. */
export function requireUnitInHand(ctx: Context, id: Id<"unit">): Unit {
  const unit = requireOwnUnit(ctx, id);
  requireSellable(unit);
  requireNoOffer(unit);
  check(isHeldBy(unit, ctx.acting), "CUSTODY_MISMATCH", { reason: "you own the unit, but do not hold it" });
  return unit;
}

export const IN_HAND_CODES = [...SELLABLE_CODES, "CUSTODY_MISMATCH"] as const;

export const remanufacture = operation({
  name: "unit.remanufacture",
  number: 1401,
  fields: {
    unit: unitId,
    licence: licenceId,
    instrument: idSchema("mach"),
    values: measurements,
    /** Digest of the report on the work and the inspection. */
    digest: digestSchema,
    warranty: warrantyTerms,
  },
  who: "A maker that owns and holds the unit, and has a remanufacturing licence for it",
  rights: { staff: ["integration"], session: "scoped", essential: false },
  staffCost: { counted: "The royalty, and the new label as a downgrade" },
  description:
    "Record that a LIVE unit was restored to its original specification. Every characteristic must be within tolerance, measured with your own calibrated instrument. The licence's royalty is paid, and you owe a new warranty of at least the full term. History and meter totals are unchanged.",
  codes: [
    ...IN_HAND_CODES,
    ...HOLDING_CODES,
    "AMOUNT_ZERO",
    "LICENCE_MISMATCH",
    "REMANUFACTURE_QUOTA",
    "LIFE_EXPIRED",
    "NOT_CALIBRATED",
    "MEASUREMENTS_MISMATCH",
    "OUT_OF_SPECIFICATION",
    "WARRANTY_TERM",
    "ARBITER_FEE_TOO_LOW",
  ],
  events: [remanufactured, licenceUsed, royaltiesPaid, royaltiesWithheld, warrantyStarted, offerLapsed],
  objects: ({ unit, licence }) => [unit, licence],
  run(ctx, { unit: id, licence, instrument, values, digest, warranty }) {
    const unit = requireUnitInHand(ctx, id);
    requireRole(ctx, ctx.acting, "maker");
    const faults = faultsOf(usageChainOf(ctx, id), servicePlanOf(ctx, id));
    check(!faults.includes("expired"), "LIFE_EXPIRED");
    requireCalibrated(ctx, instrument);
    const { characteristics } = ctx.require(designVersions, unit.version);
    const { verdict, measured } = compareMeasurements(characteristics, values);
    check(verdict === "PASS", "OUT_OF_SPECIFICATION");
    useLicence(ctx, licence, id, unit);
    changeUnit(ctx, id, { quality: "PASS", isVerdictStated: false, concession: undefined });
    emitUnitEvent(ctx, remanufactured, { unit: id, by: ctx.acting, instrument, values: measured, digest });
    completeWork(ctx, id, "remanufactured", warranty);
  },
});

export const refurbish = operation({
  name: "unit.refurbish",
  number: 1402,
  fields: { unit: unitId, work: refurbishment, digest: digestSchema, warranty: warrantyTerms },
  who: "The unit's owner, or a service organisation that the owner has authorised",
  rights: { staff: ["integration"], session: "scoped", essential: false },
  staffCost: { counted: "The new label, as a downgrade" },
  description:
    "Record that a LIVE, unflagged unit was reconditioned or repaired, and label it so. No licence is needed, and the inspection result is unchanged. You owe a warranty that is shorter than the full term. Earlier warranties continue.",
  codes: ["SERVICE_NOT_AUTHORISED", "UNIT_FLAGGED", "AMOUNT_ZERO", "WARRANTY_TERM", "ARBITER_FEE_TOO_LOW"],
  events: [refurbished, warrantyStarted, offerLapsed],
  objects: (fields) => [fields.unit],
  run(ctx, { unit: id, work, digest, warranty }) {
    const unit = requireUnit(ctx, id);
    requireAuthorised(ctx, id);
    requireVerified(ctx, ctx.acting);
    check(unit.status === "LIVE", "WRONG_STATUS", { expected: "LIVE" });
    check(unit.flag === "none", "UNIT_FLAGGED");
    requireNoOffer(unit);
    requireNotInTransit(unit);
    emitUnitEvent(ctx, refurbished, { unit: id, by: ctx.acting, work, digest });
    completeWork(ctx, id, work, warranty);
  },
});
