/**
 * Measurements on a unit (J-5): whoever measures says the values, and the verdict follows from the design's tolerances.
 * A FAIL stays until the unit was reworked, or until those whom it concerns have conceded the deviation.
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
import { needAccredited } from "../certification/standing.ts";
import { CHARACTERISTICS_MAX, type Characteristic, designVersions } from "../designs/records.ts";
import { needIndependent } from "../identity/guards.ts";
import { machines } from "../identity/records.ts";
import { PROGRESS_EVENTS } from "../orders/events.ts";
import { isInTheMaking, isOrderOpen, unitsInspected } from "../orders/progress.ts";
import { orders } from "../orders/records.ts";
import { inspected as countVerdict } from "../reputation/counters.ts";
import { type Unit, unitId, units } from "../units/records.ts";
import { changeUnit, extendThread } from "../units/thread.ts";
import { inspected } from "./events.ts";
import { jobs } from "./records.ts";
import { changeJob, extendJob } from "./thread.ts";

const measured = list(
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
    values: measured,
    /** Of the report that says more than the values do. */
    digest: digestSchema,
    /** For which standard an independent laboratory is accredited. */
    standard: optional(idSchema("stnd")),
  },
  who: "the order's named inspector; where none is named the maker, or an accredited laboratory",
  guard:
    "still the maker's unit, of an open order only in MAKING or READY; neither FAIL nor conceded; with an own instrument, ACTIVE and calibrated; one value for each characteristic; a laboratory is independent of the maker → PASS where all values are within their bounds, else FAIL",
  codes: ["NOT_ACCREDITED", "NOT_CALIBRATED", "VALUES_DIFFER"],
  events: [inspected, ...PROGRESS_EVENTS],
  objects: (fields) => [fields.unit],
  since: 1,
  run(ctx, { unit: id, instrument, values, digest, standard }) {
    const unit = ctx.need(units, id);
    const inspector = ctx.acting;
    needInspectable(ctx, unit);
    needInspector(ctx, unit, standard);
    needCalibrated(ctx, instrument);
    const { characteristics } = ctx.need(designVersions, unit.version);
    const verdict = verdictOf(characteristics, values);
    changeUnit(ctx, id, { quality: verdict });
    const job = ctx.need(jobs, unit.job);
    changeJob(ctx, unit.job, verdict === "PASS" ? { passed: job.passed + 1 } : { failed: job.failed + 1 });
    const said = { job: unit.job, unit: id, inspector, instrument, verdict, digest };
    extendThread(ctx, inspected, said);
    extendJob(ctx, inspected, said);
    if (!equalBytes(inspector, unit.maker)) countVerdict(ctx, unit.maker, inspector, verdict);
    unitsInspected(ctx, unit.order, inspector);
  },
});

function needInspectable(ctx: Context, { status, owner, maker, quality, order }: Unit): void {
  const isMakers = owner !== undefined && equalBytes(owner, maker);
  check(isMakers && (status === "MADE" || status === "LIVE"), "WRONG_STATUS");
  check(quality === "NONE" || quality === "PASS", "WRONG_STATUS");
  // What has left can't fail behind its buyer's back, nor pass.
  check(!isOrderOpen(ctx, order) || isInTheMaking(ctx, order), "WRONG_STATUS");
}

/** Independence of a named inspector was asked when the order was placed, and isn't again. */
function needInspector(ctx: Context, { order, maker }: Unit, standard: Id<"stnd"> | undefined): void {
  const named = order === undefined ? undefined : ctx.need(orders, order).terms.inspector;
  if (named !== undefined) {
    check(equalBytes(named, ctx.acting), "NOT_YOURS");
    return;
  }
  if (equalBytes(maker, ctx.acting)) return;
  if (standard === undefined) return refuse("NOT_ACCREDITED");
  needAccredited(ctx, standard, "lab");
  needIndependent(ctx, maker, ctx.acting);
}

function needCalibrated(ctx: Context, id: Id<"mach">): void {
  const { owner, kind, status, calibratedUntil } = ctx.need(machines, id);
  check(equalBytes(owner, ctx.acting), "NOT_YOURS");
  const isFit = kind === "instrument" && status === "ACTIVE";
  check(isFit && calibratedUntil !== undefined && ctx.now <= calibratedUntil, "NOT_CALIBRATED");
}

function verdictOf(
  characteristics: readonly Characteristic[],
  values: ValueOf<typeof measured>,
): "PASS" | "FAIL" {
  const byCode = new Map(values.map((it) => [it.code, it.value]));
  check(byCode.size === values.length && byCode.size === characteristics.length, "VALUES_DIFFER");
  const isWithin = characteristics.map(({ code, lower, upper }) => {
    const value = byCode.get(code);
    return value === undefined
      ? refuse("VALUES_DIFFER", { missing: code })
      : lower <= value && value <= upper;
  });
  return isWithin.every((it) => it) ? "PASS" : "FAIL";
}
