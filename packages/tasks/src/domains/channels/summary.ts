/** The proven state of a channel. It needs only the main chain, and adds the channel's part if it can. */

import { ignoreDenial } from "@touchmark/client";
import type { CurrencyFormat } from "@touchmark/client/text";
import { Amount, equalBytes, type Id, type Nanos } from "@touchmark/core";
import {
  anchorExpiry,
  balances,
  type Channel,
  type ChannelAnchor,
  type ChannelLink,
  type ChannelPayouts,
  type ChannelPool,
  channelAnchors,
  channelLink,
  channelOutboxes,
  channelPools,
  channels,
  memberAccounts,
  payoutProposals,
  type SentTransfer,
  SINGLETON_KEY,
  sentTransfers,
} from "@touchmark/state";
import { participantName } from "../../records/names.ts";
import type { TaskClient } from "../../runtime/client.ts";
import { transientMessage } from "./relay-plan.ts";

export interface PendingTransfer extends SentTransfer {
  readonly seq: number;
}

export interface ChannelAccount {
  /** On the main chain. */
  readonly account: Id<"acct">;
  readonly name: string;
  /** False for a former member. */
  readonly isMember: boolean;
  readonly hasVotedToClose: boolean;
  /** The division of the pool that it proposes for a closed channel. */
  readonly proposal: ChannelPayouts | undefined;
}

export interface OwnBalance {
  readonly currency: CurrencyFormat;
  readonly free: number;
  readonly held: number;
}

/** The part of a summary that one chain proves. */
export interface ChainSummary {
  /** This chain's record of the other chain. */
  readonly anchor: ChannelAnchor;
  /** The transfers that this chain has sent. Undefined if the caller may not read them. */
  readonly pending: readonly PendingTransfer[] | undefined;
  /** The caller's balances in the bridged currencies. Empty without a registered key. */
  readonly balances: readonly OwnBalance[];
}

export interface ChannelSummary {
  readonly id: Id<"chan">;
  readonly record: Channel;
  /** The caller's main-chain account. */
  readonly me: Id<"acct"> | undefined;
  readonly arbiterName: string;
  readonly accounts: readonly ChannelAccount[];
  /** The keys in the anchored validator set that no account has claimed. */
  readonly unclaimed: readonly Uint8Array[];
  /** After this time a member can request the closure, unless a later block is anchored. */
  readonly anchorExpiry: Nanos;
  /** Undefined if the caller may not read them. */
  readonly pools: readonly ChannelPoolSummary[] | undefined;
  readonly main: ChainSummary;
  /** Undefined without a client for the channel, or if its node failed. */
  readonly channel: (ChainSummary & { readonly link: ChannelLink }) | undefined;
  /** Why the channel's node could not be read. */
  readonly channelError: string | undefined;
}

export interface ChannelPoolSummary extends ChannelPool {
  readonly currency: CurrencyFormat;
}

export async function readChannelSummary(
  { main, channel }: { readonly main: TaskClient; readonly channel?: TaskClient | undefined },
  id: Id<"chan">,
): Promise<ChannelSummary> {
  const record = await main.require(channels, id);
  const [onMain, inChannel] = await Promise.all([
    readChainSummary(main, id, record),
    channel && readChannelPart(channel, id, record).catch(transientMessage),
  ]);
  const isClaimed = (key: Uint8Array) => record.members.some((it) => equalBytes(it.validator, key));
  return {
    id,
    record,
    me: await callerOf(main),
    arbiterName: await participantName(main, record.arbiter),
    accounts: await readAccounts(main, id, record),
    unclaimed: onMain.anchor.validators.filter((it) => !isClaimed(it)),
    anchorExpiry: anchorExpiry(record, onMain.anchor),
    pools: await readChannelPools(main, id, record).catch(ignoreDenial),
    main: onMain,
    channel: typeof inChannel === "string" ? undefined : inChannel,
    channelError: typeof inChannel === "string" ? inChannel : undefined,
  };
}

export function readChannelPools(
  main: TaskClient,
  channel: Id<"chan">,
  { currencies }: Channel,
): Promise<readonly ChannelPoolSummary[]> {
  return Promise.all(
    currencies.map(async (currency) => {
      const pool = await main.get(channelPools, { channel, currency: currency.code });
      return { currency, amount: Amount.of(0), deposits: [], ...pool };
    }),
  );
}

async function callerOf(client: TaskClient): Promise<Id<"acct"> | undefined> {
  if (client.options.key === undefined) return undefined;
  return client.options.for ?? (await client.holderOf(await client.publicKey()));
}

function readAccounts(main: TaskClient, id: Id<"chan">, record: Channel): Promise<readonly ChannelAccount[]> {
  const members = memberAccounts(record);
  const former = record.accounts.filter((it) => !members.some((member) => equalBytes(member, it)));
  return Promise.all(
    [...members, ...former].map(async (account, at) => ({
      account,
      name: await participantName(main, account),
      isMember: at < members.length,
      hasVotedToClose: record.closeVotes.some((it) => equalBytes(it, account)),
      proposal:
        record.status === "CLOSED"
          ? await main.get(payoutProposals, { channel: id, account }).catch(ignoreDenial)
          : undefined,
    })),
  );
}

async function readChannelPart(client: TaskClient, id: Id<"chan">, record: Channel) {
  const link = await client.get(channelLink, SINGLETON_KEY);
  if (link === undefined) throw client.light.unproven("the chain is not a channel");
  return { ...(await readChainSummary(client, id, record)), link };
}

async function readChainSummary(client: TaskClient, id: Id<"chan">, record: Channel): Promise<ChainSummary> {
  const anchor = await client.get(channelAnchors, id);
  if (anchor === undefined) throw client.light.unproven(`the chain is not linked to channel ${record.name}`);
  const account = await callerOf(client);
  const own = account && readOwnBalances(client, account, record).catch(ignoreDenial);
  const [pending, found] = await Promise.all([readPendingTransfers(client, id).catch(ignoreDenial), own]);
  return { anchor, pending, balances: found ?? [] };
}

function readOwnBalances(client: TaskClient, account: Id<"acct">, { currencies }: Channel) {
  return Promise.all(
    currencies.map(async (currency) => {
      const { free = 0, held = 0 } = (await client.get(balances, { account, currency: currency.code })) ?? {};
      return { currency, free, held };
    }),
  );
}

/** The unfinished transfers that this client's chain has sent, oldest first. */
async function readPendingTransfers(
  client: TaskClient,
  channel: Id<"chan">,
): Promise<readonly PendingTransfer[]> {
  const transfers: PendingTransfer[] = [];
  for (const { seq } of (await client.get(channelOutboxes, channel))?.pending ?? []) {
    const sent = await client.get(sentTransfers, { channel, seq });
    if (sent?.status === "PENDING") transfers.push({ ...sent, seq });
  }
  return transfers;
}
