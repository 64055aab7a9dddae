/** Job events, and job updates that several modules share: ending, digital thread, royalties and kit fees. */

import {
  bytesToKey,
  digestSchema,
  type Fields,
  type Id,
  idSchema,
  must,
  Nanos,
  optional,
  Quantity,
  type TupleOf,
  text,
} from "@touchmark/core";
import {
  acct,
  type Context,
  choice,
  closeObject,
  countSchema,
  type EventDefinition,
  event,
  holds,
  type Named,
  readersOf,
  releaseHold,
  type TimerName,
} from "@touchmark/engine";
import { versionId } from "../../records/designs.ts";
import { JOB_TYPES, type Job, jobId, jobs, type LotQuantities } from "../../records/fabrication.ts";
import { units } from "../../records/units.ts";
import { partRemoved, removed, sealRetired, scrapped as unitScrapped } from "../digital-thread/events.ts";
import { extendThread } from "../digital-thread/running-hash.ts";
import { voidUnit } from "../digital-thread/transitions.ts";
import { postKitFee } from "../licensing/kit-fees.ts";
import { releaseQuota } from "../licensing/quota.ts";
import { postRoyalties } from "../licensing/royalty-split.ts";
import { lotReleased, releaseLot } from "../stock/stock.ts";
import { adjustJobCount } from "./machines.ts";

// Each event extends the job's digital thread (J-2), and the unit's if it has a `unit` field (U-1).

export const opened = event(
  "job.opened",
  700,
  {
    job: jobId,
    maker: acct,
    type: choice(JOB_TYPES),
    order: optional(idSchema("ordr")),
    version: versionId,
    kit: optional(idSchema("kit")),
    machine: idSchema("mach"),
    quantity: countSchema,
    settingsDigest: digestSchema,
    dueBy: Nanos.schema,
  },
  readersOf(jobs, "job"),
);
/** `content` is the digest of the file that the machine reports fabricating from. */
export const started = event(
  "job.started",
  701,
  { job: jobId, machine: idSchema("mach"), content: digestSchema },
  readersOf(jobs, "job"),
);
export const stepRecorded = event(
  "job.stepRecorded",
  702,
  {
    job: jobId,
    machine: idSchema("mach"),
    step: text(1, 32),
    paramsDigest: digestSchema,
    telemetryRoot: digestSchema,
    from: Nanos.schema,
    to: Nanos.schema,
  },
  readersOf(jobs, "job"),
);
export const produced = event(
  "job.produced",
  703,
  { job: jobId, units: countSchema, scrap: countSchema },
  readersOf(jobs, "job"),
);
/** J-7: the maker declared the units of an order. */
export const declared = event(
  "job.declared",
  2400,
  { job: jobId, maker: acct, order: idSchema("ordr"), version: versionId, units: countSchema },
  readersOf(jobs, "job"),
);
export const recallsAcknowledged = event(
  "job.recallsAcknowledged",
  712,
  { job: jobId, marks: countSchema },
  readersOf(jobs, "job"),
);
const ended = { job: jobId, made: countSchema, scrapped: countSchema } as const;
const aborted = event("job.aborted", 705, ended, readersOf(jobs, "job"));
const completed = event("job.completed", 706, ended, readersOf(jobs, "job"));

/** Events from other modules that ending a job can emit. */
const ENDING_EVENTS = [lotReleased, unitScrapped, removed, partRemoved, sealRetired] as const;
export const ABORT_EVENTS = [aborted, ...ENDING_EVENTS] as const;
export const END_EVENTS = [aborted, completed, ...ENDING_EVENTS] as const;

/** The timer's name only. The handler is in the fabrication module. */
export const JOB_OVERDUE = { name: "job.overdue", fields: { job: jobId } } as const satisfies TimerName;

export function isJobOpen({ status }: Job): boolean {
  return status === "OPEN" || status === "RUNNING";
}

/** Releases unused material, money and licence quota. `orderQuota` units of quota stay with the order. */
export function endJob(
  ctx: Context,
  id: Id<"job">,
  status: "COMPLETED" | "ABORTED",
  orderQuota: number,
): void {
  const job = ctx.require(jobs, id);
  const { licence, royaltyHold, made, scrapped } = job;

  for (const { lot, reserved } of job.lots) releaseLot(ctx, { lot, quantity: reserved });
  const unused = job.quantity - made - orderQuota;
  if (licence !== undefined && unused > 0) {
    releaseQuota(ctx, licence, { units: unused, test: job.type === "test" });
  }
  // An emptied hold has already been deleted.
  if (royaltyHold !== undefined && ctx.get(holds, royaltyHold) !== undefined) releaseHold(ctx, royaltyHold);
  for (const unit of job.tested) if (ctx.require(units, unit).status !== "SCRAPPED") voidUnit(ctx, unit);

  adjustJobCount(ctx, must(job.machine, "the machine of an open job"), -1);
  closeObject(ctx, job.maker);
  ctx.cancelTimer(JOB_OVERDUE, job.dueBy, { job: id });

  const lots = job.lots.map((it) => ({ ...it, reserved: Quantity.of(0) }));
  changeJob(ctx, id, { status, lots, royaltyHold: undefined, tested: [] });
  emitJobEvent(ctx, status === "COMPLETED" ? completed : aborted, { job: id, made, scrapped });
}

type JobEventFields<F extends Fields> = TupleOf<F> & { readonly job: Id<"job"> };

/** Emits the event and hashes it into the job's digital thread. */
export function emitJobEvent<const F extends Fields>(
  ctx: Context,
  definition: EventDefinition<F>,
  fields: JobEventFields<F>,
): void {
  extendJobThread(ctx, fields.job, ctx.emit(definition, fields));
}

/** Hashes an event that was already emitted into the job's digital thread. */
export function extendJobThread(ctx: Context, id: Id<"job">, emitted: Named): void {
  const job = ctx.require(jobs, id);
  const { head, seq } = extendThread(ctx, job, emitted.kind, ctx.hashEvent(emitted).digest);
  ctx.put(jobs, id, { ...job, head, seq });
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

/** A job's lots after it has consumed (1) or returned (-1) these quantities. */
export function withConsumption(lots: Job["lots"], changes: LotQuantities, sign: 1 | -1): Job["lots"] {
  const byLot = Map.groupBy(changes, (it) => bytesToKey(it.lot));
  return lots.map((it) => {
    const change = (byLot.get(bytesToKey(it.lot)) ?? []).reduce((sum, { quantity }) => sum + quantity, 0);
    const total = (it.consumed ?? 0) + sign * change;
    return { ...it, consumed: total === 0 ? undefined : Quantity.of(total) };
  });
}
