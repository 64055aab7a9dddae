/** The end of a job: whatever it had reserved and didn't need goes back to where it came from. */
import { type Id, Quantity } from "@touchmark/core";
import type { Context, TimerName } from "../../engine/module.ts";
import { countJob } from "../identity/equipment.ts";
import { closeObject } from "../identity/guards.ts";
import { releaseQuota } from "../licences/quota.ts";
import { releaseLot } from "../materials/stock.ts";
import { releaseHold } from "../payments/money.ts";
import { holds } from "../payments/records.ts";
import { voidUnit } from "../units/ownership.ts";
import { units } from "../units/records.ts";
import { aborted, completed } from "./events.ts";
import { type Job, jobId, jobs } from "./records.ts";
import { changeJob, tellJob } from "./thread.ts";

const NOTHING = Quantity.of(0);

/** ⏱dueBy. What it does stands in closing.ts. */
export const JOB_OVERDUE = { name: "job.overdue", fields: { job: jobId } } as const satisfies TimerName;

/** For an order that is over: the jobs that were open for it. Declare `ABORT_EVENTS`. */
export function abortJobs(ctx: Context, ids: readonly Id<"job">[]): void {
  for (const id of ids) endJob(ctx, id, "ABORTED", 0);
}

export function isOpen({ status }: Job): boolean {
  return status === "OPEN" || status === "RUNNING";
}

/** So many units of the licence stay with the order, for its next job. */
export function endJob(ctx: Context, id: Id<"job">, status: "COMPLETED" | "ABORTED", kept: number): void {
  const job = ctx.need(jobs, id);
  const { licence, royaltyHold, made, scrapped } = job;
  for (const { lot, reserved } of job.lots) releaseLot(ctx, { lot, quantity: reserved });
  const unused = job.qty - made - kept;
  if (licence !== undefined && unused > 0)
    releaseQuota(ctx, licence, { units: unused, test: job.type === "test" });
  // With its last unit of money a hold is gone.
  if (royaltyHold !== undefined && ctx.get(holds, royaltyHold) !== undefined) releaseHold(ctx, royaltyHold);
  for (const unit of job.tested) if (ctx.need(units, unit).status !== "SCRAPPED") voidUnit(ctx, unit);
  countJob(ctx, job.machine, -1);
  closeObject(ctx, job.maker);
  ctx.cancelTimer(JOB_OVERDUE, job.dueBy, { job: id });
  const lots = job.lots.map(({ lot }) => ({ lot, reserved: NOTHING }));
  changeJob(ctx, id, { status, lots, royaltyHold: undefined, tested: [] });
  tellJob(ctx, status === "COMPLETED" ? completed : aborted, { job: id, made, scrapped });
}
