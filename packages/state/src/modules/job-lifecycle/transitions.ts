/** Job updates shared with other modules: ending a job, its digital thread (J-2) and its dues. */
import { encode, type Fields, type Id, Quantity, type TupleOf } from "@touchmark/core";
import { appendToThread, eventDigest } from "../../engine/digital-thread.ts";
import type { Context, EventDefinition, TimerName } from "../../engine/module.ts";
import { type Job, jobId, jobs } from "../../records/fabrication.ts";
import { holds } from "../../records/payments.ts";
import { units } from "../../records/units.ts";
import { postRoyalties } from "../designs/royalty-split.ts";
import { adjustJobCount, closeObject } from "../identity/guards.ts";
import { postKitFee } from "../kits/fees.ts";
import { releaseQuota } from "../licences/quota.ts";
import { releaseLot } from "../materials/stock.ts";
import { releaseHold } from "../payments/money.ts";
import { voidUnit } from "../unit-lifecycle/transitions.ts";
import { aborted, completed } from "./events.ts";

const NOTHING = Quantity.of(0);

/** The timer's name only. The handler is in the fabrication module. */
export const JOB_OVERDUE = { name: "job.overdue", fields: { job: jobId } } as const satisfies TimerName;

/** Aborts the open jobs of a cancelled order. The caller must declare `ABORT_EVENTS`. */
export function abortJobs(ctx: Context, ids: readonly Id<"job">[]): void {
  for (const id of ids) endJob(ctx, id, "ABORTED", 0);
}

export function isJobOpen({ status }: Job): boolean {
  return status === "OPEN" || status === "RUNNING";
}

/** Releases the job's unused material, quota and funds. `orderQuota` stays reserved for the order. */
export function endJob(
  ctx: Context,
  id: Id<"job">,
  status: "COMPLETED" | "ABORTED",
  orderQuota: number,
): void {
  const job = ctx.require(jobs, id);
  const { licence, royaltyHold, made, scrapped } = job;
  for (const { lot, reserved } of job.lots) releaseLot(ctx, { lot, quantity: reserved });
  const unused = job.qty - made - orderQuota;
  if (licence !== undefined && unused > 0)
    releaseQuota(ctx, licence, { units: unused, test: job.type === "test" });
  // An emptied hold has already been deleted.
  if (royaltyHold !== undefined && ctx.get(holds, royaltyHold) !== undefined) releaseHold(ctx, royaltyHold);
  for (const unit of job.tested) if (ctx.require(units, unit).status !== "SCRAPPED") voidUnit(ctx, unit);
  adjustJobCount(ctx, job.machine, -1);
  closeObject(ctx, job.maker);
  ctx.cancelTimer(JOB_OVERDUE, job.dueBy, { job: id });
  const lots = job.lots.map(({ lot }) => ({ lot, reserved: NOTHING }));
  changeJob(ctx, id, { status, lots, royaltyHold: undefined, tested: [] });
  emitJobEvent(ctx, status === "COMPLETED" ? completed : aborted, { job: id, made, scrapped });
}

type JobEventFields<F extends Fields> = TupleOf<F> & { readonly job: Id<"job"> };

/** Emits the event and hashes it into the job's digital thread. */
export function emitJobEvent<const F extends Fields>(
  ctx: Context,
  event: EventDefinition<F>,
  fields: JobEventFields<F>,
): void {
  ctx.emit(event, fields);
  extendJobThread(ctx, event, fields);
}

/** Hashes an event that was already emitted as a unit event into the job's digital thread. */
export function extendJobThread<const F extends Fields>(
  ctx: Context,
  event: EventDefinition<F>,
  fields: JobEventFields<F>,
): void {
  const digest = eventDigest(ctx.chain, encode(event.schema, { kind: event.name, ...fields }));
  const job = ctx.require(jobs, fields.job);
  const thread = appendToThread(ctx.chain, job, { cause: ctx.cause, event: digest });
  ctx.put(jobs, fields.job, { ...job, ...thread });
}

export function changeJob(ctx: Context, id: Id<"job">, change: Partial<Omit<Job, "head" | "seq">>): void {
  ctx.put(jobs, id, { ...ctx.require(jobs, id), ...change });
}

/** Pays the royalties and kit fee of units that no order pays for. The hold is absent if nothing is owed. */
export function payDues(
  ctx: Context,
  { table, kit, fee }: Pick<Job, "table" | "kit" | "fee">,
  hold: Id<"hold"> | undefined,
  count: number,
): void {
  if (hold !== undefined) postRoyalties(ctx, hold, table, count);
  if (kit !== undefined) postKitFee(ctx, hold, kit, fee, count);
}
