/** RC-3: when each job ran. Machine recalls depend on it. */
import type { Id } from "@touchmark/core";
import type { Context } from "@touchmark/engine";
import { jobPeriods } from "../../../records/recalls.ts";

export function recordJobStart(ctx: Context, job: Id<"job">): void {
  ctx.put(jobPeriods, job, { from: ctx.now, to: ctx.now });
}

export function recordJobOutput(ctx: Context, job: Id<"job">): void {
  ctx.put(jobPeriods, job, { from: ctx.require(jobPeriods, job).from, to: ctx.now });
}
