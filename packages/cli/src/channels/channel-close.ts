/** `channel close` and `channel settle`. */

import { timeToText } from "@touchmark/client/text";
import { equalBytes, type Id, idToText } from "@touchmark/core";
import { type Channel, channels } from "@touchmark/state";
import { participantName } from "@touchmark/tasks";
import {
  type PoolDivision,
  Relayer,
  requestChannelClosure,
  settleChannel,
  voteToCloseChannel,
} from "@touchmark/tasks/channels";
import { type Command, Option } from "commander";
import { findChannel, onMainChain } from "../session/find-channel.ts";
import { defineCommand, type Invocation, onWrite, withInvocation } from "../session/invocation.ts";
import type { SessionOf } from "../session/session.ts";
import { shellQuote } from "../session/suggestions.ts";
import { toCliError, usageError } from "../terminal/errors.ts";
import { collect } from "../terminal/flags.ts";
import { group } from "../terminal/groups.ts";

interface CloseFlags {
  readonly as?: string;
  readonly cancel?: true;
  readonly request?: true;
}

interface SettleFlags {
  readonly as?: string;
  readonly pay?: readonly string[];
  readonly accept?: string;
  readonly byDeposits?: true;
  readonly byBalances?: true;
  readonly channelApiKeyFile?: string;
}

async function describeVote({ client }: Invocation, record: Channel, approves: boolean): Promise<string> {
  const { name, status, members, closeVotes } = record;
  if (status === "SETTLED") return `Closed channel ${name}. Its pool was empty.`;
  if (status === "CLOSED") return `Closed channel ${name}. The members must now divide its pool.`;
  if (!approves) return `Withdrew your vote to close channel ${name}.`;
  const missing = members.filter(({ account }) => !closeVotes.some((it) => equalBytes(it, account)));
  const names = await Promise.all(missing.map((it) => participantName(client, it.account)));
  const waitsFor = names.length === 0 ? "a new member to join and vote" : names.join(", ");
  return `Voted to close channel ${name}. Waiting for ${waitsFor}.`;
}

/** A closed channel accepts payments until it has a proof of its closure. A failure here is only a warning. */
async function relayClosure(
  main: Invocation,
  id: Id<"chan">,
  saved: string,
  { as }: CloseFlags,
): Promise<void> {
  const isConfirmed = await withInvocation(
    main.session.on(saved),
    as === undefined ? {} : { as },
    async ({ client }) => {
      const relayer = Relayer.connect({ main: main.client, channel: client }, id);
      const first = await relayer.round();
      if (first.executed.some((it) => it.kind === "closure")) return true;
      // Another relayer may have been faster.
      const { state } = first.superseded > 0 ? await relayer.round() : first;
      return state.channel?.link.isClosed === true;
    },
  ).catch((error: unknown) => {
    if (toCliError(error) === undefined) throw error;
    return false;
  });
  if (!isConfirmed)
    main.warn(
      `The closure could not be confirmed in the channel. If its nodes still run, they accept payments until a member runs \`touchmark channel relay ${saved} --once\`.`,
    );
}

async function close(cli: Invocation, text: string, flags: CloseFlags): Promise<void> {
  const { cancel, request } = flags;
  const { id, saved } = await findChannel(cli, text);
  const approves = cancel !== true;
  const record = request
    ? await requestChannelClosure(cli.client, id)
    : await voteToCloseChannel(cli.client, { channel: id, approves });
  if (saved !== undefined && record.closure !== undefined) await relayClosure(cli, id, saved, flags);
  const { name, status, closesAt } = record;
  cli.done({
    message: request
      ? `Requested the closure of channel ${name}.`
      : await describeVote(cli, record, approves),
    fields: { channel: idToText("chan", id), status, closesAt: closesAt && timeToText(closesAt) },
    next: [`channel show ${text}`],
  });
}

