import { parseMoney, shortId } from "@touchmark/client/text";
import { type Amount, idToText, toJson } from "@touchmark/core";
import { REWARD_ACTIVITIES, type Reward, type RewardActivity, rewardClaims, rewards } from "@touchmark/state";
import { formatDeadline, participantName, resolveVersion } from "@touchmark/tasks";
import {
  approveRewardClaims,
  claimRewards,
  type DescribedClaim,
  findReward,
  findRewardClaim,
  openReward,
  readRewardPage,
  rejectRewardClaim,
  resolveWork,
} from "@touchmark/tasks/rewards";
import { Argument, type Command } from "commander";
import { defineCommand, type Invocation, onRead, onWrite, parsePeriod } from "../session/invocation.ts";
import type { SessionOf } from "../session/session.ts";
import { optionalPeriod } from "../session/trade-flags.ts";
import { withCsv } from "../terminal/csv.ts";
import { collect, requiredOption } from "../terminal/flags.ts";
import { group } from "../terminal/groups.ts";

const REWARD_ARGUMENT = "The programme's name, id or id prefix";
const CLAIM_ARGUMENT =
  "The claim's id or id prefix, the unit's serial number, or the title of the kit's design";

export function addRewardCommands(program: Command, sessionOf: SessionOf): void {
  const reward = group(program, "finance reward");
  for (const add of [addOpen, addClaim, addApprove, addReject, addShow]) add(reward, sessionOf);
}

interface OpenFlags extends Readonly<Partial<Record<RewardActivity, string>>> {
  readonly budget: string;
  readonly currency?: string;
  readonly cap: string;
  readonly attestor: readonly string[];
  readonly design?: readonly string[];
  readonly region?: readonly string[];
  readonly ends: string;
  readonly reviewWithin?: string;
}

const RATE_HELP: Readonly<Record<RewardActivity, string>> = {
  production: "The reward for each unit made in one of the regions",
  kit: "The reward for the first tested kit for a design version and machine model",
  repair: "The reward for each repaired unit",
  remanufacture: "The reward for each remanufactured unit",
  recycling: "The reward for each recycled unit",
};

function addOpen(reward: Command, sessionOf: SessionOf): void {
  const command = defineCommand(reward, "open", {
    summary: "Fund a reward programme",
    details:
      "Give a rate for at least one activity. The budget is held until the programme ends, and what is left then returns to you. The terms cannot change.",
    examples: [
      'finance reward create "Made in Bavaria" --budget 100.00 --cap 20.00 --production 2.00 --region DE-BY --attestor ivo --as cy',
    ],
  })
    .argument("<name>", "The programme's name")
    .addOption(requiredOption("--budget <amount>", "The total that the programme can pay"))
    .option("--currency <code>", "The currency (default: the network's only one)")
    .addOption(requiredOption("--cap <amount>", "The most that one legal entity can receive"))
    .addOption(
      requiredOption("--attestor <participant>", "A participant that checks claims, repeatable").argParser(
        collect,
      ),
    );
  for (const activity of REWARD_ACTIVITIES) command.option(`--${activity} <amount>`, RATE_HELP[activity]);
  command
    .option("--region <code>", "A region that counts as local, such as DE or DE-BY, repeatable", collect)
    .option("--design <design>", "An eligible design, repeatable (default: every design)", collect)
    .option("--ends <duration>", "How long claims can be made", "90d")
    .option("--review-within <duration>", "How long the attestors have to decide a claim (default: 14d)");
  onWrite(command, sessionOf, async (cli, name: string, flags: OpenFlags) => {
    const { client } = cli;
    const { amount: budget, currency } = await cli.money(flags.budget, flags.currency);
    const money = (text: string): Amount => parseMoney(text, currency);
    const designOf = async (text: string) => (await resolveVersion(client, text)).record.design;
    const { reward: id } = await openReward(client, {
      name,
      currency: currency.code,
      budget,
      cap: money(flags.cap),
      rates: REWARD_ACTIVITIES.flatMap((activity) => {
        const text = flags[activity];
        return text === undefined ? [] : [{ activity, amount: money(text) }];
      }),
      attestors: await Promise.all(flags.attestor.map((it) => cli.participant(it))),
      designs: await Promise.all((flags.design ?? []).map(designOf)),
      regions: flags.region,
      endsIn: parsePeriod("--ends", flags.ends),
      reviewWithin: optionalPeriod("--review-within", flags.reviewWithin),
    });
    const short = shortId("rwrd", id);
    cli.done({
      message: `Opened ${JSON.stringify(name)} with a budget of ${await client.money(budget, currency.code)}.`,
      fields: { reward: idToText("rwrd", id) },
      next: [
        `finance reward claim ${short} ACTIVITY SERIAL  # by the participant that did the work`,
        `finance reward show ${short}`,
      ],
    });
  });
}

