/** Finds a node on this host, and reads from its admin socket, which needs no key. */
import { existsSync } from "node:fs";
import { join } from "node:path";
import { setTimeout } from "node:timers/promises";
import { type Overview, overviewResponse } from "@touchmark/api";
import { DEVNET_FILE, findNodeHome, isNodeHome, sendAdminRequest } from "@touchmark/client/native";
import { fromJson, isRejection, type Schema } from "@touchmark/core";
import type { Session } from "../session/session.ts";
import { CliError, EXIT } from "../terminal/errors.ts";
import { objectOf } from "../terminal/output.ts";

/** A frozen node accepts a connection and never responds, so the next node is asked after this time. */
const NEXT_NODE_DELAY_MS = 1_000;

export interface Reading {
  /** The home or the URL of the node that responded. */
  readonly source: string;
  readonly overview: Overview;
}

function devnetHomes(directory: string): readonly string[] {
  const homeOf = (index: number) => join(directory, `node-${index}`);
  const homes: string[] = [];
  while (isNodeHome(homeOf(homes.length))) homes.push(homeOf(homes.length));
  return homes;
}

/** The homes of this chain's nodes on this host. Empty if the user has chosen a node's API instead. */
export function localHomesOf({ options, io, channel, root, home, nodeHome }: Session): readonly string[] {
  const { env } = io;
  const isNodeFromEnv = channel === undefined && options.home === undefined && Boolean(env["TOUCHMARK_NODE"]);
  if (options.node !== undefined || options.apiKeyFile !== undefined || isNodeFromEnv) return [];

  // A saved network is local only if it has a directory of its own.
  const isNetworkNamed = (options.network ?? env["TOUCHMARK_NETWORK"]) !== undefined;
  const isDevnet = channel === undefined && existsSync(join(home, DEVNET_FILE));
  if (isDevnet && (!isNetworkNamed || home !== root)) return devnetHomes(home);
  if (isNetworkNamed) return [];

  const isHomeNamed = (options.home ?? env["TOUCHMARK_HOME"] ?? channel) !== undefined;
  return [isHomeNamed ? nodeHome : findNodeHome(nodeHome)].filter(isNodeHome);
}

export async function readAdminSocket<T>(
  home: string,
  kind: "overview" | "peers" | "clocks",
  schema: Schema<T>,
  signal: AbortSignal,
): Promise<T> {
  const response = await sendAdminRequest(home, { kind }, signal).catch(() => null);
  const result = fromJson(schema, objectOf(response)["result"]);
  if (!isRejection(result)) return result;

  const message = `The node in ${home} ${response === undefined ? "is not running" : "did not respond"}.`;
  const advice = `Run \`touchmark node doctor --home ${home}\`.`;
  throw new CliError("NODE_STOPPED", EXIT.unreachable, message, advice);
}

/** The overview of the first of these nodes that responds. */
export async function readLocalOverview(homes: readonly string[], signal: AbortSignal): Promise<Reading> {
  const done = new AbortController();
  const untilDone = AbortSignal.any([signal, done.signal]);
  const read = async (home: string, position: number) => {
    if (position > 0) await setTimeout(position * NEXT_NODE_DELAY_MS, undefined, { signal: untilDone });
    return { source: home, overview: await readAdminSocket(home, "overview", overviewResponse, untilDone) };
  };

  try {
    return await Promise.any(homes.map(read));
  } catch (error) {
    throw error instanceof AggregateError ? error.errors[0] : error;
  } finally {
    done.abort();
  }
}
