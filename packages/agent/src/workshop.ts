/** An agent's machines and jobs. */

import { op } from "@touchmark/client";
import { parseMeasurement, shortId } from "@touchmark/client/text";
import { equalBytes, type Id } from "@touchmark/core";
import { type Job, type LotQuantities, licences, lots, machines, openJobCounts } from "@touchmark/state";
import { type Found, guardGoods } from "@touchmark/tasks/internal";
import {
  cancelJob,
  closeJob,
  finishJob,
  planJob,
  readLotLines,
  startJob,
  unacknowledgedRecalls,
} from "@touchmark/tasks/internal/production";
import { describeGoods, licenseOrder } from "@touchmark/tasks/internal/trade";
import type { AgentContext, FoundOrder } from "./context.ts";
import { Waiting } from "./declined.ts";
import type { Recipe } from "./recipe.ts";

/** A machine runs one job at a time. Throws `Waiting` while all are busy. */
export async function freeMachine(
  { client }: AgentContext,
  capable: Recipe["machines"],
): Promise<Id<"mach">> {
  for (const id of capable) {
    const { status } = await client.require(machines, id);
    if (status === "ACTIVE" && (await client.get(openJobCounts, id)) === undefined) return id;
  }
  throw new Waiting("no machine that may make the design is free");
}

export async function logBooking(ctx: AgentContext, job: Id<"job">, machine: Id<"mach">, goods: string) {
  const { serial } = await ctx.client.require(machines, machine);
  ctx.log("book", `Booked ${serial} for ${goods} as job ${shortId("job", job)}`);
}

/** Unlike `createJob`, this reserves exact quantities. For a design without a bill, that task reserves whole lots. */
export async function bookOrder(
  ctx: AgentContext,
  { id, record }: FoundOrder,
  recipe: Recipe,
  quantity: number,
  reserved: LotQuantities,
): Promise<void> {
  const { client } = ctx;
  const only = record.licence && (await client.require(licences, record.licence)).machine;
  const allowed = recipe.machines.filter((it) => equalBytes(it, only ?? it));
  const machine = await freeMachine(ctx, allowed);

  const receipt = await client.run("book order", [id, reserved], (run) => {
    guardGoods(client, run, false);
    return run.submit("open", async () => {
      await licenseOrder(client, run, id);
      const options = { machine, quantity, lots: reserved.map((it) => it.lot) };
      const { takesLicence: _, ...fields } = await planJob(client, { order: id }, options);
      return op("job.open", { ...fields, lots: reserved });
    });
  });

  const goods = await describeGoods(client, { ...record.terms, quantity });
  const choice = record.purchase ? ` in ${record.purchase.colour} ${record.purchase.material}` : "";
  await logBooking(ctx, receipt.event("job.opened").job, machine, goods + choice);
}

/** A design without a bill has no default consumption. Its job has one material, and uses all that it has reserved. */
async function simulatedUse({ client }: AgentContext, job: Job) {
  const [first] = job.lots;
  if (first === undefined || (await readLotLines(client, job.version)).length > 0) return undefined;
  const { class: name, unit } = await client.require(lots, first.lot);
  const total = job.lots.reduce((sum, it) => sum + it.reserved, 0);
  return [{ name, measurement: parseMeasurement(`${total}${unit}`) }];
}

/** Takes an open job as far as possible. Unless production is simulated, the machine starts and finishes it. */
export async function runJob(ctx: AgentContext, { id: job, record }: Found<"job", Job>): Promise<void> {
  const { client, policy } = ctx;
  const name = shortId("job", job);
  if (record.status !== "OPEN" && record.status !== "RUNNING") return;
  if (record.made < record.quantity && (await unacknowledgedRecalls(client, job, record)).length > 0) {
    if (record.status === "RUNNING") {
      throw new Waiting(`a person must stop or continue job ${name}, because its material has a warning`);
    }
    await cancelJob(client, { job });
    return ctx.log("withdraw", `Cancelled job ${name}, because its material has a warning`);
  }
  if (record.made === record.quantity) await closeJob(client, { job });
  else if (!policy.simulate) return;
  else {
    if (record.status === "OPEN") {
      await startJob(client, { target: { job } });
      ctx.log("start", `Started job ${name}`);
    }
    await finishJob(client, { job, used: await simulatedUse(ctx, record) });
  }
  ctx.log("finish", `Finished job ${name}, which made ${await describeGoods(client, record)}`);
}
