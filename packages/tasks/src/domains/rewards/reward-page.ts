/** Describes a reward programme and its claims for people. */

import { durationInWords } from "@touchmark/client/text";
import { equalBytes, type Id, idToText } from "@touchmark/core";
import { designs, kits, publicUnits } from "@touchmark/state";
import {
  type Reward,
  type RewardActivity,
  type RewardClaim,
  type RewardWork,
  rewardClaims,
} from "@touchmark/state/rewards";
import { quotedTitle } from "../../records/design-lookup.ts";
import { type Found, participantName } from "../../records/names.ts";
import { findRelated } from "../../records/related.ts";
import type { TaskClient } from "../../runtime/client.ts";
import { moneyLine, type SummaryLine } from "../../runtime/summary.ts";

export const REWARD_ACTIVITY_NAMES: Readonly<Record<RewardActivity, string>> = {
  production: "Local production",
  kit: "First tested kit",
  repair: "Repair",
  remanufacture: "Remanufacture",
  recycling: "Recycling",
};

/** For example "Repair of HUB-1". */
export async function describeWork(client: TaskClient, work: RewardWork): Promise<string> {
  const activity = REWARD_ACTIVITY_NAMES[work.kind];
  if (work.kind !== "kit") {
    return `${activity} of ${(await client.get(publicUnits, work.id))?.serial ?? idToText("unit", work.id)}`;
  }
  const { version, machineModel } = await client.require(kits, work.id);
  return `${activity} for ${await quotedTitle(client, version)} on ${machineModel}`;
}

export function rewardRateLines(
  client: TaskClient,
  { rates, cap, currency }: Pick<Reward, "rates" | "cap" | "currency">,
): Promise<readonly SummaryLine[]> {
  return Promise.all([
    ...rates.map(({ activity, amount }) =>
      moneyLine(client, `${REWARD_ACTIVITY_NAMES[activity]}, each`, amount, currency),
    ),
    moneyLine(client, "Cap for each legal entity", cap, currency),
  ]);
}

/** One sentence for each condition. */
export async function describeRewardTerms(
  client: TaskClient,
  terms: Pick<Reward, "attestors" | "designs" | "regions" | "reviewTerm">,
): Promise<readonly string[]> {
  const { regions, reviewTerm } = terms;
  const attestors = await Promise.all(terms.attestors.map((it) => participantName(client, it)));
  const titles = await Promise.all(
    terms.designs.map(async (it) => quotedTitle(client, (await client.require(designs, it)).head)),
  );
  return [
    titles.length === 0 ? "Every design is eligible." : `Eligible designs: ${titles.join(", ")}.`,
    ...(regions.length === 0 ? [] : [`Production is local if the machine is in ${regions.join(" or ")}.`]),
    "Only work that the ledger records after the programme opens counts.",
    `A claim lapses unless ${attestors.join(" or ")} approves it within ${durationInWords(reviewTerm)}.`,
  ];
}

export interface DescribedClaim extends Found<"rwcl", RewardClaim> {
  readonly work: string;
  readonly currency: string;
}

export interface RewardPage {
  readonly rateLines: readonly SummaryLine[];
  readonly termNotes: readonly string[];
  /** The claims that the caller may read, newest first. Each is proven, but a node can omit some. */
  readonly claims: readonly DescribedClaim[];
}

export async function readRewardPage(
  client: TaskClient,
  { id, record }: { readonly id: Id<"rwrd">; readonly record: Reward },
): Promise<RewardPage> {
  const [rateLines, termNotes, found] = await Promise.all([
    rewardRateLines(client, record),
    describeRewardTerms(client, record),
    findRelated(client, rewardClaims, idToText("rwrd", id), (it) => equalBytes(it.reward, id)),
  ]);
  const claims: DescribedClaim[] = [];
  for (const claim of found) {
    claims.push({ ...claim, currency: record.currency, work: await describeWork(client, claim.record.work) });
  }
  claims.sort((a, b) => Number(b.record.claimedAt - a.record.claimedAt));
  return { rateLines, termNotes, claims };
}
