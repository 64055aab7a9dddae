import { idToText } from "@touchmark/core";
import { type Reward, rewardClaims, rewards } from "@touchmark/state/rewards";
import { formatDeadline, participantName } from "@touchmark/tasks";
import { type DescribedClaim, findReward, readRewardPage } from "@touchmark/tasks/rewards";
import { command } from "../session/command.ts";
import type { Invocation } from "../session/invocation.ts";
import { recordJson } from "../terminal/output.ts";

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

export const addCommands = command("finance reward show <reward>", {
  summary: "Show a programme's budget, terms and claims",
  examples: ['finance reward show "Made in Bavaria" --as cy'],
  argument: "The programme's name, id or id prefix",
  csv: true,
}).onRead(async (cli, name: string) => {
  const { client, out } = cli;
  const { id, record } = await findReward(client, name);
  const { rateLines, termNotes, claims } = await readRewardPage(client, { id, record });
  if (cli.session.isJson)
    return out.record({
      ...recordJson(rewards, { id, record }),
      isProven: true,
      claims: claims.map((it) => recordJson(rewardClaims, it)),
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
