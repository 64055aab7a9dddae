/** Closing a channel. It needs only the main chain. */

import { InputError, op } from "@touchmark/client";
import { durationInWords } from "@touchmark/client/text";
import { equalBytes, type Id, idToText } from "@touchmark/core";
import { type Channel, channels, type Op } from "@touchmark/state";
import { task } from "../../declarations/task.ts";
import { field } from "../../fields/field.ts";
import { requireActingAs, requireStatus } from "../../records/checks.ts";
import { participantName } from "../../records/names.ts";
import type { TaskClient } from "../../runtime/client.ts";
import { moneyLine, type SummaryLine } from "../../runtime/summary.ts";
import { suggest } from "../../runtime/task-runner.ts";
import { channelField, mainChainOf } from "./channel-field.ts";
import { Relayer } from "./relayer.ts";
import { readChannelPools } from "./summary.ts";

export function requireChannelStatus(
  { name, status }: Channel,
  ...allowed: readonly Channel["status"][]
): void {
  requireStatus(`channel ${name}`, status, allowed, "The channel's details show the next step.");
}

async function poolLines(main: TaskClient, id: Id<"chan">, record: Channel): Promise<readonly SummaryLine[]> {
  const pools = await readChannelPools(main, id, record);
  return await Promise.all(pools.map((it) => moneyLine(main, "In the pool", it.amount, it.currency.code)));
}

async function closingVote(main: TaskClient, channel: Id<"chan">, approves: boolean): Promise<Op> {
  const record = await main.require(channels, channel);
  // Only the parties may read the pool for the summary.
  await requireActingAs(main, record.accounts, `vote to close channel ${record.name}`);

  const me = await main.me();
  const hasVoted = record.closeVotes.some((it) => equalBytes(it, me));
  if (hasVoted === approves) {
    throw new InputError(
      `you have ${approves ? "already" : "not"} voted to close channel ${record.name}`,
      "",
      "DUPLICATE",
      { fix: suggest("channel.show", idToText("chan", channel)) },
    );
  }

  if (approves) {
    await main.confirm({
      title: `Vote to close channel ${record.name}`,
      lines: await poolLines(main, channel, record),
      notes: [
        "The channel closes for good when every member has voted.",
        "Withdraw your money first. Afterwards, the members or the arbiter must divide the pool.",
      ],
    });
  }
  return op("channel.close", { channel, approves });
}

/** H-11: starts the grace period of a channel that has stopped anchoring. */
async function closureRequest(main: TaskClient, channel: Id<"chan">): Promise<Op> {
  const record = await main.require(channels, channel);
  await requireActingAs(main, record.accounts, `request the closure of channel ${record.name}`);
  const grace = durationInWords(await main.parameter("channelGrace"));
  await main.confirm({
    title: `Request the closure of channel ${record.name}`,
    lines: await poolLines(main, channel, record),
    notes: [`Deposits stop now. The channel closes in ${grace}, unless a recent block is anchored first.`],
  });
  return op("channel.requestClose", { channel });
}

/** A closed channel accepts payments until it has a proof of its closure. A failure here is only a warning. */
export async function relayClosure(main: TaskClient, id: Id<"chan">): Promise<void> {
  const relay = async () => {
    const channel = await main.options.clientOn?.(id);
    if (channel === undefined) return true;
    const relayer = Relayer.connect({ main, channel }, id);
    const first = await relayer.round();
    if (first.executed.some((it) => it.kind === "closure")) return true;
    // Another relayer may have been faster.
    const { state } = first.superseded > 0 ? await relayer.round() : first;
    return state.channel?.link.isClosed === true;
  };
  // An error without a code is a bug, or the end of a dry run.
  const isDone = await relay().catch((error: unknown) =>
    error instanceof Error && "code" in error ? false : Promise.reject(error),
  );
  if (!isDone) {
    main.warn(
      "The closure could not be confirmed in the channel. If its nodes still run, they accept payments until a member runs the channel's relayer.",
    );
  }
}

async function describeVote(client: TaskClient, record: Channel, approves: boolean): Promise<string> {
  const { name, status, members, closeVotes } = record;
  if (status === "SETTLED") return `Closed channel ${name}. Its pool was empty.`;
  if (status === "CLOSED") return `Closed channel ${name}. The members must now divide its pool.`;
  if (!approves) return `Cancelled your vote to close channel ${name}.`;
  const missing = members.filter(({ account }) => !closeVotes.some((it) => equalBytes(it, account)));
  const names = await Promise.all(missing.map((it) => participantName(client, it.account)));
  const waitsFor = names.length === 0 ? "a new member to join and vote" : names.join(", ");
  return `Voted to close channel ${name}. Waiting for ${waitsFor}.`;
}

export const closeChannel = task({
  name: "channel.close",
  localReason: "channel",
  operations: ["channel.close", "channel.requestClose"],
  title: "Close the channel",
  summary: "Vote to close a channel, or request the closure of one that has stopped",
  details:
    "A channel closes when every member has voted. Withdraw your money first. If the channel has anchored no block within its anchor timeout, one member can request its closure. This needs only the main chain.",
  examples: ["supply --as mia", "supply --request --as mia"],
  input: {
    channel: channelField(["OPEN", "CLOSING"], ["member", "former member"]),
    cancel: field.flag("Cancel your vote"),
    request: field.flag(
      "Request the closure",
      "Close a stopped channel after a grace period, without the other members",
    ),
  },
  inbox: ["channel.close"],
  signsOn: mainChainOf,
  async execute(main, { channel, cancel, request }, run) {
    if (cancel && request) {
      throw new InputError(
        "a request for the closure cannot be cancelled",
        "Either cancel your vote or request the closure.",
      );
    }
    await run.submitOnly(
      () => (request ? closureRequest(main, channel) : closingVote(main, channel, !cancel)),
      { isLast: false },
    );
    const record = await main.require(channels, channel);
    if (record.closure !== undefined) await relayClosure(main, channel);
    return record;
  },
  report: async ({ client, input, result }) => ({
    message: input.request
      ? `Requested the closure of channel ${result.name}.`
      : await describeVote(await mainChainOf(client), result, !input.cancel),
    next: [suggest("channel.show", idToText("chan", input.channel))],
  }),
  output: (out) => ({
    status: out.text("Status", (it) => it.result.status),
    closesAt: out.optional.time("Closes at", (it) => it.result.closesAt),
  }),
});