function addClaim(reward: Command, sessionOf: SessionOf): void {
  const command = defineCommand(reward, "claim", {
    summary: "Claim rewards for work that you have recorded",
    details:
      "The amount is reserved for you, and paid when one of the programme's attestors approves the claim.",
    examples: [
      'finance reward claim "Made in Bavaria" production HUB-1 HUB-2 --as mia',
      'finance reward claim "Open settings" kit "Wheel hub" --as mia',
    ],
  })
    .argument("<reward>", REWARD_ARGUMENT)
    .addArgument(new Argument("<activity>", "The kind of work").choices(REWARD_ACTIVITIES))
    .argument("<subjects...>", "The serial numbers or ids of the units, or the kits' ids or design titles");
  onWrite(
    command,
    sessionOf,
    async (cli, name: string, activity: RewardActivity, subjects: readonly string[], _: object) => {
      const { client } = cli;
      const { id } = await findReward(client, name);
      const work = await Promise.all(subjects.map((it) => resolveWork(client, activity, it)));
      const { claims } = await claimRewards(client, { reward: id, work });
      cli.done({
        message: `Made ${countOfClaims(claims)}. An attestor decides next.`,
        fields: { claims: claims.map((it) => idToText("rwcl", it)) },
        next: [`finance reward show ${shortId("rwrd", id)}`],
      });
    },
  );
}

function countOfClaims({ length }: readonly unknown[]): string {
  return `${length} ${length === 1 ? "claim" : "claims"}`;
}

function addApprove(reward: Command, sessionOf: SessionOf): void {
  const command = defineCommand(reward, "approve", {
    summary: "Approve claims as an attestor, which pays them",
    details: "The ledger has checked its own records. Check that the work was really done.",
    examples: ["finance reward accept HUB-1 HUB-2 --as ivo"],
  }).argument("<claims...>", CLAIM_ARGUMENT);
  onWrite(command, sessionOf, async (cli, names: readonly string[], _: object) => {
    const claims = await Promise.all(names.map(async (it) => (await findRewardClaim(cli.client, it)).id));
    await approveRewardClaims(cli.client, { claims });
    cli.done({
      message: `Approved and paid ${countOfClaims(claims)}.`,
      fields: { claims: claims.map((it) => idToText("rwcl", it)) },
      next: ["inbox"],
    });
  });
}

function addReject(reward: Command, sessionOf: SessionOf): void {
  const command = defineCommand(reward, "reject", {
    summary: "Reject a claim as an attestor",
    details: "The same work cannot be claimed again from the programme.",
    examples: ['finance reward reject HUB-1 --reason "Made elsewhere" --as ivo'],
  })
    .argument("<claim>", CLAIM_ARGUMENT)
    .addOption(requiredOption("--reason <text>", "Your reason, which the claimant and the funder can read"));
  onWrite(command, sessionOf, async (cli, name: string, { reason }: { readonly reason: string }) => {
    const { id: claim } = await findRewardClaim(cli.client, name);
    await rejectRewardClaim(cli.client, { claim, reason });
    cli.done({
      message: "Rejected the claim.",
      fields: { claim: idToText("rwcl", claim) },
      next: ["inbox"],
    });
  });
}

async function claimRow(cli: Invocation, { id, record, work }: DescribedClaim, { currency }: Reward) {
  const { claimant, amount, status, until, reason } = record;
  return {
    claim: cli.out.id("rwcl", id),
    by: await participantName(cli.client, claimant),
    work,
    amount: await cli.amount(amount, currency),
    currency,
    status:
      status === "PENDING"
        ? `PENDING until ${cli.out.time(until, formatDeadline)}`
        : [status, reason ?? []].flat().join(": "),
  };
}

function addShow(reward: Command, sessionOf: SessionOf): void {
  const command = defineCommand(reward, "show", {
    summary: "Show a programme's budget, terms and claims",
    examples: ['finance reward show "Made in Bavaria" --as cy'],
  }).argument("<reward>", REWARD_ARGUMENT);
  onRead(withCsv(command), sessionOf, async (cli, name: string, _: object) => {
    const { client, out } = cli;
    const { id, record } = await findReward(client, name);
    const { rateLines, termNotes, claims } = await readRewardPage(client, { id, record });
    if (cli.session.isJson)
      return out.record({
        id: idToText("rwrd", id),
        isProven: true,
        record: toJson(rewards.value, record),
        claims: claims.map((it) => ({
          id: idToText("rwcl", it.id),
          record: toJson(rewardClaims.value, it.record),
        })),
      });
    const money = (amount: number) => client.money(amount, record.currency);
    out.record({
      reward: idToText("rwrd", id),
      name: record.name,
      status: `${record.status} ${record.status === "OPEN" ? "until" : "at"} ${formatDeadline(record.until)}`,
      funder: await participantName(client, record.funder),
      budget: await money(record.budget),
      paid: await money(record.paid),
      pending: await money(record.reserved),
      available: await money(record.available),
    });
    out.note("");
    cli.print({ title: "Terms", lines: rateLines, notes: termNotes });
    const rows = await Promise.all(claims.map((it) => claimRow(cli, it, record)));
    out.list(["claim", "by", "work", "amount", "status"], rows, "No claims to show.", {
      csvColumns: ["currency"],
    });
    out.note("");
    out.verification(true);
  });
}