async function parsePayouts(
  cli: Invocation,
  id: Id<"chan">,
  texts: readonly string[],
): Promise<PoolDivision> {
  const { currencies } = await cli.client.require(channels, id);
  const only = currencies.length === 1 ? currencies[0]?.code : undefined;
  const payouts = texts.map(async (text) => {
    const [, member, money] = /^(.+)=([^=]+)$/.exec(text) ?? [];
    if (member === undefined || money === undefined)
      throw usageError(`invalid --pay ${JSON.stringify(text)}`, "Write MEMBER=AMOUNT, such as mia=300EUR.");
    const { amount, currency } = await cli.money(money, only);
    return { account: await cli.participant(member), currency: currency.code, amount };
  });
  return { by: "amounts", payouts: await Promise.all(payouts) };
}

async function divide(cli: Invocation, text: string, id: Id<"chan">, division: PoolDivision): Promise<void> {
  const { name, status } = await settleChannel(cli.client, { channel: id, division });
  const me = await participantName(cli.client, await cli.client.me());
  cli.done({
    message:
      status === "SETTLED"
        ? `Paid out the pool of channel ${name}.`
        : `Recorded your proposal. The other members can agree with \`touchmark channel settle ${name} --accept ${shellQuote(me)}\`.`,
    fields: { channel: idToText("chan", id), status },
    next: [`channel show ${text}`],
  });
}

async function settle(cli: Invocation, text: string, flags: SettleFlags): Promise<void> {
  const { pay, accept, byDeposits, byBalances, channelApiKeyFile } = flags;
  if ([pay, accept, byDeposits, byBalances].filter((it) => it !== undefined).length !== 1)
    throw usageError(
      "choose one way to divide the pool",
      "Pass --pay, --accept, --by-deposits or --by-balances.",
    );
  const { id, saved } = await findChannel(cli, text);
  if (saved !== undefined && (await cli.client.require(channels, id)).status === "CLOSED")
    await relayClosure(cli, id, saved, flags);
  if (pay !== undefined) return await divide(cli, text, id, await parsePayouts(cli, id, pay));
  if (accept !== undefined)
    return await divide(cli, text, id, { by: "proposal", member: await cli.participant(accept) });
  if (byDeposits) return await divide(cli, text, id, { by: "deposits" });
  if (saved === undefined)
    throw usageError(
      "--by-balances needs a node of the channel",
      "Ask a member to propose it, and use --accept.",
    );
  await withInvocation(cli.session.on(saved).withApiKeyFile(channelApiKeyFile), flags, ({ client }) =>
    divide(cli, text, id, { by: "balances", client }),
  );
}

export function addChannelCloseCommands(program: Command, sessionOf: SessionOf): void {
  const noun = group(program, "channel");
  const closeCommand = defineCommand(noun, "close <channel>", {
    summary: "Vote to close a channel, or request the closure of one that has stopped",
    details:
      "A channel closes when every member has voted. Withdraw your money first. If the channel has anchored no block within its anchor timeout, one member can close it with --request. This command needs only the main chain.",
    examples: ["channel close supply --as mia", "channel close supply --request --as mia"],
  })
    .option("--cancel", "Withdraw your vote")
    .addOption(
      new Option("--request", "Close it after a grace period, without the others").conflicts("cancel"),
    );
  onWrite(closeCommand, onMainChain(sessionOf), close);
  const settleCommand = defineCommand(noun, "settle <channel>", {
    summary: "Divide the pool of a closed channel",
    details:
      "The pool is paid out when every member has agreed to the same division. If they do not agree in time, the arbiter rules with this command. Without a ruling, the pool is divided by net deposits. Only --by-balances needs a node of the channel.",
    examples: [
      "channel settle supply --pay mia=300EUR --pay max=200EUR --as mia",
      "channel settle supply --accept mia --as max",
    ],
  })
    .option("--pay <member=amount>", "One member's share (repeatable)", collect)
    .option("--accept <member>", "Use this member's proposal")
    .option("--by-deposits", "Divide in proportion to net deposits")
    .option("--by-balances", "Divide by the members' balances in the channel")
    .option(
      "--channel-api-key-file <file>",
      "An API key of your channel node, with which --by-balances reads",
    );
  onWrite(settleCommand, onMainChain(sessionOf), settle);
}
