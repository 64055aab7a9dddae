/**
 * J-5: the inspector submits measurements and the ledger computes the verdict from the design's tolerances. A
 * FAIL stands until the unit is reworked or granted a concession.
 */
import {
  digestSchema,
  equalBytes,
  type Id,
  idSchema,
  integer,
  list,
  optional,
  text,
  tuple,
  type ValueOf,
} from "@touchmark/core";
import { type Context, operation } from "../../engine/module.ts";
import { check, refuse } from "../../engine/refusal.ts";
import { CHARACTERISTICS_MAX, type Characteristic, designVersions } from "../../records/designs.ts";
import { jobs } from "../../records/fabrication.ts";
import { machines } from "../../records/identity.ts";
import { orders } from "../../records/orders.ts";
import { type Unit, unitId, units } from "../../records/units.ts";
import { requireAccredited } from "../identity/accreditation.ts";
import { requireIndependent } from "../identity/guards.ts";
import { inspected } from "../job-lifecycle/events.ts";
import { changeJob, extendJobThread } from "../job-lifecycle/transitions.ts";
import { ORDER_HOOK_EVENTS } from "../orders/events.ts";
import { isInDelivery, unitsInspected } from "../orders/hooks.ts";
import { recordVerdict } from "../reputation/counters.ts";
import { changeUnit, emitUnitEvent } from "../unit-lifecycle/digital-thread.ts";

const measurements = list(
  tuple({ code: text(1, 32), value: integer(Number.MIN_SAFE_INTEGER, Number.MAX_SAFE_INTEGER) }),
  0,
  CHARACTERISTICS_MAX,
);

export const inspect = operation({
  name: "job.inspect",
  number: 704,
  fields: {
    unit: unitId,
    instrument: idSchema("mach"),
    values: measurements,
    /** Digest of the full inspection report. */
    digest: digestSchema,
    /** The standard for which an independent laboratory is accredited. */
    standard: optional(idSchema("stnd")),
  },
  who: "The order's named inspector. If there is none, the maker or an independent accredited laboratory",
  guard:
    "Record one measurement per characteristic of a unit, taken with the inspector's own calibrated instrument. The unit passes if all are within tolerance. It must still be the maker's and not shipped.",
  codes: ["NOT_ACCREDITED", "NOT_CALIBRATED", "MEASUREMENTS_MISMATCH"],
  events: [inspected, ...ORDER_HOOK_EVENTS],
  objects: (fields) => [fields.unit],
  since: 1,
  run(ctx, { unit: id, instrument, values, digest, standard }) {
    const unit = ctx.require(units, id);
    const inspector = ctx.acting;
    requireInspectable(ctx, unit);
    requireInspector(ctx, unit, standard);
    requireCalibrated(ctx, instrument);
    const { characteristics } = ctx.require(designVersions, unit.version);
    const verdict = verdictOf(characteristics, values);
    changeUnit(ctx, id, { quality: verdict });
    const job = ctx.require(jobs, unit.job);
    changeJob(ctx, unit.job, verdict === "PASS" ? { passed: job.passed + 1 } : { failed: job.failed + 1 });
    const eventFields = { job: unit.job, unit: id, inspector, instrument, verdict, digest };
    emitUnitEvent(ctx, inspected, eventFields);
    extendJobThread(ctx, inspected, eventFields);
    if (!equalBytes(inspector, unit.maker)) recordVerdict(ctx, unit.maker, inspector, verdict);
    unitsInspected(ctx, unit.order, inspector);
  },
});

function requireInspectable(ctx: Context, { status, owner, maker, quality, order }: Unit): void {
  const isOwnedByMaker = owner !== undefined && equalBytes(owner, maker);
  check(isOwnedByMaker && (status === "MADE" || status === "LIVE"), "WRONG_STATUS");
  check(quality === "NONE" || quality === "PASS", "WRONG_STATUS");
  // The verdict cannot change while the unit is being delivered.
  check(!isInDelivery(ctx, order), "WRONG_STATUS");
}

/** A named inspector's independence was checked at placement and is not checked again. */
function requireInspector(ctx: Context, { order, maker }: Unit, standard: Id<"stnd"> | undefined): void {
  const named = order === undefined ? undefined : ctx.require(orders, order).terms.inspector;
  if (named !== undefined) {
    check(equalBytes(named, ctx.acting), "NOT_YOURS");
    return;
  }
  if (equalBytes(maker, ctx.acting)) return;
  if (standard === undefined) return refuse("NOT_ACCREDITED");
  requireAccredited(ctx, standard, "lab");
  requireIndependent(ctx, maker, ctx.acting);
}

function requireCalibrated(ctx: Context, id: Id<"mach">): void {
  const { owner, kind, status, calibratedUntil } = ctx.require(machines, id);
  check(equalBytes(owner, ctx.acting), "NOT_YOURS");
  const isUsable = kind === "instrument" && status === "ACTIVE";
  check(isUsable && calibratedUntil !== undefined && ctx.now <= calibratedUntil, "NOT_CALIBRATED");
}

function verdictOf(
  characteristics: readonly Characteristic[],
  values: ValueOf<typeof measurements>,
): "PASS" | "FAIL" {
  const byCode = new Map(values.map((it) => [it.code, it.value]));
  check(byCode.size === values.length && byCode.size === characteristics.length, "MEASUREMENTS_MISMATCH");
  const isWithin = characteristics.map(({ code, lower, upper }) => {
    const value = byCode.get(code);
    return value === undefined
      ? refuse("MEASUREMENTS_MISMATCH", { missing: code })
      : lower <= value && value <= upper;
  });
  return isWithin.every((it) => it) ? "PASS" : "FAIL";
}
