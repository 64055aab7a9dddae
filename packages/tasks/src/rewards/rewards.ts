/** RW-1, RW-2, RW-6: opening a reward programme, claiming from it and deciding claims. */

import { InputError, op } from "@touchmark/client";
import { shortId } from "@touchmark/client/text";
import { type Amount, DAY, Duration, equalBytes, type Id, idToText } from "@touchmark/core";
import {
  isIndependent,
  type Kit,
  kits,
  OPS_MAX,
  type PublicUnit,
  type Reward,
  type RewardActivity,
  type RewardClaim,
  type RewardWork,
  rewardClaims,
  rewards,
  services,
} from "@touchmark/state";
import { requireFunds } from "../payments/payments.ts";
import { requireActingAs, requireStatus } from "../records/checks.ts";
import { type Found, participantName, resolve } from "../records/names.ts";
import { resolveUnit } from "../records/production-names.ts";
import { findRelated } from "../records/related.ts";
import type { SummaryLine, WorkflowClient } from "../runtime/client.ts";
import { withProvenState } from "../runtime/proven-state.ts";
import { formatDeadline, moneyLine } from "../runtime/summary.ts";
import { describeRewardTerms, describeWork, rewardRateLines } from "./reward-page.ts";

const DEFAULT_REVIEW_DAYS = 14n;
/** An ISO 3166 country or subdivision code. */
const REGION_CODE = /^[A-Z]{2}(-[A-Z0-9]{1,3})?$/i;

export interface RewardInput {
  readonly name: string;
  readonly currency: string;
  readonly budget: Amount;
  readonly rates: Reward["rates"];
  /** The most that one legal entity can receive. */
  readonly cap: Amount;
  readonly attestors: readonly Id<"acct">[];
  /** The default is every design. */
  readonly designs?: readonly Id<"dsgn">[] | undefined;
  /** Required with a rate for production. */
  readonly regions?: readonly string[] | undefined;
  readonly endsIn: Duration;
  /** How long the attestors have to decide each claim. The default is 14 days. */
  readonly reviewWithin?: Duration | undefined;
}

function checkRewardInput({ rates, cap, budget, attestors, regions = [] }: RewardInput): void {
  const invalid = (message: string, advice: string) =>
    new InputError(message, advice, "REWARD_TERMS_INVALID");
  if (rates.length === 0)
    throw invalid("the programme rewards nothing", "Give a rate for at least one activity.");
  if (attestors.length === 0)
    throw invalid("the programme has no attestor", "Name a participant that checks the claims.");
  if (rates.some(({ amount }) => amount === 0 || amount > cap))
    throw invalid(
      "a rate is zero or above the cap",
      "Lower the rate, or raise the cap for each legal entity.",
    );
  if (cap > budget) throw invalid("the cap is above the budget", "Lower the cap, or raise the budget.");
  if (rates.some((it) => it.activity === "production") !== regions.length > 0)
    throw invalid(
      "a rate for local production and regions must be given together",
      "Name the regions that count as local, such as DE-BY, or leave out both.",
    );
  // Unlike a search, a programme does not expand EU to its member states.
  const unmatched = regions.find((it) => !REGION_CODE.test(it) || it.toUpperCase() === "EU");
  if (unmatched !== undefined)
    throw invalid(
      `the region ${JSON.stringify(unmatched)} is not the code of a country or subdivision`,
      "Write each region as machines register it, such as DE for Germany or DE-BY for Bavaria.",
    );
}

export async function openReward(
  client: WorkflowClient,
  input: RewardInput,
): Promise<{ readonly reward: Id<"rwrd"> }> {
  checkRewardInput(input);
  const { endsIn, reviewWithin, designs = [], regions = [], ...given } = input;
  const { name, budget, currency } = given;
  const receipt = await client.submit("reward.open", input, async () => {
    const reviewTerm = reviewWithin ?? Duration.of(DEFAULT_REVIEW_DAYS * DAY);
    // Machines register their regions in uppercase, and the ledger compares them exactly.
    const codes = regions.map((it) => it.toUpperCase());
    const terms = { ...given, designs, regions: codes, reviewTerm, until: client.after(endsIn) };
    await requireFunds(client, budget, currency);
    await client.confirm({
      title: `Open the reward programme ${JSON.stringify(name)}`,
      lines: [
        await moneyLine(client, "Held now", budget, currency),
        ...(await rewardRateLines(client, terms)),
      ],
      notes: [
        ...(await describeRewardTerms(client, terms)),
        `You cannot change the terms or withdraw the budget. What is left returns to you at ${formatDeadline(terms.until)}.`,
      ],
    });
    return op("reward.open", terms);
  });
  return { reward: receipt.id("rwrd", "reward.opened", "reward") };
}

/** Finds a programme by id, prefix or name. A name means an open programme, if there is one. */
export async function findReward(client: WorkflowClient, text: string): Promise<Found<"rwrd", Reward>> {
  try {
    return await resolve(client, rewards, text, { where: (it) => it.status === "OPEN" });
  } catch (error) {
    if (!(error instanceof InputError && error.code === "NOT_FOUND")) throw error;
    return await resolve(client, rewards, text);
  }
}

/** Finds a claim that waits for the caller, by id, prefix, the unit's serial number or the title of a kit's design. */
export async function findRewardClaim(
  client: WorkflowClient,
  text: string,
): Promise<Found<"rwcl", RewardClaim>> {
  const me = await client.me();
  const where = (it: RewardClaim) => it.status === "PENDING" && it.attestors.some((id) => equalBytes(id, me));
  return await resolve(client, rewardClaims, text, { where, that: "that waits for your decision" });
}

