/** H-9: the reasons for which a destination refuses a transfer that is otherwise valid. */

import { ignoreDenial } from "@touchmark/client";
import { equalBytes, type Id } from "@touchmark/core";
import {
  balances,
  channelLink,
  channelPools,
  channels,
  currencies,
  type Keyspace,
  type SentTransfer,
  SINGLETON_KEY,
} from "@touchmark/state";
import type { ChainName } from "./relay-chain.ts";
import { isChannelLive } from "./relay-state.ts";

type Read = <K, V>(space: Keyspace<K, V>, key: K) => Promise<V | undefined>;
type Transfer = Pick<SentTransfer, "account" | "currency" | "amount">;

/** Why the chain `to`, which `read` reads, would refuse the transfer now. Undefined if no reason is visible. */
export async function deliveryObstacle(
  read: Read,
  to: ChainName,
  channel: Id<"chan">,
  transfer: Transfer,
): Promise<string | undefined> {
  const { account, currency, amount } = transfer;
  if (to === "main") {
    const record = await read(channels, channel);
    if (record === undefined || !isChannelLive(record)) return "the channel is not open on the main chain";
    if (!record.accounts.some((it) => equalBytes(it, account))) {
      return "the recipient has not joined the channel on the main chain";
    }
    const pool = await read(channelPools, { channel, currency });
    if ((pool?.amount ?? 0) < amount) return "the amount exceeds the channel's pool";
    return await creditObstacle(read, account, currency, "on the main chain");
  }
  const link = await read(channelLink, SINGLETON_KEY);
  if (link?.isClosed) return "the channel is closed";
  const member = link?.members.find((it) => equalBytes(it.account, account));
  if (member === undefined || member.isRemoved) return "the recipient is not a member in the channel";
  return await creditObstacle(read, member.participant, currency, "in the channel");
}

async function creditObstacle(
  read: Read,
  account: Id<"acct">,
  currency: string,
  where: string,
): Promise<string | undefined> {
  if ((await read(currencies, currency))?.paused) return `${currency} is paused ${where}`;
  // Another member's balance may be hidden. The ledger then refuses the delivery, and the relayer backs off.
  const balance = await read(balances, { account, currency }).catch(ignoreDenial);
  return balance?.frozen === undefined ? undefined : `the recipient's ${currency} is frozen ${where}`;
}
