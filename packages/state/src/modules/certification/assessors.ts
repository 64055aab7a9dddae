/** an accreditation shows competence, and an appointment shows the consent of the assessed company (ADR 161). */

import { DAY, equalBytes, type Id, type Nanos } from "@touchmark/core";
import { type Context, event, operation } from "../../engine/module.ts";
import { check } from "../../engine/refusal.ts";
import { assessors } from "../../records/certification.ts";
import { acct } from "../../records/identity.ts";
import type { StateView } from "../../store/keyspace.ts";
import { named } from "../../store/visibility.ts";
import { requireVerified } from "../identity/guards.ts";

/** How long a dismissed assessor can still report a failure. */
const REPORTING_TERM = 90n * DAY;

const pairFields = { company: acct, assessor: acct } as const;
const appointed = event("assessor.appointed", 233, pairFields, named("company", "assessor"));
const dismissed = event("assessor.dismissed", 234, pairFields, named("company", "assessor"));

export const appoint = operation({
  name: "assessor.appoint",
  number: 233,
  fields: { assessor: acct },
  who: "Any participant",
  rights: { staff: [], withApproval: ["quality"], session: "scoped", essential: false },
  description:
    "Let a verified laboratory, auditor or certifier assess your programmes, designs, machines and goods, and correct the meters of your contracts. It still needs its accreditation or role.",
  codes: ["SAME_PARTY"],
  events: [appointed],
  run(ctx, { assessor }) {
    const key = { company: ctx.acting, assessor };
    check(!equalBytes(ctx.acting, assessor), "SAME_PARTY");
    requireVerified(ctx, assessor);
    ctx.put(assessors, key, { dismissedAt: undefined });
    ctx.emit(appointed, key);
  },
});

export const dismiss = operation({
  name: "assessor.dismiss",
  number: 234,
  fields: { assessor: acct },
  who: "The participant that appointed the assessor",
  rights: { staff: [], withApproval: ["quality"], session: "scoped", essential: true },
  description:
    "End an appointment. For 90 days, the assessor can still report a failure, except of later goods. A certifier keeps its programmes.",
  events: [dismissed],
  alwaysAllowed: true,
  run(ctx, { assessor }) {
    const key = { company: ctx.acting, assessor };
    check(isAppointed(ctx, ctx.acting, assessor), "WRONG_STATUS", {
      reason: "the assessor is not appointed",
    });
    ctx.put(assessors, key, { dismissedAt: ctx.now });
    ctx.emit(dismissed, key);
  },
});

export function isAppointed(state: StateView, company: Id<"acct">, assessor: Id<"acct">): boolean {
  const record = state.get(assessors, { company, assessor });
  return record !== undefined && record.dismissedAt === undefined;
}

/** Refuses unless one of the companies has appointed the acting participant. Only goods have `madeAt`. */
export function requireAppointed(
  ctx: Context,
  companies: readonly Id<"acct">[],
  verdict?: "PASS" | "FAIL",
  madeAt?: Nanos,
): void {
  const hasConsent = companies.some((company) => {
    const record = ctx.get(assessors, { company, assessor: ctx.acting });
    if (record === undefined) return false;
    const { dismissedAt } = record;
    if (dismissedAt === undefined) return true;
    // A company could otherwise prevent a failure by dismissing the assessor that has found it.
    return (
      verdict === "FAIL" && (madeAt ?? dismissedAt) <= dismissedAt && ctx.now <= dismissedAt + REPORTING_TERM
    );
  });
  check(hasConsent, "NOT_APPOINTED");
}
