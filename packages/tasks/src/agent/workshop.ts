/** An agent's machines and material. */

import { formatMeasurement, shortId } from "@touchmark/client/text";
import type { Id } from "@touchmark/core";
import { type Job, machines, materialLine, openJobCounts, type Version } from "@touchmark/state";
import { finishJob } from "../production/job-finish.ts";
import { usableLots } from "../production/job-lots.ts";
import { closeJob, startJob } from "../production/jobs.ts";
import type { Found } from "../records/names.ts";
import { describeGoods } from "../trade/order-summary.ts";
import type { AgentContext } from "./context.ts";
import { Declined } from "./pricing.ts";

export interface Batch {
  readonly record: Version;
  readonly quantity: number;
}

/** Lots that cover the batches' highest consumption, largest first. Throws `Declined` if there is too little. */
export async function chooseLots(
  { client }: AgentContext,
  batches: readonly Batch[],
): Promise<readonly Id<"lot">[]> {
  const needs = batches.flatMap(({ record, quantity }) =>
    record.materials.map((it) => ({ ...it, total: it.max * quantity })),
  );
  const owned = await usableLots(client, needs.map(materialLine));
  const chosen = new Set<Id<"lot">>();
  for (const { class: name, unit } of needs) {
    const isSame = (it: { readonly class: string; readonly unit: string }) =>
      it.class === name && it.unit === unit;
    const stock = owned
      .filter((it) => isSame(it.record))
      .map(({ id, record }) => ({ id, available: record.left - record.reserved }))
      .toSorted((a, b) => b.available - a.available);
    let missing = needs.filter(isSame).reduce((sum, it) => sum + it.total, 0);
    for (const { id, available } of stock) {
      if (missing > 0) chosen.add(id);
      missing -= available;
    }
    if (missing > 0)
      throw new Declined(`${formatMeasurement(missing, unit)} of ${name} is missing from stock`);
  }
  return [...chosen];
}

/** A machine runs one job at a time. Undefined while all are busy. */
export async function freeMachine({ client, policy }: AgentContext): Promise<Id<"mach"> | undefined> {
  for (const id of policy.machines) {
    const { status } = await client.require(machines, id);
    if (status === "ACTIVE" && (await client.get(openJobCounts, id)) === undefined) return id;
  }
  return undefined;
}

export async function logBooking(ctx: AgentContext, job: Id<"job">, machine: Id<"mach">, goods: string) {
  const { serial } = await ctx.client.require(machines, machine);
  ctx.log("book", `Booked ${serial} for ${goods} as job ${shortId("job", job)}`);
}

/** Takes an open job as far as possible. Unless production is simulated, the machine starts and finishes it. */
export async function runJob(ctx: AgentContext, { id: job, record }: Found<"job", Job>): Promise<void> {
  const { client, policy } = ctx;
  const name = shortId("job", job);
  if (record.status !== "OPEN" && record.status !== "RUNNING") return;
  if (record.made === record.quantity) await closeJob(client, { job });
  else if (!policy.simulate) return;
  else {
    if (record.status === "OPEN") {
      await startJob(client, { target: { job } });
      ctx.log("start", `Started job ${name}`);
    }
    await finishJob(client, { job });
  }
  ctx.log("finish", `Finished job ${name}, which made ${await describeGoods(client, record)}`);
}
