/** J-4: the material, licence quota and royalties that units and batches use. */

import { bytesToKey, type Id, Quantity } from "@touchmark/core";
import { acct, type Context, check, event, isSameId, named, refuse, requireActing } from "@touchmark/engine";
import {
  designVersions,
  mayMakePart,
  ownerOfVersion,
  PART_MAKERS_MAX,
  partOutputs,
  versionId,
} from "../../../records/designs.ts";
import { type Job, jobs, type LotQuantities } from "../../../records/fabrication.ts";
import { licences } from "../../../records/licences.ts";
import { orders } from "../../../records/orders.ts";
import {
  changeJob,
  emitJobEvent,
  payDues,
  produced,
  withConsumption,
} from "../../../shared/jobs/transitions.ts";
import { feePaid } from "../../../shared/licensing/kit-fees.ts";
import { USE_QUOTA_CODES, useQuota } from "../../../shared/licensing/quota.ts";
import { royaltiesPaid, royaltiesWithheld } from "../../../shared/licensing/royalty-split.ts";
import {
  addQuantities,
  consumeLot,
  lotConsumed,
  lotReserved,
  PIECE_CODES,
  reserveLot,
  STOCK_CODES,
} from "../../../shared/stock/stock.ts";
import { markAdded } from "../../../shared/warnings/events.ts";
import { confirmMarks } from "../../../shared/warnings/mark-copies.ts";
import { requireUsableLot } from "../../../shared/warnings/usable-lots.ts";
import { deviated, recordDeviation } from "./deviations.ts";
import { checkMass } from "./mass-balance.ts";
import { recordJobOutput } from "./periods.ts";
import { hasConsentForOrder } from "./plans.ts";
import { meetsLotStandards } from "./replacements.ts";

const partMade = event(
  "part.made",
  3104,
  { version: versionId, owner: acct, maker: acct, quantity: Quantity.schema },
  named("owner", "maker"),
);

export const OUTPUT_CODES = [...new Set([...STOCK_CODES, ...USE_QUOTA_CODES])] as const;
export const OUTPUT_EVENTS = [
  produced,
  partMade,
  markAdded,
  lotConsumed,
  royaltiesPaid,
  royaltiesWithheld,
  feePaid,
] as const;
/** The further codes of `recordProduction`. */
export const PRODUCTION_CODES = [
  ...PIECE_CODES,
  "LOT_RECALLED",
  "LOT_BLOCKED",
  "STEPS_MISSING",
  "MASS_OUT_OF_BOUNDS",
  "DEVIATION_REFUSED",
] as const;
export const PRODUCTION_EVENTS = [...OUTPUT_EVENTS, deviated, lotReserved] as const;

export interface Output {
  readonly quantity: number;
  readonly scrap: number;
  readonly consumed: LotQuantities;
  /** DV-1: replaces the check of the bill. The caller must then call `recordStatedDeviation`. */
  readonly deviation?: string | undefined;
}

/** Checks the output against the job's quantity and the version's steps and bill, and records it. */
export function recordProduction(ctx: Context, id: Id<"job">, job: Job, output: Output): void {
  const { quantity, scrap, consumed } = output;
  const total = addQuantities(Quantity.of(quantity), Quantity.of(scrap));
  if (total === 0) refuse("QUANTITY_ZERO");
  const open = job.quantity - job.made;
  if (quantity > open) refuse("QUANTITY_EXCEEDED", { open, count: quantity });
  const { requiredSteps, part } = ctx.require(designVersions, job.version);
  if (part !== undefined && job.licence === undefined) requireConsent(ctx, job);
  if (job.licence !== undefined) requireBindingLicence(ctx, job, job.licence);
  for (const name of requiredSteps) check(job.stepsDone.includes(name), "STEPS_MISSING");
  requireCertifiedLots(ctx, job, consumed);
  const isStrict = output.deviation === undefined;
  if (isStrict) checkMass(ctx, job, consumed, total);
  recordOutput(ctx, id, isStrict ? job : reserveExcess(ctx, job, consumed), output);
}

/** a later certificate covers only what is left of the lot. */
function requireCertifiedLots(ctx: Context, { order }: Job, consumed: LotQuantities): void {
  for (const { lot } of consumed) {
    check(meetsLotStandards(ctx, { madeAt: ctx.now, order }, lot), "WRONG_STATUS", {
      lot,
      reason: "the order requires a certificate that the lot does not have",
    });
  }
}

/** DV-1: nobody knew of the excess when the job reserved its lots. */
function reserveExcess(ctx: Context, job: Job, consumed: LotQuantities): Job {
  const used = new Map(consumed.map((it) => [bytesToKey(it.lot), it.quantity]));
  const lots = job.lots.map((it) => {
    const { lot, reserved } = it;
    const quantity = used.get(bytesToKey(lot)) ?? reserved;
    if (quantity <= reserved) return it;
    reserveLot(ctx, { lot, quantity: Quantity.of(quantity - reserved), owner: job.maker });
    return { ...it, reserved: quantity };
  });
  return { ...job, lots };
}

