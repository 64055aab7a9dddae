/** Closing a channel. These workflows need only the main chain. */

import { InputError, op } from "@touchmark/client";
import { durationInWords } from "@touchmark/client/text";
import { equalBytes, type Id } from "@touchmark/core";
import { anchorExpiry, type Channel, channelAnchors, channels } from "@touchmark/state";
import { requireActingAs, requireStatus } from "../records/checks.ts";
import type { SummaryLine, WorkflowClient } from "../runtime/client.ts";
import { formatDeadline, moneyLine } from "../runtime/summary.ts";
import { readChannelPools } from "./summary.ts";

export function requireChannelStatus(
  { name, status }: Channel,
  ...allowed: readonly Channel["status"][]
): void {
  requireStatus(
    `channel ${name}`,
    status,
    allowed,
    `\`touchmark channel show ${name}\` shows the next step.`,
  );
}

async function poolLines(
  main: WorkflowClient,
  id: Id<"chan">,
  record: Channel,
): Promise<readonly SummaryLine[]> {
  const pools = await readChannelPools(main, id, record);
  return await Promise.all(pools.map((it) => moneyLine(main, "In the pool", it.amount, it.currency.code)));
}

/** Votes to close a channel, or withdraws the vote. Returns the channel's record afterwards. */
export async function voteToCloseChannel(
  main: WorkflowClient,
  input: { readonly channel: Id<"chan">; readonly approves: boolean },
): Promise<Channel> {
  const { channel, approves } = input;
  await main.submit("channel.close", input, async () => {
    const record = await main.require(channels, channel);
    requireChannelStatus(record, "OPEN", "CLOSING");
    const members = record.members.map((it) => it.account);
    await requireActingAs(main, members, `vote to close channel ${record.name}`);
    const me = await main.me();
    if (record.closeVotes.some((it) => equalBytes(it, me)) === approves)
      throw new InputError(
        `you have ${approves ? "already" : "not"} voted to close channel ${record.name}`,
        `See \`touchmark channel show ${record.name}\`.`,
        "DUPLICATE",
      );
    if (approves)
      await main.confirm({
        title: `Vote to close channel ${record.name}`,
        lines: await poolLines(main, channel, record),
        notes: [
          "The channel closes for good when every member has voted.",
          "Withdraw your money first. Afterwards, the members or the arbiter must divide the pool.",
        ],
      });
    return op("channel.close", input);
  });
  return await main.require(channels, channel);
}

/** H-11: starts the grace period of a channel that has stopped anchoring. Returns its record afterwards. */
export async function requestChannelClosure(main: WorkflowClient, channel: Id<"chan">): Promise<Channel> {
  await main.submit("channel.requestClose", { channel }, async () => {
    const record = await main.require(channels, channel);
    requireChannelStatus(record, "OPEN");
    await requireActingAs(main, record.accounts, `request the closure of channel ${record.name}`);
    const anchor = await main.get(channelAnchors, channel);
    const until = anchor && anchorExpiry(record, anchor);
    if (until !== undefined && main.now() <= until)
      throw new InputError(
        `the anchor timeout of channel ${record.name} has not passed`,
        `Try again after ${formatDeadline(until)}, or ask every member to run \`touchmark channel close ${record.name}\`.`,
        "STILL_WAITING",
      );
    const grace = durationInWords(await main.parameter("channelGrace"));
    await main.confirm({
      title: `Request the closure of channel ${record.name}`,
      lines: await poolLines(main, channel, record),
      notes: [`Deposits stop now. The channel closes in ${grace}, unless a recent block is anchored first.`],
    });
    return op("channel.requestClose", { channel });
  });
  return await main.require(channels, channel);
}
