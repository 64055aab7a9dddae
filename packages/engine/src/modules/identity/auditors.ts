/** I-29: read access for an auditor. It is no delegation, because a delegate is public and not independent (I-4). */

import { addNanos, DAY, Duration, equalBytes, type Id } from "@touchmark/core";
import { requireActing, requireDistinct, withoutId } from "../../execution/checks.ts";
import { type Context, event, operation } from "../../execution/module.ts";
import { check } from "../../execution/refusal.ts";
import { acct } from "../../records/identity.ts";
import {
  AUDITOR_GRANTS_MAX,
  auditedCompanies,
  auditorGrantOf,
  auditorGrants,
  auditTermsFields,
  companyAuditors,
} from "../../records/staff.ts";
import { named } from "../../store/visibility.ts";
import { requireVerified } from "./guards.ts";

const TERM_MAX = Duration.of(365n * DAY);

const pairFields = { company: acct, auditor: acct } as const;
const parties = named("company", "auditor");
const granted = event("auditor.granted", 780, { ...pairFields, ...auditTermsFields }, parties);
const accepted = event("auditor.accepted", 781, pairFields, parties);
const revoked = event("auditor.revoked", 782, pairFields, parties);

/** Adds to the sender's own list, and drops the participants whose grants have ended. */
function addToList(
  ctx: Context,
  list: typeof companyAuditors,
  added: Id<"acct">,
  isCurrent: (other: Id<"acct">) => boolean,
): void {
  const others = withoutId(ctx.get(list, ctx.acting) ?? [], added).filter(isCurrent);
  check(others.length < AUDITOR_GRANTS_MAX, "TOO_MANY_OPEN", { max: AUDITOR_GRANTS_MAX });
  ctx.put(list, ctx.acting, [...others, added]);
}

export const grant = operation({
  name: "auditor.grant",
  number: 780,
  fields: { auditor: acct, ...auditTermsFields },
  who: "The company, with its own key",
  rights: { staff: [], session: "never", essential: false },
  description:
    "Let a verified participant read your records in these `areas` for up to 365 days, once it has accepted. This replaces an earlier grant. You can have 16 auditors.",
  codes: ["SAME_PARTY"],
  events: [granted],
  by: ["key"],
  run(ctx, { auditor, areas, until }) {
    const { acting: company, now } = ctx;
    check(!equalBytes(company, auditor), "SAME_PARTY");
    requireVerified(ctx, auditor);
    requireDistinct(areas);
    check(until > now, "DEADLINE_PASSED");
    const latest = addNanos(now, TERM_MAX);
    check(until <= latest, "DEADLINE_OUT_OF_BOUNDS", { time: until, latest });
    addToList(ctx, companyAuditors, auditor, (it) => auditorGrantOf(ctx, company, it, now) !== undefined);
    const earlier = auditorGrantOf(ctx, company, auditor, now);
    ctx.put(auditorGrants, { company, auditor }, { areas, until, accepted: earlier?.accepted === true });
    ctx.emit(granted, { company, auditor, areas, until });
  },
});

/** Without this step, a rival could fill an auditor's list, and count its clients from the refusal. */
export const accept = operation({
  name: "auditor.accept",
  number: 781,
  fields: { company: acct },
  who: "The auditor",
  rights: { staff: [], session: "never", essential: false },
  description: "Accept a company's grant of read access. You can audit 16 companies at a time.",
  events: [accepted],
  by: ["key"],
  run(ctx, { company }) {
    const { acting: auditor, now } = ctx;
    const record = ctx.require(auditorGrants, { company, auditor });
    check(now <= record.until, "DEADLINE_PASSED");
    addToList(
      ctx,
      auditedCompanies,
      company,
      (it) => auditorGrantOf(ctx, it, auditor, now)?.accepted === true,
    );
    ctx.put(auditorGrants, { company, auditor }, { ...record, accepted: true });
    ctx.emit(accepted, { company, auditor });
  },
});

export const revoke = operation({
  name: "auditor.revoke",
  number: 782,
  fields: pairFields,
  who: "The company or the auditor",
  rights: { staff: [], session: "never", essential: true },
  isRevocation: true,
  description: "End an auditor's read access at once.",
  events: [revoked],
  alwaysAllowed: true,
  by: ["key"],
  run(ctx, { company, auditor }) {
    requireActing(ctx, company, auditor);
    ctx.require(auditorGrants, { company, auditor });
    ctx.remove(auditorGrants, { company, auditor });
    ctx.emit(revoked, { company, auditor });
  },
});

export function revokeAuditorsOf(ctx: Context, company: Id<"acct">): void {
  for (const auditor of ctx.get(companyAuditors, company) ?? []) {
    ctx.remove(auditorGrants, { company, auditor });
  }
}
