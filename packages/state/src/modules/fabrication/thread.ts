/** J-2: a job's thread, of the same kind as a unit's (U-1): all of its events, in their order. */
import { encode, type Fields, type Id, type TupleOf } from "@touchmark/core";
import type { Context, EventDefinition } from "../../engine/module.ts";
import { eventDigest, threadAfter } from "../../engine/thread.ts";
import { type Job, jobs } from "./records.ts";

type OfJob<F extends Fields> = TupleOf<F> & { readonly job: Id<"job"> };

/** Emits the event, which the caller declares, and hashes it into the thread of the job that it names. */
export function tellJob<const F extends Fields>(
  ctx: Context,
  event: EventDefinition<F>,
  fields: OfJob<F>,
): void {
  ctx.emit(event, fields);
  extendJob(ctx, event, fields);
}

/** The same for an event that was emitted already, since it is a unit's too. */
export function extendJob<const F extends Fields>(
  ctx: Context,
  event: EventDefinition<F>,
  fields: OfJob<F>,
): void {
  const said = eventDigest(ctx.chain, encode(event.schema, { kind: event.name, ...fields }));
  const job = ctx.need(jobs, fields.job);
  const thread = threadAfter(ctx.chain, job, { cause: ctx.cause, event: said });
  ctx.put(jobs, fields.job, { ...job, ...thread });
}

/** Changes these fields of the job as it is now. */
export function changeJob(ctx: Context, id: Id<"job">, change: Partial<Omit<Job, "head" | "seq">>): void {
  ctx.put(jobs, id, { ...ctx.need(jobs, id), ...change });
}
