/** the criteria that a bidder must meet. They only read, so a node can also apply them outside a block. */
import { equalBytes, type Id, must, type Nanos } from "@touchmark/core";
import { BPS, type Context, machines, type StateView } from "@touchmark/engine";
import { certificates } from "../../../records/certificates.ts";
import { programmes } from "../../../records/certification.ts";
import { reputationOf } from "../../../shared/reputation/counters.ts";
import { certificateStatus, programmeStatus } from "../../certification/standing.ts";
import type { BidResources, Eligibility } from "../rfq-records.ts";

export type Bidder = Pick<Context, "get" | "require" | "acting" | "now">;

/** A possible bidder outside a block. The machines and qualifications that are checked must exist. */
export function bidderOf(state: StateView, acting: Id<"acct">, now: Nanos): Bidder {
  return {
    acting,
    now,
    get: (space, key) => state.get(space, key),
    require: (space, key) => must(state.get(space, key), `a record of ${space.name}`),
  };
}

export function hasReputation(
  ctx: Bidder,
  { minCompleted, maxDisputedBps }: Pick<Eligibility, "minCompleted" | "maxDisputedBps">,
): boolean {
  const { completed, disputed, ruledAgainst } = reputationOf(ctx, ctx.acting, "maker");
  const limit = BigInt(completed + ruledAgainst) * BigInt(maxDisputedBps);
  return completed >= minCompleted && BigInt(disputed) * BigInt(BPS) <= limit;
}

export function hasMatchingMachine(
  ctx: Bidder,
  criteria: Eligibility,
  { machine: id }: BidResources,
): boolean {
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

/** Whether the bidder has an active programme, or its machine a valid PASS certificate, for the standard. */
export function meetsStandard(
  ctx: Bidder,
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