/** `text` names a unit by serial number or id, or one of the caller's kits by design title or id. */
export async function resolveWork(
  client: WorkflowClient,
  kind: RewardActivity,
  text: string,
): Promise<RewardWork> {
  const me = await client.me();
  if (kind === "kit") {
    const where = (it: Kit) => equalBytes(it.author, me);
    return { kind, id: (await resolve(client, kits, text, { where, that: "of yours" })).id };
  }
  const where = (it: PublicUnit) => kind !== "production" || equalBytes(it.maker, me);
  return { kind, id: (await resolveUnit(client, text, { where, that: "that you made" })).id };
}

function requireOneTransaction(items: readonly unknown[]): void {
  if (items.length > 0 && items.length <= OPS_MAX) return;
  throw new InputError(
    `expected 1 to ${OPS_MAX} claims, not ${items.length}`,
    "Send them in smaller groups.",
  );
}

function rateOf({ name, rates }: Reward, activity: RewardActivity): Amount {
  const rate = rates.find((it) => it.activity === activity);
  if (rate !== undefined) return rate.amount;
  throw new InputError(
    `${JSON.stringify(name)} does not reward ${activity}`,
    `It rewards: ${rates.map((it) => it.activity).join(", ")}.`,
    "WORK_NOT_ELIGIBLE",
  );
}

/** RW-3: the caller's service record of a repair since the programme opened, if it has one. */
async function serviceFor(client: WorkflowClient, { openedAt }: Reward, work: RewardWork) {
  if (work.kind !== "repair") return undefined;
  const me = await client.me();
  const [found] = await findRelated(
    client,
    services,
    idToText("unit", work.id),
    (it) =>
      equalBytes(it.unit, work.id) &&
      equalBytes(it.organisation, me) &&
      it.at >= openedAt &&
      (it.work === "repair" || it.work === "overhaul"),
  );
  return found?.id;
}

async function requireIndependentOfAttestors(client: WorkflowClient, { attestors }: Reward): Promise<void> {
  const [me, now] = [await client.me(), client.now()];
  const related = await withProvenState(
    client,
    (state) => attestors.find((it) => !isIndependent(state, me, it, now)),
    { isDenialAbsent: true },
  );
  if (related === undefined) return;
  const [claimant, attestor] = [await participantName(client, me), await participantName(client, related)];
  throw new InputError(
    equalBytes(me, related)
      ? `${claimant} is an attestor of this programme, and so cannot claim from it`
      : `${claimant} and the attestor ${attestor} are the same legal entity, affiliates or delegates`,
    "A claimant must be independent of every attestor. Claim from a programme with other attestors.",
    "NOT_INDEPENDENT",
  );
}

/** Claims rewards for work that the caller did. If the ledger refuses one claim, none is made. */
export async function claimRewards(
  client: WorkflowClient,
  input: { readonly reward: Id<"rwrd">; readonly work: readonly RewardWork[] },
): Promise<{ readonly claims: readonly Id<"rwcl">[] }> {
  requireOneTransaction(input.work);
  const receipt = await client.submit("reward.claim", input, async () => {
    const reward = await client.require(rewards, input.reward);
    const subject = `the programme ${JSON.stringify(reward.name)}`;
    requireStatus(
      subject,
      reward.status,
      ["OPEN"],
      "`touchmark reward list --status OPEN` shows the open ones.",
    );
    await requireIndependentOfAttestors(client, reward);
    const lines: SummaryLine[] = [];
    for (const work of input.work)
      lines.push(
        await moneyLine(client, await describeWork(client, work), rateOf(reward, work.kind), reward.currency),
      );
    const notes = ["You are paid when an attestor approves the claim. A rejection is final."];
    await client.confirm({ title: `Claim from ${JSON.stringify(reward.name)}`, lines, notes });
    return await Promise.all(
      input.work.map(async (work) =>
        op("reward.claim", { reward: input.reward, work, service: await serviceFor(client, reward, work) }),
      ),
    );
  });
  return { claims: receipt.ids("rwcl", "reward.claimed", "claim") };
}

/** Requires the claim to wait for the caller, and describes it. */
async function lineOfClaimToDecide(client: WorkflowClient, id: Id<"rwcl">): Promise<SummaryLine> {
  const { reward, claimant, work, amount, attestors, status } = await client.require(rewardClaims, id);
  await requireActingAs(client, attestors, "decide this claim");
  const advice = `\`touchmark reward show ${shortId("rwrd", reward)}\` lists the claims.`;
  requireStatus(`claim ${shortId("rwcl", id)}`, status, ["PENDING"], advice);
  const { name, currency } = await client.require(rewards, reward);
  const label = `${await participantName(client, claimant)}: ${await describeWork(client, work)} (${name})`;
  return await moneyLine(client, label, amount, currency);
}

/** Pays the claimants from their programmes' budgets. */
export async function approveRewardClaims(
  client: WorkflowClient,
  input: { readonly claims: readonly Id<"rwcl">[] },
): Promise<void> {
  requireOneTransaction(input.claims);
  await client.submit("reward.approve", input, async () => {
    const lines = await Promise.all(input.claims.map((it) => lineOfClaimToDecide(client, it)));
    await client.confirm({ title: "Confirm that this work was done, and pay for it", lines });
    return input.claims.map((claim) => op("reward.approve", { claim }));
  });
}

export async function rejectRewardClaim(
  client: WorkflowClient,
  input: { readonly claim: Id<"rwcl">; readonly reason: string },
): Promise<void> {
  await client.submit("reward.reject", input, async () => {
    await client.confirm({
      title: "Reject this claim",
      lines: [await lineOfClaimToDecide(client, input.claim)],
      notes: ["The same work cannot be claimed again from this programme."],
    });
    return op("reward.reject", input);
  });
}
