/** The channel nodes that a user has connected the web app to. */

import { getChallenge } from "@touchmark/api";
import { InputError, type LightApi } from "@touchmark/client";
import { trustPoint } from "@touchmark/client/light";
import { isValidatorKey } from "@touchmark/consensus";
import { Duration, equalBytes, type Id, list, text, tuple, type ValueOf } from "@touchmark/core";
import { chainName, channelAnchors, channelId, channelLink, channels, SINGLETON_KEY } from "@touchmark/state";
import type { TaskClient } from "../runtime/client.ts";

const URL_BYTES_MAX = 512;
const CHANNELS_MAX = 1_024;

const channelNode = tuple({
  id: channelId,
  name: chainName,
  url: text(1, URL_BYTES_MAX),
  /** The channel's validators, as the main chain had anchored them. */
  trusted: trustPoint,
});
export type ChannelNode = ValueOf<typeof channelNode>;
export const channelNodes = list(channelNode, 0, CHANNELS_MAX);

/**
 * Takes the channel's chain id and validators from the main chain, with proofs. The node only has to name the same
 * chain, which catches a wrong address early. An impostor can do that too, but cannot pass `requireChannelId`.
 */
export async function trustChannelNode(
  main: TaskClient,
  id: Id<"chan">,
  node: LightApi,
): Promise<ChannelNode> {
  const [{ name }, anchor] = await Promise.all([main.require(channels, id), main.get(channelAnchors, id)]);
  if (anchor === undefined) throw main.light.unproven("the channel has no anchor");
  const { chainId, epoch, validators } = anchor;
  const claimed = await node.call(getChallenge);
  if (claimed.chainId !== chainId)
    throw new InputError(
      `the node runs the chain ${claimed.chainId}, but the channel ${name} is ${chainId}`,
      "Enter the address of your organisation's node in this channel.",
      "WRONG_CHAIN",
    );
  // The channel's own trust period is private, so the main chain's applies.
  const expiry = {
    confirmedAt: anchor.time,
    period: Duration.of(BigInt(await main.parameter("trustPeriod"))),
  };
  const trusted = { chainId, epoch, validators: validators.filter(isValidatorKey), expiry };
  return { id, name, url: node.url, trusted };
}

/** H-2: the id in a channel's state commits to its genesis digest, first validators and terms. */
export async function requireChannelId(channel: TaskClient, id: Id<"chan">): Promise<void> {
  const link = await channel.get(channelLink, SINGLETON_KEY);
  if (link === undefined || !equalBytes(link.id, id))
    throw new InputError(
      "the node's genesis does not match the channel's registration on the main chain",
      "Disconnect the node, and ask the other members for the channel's id.",
      "WRONG_CHAIN",
    );
}
