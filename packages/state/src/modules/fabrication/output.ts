/** J-4: the material, licence quota and royalties that units and batches use. */
import { bytesToKey, type Id, Quantity } from "@touchmark/core";
import { isSameId, requireActing } from "../../engine/checks.ts";
import type { Context } from "../../engine/module.ts";
import { check, refuse } from "../../engine/refusal.ts";
import { designVersions } from "../../records/designs.ts";
import { type Job, jobs, type LotQuantities } from "../../records/fabrication.ts";
import { royaltiesPaid, royaltiesWithheld } from "../designs/royalty-split.ts";
import { recordJobOutput } from "../job-lifecycle/periods.ts";
import { changeJob, emitJobEvent, payDues, produced } from "../job-lifecycle/transitions.ts";
import { feePaid } from "../kits/module.ts";
import { USE_QUOTA_CODES, useQuota } from "../licences/module.ts";
import { addQuantities, consumeLot, lotConsumed, PIECE_CODES, STOCK_CODES } from "../materials/stock.ts";
import { markAdded } from "../unit-lifecycle/recall-events.ts";
import { requireUsableLot } from "../unit-lifecycle/recalls.ts";
import { checkMass } from "./mass-balance.ts";

export const OUTPUT_CODES = [...new Set([...STOCK_CODES, ...USE_QUOTA_CODES])] as const;
export const OUTPUT_EVENTS = [
  produced,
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
] as const;

interface Output {
  readonly quantity: number;
  readonly scrap: number;
  readonly consumed: LotQuantities;
}

/** Checks the output against the job's quantity and the version's steps and bill, and records it. */
export function recordProduction(ctx: Context, id: Id<"job">, job: Job, output: Output): void {
  const { quantity, scrap, consumed } = output;
  const total = addQuantities(Quantity.of(quantity), Quantity.of(scrap));
  if (total === 0) refuse("QUANTITY_ZERO");
  const open = job.qty - job.made;
  if (quantity > open) refuse("QUANTITY_EXCEEDED", { open, count: quantity });
  const { requiredSteps } = ctx.require(designVersions, job.version);
  for (const name of requiredSteps) check(job.stepsDone.includes(name), "STEPS_MISSING");
  checkMass(ctx, job.version, consumed, total);
  recordOutput(ctx, id, job, output);
}

export function recordOutput(
  ctx: Context,
  id: Id<"job">,
  job: Job,
  { quantity, scrap, consumed }: Output,
): void {
  const { licence, type } = job;
  if (licence !== undefined)
    useQuota(ctx, licence, { made: quantity, scrapped: scrap, test: type === "test" });
  changeJob(ctx, id, {
    lots: consume(ctx, id, job, consumed),
    made: job.made + quantity,
    scrapped: addQuantities(Quantity.of(job.scrapped), Quantity.of(scrap)),
  });
  for (const { lot } of consumed) requireUsableLot(ctx, id, lot);
  emitJobEvent(ctx, produced, { job: id, units: quantity, scrap });
  if (type === "stock") payDues(ctx, job, job.royaltyHold, quantity);
  if (quantity > 0) recordJobOutput(ctx, id);
}

export function requireActiveJob(ctx: Context, id: Id<"job">): Job {
  const job = ctx.require(jobs, id);
  requireActing(ctx, job.maker);
  check(ctx.machine === undefined || isSameId(job.machine, ctx.machine), "NOT_YOURS");
  check(job.status === "RUNNING", "WRONG_STATUS", { expected: "RUNNING" });
  check(ctx.now <= job.dueBy, "DEADLINE_PASSED");
  return job;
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
  return lots.map(({ lot, reserved }) => ({ lot, reserved: left.get(bytesToKey(lot)) ?? reserved }));
}
