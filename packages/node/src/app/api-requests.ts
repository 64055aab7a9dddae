/** Carries peer requests between the network, on the consensus thread, and the API thread. */
import type { PeerKey } from "@touchmark/consensus";
import { equalBytes } from "@touchmark/core";
import type { PeerStatus, TransportHandlers } from "../p2p/transport.ts";

/** The peer requests that the API thread sends and serves. */
export const API_REQUESTS = ["file", "share", "history", "message"] as const;
export type ApiRequestName = (typeof API_REQUESTS)[number];

export interface PeerRequestServer {
  /** Undefined fails the request. */
  servePeer(from: PeerKey, name: ApiRequestName, body: Uint8Array): Promise<Uint8Array | undefined>;
}

/** N-185: a peer with more than this waiting in its send queue gets no file traffic. */
const BACKLOG_BYTES_MAX = 256 * 1_024;

interface SendQueues {
  readonly peers: readonly Pick<PeerStatus, "key" | "queuedBytes">[];
}

function isBacklogged({ peers }: SendQueues, peer: PeerKey): boolean {
  return peers.some(({ key, queuedBytes }) => queuedBytes > BACKLOG_BYTES_MAX && equalBytes(key, peer));
}

/** Extends the given handlers. `api` returns undefined until the API thread has started. */
export function withApiRequests<Handlers extends Pick<TransportHandlers, "request">>(
  handlers: Handlers,
  transport: SendQueues,
  api: () => PeerRequestServer | undefined,
): Omit<Handlers, "request"> & Pick<TransportHandlers, "request"> {
  return {
    ...handlers,
    async request(from, name, body) {
      const known = API_REQUESTS.find((it) => it === name);
      if (known === undefined) return await handlers.request(from, name, body);
      const mustYield = known === "file" && isBacklogged(transport, from);
      const response = mustYield ? undefined : await api()?.servePeer(from, known, body);
      if (response === undefined) throw new Error("the request cannot be served now");
      return response;
    },
  };
}
