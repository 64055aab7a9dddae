/** an accreditation shows competence, and an appointment shows the consent of the assessed company. */

import { equalBytes, type Id, type Nanos } from "@touchmark/core";
import {
  acct,
  type Context,
  check,
  event,
  named,
  operation,
  requireVerified,
  type StateView,
} from "@touchmark/engine";
import { assessors, type FormerOwner, REPORTING_TERM } from "../../records/certification.ts";
import { lotAcquisitions, lots } from "../../records/materials.ts";
import { makersOfLot } from "../../shared/warnings/lot-makers.ts";

/** Beyond this many earlier lots, a dismissed assessor must name the lot that it sampled. */
const ANCESTORS_MAX = 64;

const pairFields = { company: acct, assessor: acct } as const;
const appointed = event("assessor.appointed", 233, pairFields, named("company", "assessor"));
const dismissed = event("assessor.dismissed", 234, pairFields, named("company", "assessor"));

export const appoint = operation({
  name: "assessor.appoint",
  number: 233,
  fields: { assessor: acct },
  who: "Any participant",
  rights: { staff: ["quality"], session: "scoped", essential: false },
  staffCost: { approver: "The assessor can then fail the company's goods" },
  description:
    "Let a verified laboratory, auditor or certifier assess your programmes, designs, machines and goods, and correct the meters of your contracts. It still needs its accreditation or role.",
  codes: ["SAME_PARTY"],
  events: [appointed],
  run(ctx, { assessor }) {
    const key = { company: ctx.acting, assessor };
    check(!equalBytes(ctx.acting, assessor), "SAME_PARTY");
    requireVerified(ctx, assessor);
    // A new start would let the company exclude the designs, machines and units that it has just transferred.
    const appointedAt = reportingAppointment(ctx, ctx.acting, assessor)?.appointedAt ?? ctx.now;
    ctx.put(assessors, key, { appointedAt, dismissedAt: undefined });
    ctx.emit(appointed, key);
  },
});

export const dismiss = operation({
  name: "assessor.dismiss",
  number: 234,
  fields: { assessor: acct },
  who: "The participant that appointed the assessor",
  rights: { staff: ["quality"], session: "scoped", essential: true },
  staffCost: { approver: "It ends the independent assessment of the company's goods" },
  isRevocation: true,
  description:
    "End an appointment. For 90 days, the assessor can still report a failure, except of later goods. A certifier keeps its programmes.",
  events: [dismissed],
  alwaysAllowed: true,
  run(ctx, { assessor }) {
    const key = { company: ctx.acting, assessor };
    check(isAppointed(ctx, ctx.acting, assessor), "WRONG_STATUS", {
      reason: "the assessor is not appointed",
    });
    ctx.put(assessors, key, { ...ctx.require(assessors, key), dismissedAt: ctx.now });
    ctx.emit(dismissed, key);
  },
});

export function isAppointed(state: StateView, company: Id<"acct">, assessor: Id<"acct">): boolean {
  const record = state.get(assessors, { company, assessor });
  return record !== undefined && record.dismissedAt === undefined;
}

/** It outlasts a dismissal, or a company could prevent a failure by dismissing the assessor that has found it. */
function reportingAppointment(ctx: Context, company: Id<"acct">, assessor: Id<"acct">) {
  const record = ctx.get(assessors, { company, assessor });
  return ctx.now <= (record?.dismissedAt ?? ctx.now) + REPORTING_TERM ? record : undefined;
}

/**
 * Refuses unless one of the companies has appointed the acting participant. Only goods have `madeAt`. The former
 * owners are read last, because a client's preview cannot read them.
 */
export function requireAppointed(
  ctx: Context,
  companies: readonly Id<"acct">[],
  verdict?: "PASS" | "FAIL",
  madeAt?: Nanos,
  readFormerOwners: () => readonly FormerOwner[] = () => [],
): void {
  const hasConsent = (company: Id<"acct">, until?: Nanos) => {
    const record = reportingAppointment(ctx, company, ctx.acting);
    if (record === undefined || (until !== undefined && record.appointedAt > until)) return false;
    const { dismissedAt } = record;
    if (dismissedAt === undefined) return true;
    return verdict === "FAIL" && (madeAt ?? dismissedAt) <= dismissedAt;
  };
  if (companies.some((it) => hasConsent(it))) return;
  check(
    verdict === "FAIL" && readFormerOwners().some((it) => hasConsent(it.owner, it.until)),
    "NOT_APPOINTED",
  );
}

function arrivalOf(ctx: Context, id: Id<"lot">): Nanos {
  return ctx.get(lotAcquisitions, id) ?? ctx.require(lots, id).registeredAt;
}

/** Whether the lot, or one that it was split or merged from, passes the test. */
function hasSource(ctx: Context, id: Id<"lot">, passes: (source: Id<"lot">) => boolean): boolean {
  const sources = [id];
  for (const source of sources) {
    if (passes(source)) return true;
    sources.push(...ctx.require(lots, source).parents.slice(0, ANCESTORS_MAX - sources.length));
  }
  return false;
}

/** Refuses unless the acting participant is an assessor of the lot's maker or owner. A dismissal excludes later goods. */
export function requireRightToFail(ctx: Context, id: Id<"lot">): void {
  const isAssessorOf = (company: Id<"acct">, hadBy: (source: Id<"lot">, time: Nanos) => boolean) => {
    const record = reportingAppointment(ctx, company, ctx.acting);
    if (record === undefined) return false;

    const { dismissedAt } = record;
    return dismissedAt === undefined || hasSource(ctx, id, (it) => hadBy(it, dismissedAt));
  };

  const { owner } = ctx.require(lots, id);
  const existedBy = (source: Id<"lot">, time: Nanos) => ctx.require(lots, source).registeredAt <= time;
  if (makersOfLot(ctx, id).some((it) => isAssessorOf(it, existedBy))) return;

  const wasHeldBy = (source: Id<"lot">, time: Nanos) =>
    equalBytes(ctx.require(lots, source).owner, owner) && arrivalOf(ctx, source) <= time;
  check(isAssessorOf(owner, wasHeldBy), "NOT_APPOINTED");
}
