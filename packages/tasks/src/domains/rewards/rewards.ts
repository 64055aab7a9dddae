/** RW-1, RW-2, RW-6: opening a reward programme, claiming from it and deciding claims. */

import { type FieldsOf, InputError, op } from "@touchmark/client";
import { type Amount, equalBytes, type Id, idToText, toId } from "@touchmark/core";
import { isIndependent, type Kit, kits, OPS_MAX, type PublicUnit, services } from "@touchmark/state";
import {
  REWARD_ACTIVITIES,
  type Reward,
  type RewardActivity,
  type RewardWork,
  rewardClaims,
  rewards,
} from "@touchmark/state/rewards";
import { task } from "../../declarations/task.ts";
import { field } from "../../fields/field.ts";
import { lookUpId } from "../../fields/records.ts";
import { requireStatus } from "../../records/checks.ts";
import { resolveVersion } from "../../records/design-lookup.ts";
import { type Found, participantName, resolve, resolvePreferred } from "../../records/names.ts";
import { resolveUnit } from "../../records/production-names.ts";
import { findRelated } from "../../records/related.ts";
import type { TaskClient } from "../../runtime/client.ts";
import type { FieldContext } from "../../runtime/field.ts";
import { withProvenState } from "../../runtime/proven-state.ts";
import { counted, formatDeadline, moneyLine, type SummaryLine } from "../../runtime/summary.ts";
import { suggest } from "../../runtime/task-runner.ts";
import { requireFunds } from "../payments/payments.ts";
import { describeRewardTerms, describeWork, REWARD_ACTIVITY_NAMES, rewardRateLines } from "./reward-page.ts";

/** An ISO 3166 country or subdivision code. */
const REGION_CODE = /^[A-Z]{2}(-[A-Z0-9]{1,3})?$/i;

function rateField(activity: RewardActivity, each: string) {
  return field.money(REWARD_ACTIVITY_NAMES[activity], `The reward for ${each}`).optional();
}

function checkTerms({ rates, cap, budget, attestors, regions }: FieldsOf<"reward.open">): void {
  const invalid = (message: string, advice: string) =>
    new InputError(message, advice, "REWARD_TERMS_INVALID");

  if (rates.length === 0) {
    throw invalid("the programme rewards nothing", "Give a rate for at least one activity.");
  }
  if (attestors.length === 0) {
    throw invalid("the programme has no attestor", "Name a participant that checks the claims.");
  }

  if (rates.some(({ amount }) => amount === 0 || amount > cap)) {
    throw invalid(
      "a rate is zero or above the cap",
      "Lower the rate, or raise the cap for each legal entity.",
    );
  }
  if (cap > budget) throw invalid("the cap is above the budget", "Lower the cap, or raise the budget.");

  const rewardsProduction = rates.some((it) => it.activity === "production");
  const hasRegions = regions.length > 0;
  if (rewardsProduction !== hasRegions) {
    throw invalid(
      "a rate for local production and regions must be given together",
      "Name the regions that count as local, such as DE-BY, or leave out both.",
    );
  }

  // Unlike a search, a programme does not expand EU to its member states.
  const unmatched = regions.find((it) => !REGION_CODE.test(it) || it === "EU");
  if (unmatched !== undefined) {
    throw invalid(
      `the region ${JSON.stringify(unmatched)} is not the code of a country or subdivision`,
      "Write each region as machines register it, such as DE for Germany or DE-BY for Bavaria.",
    );
  }
}