/** Call this once the batch, if any, exists. */
export function recordStatedDeviation(ctx: Context, job: Id<"job">, output: Output, batch?: Id<"lot">): void {
  const { quantity, scrap, deviation: reason } = output;
  if (reason === undefined) return;
  recordDeviation(ctx, { job, batch, quantity: quantity + scrap, reason });
}

/** PT-3: a licence states its quantity. A consent does not, so it must still be in force. */
function requireConsent(ctx: Context, { order, version, maker }: Job): void {
  const hasConsent =
    order === undefined
      ? mayMakePart(ctx, version, maker)
      : hasConsentForOrder(ctx, ctx.require(orders, order));
  check(hasConsent, "NOT_YOURS", { reason: "the part's owner has withdrawn its consent" });
}

/** D-10: a design's seller could otherwise reserve any quantity before the sale, which its buyer could never stop. */
function requireBindingLicence(ctx: Context, { order }: Pick<Job, "order">, id: Id<"licn">): void {
  const { status, stoppedBy, grantor, version } = ctx.require(licences, id);
  const hasEnded = order === undefined ? status !== "ACTIVE" : stoppedBy !== undefined;
  check(!hasEnded || isSameId(ownerOfVersion(ctx, version), grantor), "NOT_YOURS", {
    reason: "the licence has ended, and the design has a new owner",
  });
}

export function recordOutput(
  ctx: Context,
  id: Id<"job">,
  job: Job,
  { quantity, scrap, consumed }: Output,
): void {
  const { licence, type } = job;
  if (licence !== undefined) {
    useQuota(ctx, licence, { made: quantity, scrapped: scrap, test: type === "test" });
  }
  changeJob(ctx, id, {
    lots: flagLateInputs(job, consume(ctx, id, job, consumed)),
    made: job.made + quantity,
    scrapped: addQuantities(Quantity.of(job.scrapped), Quantity.of(scrap)),
  });
  for (const { lot } of consumed) {
    requireUsableLot(ctx, id, lot);
    confirmMarks(ctx, lot, id);
  }
  emitJobEvent(ctx, produced, { job: id, units: quantity, scrap });
  if (type === "stock") payDues(ctx, job, job.royaltyHold, quantity);
  if (quantity === 0) return;
  recordJobOutput(ctx, id);
  reportToOwner(ctx, job.version, quantity);
}

/** PT-3: tells a part's owner how much another company has made or imported. */
export function reportToOwner(ctx: Context, version: Id<"vers">, quantity: number): void {
  const owner = ctx.require(designVersions, version).part && ownerOfVersion(ctx, version);
  const maker = ctx.acting;
  if (owner === undefined || isSameId(owner, maker)) return;
  const outputs = ctx.get(partOutputs, version) ?? [];
  const before = outputs.find((it) => isSameId(it.maker, maker));
  const total = { maker, quantity: Quantity.of(Math.min(Quantity.max, (before?.quantity ?? 0) + quantity)) };
  ctx.put(partOutputs, version, [total, ...outputs.filter((it) => it !== before)].slice(0, PART_MAKERS_MAX));
  ctx.emit(partMade, { version, owner, maker, quantity: Quantity.of(quantity) });
}

export function requireActiveJob(ctx: Context, id: Id<"job">): Job {
  const job = ctx.require(jobs, id);
  requireActing(ctx, job.maker);
  check(ctx.machine === undefined || isSameId(job.machine, ctx.machine), "NOT_YOURS");
  check(job.status === "RUNNING", "WRONG_STATUS", { expected: "RUNNING" });
  check(ctx.now <= job.dueBy, "DEADLINE_PASSED");
  return job;
}

/** RC-3: a job has one link from each lot, and its earlier output contains nothing of a lot that it starts on now. */
function flagLateInputs(before: Job, lots: Job["lots"]): Job["lots"] {
  const unused = new Set(
    before.lots.filter((it) => it.consumed === undefined).map((it) => bytesToKey(it.lot)),
  );
  const hasOutput = before.made > 0;

  return lots.map((input) => {
    const isFirstUse = input.consumed !== undefined && unused.has(bytesToKey(input.lot));
    return isFirstUse ? { ...input, isLateInput: hasOutput || undefined } : input;
  });
}

/** Consumes only this job's reservations. Returns what remains reserved. */
function consume(ctx: Context, id: Id<"job">, { lots }: Job, consumed: LotQuantities): Job["lots"] {
  const left = new Map(lots.map(({ lot, reserved }) => [bytesToKey(lot), reserved]));
  for (const { lot, quantity, positions } of consumed) {
    const reserved = left.get(bytesToKey(lot)) ?? 0;
    if (quantity > reserved) refuse("QUANTITY_EXCEEDED", { reserved, quantity });
    consumeLot(ctx, id, { lot, quantity, positions });
    left.set(bytesToKey(lot), Quantity.of(reserved - quantity));
  }
  return withConsumption(lots, consumed, 1).map((it) => ({
    ...it,
    reserved: left.get(bytesToKey(it.lot)) ?? it.reserved,
  }));
}
