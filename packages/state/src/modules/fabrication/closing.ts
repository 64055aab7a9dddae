/** J-6: a job ends by its maker's word or by time. What it made stays; what it had reserved and didn't need goes back. */
import { equalBytes, type Id } from "@touchmark/core";
import { type Context, operation, timer } from "../../engine/module.ts";
import { check } from "../../engine/refusal.ts";
import { jobEnded } from "../orders/progress.ts";
import { endJob, isOpen, JOB_OVERDUE } from "./abort.ts";
import { END_EVENTS } from "./events.ts";
import { type Job, jobId, jobs } from "./records.ts";

function end(ctx: Context, id: Id<"job">, { order }: Job, status: "COMPLETED" | "ABORTED"): void {
  endJob(ctx, id, status, jobEnded(ctx, order, id));
}

function needOwnJob(ctx: Context, id: Id<"job">): Job {
  const job = ctx.need(jobs, id);
  check(equalBytes(job.maker, ctx.acting), "NOT_YOURS");
  check(isOpen(job), "WRONG_STATUS");
  return job;
}

export const overdue = timer({
  ...JOB_OVERDUE,
  number: 700,
  guard: "all units made → COMPLETED, else ABORTED; what is reserved goes back; units of a test SCRAPPED",
  codes: [],
  events: END_EVENTS,
  run(ctx, { job: id }) {
    const job = ctx.need(jobs, id);
    end(ctx, id, job, job.made === job.qty ? "COMPLETED" : "ABORTED");
  },
});

export const close = operation({
  name: "job.close",
  number: 705,
  fields: { job: jobId },
  who: "its maker",
  guard: "RUNNING, something made → COMPLETED; what is reserved goes back; units of a test SCRAPPED",
  codes: [],
  events: END_EVENTS,
  objects: (fields) => [fields.job],
  since: 1,
  run(ctx, { job: id }) {
    const job = needOwnJob(ctx, id);
    check(job.made > 0, "WRONG_STATUS");
    end(ctx, id, job, "COMPLETED");
  },
});

export const abort = operation({
  name: "job.abort",
  number: 706,
  fields: { job: jobId },
  who: "its maker",
  guard: "OPEN or RUNNING → ABORTED; what is reserved goes back; units of a test SCRAPPED",
  codes: [],
  events: END_EVENTS,
  exitSet: true,
  objects: (fields) => [fields.job],
  since: 1,
  run(ctx, { job: id }) {
    end(ctx, id, needOwnJob(ctx, id), "ABORTED");
  },
});
