/** State invariants of reward programmes (RW-1 to RW-5). */
import { bytesToHex, equalBytes, type Id, must } from "@touchmark/core";
import { holds, participants, type StateView } from "@touchmark/engine";
import { type Reader, readAll, viewOf } from "@touchmark/engine/testing";
import {
  claimedWork,
  type Reward,
  type RewardClaim,
  rewardClaims,
  rewards,
  rewardTotals,
} from "../../../src/modules/rewards/records.ts";
import { designVersions } from "../../../src/records/designs.ts";
import { jobs } from "../../../src/records/fabrication.ts";
import { kits } from "../../../src/records/kits.ts";
import { services } from "../../../src/records/meters.ts";
import { jobPeriods } from "../../../src/records/recalls.ts";
import { unitConditions } from "../../../src/records/remanufacture.ts";
import { units } from "../../../src/records/units.ts";

type ClaimEntry = readonly [Id<"rwcl">, RewardClaim];

export function rewardViolations(reader: Reader): readonly string[] {
  const claims = [...readAll(reader, rewardClaims)];
  const violations: string[] = [];
  for (const [id, reward] of readAll(reader, rewards)) {
    const own = claims.filter(([, it]) => equalBytes(it.reward, id));
    const faults = [
      ...moneyFaults(viewOf(reader), reward, own),
      ...limitFaults(reader, id, reward, own),
      ...own.flatMap(([, it]) => [...workFaults(reader, reward, it)]),
    ];
    violations.push(...faults.map((it) => `reward ${bytesToHex(id)}: ${it}`));
  }
  return violations;
}

function leftIn(view: StateView, hold: Id<"hold">): number {
  return view.get(holds, hold)?.left ?? 0;
}

function totalOf(claims: readonly ClaimEntry[], ...statuses: readonly RewardClaim["status"][]): number {
  return claims.reduce((sum, [, it]) => (statuses.includes(it.status) ? sum + it.amount : sum), 0);
}

/** RW-1, RW-2: the counters match the claims, and the hold matches the counters. */
function* moneyFaults(view: StateView, reward: Reward, claims: readonly ClaimEntry[]): Iterable<string> {
  const { budget, available, reserved, paid, hold, status } = reward;
  if (reserved !== totalOf(claims, "PENDING"))
    yield `${reserved} is reserved, which differs from the pending claims`;
  if (paid !== totalOf(claims, "PAID")) yield `${paid} is paid, which differs from the paid claims`;
  if (available !== (status === "OPEN" ? budget - reserved - paid : 0))
    yield `${status} with ${available} available`;
  if (leftIn(view, hold) !== available + reserved) yield `the hold contains ${leftIn(view, hold)}`;
}

/** RW-4, RW-5: no work is claimed twice, and no legal entity exceeds the cap. */
function* limitFaults(
  reader: Reader,
  id: Id<"rwrd">,
  { cap }: Reward,
  claims: readonly ClaimEntry[],
): Iterable<string> {
  const view = viewOf(reader);
  const entityOf = ({ claimant }: RewardClaim) =>
    must(view.get(participants, claimant), "a claimant").legalDigest;
  for (const [claimId, claim] of claims) {
    const listed = view.get(claimedWork, { reward: id, work: claim.work });
    if ((listed !== undefined && equalBytes(listed, claimId)) === (claim.status === "LAPSED"))
      yield `a ${claim.status} claim does not match the index of claimed work`;
    const legalDigest = entityOf(claim);
    const total = totalOf(
      claims.filter(([, it]) => equalBytes(entityOf(it), legalDigest)),
      "PENDING",
      "PAID",
    );
    if (total > cap) yield `a legal entity has claimed ${total}, above the cap`;
    if (view.get(rewardTotals, { reward: id, legalDigest }) !== (total === 0 ? undefined : total))
      yield `a legal entity's stored total differs from ${total}`;
    if (view.get(participants, claim.claimant)?.memberSince === undefined)
      yield "a claimant was never verified";
  }
}

/** RW-3: the records that prove a claim. A unit's condition keeps only the latest work, which may be a later one. */
function* workFaults(reader: Reader, reward: Reward, claim: RewardClaim): Iterable<string> {
  const view = viewOf(reader);
  const { work, claimant, claimedAt } = claim;
  const subject = work.kind === "kit" ? view.get(kits, work.id) : view.get(units, work.id);
  const design = subject && view.get(designVersions, subject.version)?.design;
  if (
    design === undefined ||
    (reward.designs.length > 0 && !reward.designs.some((it) => equalBytes(it, design)))
  )
    yield "a claim is for an ineligible design";
  const isProven = proofsOf(reader, reward, claim).some(
    (it) =>
      it !== undefined && it.at >= reward.openedAt && (equalBytes(it.by, claimant) || it.at >= claimedAt),
  );
  if (!isProven) yield `no record proves a claim for ${work.kind}`;
}

function proofsOf(reader: Reader, { regions }: Reward, { work, service }: RewardClaim) {
  const view = viewOf(reader);
  if (work.kind === "kit") {
    const { author, publishedAt, version, machineModel } = must(view.get(kits, work.id), "a kit");
    const hasEarlier = [...readAll(reader, kits)].some(
      ([, it]) =>
        equalBytes(it.version, version) && it.machineModel === machineModel && it.publishedAt < publishedAt,
    );
    return hasEarlier ? [] : [{ by: author, at: publishedAt }];
  }
  if (work.kind === "production") {
    const { job, maker, royalty } = must(view.get(units, work.id), "a unit");
    const at = view.get(jobPeriods, job)?.from;
    const isLocal = regions.some((it) => `${view.get(jobs, job)?.region}-`.startsWith(`${it}-`));
    return at !== undefined && isLocal && royalty === "PAID" ? [{ by: maker, at }] : [];
  }
  const record = service && view.get(services, service);
  if (record !== undefined)
    return equalBytes(record.unit, work.id) ? [{ by: record.organisation, at: record.at }] : [];
  const { repaired, reconditioned, remanufactured, recycled } = view.get(unitConditions, work.id) ?? {};
  return { repair: [repaired, reconditioned], remanufacture: [remanufactured], recycling: [recycled] }[
    work.kind
  ];
}
