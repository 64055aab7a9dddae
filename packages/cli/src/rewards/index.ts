import { idToText, toJson } from "@touchmark/core";
import { type Reward, rewardClaims, rewards } from "@touchmark/state";
import { formatDeadline, participantName } from "@touchmark/tasks";
import { type DescribedClaim, findReward, readRewardPage } from "@touchmark/tasks/rewards";
import type { Command } from "commander";
import { defineCommand, type Invocation, onRead } from "../session/invocation.ts";
import type { SessionOf } from "../session/session.ts";
import { withCsv } from "../terminal/csv.ts";
import { group } from "../terminal/groups.ts";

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

export function addCommands(program: Command, sessionOf: SessionOf): void {
  const command = defineCommand(group(program, "finance reward"), "show", {
    summary: "Show a programme's budget, terms and claims",
    examples: ['finance reward show "Made in Bavaria" --as cy'],
  }).argument("<reward>", "The programme's name, id or id prefix");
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
