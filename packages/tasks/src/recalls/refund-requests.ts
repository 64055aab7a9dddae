/** RC-8: an owner asks for a refund, and the issuer reviews the requests. */
import { listRecalledUnits, listRefundRequests } from "@touchmark/api";
import { InputError, op } from "@touchmark/client";
import { equalBytes, type Id, must } from "@touchmark/core";
import {
  distinctIds,
  type JobPeriod,
  jobPeriods,
  jobs,
  type Op,
  publicUnits,
  type RecallSource,
  recallSources,
  recalls,
  refundRequests,
  remedyOffers,
  subjectsOfSource,
  unitDetails,
} from "@touchmark/state";
import { field } from "../fields/field.ts";
import { makerField, unitField } from "../fields/units.ts";
import { task } from "../reads/task.ts";
import { collectPages, type PageReader } from "../records/pages.ts";
import { batchesOf, rememberIds } from "../runtime/batches.ts";
import type { TaskClient } from "../runtime/client.ts";
import { getIfReadable } from "../runtime/ledger-reads.ts";
import type { Run } from "../runtime/run.ts";
import { counted } from "../runtime/summary.ts";
import { suggest } from "../runtime/task.ts";

const LISTED_UNITS_MAX = 10_000;

interface RemedyKey {
  readonly recall: Id<"rcll">;
  readonly unit: Id<"unit">;
}

/** The open offer for the caller's unit, and whether the caller has an open request. */
export async function readRemedyStep(client: TaskClient, key: RemedyKey) {
  const [offer, request] = await Promise.all([
    client.get(remedyOffers, key),
    getIfReadable(client, refundRequests, key),
  ]);
  return {
    offer: offer && offer.until > client.now() ? offer : undefined,
    isRequested: request !== undefined && request.until > client.now(),
  };
}

interface UnitSteps {
  find(): Promise<readonly Id<"unit">[]>;
  confirm?(units: readonly Id<"unit">[]): Promise<void>;
  opOf(unit: Id<"unit">): Op;
}

/** Submits one operation for each distinct unit, and returns their number. A resumed run keeps its units. */
export async function submitForUnits(client: TaskClient, run: Run, steps: UnitSteps): Promise<number> {
  // A tab that was closed at the confirmation leaves an outdated list.
  if (client.options.idempotencyKey === undefined) await run.removeIfWithoutEffects();
  const all = await rememberIds(run, "unit", async () => distinctIds(await steps.find()));
  for (const [at, batch] of batchesOf(all).entries()) {
    await run.submit(`units ${at}`, async () => {
      if (at === 0) await steps.confirm?.(all);
      return batch.map(steps.opOf);
    });
  }
  return all.length;
}

async function listUnits<T>(client: TaskClient, read: PageReader<T>): Promise<readonly T[]> {
  const { items, next } = await collectPages(read, { limit: LISTED_UNITS_MAX });
  if (next !== undefined) client.warn(`Only ${LISTED_UNITS_MAX} units were read. Name any others.`);
  return items;
}

async function unrequestedUnits(client: TaskClient, recall: Id<"rcll">): Promise<readonly Id<"unit">[]> {
  const me = await client.me();
  const items = await listUnits(client, (page) =>
    client.api.call(listRecalledUnits, { id: recall, ...page }),
  );
  const found: Id<"unit">[] = [];
  for (const { id: unit, owner, isInPart, remedy } of items) {
    if (!owner || !equalBytes(owner, me) || isInPart || remedy) continue;
    const { offer, isRequested } = await readRemedyStep(client, { recall, unit });
    if (!isRequested && offer?.remedy.kind !== "refund") found.push(unit);
  }
  if (found.length > 0) return found;
  throw new InputError(
    "you have no recalled unit without a remedy, a request or an offered refund",
    "If you hold recalled pieces with serial numbers, convert them to units first.",
    "NOT_FOUND",
    { fix: suggest("production.lot.convert") },
  );
}

export const requestRefund = task({
  name: "service.recall.request",
  operations: ["recall.requestRefund"],
  audience: ["participant"],
  title: "Ask for a refund",
  summary: "Ask a recall's issuer to refund your units",
  details: "The issuer learns who you are. If it offers a refund within 30 days, your inbox shows the offer.",
  examples: ['"May crack in frost" --as cy'],
  input: {
    recall: field
      .record(recalls, {
        where: (it, { isMe }) => it.status === "OPEN" && it.cause === "recall" && !isMe(it.issuer),
      })
      .positional(),
    units: unitField({ label: "Units", hint: "By default, all your recalled units" }, makerField)
      .list()
      .optional()
      .positional(),
    maker: makerField,
  },
  execute: (client, { recall, units }, run) =>
    submitForUnits(client, run, {
      find: async () => units ?? (await unrequestedUnits(client, recall)),
      opOf: (unit) => op("recall.requestRefund", { recall, unit }),
    }),
  report: ({ result }) =>
    `Asked for a refund for ${counted(result, "unit")}. Your inbox will show any offer.`,
});

type Reader = Pick<TaskClient, "get" | "me">;

/** For a unit that the caller made. A mark is no evidence, because any holder can spread it to other goods. */
async function isInSource(client: Reader, source: RecallSource, id: Id<"unit">): Promise<boolean> {
  const { batch, job, version } = must(await client.get(unitDetails, id), "the details of a unit");
  const machine = source.kind === "machine" ? await machineInPeriod(client, job, source) : undefined;
  // A batch has the id of its first lot. The issuer cannot read which pieces a later lot had.
  const origins = [id, job, version, batch, machine];
  return subjectsOfSource(source).some((it) => origins.some((origin) => origin && equalBytes(origin, it.id)));
}

async function machineInPeriod(client: Reader, job: Id<"job">, { from, to }: JobPeriod) {
  const period = await client.get(jobPeriods, job);
  return period && period.from <= to && period.to >= from
    ? (await client.get(jobs, job))?.machine
    : undefined;
}

export interface Review {
  readonly unit: Id<"unit">;
  readonly serial: string;
  /** The owner that asked, if one has. */
  readonly owner: Id<"acct"> | undefined;
  /** Why a person must decide. Absent if the unit is preselected. */
  readonly doubt: string | undefined;
}

/** Reads only proven records, so the node cannot make the issuer pay for a unit. */
export async function reviewRefunds(
  client: Reader,
  recall: Id<"rcll">,
  ids: readonly Id<"unit">[],
): Promise<readonly Review[]> {
  const me = await client.me();
  const source = must(await client.get(recallSources, recall), "the recall's source");
  const review = async (unit: Id<"unit">): Promise<Review> => {
    const { serial, maker } = must(await client.get(publicUnits, unit), "a requested unit");
    const request = await client.get(refundRequests, { recall, unit });
    const result = (doubt?: string) => ({ unit, serial, owner: request?.owner, doubt });
    if (!equalBytes(maker, me)) return result("another company made it");
    if (request === undefined) return result("its owner has not asked");
    if (request.wasReturned) return result("it, or a lot that it was merged with, came back from outside");
    return (await isInSource(client, source, unit))
      ? result()
      : result("the recall does not name it, its job, its version or its whole batch");
  };
  const reviews: Review[] = [];
  for (const batch of batchesOf(ids)) reviews.push(...(await Promise.all(batch.map(review))));
  return reviews;
}

export function requestedUnits(client: TaskClient, id: Id<"rcll">): Promise<readonly Id<"unit">[]> {
  return listUnits(client, (page) => client.api.call(listRefundRequests, { id, ...page }));
}
