/** The channel nodes that a user has connected the web app to. */

import { InputError } from "@touchmark/client";
import { trustPoint } from "@touchmark/client/light";
import { equalBytes, type Id, list, text, tuple, type ValueOf } from "@touchmark/core";
import { chainName, channelId, channelLink, SINGLETON_KEY } from "@touchmark/state";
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

/** H-2: the id in a channel's state commits to its genesis digest, first validators and terms. */
export async function requireChannelId(channel: TaskClient, id: Id<"chan">): Promise<void> {
  const link = await channel.get(channelLink, SINGLETON_KEY);
  if (link === undefined || !equalBytes(link.id, id)) {
    throw new InputError(
      "the node's genesis does not match the channel's registration on the main chain",
      "Disconnect the node, and ask the other members for the channel's id.",
      "WRONG_CHAIN",
    );
  }
}
