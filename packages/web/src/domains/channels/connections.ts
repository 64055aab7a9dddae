/** The pages about channels read both chains, whichever one the tab shows. */
import type { TaskClient } from "@touchmark/tasks";
import { anonymousClient, type Connection, connect } from "../../account/connection.ts";
import { type Chain, isSameChain } from "../../network/chains.ts";
import { cached } from "../../records/cache.ts";

/** The same key's connection to a chain. Undefined if the key is not registered or not signed in there. */
export async function connectionOn(
  chain: Chain,
  own: Connection | undefined,
): Promise<Connection | undefined> {
  if (own === undefined || isSameChain(own.chain, chain)) return own;
  const key = `connection ${chain.trusted.chainId} ${chain.url}`;
  return await cached(own.client, key, () => connect(own.key, chain));
}

export async function readerOn(main: Chain, own: Connection | undefined): Promise<TaskClient> {
  return (await connectionOn(main, own))?.client ?? anonymousClient(main);
}
