/** who may bid. It is asked with the bid, and never again: what somebody becomes later takes no bid away. */
import { equalBytes, type Id, type Nanos } from "@touchmark/core";
import type { Context } from "../../engine/module.ts";
import { check } from "../../engine/refusal.ts";
import { certificates, programmes } from "../certification/records.ts";
import { programmeStatus, readCertificate } from "../certification/standing.ts";
import { BPS } from "../designs/records.ts";
import { hasRole, needRole } from "../identity/guards.ts";
import { machines, participants, type Role } from "../identity/records.ts";
import { reputationOf } from "../reputation/counters.ts";
import type { BidMeans, Eligibility } from "./records.ts";

/** a role that is over before the award would be a way out, for a bidder and for a buyer with a friend. */
export function needLasting(ctx: Context, id: Id<"acct"> | undefined, role: Role, until: Nanos): void {
  if (id !== undefined) check(hasRole(ctx.need(participants, id), role, until), "ROLE_MISSING", { role });
}

/** Refused with NOT_ELIGIBLE, and `what` is missing. */
export function checkEligible(ctx: Context, asked: Eligibility, means: BidMeans): void {
  const { role, invited, standards } = asked;
  if (role !== undefined) needRole(ctx, ctx.acting, role);
  const isInvited = invited.length === 0 || invited.some((it) => equalBytes(it, ctx.acting));
  check(isInvited, "NOT_ELIGIBLE", { what: "invitation" });
  check(isOfRepute(ctx, asked), "NOT_ELIGIBLE", { what: "reputation" });
  check(isEquipped(ctx, asked, means), "NOT_ELIGIBLE", { what: "machine" });
  const isCertified = standards.every((standard) => hasPaper(ctx, standard, means));
  check(isCertified, "NOT_ELIGIBLE", { what: "standards" });
}

function isOfRepute(ctx: Context, { minCompleted, maxDisputedBps }: Eligibility): boolean {
  const { completed, disputed, ruledAgainst } = reputationOf(ctx, ctx.acting, "maker");
  const most = BigInt(completed + ruledAgainst) * BigInt(maxDisputedBps);
  return completed >= minCompleted && BigInt(disputed) * BigInt(BPS) <= most;
}

function isEquipped(ctx: Context, asked: Eligibility, { machine: id }: BidMeans): boolean {
  const { tags, model, regions } = asked;
  const isAsked = tags.length > 0 || model !== undefined || regions.length > 0;
  if (id === undefined) return !isAsked;
  const machine = ctx.need(machines, id);
  return (
    equalBytes(machine.owner, ctx.acting) &&
    machine.status === "ACTIVE" &&
    tags.every((tag) => machine.tags.includes(tag)) &&
    (model === undefined || machine.model === model) &&
    (regions.length === 0 || regions.includes(machine.region))
  );
}

/** A programme of its own that runs, or a certificate that its machine has passed. */
function hasPaper(ctx: Context, standard: Id<"stnd">, { papers, machine }: BidMeans): boolean {
  return papers.some((paper) => {
    if (paper.kind === "programme") {
      const programme = ctx.need(programmes, paper.id);
      const isOwn = equalBytes(programme.producer, ctx.acting);
      return (
        isOwn && equalBytes(programme.standard, standard) && programmeStatus(programme, ctx.now) === "ACTIVE"
      );
    }
    const { subject, standard: of, verdict } = ctx.need(certificates, paper.id);
    const isOfMachine =
      subject.kind === "machine" && machine !== undefined && equalBytes(subject.id, machine);
    const isGood = verdict === "PASS" && readCertificate(ctx, paper.id, ctx.now) === "VALID";
    return isOfMachine && isGood && equalBytes(of, standard);
  });
}
