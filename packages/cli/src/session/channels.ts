import { existsSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { CHANNEL_FILE, channelsDirectory, DEVNET_FILE, saveChannel } from "@touchmark/client/native";
import { didYouMean, usageError } from "../terminal/errors.ts";
import { readObjectFile } from "../terminal/files.ts";
import { checkName } from "../terminal/flags.ts";
import { isObject, type JsonObject } from "../terminal/output.ts";

const CORRUPT_ADVICE = "Delete the file, and run `touchmark channel join` again.";

/** A channel that this user has joined. */
export interface SavedChannel {
  readonly nodes: readonly string[];
  readonly genesis: JsonObject;
}

/** The saved channels. Each has a directory under `channels` in the home, which also holds its node's home. */
export class Channels {
  private readonly root: string;

  constructor(home: string) {
    this.root = channelsDirectory(home);
  }

  get names(): readonly string[] {
    const entries = existsSync(this.root) ? readdirSync(this.root) : [];
    return entries.filter((it) => existsSync(join(this.root, it, CHANNEL_FILE))).sort();
  }

  directoryOf(name: string): string {
    checkName("channel name", name);
    return join(this.root, name);
  }

  /** A devnet's channel has a node for each member. Commands use the first as the local node. */
  nodeHomeOf(name: string): string {
    const directory = this.directoryOf(name);
    return join(directory, existsSync(join(directory, DEVNET_FILE)) ? "node-0" : "node");
  }

  /** The channel that has a node with this URL. */
  withNode(url: string): string | undefined {
    return this.names.find((it) => this.get(it).nodes.includes(url));
  }

  get(name: string): SavedChannel {
    const path = join(this.directoryOf(name), CHANNEL_FILE);
    if (!existsSync(path)) {
      const hint = didYouMean(name, this.names);
      const advice = existsSync(this.directoryOf(name))
        ? `Finish joining with \`touchmark channel join ${name} --invitation FILE\`.`
        : "See `touchmark channel list`.";
      throw usageError(`unknown channel ${name}${hint}`, advice);
    }
    const { nodes, genesis } = readObjectFile(path, CORRUPT_ADVICE);
    if (!Array.isArray(nodes) || !isObject(genesis)) throw usageError(`${path} is corrupt`, CORRUPT_ADVICE);
    return { nodes: nodes.filter((it) => typeof it === "string"), genesis };
  }

  put(name: string, { nodes, genesis }: SavedChannel): void {
    saveChannel(this.directoryOf(name), nodes, genesis);
  }
}
