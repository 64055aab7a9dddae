/** Where `touchmark chain top` reads: the local node's admin socket, or the API of a network's nodes. */
import { getOverview, type Overview, overviewResponse } from "@touchmark/api";
import { Api } from "@touchmark/client";
import { findNodeHome, isNodeHome, nodeFetch, sendAdminRequest } from "@touchmark/client/native";
import { fromJson, isRejection } from "@touchmark/core";
import type { Session } from "../session/session.ts";
import { CliError, EXIT } from "../terminal/errors.ts";
import { objectOf } from "../terminal/output.ts";

/** A node that is slower than this is treated as away, and the next one is asked. */
const READ_TIMEOUT_MS = 10_000;

export interface Reading {
  /** The home or the URL of the node that responded. */
  readonly source: string;
  readonly overview: Overview;
}

export interface Source {
  /** Undefined unless the node is local. */
  readonly home: string | undefined;
  read(signal: AbortSignal): Promise<Reading>;
}

function localHomeOf({ options, io, channel, nodeHome }: Session): string | undefined {
  const { env } = io;
  if ((options.node ?? options.network ?? env["TOUCHMARK_NETWORK"]) !== undefined) return undefined;
  if (channel === undefined && options.home === undefined && env["TOUCHMARK_NODE"]) return undefined;
  const isNamed = (options.home ?? env["TOUCHMARK_HOME"] ?? channel) !== undefined;
  const home = isNamed ? nodeHome : findNodeHome(nodeHome);
  return isNodeHome(home) ? home : undefined;
}

async function readLocal(home: string, signal: AbortSignal): Promise<Reading> {
  const response = await sendAdminRequest(home, { kind: "overview" }, signal).catch(() => null);
  const overview = fromJson(overviewResponse, objectOf(response)["result"]);
  if (!isRejection(overview)) return { source: home, overview };
  const message = `The node in ${home} ${response === undefined ? "is not running" : "did not respond"}.`;
  throw new CliError(
    "NODE_STOPPED",
    EXIT.unreachable,
    message,
    "Run `touchmark node doctor` with the same --home.",
  );
}

export function sourceOf(session: Session): Source {
  const limited = (signal: AbortSignal) =>
    AbortSignal.any([signal, AbortSignal.timeout(Math.min(READ_TIMEOUT_MS, session.timeoutMs))]);
  const home = localHomeOf(session);
  if (home !== undefined) return { home, read: (signal) => readLocal(home, limited(signal)) };

  // On the main chain, signing in would ask for a passphrase and show nothing more.
  const apis = session.apis.map((api, at) => {
    const needsCredentials = session.channel !== undefined || (at === 0 && session.readAccess.hasApiKey);
    return needsCredentials ? api : new Api({ url: api.url, fetch: nodeFetch });
  });

  let first = 0;
  return {
    home,
    async read(signal) {
      const errors: unknown[] = [];
      for (const api of [...apis.slice(first), ...apis.slice(0, first)]) {
        try {
          const overview = await api.call(getOverview, { signal: limited(signal) });
          first = apis.indexOf(api);
          return { source: api.url, overview };
        } catch (error) {
          errors.push(error);
        }
      }
      throw errors[0];
    },
  };
}
