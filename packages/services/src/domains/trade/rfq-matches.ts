/** Matches makers to an RFQ with the checks that the ledger applies to a bid. */

import type { MakerMatch, Page } from "@touchmark/api";
import { equalBytes, type Id, idToText } from "@touchmark/core";
import { ReadBudget } from "@touchmark/node/execution/read-budget";
import {
  BPS,
  hasMatchingMachine,
  hasReputation,
  hasRole,
  isIndependent,
  meetsStandard,
  type Rfq,
  standards,
} from "@touchmark/state";
import { type Condition, marks, type Sql } from "../../indexer/database.ts";
import { accountText } from "../../indexer/ids.ts";
import type { Present } from "../../indexer/records.ts";
import {
  type Candidate,
  describeMachine,
  describeMaker,
  examineMakers,
  hasTag,
  resourcesOf,
} from "./makers.ts";

export interface MatchQuery {
  readonly include: "eligible" | "all";
  /** Examines only this maker. */
  readonly maker?: Id<"acct"> | undefined;
  readonly after: number;
  readonly limit: number;
}

const DETAIL_CHARACTERS_MAX = 256;

type Reason = MakerMatch["reasons"][number];

function participantReasons(rfq: Rfq, candidate: Candidate): readonly Reason[] {
  const { bidder, participant } = candidate;
  const { role, invited, minCompleted, maxDisputedBps } = rfq.eligibility;
  const { inspector, carrier, arbiter } = rfq.agreement;
  const reasons: Reason[] = [];
  const add = (criterion: string, isMet: boolean, detail: string) =>
    reasons.push({ criterion, isMet, detail });
  const isOwnParty = [rfq.buyer, inspector, carrier, arbiter].some(
    (it) => it !== undefined && !isIndependent(bidder, it, bidder.acting, bidder.now),
  );
  if (isOwnParty) add("independence", false, "independent of the buyer, inspector, carrier and arbiter");
  if (!hasRole(participant, "maker", rfq.decidedBy)) add("role", false, "role maker until the award");
  if (role !== undefined) add("role", hasRole(participant, role, bidder.now), `role ${role}`);
  if (invited.length > 0) {
    add(
      "invitation",
      invited.some((it) => equalBytes(it, bidder.acting)),
      "an invitation",
    );
  }
  const hasRecord = hasReputation(bidder, rfq.eligibility);
  if (minCompleted > 0 || maxDisputedBps < BPS || !hasRecord) {
    add(
      "reputation",
      hasRecord,
      `at least ${minCompleted} completed and at most ${maxDisputedBps / 100}% disputed`,
    );
  }
  return reasons;
}

/** How a bid with this machine would fare. */
function withMachine(
  { eligibility }: Rfq,
  { bidder, qualifications: held }: Candidate,
  machine: Id<"mach"> | undefined,
) {
  const { tags, model, regions } = eligibility;
  const needs = [
    ...(model === undefined ? [] : [`model ${model}`]),
    ...tags,
    ...(regions.length === 0 ? [] : [`region ${regions.join(" or ")}`]),
  ].join(", ");
  const isMet = hasMatchingMachine(bidder, eligibility, resourcesOf(machine, []));
  const reasons: Reason[] =
    needs === ""
      ? []
      : [
          {
            criterion: "machine",
            isMet,
            detail: `a machine with ${needs}`.slice(0, DETAIL_CHARACTERS_MAX).toWellFormed(),
          },
        ];
  const qualifications = eligibility.standards.flatMap((id) => {
    const found = held(id, machine).find((it) => meetsStandard(bidder, id, resourcesOf(machine, [it])));
    const detail = `certification under ${bidder.get(standards, id)?.code ?? idToText("stnd", id)}`;
    reasons.push({ criterion: "standards", isMet: found !== undefined, detail });
    return found === undefined ? [] : [found];
  });
  return { machine, qualifications, reasons, unmet: reasons.filter((it) => !it.isMet).length };
}

export function matchOf(rfq: Rfq, candidate: Candidate): MakerMatch {
  const machines = new ReadBudget().take([...candidate.machines, undefined]);
  const options = Array.from(machines, (it) => withMachine(rfq, candidate, it));
  const best = options.reduce((a, b) => (b.unmet < a.unmet ? b : a));
  const reasons = [...participantReasons(rfq, candidate), ...best.reasons];
  return {
    ...describeMaker(candidate),
    isEligible: reasons.every((it) => it.isMet),
    machine: best.machine && describeMachine(candidate.bidder, best.machine),
    qualifications: best.qualifications,
    reasons,
  };
}

function isAmong(ids: readonly Id<"acct">[]): readonly Condition[] {
  return ids.length === 0 ? [] : [[`k.id IN (${marks(ids)})`, ...ids.map(accountText)]];
}

export function findMatches(
  sql: Sql,
  present: Present,
  rfq: Rfq,
  query: MatchQuery,
): Promise<Page<MakerMatch>> {
  const { include, after, limit } = query;
  const { invited, tags, model } = rfq.eligibility;
  const maker = [
    ...isAmong(query.maker === undefined ? [] : [query.maker]),
    ...isAmong(include === "all" ? [] : invited),
  ];
  const ofModel: readonly Condition[] = model === undefined ? [] : [["m.model = ?", model]];
  const machine = include === "all" ? [] : [...tags.map(hasTag), ...ofModel];
  return examineMakers(sql, present, { maker, machine, after, limit }, (candidate) => {
    const match = matchOf(rfq, candidate);
    return match.isEligible || include === "all" ? match : undefined;
  });
}
