import { type ChannelGenesis, channelGenesisOf, requireGenesisFormat } from "@touchmark/client";
import { equalBytes, type Id } from "@touchmark/core";
import { usageError } from "../terminal/errors.ts";
import type { Channels } from "./channels.ts";
import type { Session } from "./session.ts";

/**
 * Parses the genesis of a saved channel, or returns undefined if it is corrupt. A genesis in another format is
 * an error, so that no command replaces the channel's files.
 */
export function readSavedGenesis(channels: Channels, name: string): ChannelGenesis | undefined {
  const { genesis } = channels.get(name);
  requireGenesisFormat(genesis, channels.directoryOf(name));
  return channelGenesisOf(genesis);
}

export function savedChannelGenesis({ channels }: Session, name: string): ChannelGenesis {
  const genesis = readSavedGenesis(channels, name);
  if (genesis !== undefined) return genesis;
  throw usageError(
    `the saved genesis of channel ${name} is corrupt`,
    `Delete channel.json in ${channels.directoryOf(name)}, and run \`touchmark channel join\` again.`,
  );
}

export function savedChannelId(session: Session, name: string): Id<"chan"> {
  return savedChannelGenesis(session, name).id;
}

export function savedChannelName(session: Session, id: Id<"chan">): string | undefined {
  return session.channels.names.find((it) => equalBytes(savedChannelId(session, it), id));
}
