/** Finds a node on this host, and reads from its admin socket, which needs no key. */
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { type Overview, overviewResponse } from "@touchmark/api";
import { DEVNET_FILE, findNodeHome, isNodeHome, sendAdminRequest } from "@touchmark/client/native";
import { fromJson, isRejection, type Json, type Schema } from "@touchmark/core";
import { type Session, trustPointOf } from "../session/session.ts";
import { CliError, EXIT } from "../terminal/errors.ts";
import { objectOf } from "../terminal/output.ts";
import { firstResponse } from "./first-response.ts";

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

/** The homes of the nodes on this host, of any chain. Empty if the user has chosen a node's API instead. */
function homesOnHost({ options, io, channel, root, home, nodeHome }: Session): readonly string[] {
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

/** Undefined if the genesis is missing or invalid. Unlike the socket, it also identifies a stopped node's chain. */
function chainIdOf(home: string): string | undefined {
  try {
    return trustPointOf(JSON.parse(readFileSync(join(home, "config", "genesis.json"), "utf8"))).chainId;
  } catch {
    return undefined;
  }
}

/** The homes of the session's chain on this host. */
export async function localHomesOf(session: Session): Promise<readonly string[]> {
  const homes = homesOnHost(session);
  if (homes.length === 0) return [];

  const trusted = await session.trustedIfValid();
  if (trusted !== undefined) return homes.filter((it) => chainIdOf(it) === trusted.chainId);

  // Without a genesis, only a directory of its own shows that a saved network is local.
  const { channel, networks, home, root } = session;
  const mayBeRemote = channel === undefined && networks.inUse !== undefined && home === root;
  return mayBeRemote ? [] : homes;
}

/** Completes "The node in HOME ...". */
function failureText(response: Json | undefined, kind: string): string {
  if (response === undefined) return "is not running";
  if (response === null) return "did not respond";

  const { code } = objectOf(objectOf(response)["error"]);
  if (code === "ADMIN_REQUEST_INVALID")
    return `runs an older release, whose admin socket does not report its ${kind}`;
  return `could not report its ${kind}`;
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

  const message = `The node in ${home} ${failureText(response, kind)}.`;
  const advice = `Run \`touchmark node doctor --home ${home}\`.`;
  throw new CliError("NODE_STOPPED", EXIT.unreachable, message, advice);
}

export async function readHomeOverview(home: string, signal: AbortSignal): Promise<Reading> {
  return { source: home, overview: await readAdminSocket(home, "overview", overviewResponse, signal) };
}

/** The overview of the first of these nodes that responds. */
export function readLocalOverview(homes: readonly string[], signal: AbortSignal): Promise<Reading> {
  return firstResponse(homes, readHomeOverview, signal);
}
