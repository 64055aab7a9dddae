/** Finds the job, order or design that a user names. */

import { InputError, inputErrorFrom } from "@touchmark/client";
import { shortId } from "@touchmark/client/text";
import { equalBytes, type Id, idToText } from "@touchmark/core";
import { type Job, jobs, type Order, orders } from "@touchmark/state";
import { field } from "../fields/field.ts";
import { lookUpId } from "../fields/records.ts";
import { versionField } from "../fields/version.ts";
import { requireActingAs } from "../records/checks.ts";
import { preferring, resolve } from "../records/names.ts";
import { onlyChoice } from "../records/related.ts";
import type { TaskClient } from "../runtime/client.ts";
import type { FieldContext } from "../runtime/field.ts";
import { suggest } from "../runtime/task.ts";
import { canAct } from "../trade/order-checks.ts";
import { unplannedUnits } from "../trade/orders.ts";
import { JOB_OPTIONS, type JobTarget } from "./job-plans.ts";
import { actingMachine } from "./machines.ts";

type JobTest = (job: Job, id: Id<"job">, client: TaskClient) => boolean | Promise<boolean>;
type Statuses = readonly Job["status"][];

export const UNFINISHED: Statuses = ["OPEN", "RUNNING"];

export async function requireJob(client: TaskClient, id: Id<"job">, statuses: Statuses) {
  const job = await client.require(jobs, id);
  const name = `job ${shortId("job", id)}`;
  await requireActingAs(client, [job.maker], `run ${name}`);
  if (statuses.includes(job.status)) return job;
  const verb = job.status === "OPEN" ? "start" : job.status === "RUNNING" ? "finish" : "show";
  throw new InputError(`${name} is ${job.status}, not ${statuses.join(" or ")}`, "", "WRONG_STATUS", {
    fix: suggest(`production.job.${verb}`, idToText("job", id)),
  });
}

async function jobOfOrder(
  client: TaskClient,
  order: Order,
  fits: (job: Job, id: Id<"job">) => boolean | Promise<boolean>,
) {
  const fitting: Id<"job">[] = [];
  for (const id of order.jobs) if (await fits(await client.require(jobs, id), id)) fitting.push(id);
  return onlyChoice(fitting, { plural: "jobs", by: "its id" }, (id) => shortId("job", id));
}

const JOB_HINT = "The title of the job's design, the job's id, or its order's id";

export function jobField(statuses: Statuses, fits: JobTest = () => true) {
  return ownJobField(statuses, { fits }).positional();
}

interface JobFieldOptions {
  readonly hint?: string;
  readonly fits?: JobTest;
}

/** A machine finds only its own jobs by title. */
export function ownJobField(statuses: Statuses, { hint = JOB_HINT, fits = () => true }: JobFieldOptions) {
  const that = `of yours that is ${statuses.join(" or ")}`;
  return field.record(jobs, {
    hint,
    where: (it, { client, isMe }, id) =>
      isMe(it.maker) && statuses.includes(it.status) && fits(it, id, client),
    async find(text, { client }, isPreferred) {
      if (text.startsWith("ordr1")) {
        const id = await jobOfOrder(client, (await resolve(client, orders, text)).record, isPreferred);
        if (id !== undefined) return { id };
        throw new InputError(`the order has no job ${that}`, "", "NOT_FOUND", {
          fix: suggest("production.job.start", text),
        });
      }
      const me = await client.me();
      const machine = await actingMachine(client);
      const where = (it: Job, id: Id<"job">) =>
        equalBytes(it.maker, me) &&
        it.machine !== undefined &&
        equalBytes(it.machine, machine ?? it.machine) &&
        UNFINISHED.includes(it.status) &&
        isPreferred(it, id);
      return await resolve(client, jobs, text, { where, that });
    },
  });
}

const isOpen = (job: Job) => job.status === "OPEN";

async function findOrder(client: TaskClient, text: string): Promise<Id<"ordr">> {
  const me = await client.me();
  const isUnfinished = (it: Order) =>
    equalBytes(it.terms.maker, me) && ["PLACED", "ACCEPTED", "MAKING"].includes(it.status);
  const needsJob = async (it: Order) =>
    isUnfinished(it) &&
    it.status !== "PLACED" &&
    ((await unplannedUnits(client, it)) > 0 || (await jobOfOrder(client, it, isOpen)) !== undefined);
  const find = (where: (order: Order) => boolean | Promise<boolean>) =>
    resolve(client, orders, text, { where, that: "for you to make" });
  try {
    return (await preferring(find(needsJob), () => find(isUnfinished))).id;
  } catch (error) {
    if (!(error instanceof InputError) || error.code !== "NOT_FOUND") throw error;
    const advice = `${error.advice}\nA design without an order needs the type stock or test.`;
    throw Object.assign(inputErrorFrom(error, error.message, advice, error.code), { fix: error.fix });
  }
}

async function parseTarget(text: string, context: FieldContext): Promise<JobTarget> {
  if ((await context.valueOf(JOB_OPTIONS.type)) !== undefined) {
    return { version: await versionField().kind.parse([text], context) };
  }
  return { order: await lookUpId(context, "ordr", text, () => findOrder(context.client, text)) };
}

/** An order whose units are all planned means its job that is open already. */
async function parseStartTarget(text: string, context: FieldContext): Promise<StartTarget> {
  const { client } = context;
  const openJob = async (name: string) => ({ job: await jobField(["OPEN"]).kind.parse([name], context) });
  if (text.startsWith("job1") || (await actingMachine(client)) !== undefined) return await openJob(text);
  const target = await parseTarget(text, context);
  if (!("order" in target)) return target;
  const job = await context.lookUp("open job", async () => {
    const order = await client.require(orders, target.order);
    const id =
      (await unplannedUnits(client, order)) === 0 ? await jobOfOrder(client, order, isOpen) : undefined;
    return id === undefined ? "" : idToText("job", id);
  });
  return job === "" ? target : await openJob(job);
}

type StartTarget = JobTarget | { readonly job: Id<"job"> };

const LABEL = "Order or design";
const HINT = "The design's title, or the order's id. For stock or a test, the design's title or id";

const ORDER_TO_MAKE = field.record(orders, { where: (it, { client }) => canAct(client, it, "make") });

function targetEditor(textOf: (field: string) => string) {
  return (textOf("type") === "" ? ORDER_TO_MAKE : versionField()).kind.control;
}

export const targetField = field
  .parsed<JobTarget>(LABEL, HINT, { parse: parseTarget })
  .inForm(targetEditor)
  .positional()
  .flag("order");
export const startTargetField = field
  .parsed<StartTarget>(LABEL, HINT, { parse: parseStartTarget })
  .inForm(targetEditor)
  .positional()
  .flag("order");
