import { getChallenge } from "@touchmark/api";
import { InputError, type LightApi } from "@touchmark/client";
import { isValidatorKey } from "@touchmark/consensus";
import { Duration, type Id } from "@touchmark/core";
import { channelAnchors, channels } from "@touchmark/state";
import type { ChannelNode } from "../../records/channel-nodes.ts";
import type { TaskClient } from "../../runtime/client.ts";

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
  if (claimed.chainId !== chainId) {
    throw new InputError(
      `the node runs the chain ${claimed.chainId}, but the channel ${name} is ${chainId}`,
      "Enter the address of your organisation's node in this channel.",
      "WRONG_CHAIN",
    );
  }

  // The channel's own trust period is private, so the main chain's applies.
  const expiry = {
    confirmedAt: anchor.time,
    period: Duration.of(BigInt(await main.parameter("trustPeriod"))),
  };
  const trusted = { chainId, epoch, validators: validators.filter(isValidatorKey), expiry };
  return { id, name, url: node.url, trusted };
}
