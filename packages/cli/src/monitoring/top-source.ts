/** Where `touchmark chain top` reads: a local node's admin socket, or the API of a network's nodes. */
import { getOverview } from "@touchmark/api";
import type { Api } from "@touchmark/client";
import type { Session } from "../session/session.ts";
import { firstResponse } from "./first-response.ts";
import { localHomesOf, type Reading, readLocalOverview } from "./local-node.ts";

/** A node that is slower than this is treated as away. */
const READ_TIMEOUT_MS = 10_000;

export interface Source {
  /** The home of the local node that responded last. Undefined for a remote node. */
  readonly home: string | undefined;
  read(signal: AbortSignal): Promise<Reading>;
}

function limited(signal: AbortSignal, { timeoutMs }: Session): AbortSignal {
  return AbortSignal.any([signal, AbortSignal.timeout(Math.min(READ_TIMEOUT_MS, timeoutMs))]);
}

function localSource(session: Session, homes: readonly string[]): Source {
  let ordered = homes;
  return {
    get home() {
      return ordered[0];
    },
    async read(signal) {
      const reading = await readLocalOverview(ordered, limited(signal, session));
      ordered = [reading.source, ...homes.filter((it) => it !== reading.source)];
      return reading;
    },
  };
}

function remoteSource(session: Session): Source {
  const readNode = async (api: Api, signal: AbortSignal): Promise<Reading> => {
    const overview = await api.call(getOverview, { signal: limited(signal, session) });
    return { source: api.url, overview };
  };
  return {
    home: undefined,
    read: async (signal) => await firstResponse(await session.rankedApis(signal), readNode, signal),
  };
}

export async function sourceOf(session: Session): Promise<Source> {
  const homes = await localHomesOf(session);
  if (homes.length > 0) return localSource(session, homes);

  // A passphrase prompt cannot share the screen, and must not count towards a node's timeout.
  await session.readAccess.unlockKey();
  return remoteSource(session);
}
