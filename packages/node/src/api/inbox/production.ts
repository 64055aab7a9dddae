/** Inbox rules for jobs, units, seals, lots, machines and programmes. */
import type { Id } from "@touchmark/core";
import {
  type Audit,
  accreditationOf,
  holdersOf,
  isIndependent,
  isInGoodStanding,
  type Job,
  type Lot,
  type Machine,
  type Office,
  orders,
  type Programme,
  type Seal,
  sealCases,
  standards,
  type Unit,
  units,
} from "@touchmark/state";
import { type InboxContext, isMe, type Task, task } from "./rule.ts";

const OFFER_EXPIRES = "The offer expires.";

export function* jobTasks(ctx: InboxContext, { maker, status, dueBy }: Job): Iterable<Task> {
  if (isMe(ctx, maker) && (status === "OPEN" || status === "RUNNING"))
    yield task(status === "OPEN" ? "job.start" : "job.finish", dueBy, "The job ends unfinished.");
}

export function* unitTasks(ctx: InboxContext, { offer, order: id }: Unit): Iterable<Task> {
  if (offer === undefined || !isMe(ctx, offer.to)) return;
  // One task of the order covers all the units that are on their way to its buyer.
  const order = id && ctx.require(orders, id);
  const isInTransit = order?.status === "SHIPPED" || order?.status === "DELIVERED";
  if (!(isInTransit && isMe(ctx, order.terms.buyer, order.terms.carrier)))
    yield task("unit.accept", offer.until, OFFER_EXPIRES);
}

/** For a participant on the list of arbiters. Any of them may rule if it is independent. */
export function* sealTasks(ctx: InboxContext, { status, unit }: Seal, id: Id<"seal">): Iterable<Task> {
  if (status !== "SUSPECT" || unit === undefined) return;
  const report = ctx.get(sealCases, id);
  const { owner } = holdersOf(ctx, ctx.require(units, unit));
  if (![owner, report?.by ?? owner].every((it) => isIndependent(ctx, ctx.acting, it, ctx.now))) return;
  const otherwise = report === undefined ? "The seal stays suspect." : "The seal counts as genuine.";
  yield task("seal.rule", report?.until, otherwise);
}

export function* lotTasks(ctx: InboxContext, { offer }: Lot): Iterable<Task> {
  if (isMe(ctx, offer?.to)) yield task("lot.accept", offer?.until, OFFER_EXPIRES);
}

export function* machineTasks(ctx: InboxContext, { offer }: Machine): Iterable<Task> {
  if (isMe(ctx, offer)) yield task("machine.accept", undefined, "The machine stays with its owner.");
}

/** `audits` are those of this programme. */
export function* programmeTasks(
  ctx: InboxContext,
  programme: Programme,
  audits: readonly Audit[],
): Iterable<Task> {
  const { standard, producer, status, lapsesAt, failedAt = 0n } = programme;
  const { acting: holder, now } = ctx;
  if (status !== "APPLIED" || !isIndependent(ctx, holder, producer, now)) return;
  const holds = (office: Office) => accreditationOf(ctx, { standard, holder, office }, now) !== undefined;
  const { auditMaxAge, status: edition } = ctx.require(standards, standard);
  if (edition !== "CURRENT") return;
  const usable = audits.filter(
    (it) =>
      it.verdict === "PASS" &&
      it.at > failedAt &&
      now - it.at <= auditMaxAge &&
      isInGoodStanding(ctx, it.accreditation),
  );
  const otherwise = "The application lapses.";
  if (usable.length === 0 && holds("auditor")) yield task("programme.audit", lapsesAt, otherwise);
  if (holds("certifier") && usable.some((it) => isIndependent(ctx, holder, it.auditor, now)))
    yield task("programme.certify", lapsesAt, otherwise);
}