export const createReward = task({
  name: "finance.reward.create",
  operations: ["reward.open"],
  title: "Fund a reward programme",
  summary: "Fund a reward programme",
  details:
    "Give a rate for at least one activity. The budget is held until the programme ends, and what is left then returns to you. The terms cannot change.",
  examples: [
    '"Made in Bavaria" --budget 100.00 --cap 20.00 --production 2.00 --region DE-BY --attestor ivo --as cy',
  ],
  input: {
    name: field.text("Name", "The programme's name").positional(),
    currency: field.currency(),
    budget: field.money("Budget", "The total that the programme can pay"),
    cap: field.money("Cap for each legal entity", "The most that one legal entity can receive"),
    ends: field.deadline("Open for", "How long claims can be made").default("90d"),
    production: rateField("production", "each unit made in one of the regions"),
    kit: rateField("kit", "the first tested kit for a design version and machine model"),
    repair: rateField("repair", "each repaired unit"),
    remanufacture: rateField("remanufacture", "each remanufactured unit"),
    recycling: rateField("recycling", "each recycled unit"),
    regions: field
      .text("Local regions", "A region that counts as local, such as DE or DE-BY")
      .list()
      .optional()
      .flag("region"),
    designs: field
      .parsed<Id<"dsgn">>("Eligible designs", "A design's title or id. The default is every design", {
        argument: "design",
        parse: (text, context) =>
          lookUpId(
            context,
            "dsgn",
            text,
            async () => (await resolveVersion(context.client, text)).record.design,
          ),
      })
      .list()
      .optional()
      .flag("design"),
    attestors: field
      .participant("Attestors", "A participant that checks claims. You can name yourself")
      .list()
      .flag("attestor"),
    reviewWithin: field
      .duration("Time to decide a claim", "How long the attestors have to decide a claim")
      .default("14d"),
  },
  async execute(client, input, run) {
    const { name, currency, budget, cap, attestors, designs = [], reviewWithin: reviewTerm } = input;
    const rates = REWARD_ACTIVITIES.flatMap((activity) => {
      const amount = input[activity];
      return amount === undefined ? [] : [{ activity, amount }];
    });
    // Machines register their regions in uppercase, and the ledger compares them exactly.
    const regions = (input.regions ?? []).map((it) => it.toUpperCase());
    const receipt = await run.submitOnly(async () => {
      const until = client.after(input.ends);
      const terms = { name, currency, budget, cap, rates, attestors, designs, regions, reviewTerm, until };
      checkTerms(terms);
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
    return { reward: receipt.event("reward.opened").reward };
  },
  report({ input, shown, result }) {
    const reward = idToText("rwrd", result.reward);
    return {
      message: `Opened ${JSON.stringify(input.name)} with a budget of ${shown.budget}.`,
      next: [
        { ...suggest("finance.reward.claim", reward), by: "the participant that did the work" },
        suggest("finance.reward.show", reward),
      ],
    };
  },
  output: (out) => ({ reward: out.id("Reward", "rwrd", (it) => it.result.reward) }),
});

/** Finds a programme by id, prefix or name. A name means an open programme, if there is one. */
export function findReward(client: TaskClient, text: string): Promise<Found<"rwrd", Reward>> {
  return resolvePreferred(client, rewards, text, (it) => it.status === "OPEN");
}

const ACTIVITY = field.choice("Kind of work", undefined, REWARD_ACTIVITIES).positional();

/** `text` names a unit by serial number or id, or one of the caller's kits by design title or id. */
async function parseSubject(text: string, context: FieldContext): Promise<RewardWork["id"]> {
  const { client } = context;
  const me = await client.me();
  const kind = await context.valueOf(ACTIVITY);
  if (kind === "kit") {
    const where = (it: Kit) => equalBytes(it.author, me);
    return await lookUpId(
      context,
      "kit",
      text,
      async () => (await resolve(client, kits, text, { where, that: "of yours" })).id,
    );
  }
  const where = (it: PublicUnit) => kind !== "production" || equalBytes(it.maker, me);
  return await lookUpId(
    context,
    "unit",
    text,
    async () => (await resolveUnit(client, text, { where, that: "that you made" })).id,
  );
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
async function serviceFor(client: TaskClient, { openedAt }: Reward, work: RewardWork) {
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

async function requireIndependentOfAttestors(client: TaskClient, { attestors }: Reward): Promise<void> {
  const me = await client.me();
  const now = client.now();
  const related = await withProvenState(
    client,
    (state) => attestors.find((it) => !isIndependent(state, me, it, now)),
    { isDenialAbsent: true },
  );
  if (related === undefined) return;
  const claimant = await participantName(client, me);
  const attestor = await participantName(client, related);
  throw new InputError(
    equalBytes(me, related)
      ? `${claimant} is an attestor of this programme, and so cannot claim from it`
      : `${claimant} and the attestor ${attestor} are the same legal entity, affiliates or delegates`,
    "A claimant must be independent of every attestor. Claim from a programme with other attestors.",
    "NOT_INDEPENDENT",
  );
}

export const claimRewards = task({
  name: "finance.reward.claim",
  operations: ["reward.claim"],
  title: "Claim a reward",
  summary: "Claim rewards for work that you have recorded",
  details:
    "The amount is reserved for you, and paid when one of the programme's attestors accepts the claim. If the ledger refuses one claim, none is made.",
  examples: ['"Made in Bavaria" production HUB-1 HUB-2 --as mia', '"Open settings" kit "Wheel hub" --as mia'],
  input: {
    reward: field
      .record(rewards, { where: (it, { isMe }) => it.status === "OPEN" && !it.attestors.some(isMe) })
      .positional(),
    activity: ACTIVITY,
    subjects: field
      .parsed<RewardWork["id"]>(
        "Units or kits",
        "The serial number or id of a unit, or the design title or id of a kit",
        { parse: parseSubject },
      )
      .list()
      .positional(),
  },
  async execute(client, { activity: kind, subjects, ...input }, run) {
    requireOneTransaction(subjects);
    const works = subjects.map(
      (id): RewardWork => (kind === "kit" ? { kind, id: toId("kit", id) } : { kind, id: toId("unit", id) }),
    );
    const receipt = await run.submitOnly(async () => {
      const reward = await client.require(rewards, input.reward);
      requireStatus(
        `the programme ${JSON.stringify(reward.name)}`,
        reward.status,
        ["OPEN"],
        "Claim from an open programme.",
        suggest("finance.reward.list", undefined, { status: "OPEN" }),
      );
      await requireIndependentOfAttestors(client, reward);

      const lines: SummaryLine[] = [];
      for (const work of works) {
        const label = await describeWork(client, work);
        lines.push(await moneyLine(client, label, rateOf(reward, work.kind), reward.currency));
      }
      const notes = ["You are paid when an attestor approves the claim. A rejection is final."];
      await client.confirm({ title: `Claim from ${JSON.stringify(reward.name)}`, lines, notes });

      return await Promise.all(
        works.map(async (work) =>
          op("reward.claim", { reward: input.reward, work, service: await serviceFor(client, reward, work) }),
        ),
      );
    });
    return { claims: receipt.eventsOf("reward.claimed").map((it) => it.claim) };
  },
  report: ({ input, result: { claims } }) => ({
    message: `Made ${counted(claims.length, "claim")}. An attestor decides next.`,
    next: [suggest("finance.reward.show", idToText("rwrd", input.reward))],
  }),
  output: (out) => ({ claims: out.ids("Claims", "rwcl", (it) => it.result.claims) }),
});

const PENDING_CLAIM = field
  .record(rewardClaims, {
    hint: "The claim's id or id prefix, the unit's serial number, or the title of the kit's design",
    where: (it, { isMe }) => it.status === "PENDING" && it.attestors.some(isMe),
    find: (text, { client }, where) =>
      resolve(client, rewardClaims, text, { where, that: "that waits for your decision" }),
  })
  .positional();

async function claimLine(client: TaskClient, id: Id<"rwcl">): Promise<SummaryLine> {
  const { reward, claimant, work, amount } = await client.require(rewardClaims, id);
  const { name, currency } = await client.require(rewards, reward);
  const label = `${await participantName(client, claimant)}: ${await describeWork(client, work)} (${name})`;
  return await moneyLine(client, label, amount, currency);
}

export const acceptRewardClaims = task({
  name: "finance.reward.accept",
  operations: ["reward.approve"],
  audience: ["verified"],
  title: "Accept",
  summary: "Accept claims as an attestor, which pays them",
  details: "The ledger has checked its own records. Check that the work was really done.",
  examples: ["HUB-1 --as ivo"],
  input: { claims: PENDING_CLAIM.list() },
  inbox: ["reward.decide"],
  execute: (client, input, run) =>
    run.submitOnly(async () => {
      requireOneTransaction(input.claims);
      const lines = await Promise.all(input.claims.map((it) => claimLine(client, it)));
      await client.confirm({ title: "Confirm that this work was done, and pay for it", lines });
      return input.claims.map((claim) => op("reward.approve", { claim }));
    }),
  report: ({ input: { claims } }) => ({
    message: `Accepted and paid ${counted(claims.length, "claim")}.`,
    next: [suggest("inbox")],
  }),
  output: (out) => ({ claims: out.ids("Claims", "rwcl", (it) => it.input.claims) }),
});

export const rejectRewardClaim = task({
  name: "finance.reward.reject",
  operations: ["reward.reject"],
  audience: ["verified"],
  title: "Reject",
  summary: "Reject a claim as an attestor",
  details: "The same work cannot be claimed again from the programme.",
  examples: ['HUB-2 --reason "Made elsewhere" --as ivo'],
  input: { claim: PENDING_CLAIM, reason: field.text("Reason", "The claimant and the funder can read it") },
  inbox: ["reward.decide"],
  execute: (client, input, run) =>
    run.submitOnly(async () => {
      await client.confirm({
        title: "Reject this claim",
        lines: [await claimLine(client, input.claim)],
        notes: ["The same work cannot be claimed again from this programme."],
      });
      return op("reward.reject", input);
    }),
  report: () => ({ message: "Rejected the claim.", next: [suggest("inbox")] }),
});
