/** bidder eligibility. It is checked once, at bid time, so later changes never invalidate a bid. */
import { equalBytes, type Id, type Nanos } from "@touchmark/core";
import type { Context } from "../../engine/module.ts";
import { check } from "../../engine/refusal.ts";
import { certificates, programmes } from "../certification/records.ts";
import { certificateStatus, programmeStatus } from "../certification/standing.ts";
import { BPS } from "../designs/records.ts";
import { hasRole, requireRole } from "../identity/guards.ts";
import { machines, participants, type Role } from "../identity/records.ts";
import { reputationOf } from "../reputation/counters.ts";
import type { BidResources, Eligibility } from "./records.ts";

/** a role that expired before the award would let a bidder or the buyer back out at no cost. */
export function requireRoleUntil(ctx: Context, id: Id<"acct"> | undefined, role: Role, until: Nanos): void {
  if (id !== undefined) check(hasRole(ctx.require(participants, id), role, until), "ROLE_MISSING", { role });
}

export function checkEligible(ctx: Context, criteria: Eligibility, resources: BidResources): void {
  const { role, invited, standards } = criteria;
  if (role !== undefined) requireRole(ctx, ctx.acting, role);
  const isInvited = invited.length === 0 || invited.some((it) => equalBytes(it, ctx.acting));
  check(isInvited, "NOT_ELIGIBLE", { what: "invitation" });
  check(hasReputation(ctx, criteria), "NOT_ELIGIBLE", { what: "reputation" });
  check(hasMatchingMachine(ctx, criteria, resources), "NOT_ELIGIBLE", { what: "machine" });
  const isCertified = standards.every((standard) => meetsStandard(ctx, standard, resources));
  check(isCertified, "NOT_ELIGIBLE", { what: "standards" });
}

function hasReputation(ctx: Context, { minCompleted, maxDisputedBps }: Eligibility): boolean {
  const { completed, disputed, ruledAgainst } = reputationOf(ctx, ctx.acting, "maker");
  const limit = BigInt(completed + ruledAgainst) * BigInt(maxDisputedBps);
  return completed >= minCompleted && BigInt(disputed) * BigInt(BPS) <= limit;
}

function hasMatchingMachine(ctx: Context, criteria: Eligibility, { machine: id }: BidResources): boolean {
  const { tags, model, regions } = criteria;
  const isRequired = tags.length > 0 || model !== undefined || regions.length > 0;
  if (id === undefined) return !isRequired;
  const machine = ctx.require(machines, id);
  return (
    equalBytes(machine.owner, ctx.acting) &&
    machine.status === "ACTIVE" &&
    tags.every((tag) => machine.tags.includes(tag)) &&
    (model === undefined || machine.model === model) &&
    (regions.length === 0 || regions.includes(machine.region))
  );
}

/**
 * Whether the bidder has an active programme for the standard, or its machine has a valid passing
 * certificate.
 */
function meetsStandard(
  ctx: Context,
  standard: Id<"stnd">,
  { qualifications, machine }: BidResources,
): boolean {
  return qualifications.some((qualification) => {
    if (qualification.kind === "programme") {
      const programme = ctx.require(programmes, qualification.id);
      const isOwn = equalBytes(programme.producer, ctx.acting);
      return (
        isOwn && equalBytes(programme.standard, standard) && programmeStatus(programme, ctx.now) === "ACTIVE"
      );
    }
    const { subject, standard: certifiedStandard, verdict } = ctx.require(certificates, qualification.id);
    const coversMachine =
      subject.kind === "machine" && machine !== undefined && equalBytes(subject.id, machine);
    const isValid = verdict === "PASS" && certificateStatus(ctx, qualification.id, ctx.now) === "VALID";
    return coversMachine && isValid && equalBytes(certifiedStandard, standard);
  });
}
