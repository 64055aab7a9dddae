/** What a machine says, with its own key, of what it does (J-3): the maker can't say it for the machine. */
import { addNanos, digestSchema, equalBytes, type Id, Nanos, text } from "@touchmark/core";
import { type Context, operation } from "../../engine/module.ts";
import { check } from "../../engine/refusal.ts";
import { designVersions } from "../designs/records.ts";
import { started, stepped } from "./events.ts";
import { type Job, jobId, jobs } from "./records.ts";
import { changeJob, tellJob } from "./thread.ts";

/** The job, which is in this status, of the machine whose key signed. */
function needJobHere(ctx: Context, id: Id<"job">, status: Job["status"]): Job {
  const job = ctx.need(jobs, id);
  check(ctx.machine !== undefined && equalBytes(job.machine, ctx.machine), "NOT_YOURS");
  check(job.status === status, "WRONG_STATUS");
  check(ctx.now <= job.dueBy, "DEADLINE_PASSED");
  return job;
}

export const start = operation({
  name: "job.start",
  number: 701,
  fields: { job: jobId, content: digestSchema },
  who: "its machine",
  guard:
    "OPEN, now ≤ dueBy; what it prints from is the version's content or one of its representations → RUNNING",
  codes: ["CONTENT_MISMATCH"],
  events: [started],
  by: ["machine"],
  objects: (fields) => [fields.job],
  since: 1,
  run(ctx, { job: id, content }) {
    const { version, machine } = needJobHere(ctx, id, "OPEN");
    const { contentDigest, representations } = ctx.need(designVersions, version);
    const isOfVersion = [contentDigest, ...representations].some((it) => equalBytes(it, content));
    check(isOfVersion, "CONTENT_MISMATCH");
    changeJob(ctx, id, { status: "RUNNING" });
    tellJob(ctx, started, { job: id, machine, content });
  },
});

export const step = operation({
  name: "job.step",
  number: 702,
  fields: {
    job: jobId,
    step: text(1, 32),
    paramsDigest: digestSchema,
    telemetryRoot: digestSchema,
    from: Nanos.schema,
    to: Nanos.schema,
  },
  who: "its machine",
  guard:
    "RUNNING, now ≤ dueBy; from ≤ to ≤ now + skew, as the machine's clock says → on record; a required step is done",
  codes: [],
  events: [stepped],
  by: ["machine"],
  objects: (fields) => [fields.job],
  since: 1,
  run(ctx, { job: id, step: name, paramsDigest, telemetryRoot, from, to }) {
    const { version, machine, stepsDone } = needJobHere(ctx, id, "RUNNING");
    const isInTime = from <= to && to <= addNanos(ctx.now, ctx.parameter("skew"));
    check(isInTime, "DEADLINE_OUT_OF_BOUNDS");
    const { requiredSteps } = ctx.need(designVersions, version);
    if (requiredSteps.includes(name) && !stepsDone.includes(name))
      changeJob(ctx, id, { stepsDone: [...stepsDone, name] });
    tellJob(ctx, stepped, { job: id, machine, step: name, paramsDigest, telemetryRoot, from, to });
  },
});
