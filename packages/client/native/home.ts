/** The parts of a user's home directory that both the CLI and the devnet write. */
import { join } from "node:path";
import { writeDurably } from "@touchmark/light/native";

/** Marks a home as the directory of a devnet. */
export const DEVNET_FILE = "devnet.json";
/** @beta */
export const CHANNEL_FILE = "channel.json";

/** @beta */
export function channelsDirectory(home: string): string {
  return join(home, "channels");
}

/** Saves the nodes and the genesis of a channel in its directory. @beta */
export function saveChannel(directory: string, nodes: readonly string[], genesis: unknown): void {
  writeDurably(join(directory, CHANNEL_FILE), `${JSON.stringify({ nodes, genesis }, undefined, 2)}\n`);
}
