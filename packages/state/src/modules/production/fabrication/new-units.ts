import { DAY, digestSchema, type Id, list, Nanos, optional, tuple, type ValueOf } from "@touchmark/core";
import type { Context } from "@touchmark/engine";
import { designVersions, nameToRecord } from "../../../records/designs.ts";
import { type Job, passportOf } from "../../../records/fabrication.ts";
import { batches } from "../../../records/materials.ts";
import { servicePlans } from "../../../records/meters.ts";
import { orders } from "../../../records/orders.ts";
import { jobPeriods } from "../../../records/recalls.ts";
import { FINGERPRINTS_MAX, serialText, type Unit, unitSerials } from "../../../records/units.ts";
import { made as unitMade } from "../../../shared/digital-thread/events.ts";
import { EMPTY_THREAD } from "../../../shared/digital-thread/running-hash.ts";
import { addUnit, emitUnitEvent } from "../../../shared/digital-thread/unit-writer.ts";
import { royaltyPerUnit } from "../../../shared/licensing/royalty-split.ts";
import { claimUnitSerial } from "../../../shared/stock/pieces.ts";
import { linkNewUnit } from "../../../shared/warnings/links.ts";

export const newUnit = tuple({
  serial: serialText,
  fingerprints: list(digestSchema, 0, FINGERPRINTS_MAX),
  bestBefore: optional(Nanos.schema),
});
export type NewUnit = ValueOf<typeof newUnit>;

const INITIAL_UNIT_STATE: Readonly<Record<Job["type"], Pick<Unit, "royalty" | "status">>> = {
  order: { royalty: "DUE", status: "MADE" },
  stock: { royalty: "PAID", status: "LIVE" },
  test: { royalty: "VOID", status: "MADE" },
};

/** MT-1: a piece can become a unit long after its sale, so the time of this call cannot decide. */
function isPlanEarlier(ctx: Context, id: Id<"job">, { version, order }: Job): boolean {
  const plan = ctx.get(servicePlans, version);
  if (plan === undefined) return false;
  const since = order === undefined ? ctx.get(jobPeriods, id)?.from : ctx.require(orders, order).placedAt;
  return plan.declaredAt <= (since ?? ctx.now);
}

export function createUnit(
  ctx: Context,
  id: Id<"job">,
  job: Job,
  { serial, ...submitted }: NewUnit & Partial<Unit>,
  unit = ctx.newId("unit"),
): Id<"unit"> {
  const { maker, order, version, kit } = job;
  // PC-4: a piece is identified by its batch and position, so no other item can prevent its conversion.
  const isPiece = submitted.batch !== undefined;
  if (!isPiece) claimUnitSerial(ctx, maker, version, serial);
  if (!isPiece || ctx.get(unitSerials, { maker, serial }) === undefined) {
    ctx.put(unitSerials, { maker, serial }, unit);
  }
  const design = ctx.require(designVersions, version);
  addUnit(ctx, unit, {
    passport: passportOf(ctx, job),
    madeOn: Nanos.of(ctx.now - (ctx.now % DAY)),
    isTest: job.type === "test",
    matchesBill: design.hasBill ? false : undefined,
    hasPlanLimits: isPlanEarlier(ctx, id, job) || undefined,
    job: id,
    order,
    version,
    kit,
    maker,
    serial,
    batch: undefined,
    partName: submitted.batch ? ctx.require(batches, submitted.batch).partName : nameToRecord(design),
    owner: maker,
    custodian: maker,
    quality: "NONE",
    isVerdictStated: false,
    concession: undefined,
    parent: undefined,
    slot: undefined,
    children: [],
    height: 0,
    market: order === undefined ? "" : ctx.require(orders, order).terms.market,
    flag: "none",
    partProblems: [],
    flagHandle: undefined,
    counterHandle: undefined,
    lastChallenge: undefined,
    compromisedSeal: undefined,
    unsealedSlots: [],
    lien: undefined,
    offer: undefined,
    ...EMPTY_THREAD,
    ...INITIAL_UNIT_STATE[job.type],
    isRoyaltyUnpaid: (job.type === "order" && royaltyPerUnit(job.table) > 0) || undefined,
    ...submitted,
  });
  emitUnitEvent(ctx, unitMade, { unit, job: id, order, version, maker, serial });
  linkNewUnit(ctx, unit, id, version);
  return unit;
}
