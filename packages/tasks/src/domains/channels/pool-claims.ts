/** H-17: proves the money that each member has in a closed channel. */
import { InputError, ignoreDenial, type OpOf, op } from "@touchmark/client";
import { formatTimestamp } from "@touchmark/client/text";
import { equalBytes, type Id, must } from "@touchmark/core";
import {
  balances,
  channelInflows,
  channelLink,
  type Keyspace,
  SINGLETON_KEY,
  storeKey,
} from "@touchmark/state";
import type { TaskClient } from "../../runtime/client.ts";
import { channelClientOf } from "./channel-field.ts";
import { NodeChain } from "./node-chain.ts";
import type { ReadableChain } from "./relay-chain.ts";
import { type ChannelState, readChannelState } from "./relay-state.ts";

function explainDenial(error: unknown): never {
  ignoreDenial(error);
  throw new InputError(
    "the channel's node shows other members' balances only to its operator",
    "Read the channel with an API key of your node.",
    "ACCESS_DENIED",
  );
}

/** Reads the channel's last state, however old, because a closed channel has often halted. */
export async function proveBalances(
  main: TaskClient,
  channel: Id<"chan">,
  currency: string,
): Promise<OpOf<"channel.claim">> {
  const chain = new NodeChain(await channelClientOf(main, channel));
  const state = await readChannelState(chain, channel);
  if (!state.isFresh) {
    main.warn(
      `The balances are from a block of ${formatTimestamp(state.head.value.header.time)}. Check with another member that the channel has no later block.`,
    );
  }
  return await claimOf(chain, state, currency);
}

export async function claimOf(
  chain: ReadableChain,
  { link, head }: ChannelState,
  currency: string,
): Promise<OpOf<"channel.claim">> {
  const channel = link.id;
  const balanceKeys = link.members.map((it) => storeKey(balances, { account: it.participant, currency }));
  const linkKey = storeKey(channelLink, SINGLETON_KEY);
  const inflowsKey = storeKey(channelInflows, { channel, currency });
  const keys = [linkKey, inflowsKey, ...balanceKeys];

  const responses = await chain.source.proofs(keys).catch(explainDenial);
  const certificate = responses[0]?.finality;
  if (certificate === undefined || certificate.height < head.certificate.height) {
    throw chain.light.unproven("expected proofs of the latest state");
  }

  const verified = async <K, V>(space: Keyspace<K, V>, key: Uint8Array) => {
    const response = responses[keys.indexOf(key)];
    if (response === undefined || !equalBytes(response.stateRoot, certificate.stateRoot)) {
      throw chain.light.unproven("expected all proofs under one state root");
    }
    await chain.light.verify(key, response);
    return { value: response.value && chain.light.decode(space, response.value), proof: response.proof };
  };

  const { value, proof } = await verified(channelLink, linkKey);
  return op("channel.claim", {
    channel,
    currency,
    certificate,
    link: { value: must(value, "the link of a channel"), proof },
    inflows: await verified(channelInflows, inflowsKey),
    balances: await Promise.all(balanceKeys.map((key) => verified(balances, key))),
  });
}
