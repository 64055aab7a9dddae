/** The money that each member has in a closed channel, including transfers that never arrived. */
import { equalBytes, type Id, type Nanos } from "@touchmark/core";
import {
  balances,
  type ChannelPool,
  channelLink,
  channelOutboxes,
  currencies,
  type Keyspace,
  receivedTransfers,
  SINGLETON_KEY,
  sentTransfers,
} from "@touchmark/state";
import type { TaskClient } from "../runtime/client.ts";
import { NodeChain } from "./node-chain.ts";
import { proveEntry, proveHead } from "./relay-chain.ts";

interface Clients {
  readonly main: Pick<TaskClient, "get">;
  readonly channel: Pick<TaskClient, "get">;
}

/** Reads the channel's last state, however old, because a closed channel has often halted. */
export async function lastStateOf(
  client: TaskClient,
): Promise<Clients["channel"] & { readonly time: Nanos }> {
  const chain = new NodeChain(client);
  const head = await proveHead(chain);
  return {
    time: head.value.header.time,
    get: async <K, V>(space: Keyspace<K, V>, key: K) => (await proveEntry(chain, space, key, head)).value,
  };
}

/** Held money counts for its payer. The accounts are on the main chain. */
export async function readPoolClaims(
  { main, channel }: Clients,
  id: Id<"chan">,
  pool: { readonly currency: string; readonly amount: number },
): Promise<ChannelPool["deposits"]> {
  const { currency } = pool;
  const members = (await channel.get(channelLink, SINGLETON_KEY))?.members ?? [];
  const parts: { readonly account: Id<"acct">; readonly amount: number }[] = [];
  for (const { account, participant } of members) {
    const { free = 0, held = 0 } = (await channel.get(balances, { account: participant, currency })) ?? {};
    parts.push({ account, amount: free + held });
  }
  let unexplained = pool.amount - ((await channel.get(currencies, currency))?.supply ?? 0);
  const addIfLost = async (source: Clients["main"], destination: Clients["main"], seq: number) => {
    const key = { channel: id, seq };
    const sent = await source.get(sentTransfers, key);
    const isOpen = sent?.currency === currency && (sent.status === "PENDING" || sent.status === "UNRESOLVED");
    if (!isOpen || (await destination.get(receivedTransfers, key))) return;
    parts.push(sent);
    unexplained -= sent.amount;
  };
  for (const { seq } of (await channel.get(channelOutboxes, id))?.pending ?? [])
    await addIfLost(channel, main, seq);
  // Nothing lists the unresolved deposits. They are among the latest, and explain the rest of the pool.
  const deposits = (await main.get(channelOutboxes, id))?.sent ?? 0;
  for (let seq = deposits; seq > 0 && unexplained > 0; seq--) await addIfLost(main, channel, seq);
  return members.map(({ account }) => ({
    account,
    net: parts.reduce((sum, it) => (equalBytes(it.account, account) ? sum + it.amount : sum), 0),
  }));
}
