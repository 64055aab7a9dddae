/** The requests from peers that the API thread serves, so that their work stays off the consensus thread. */
import type { PeerKey } from "@touchmark/consensus";
import { serveHistory } from "../execution/history-protocol.ts";
import { isBlocksPruned } from "../runtime/errors.ts";
import { isDamage, reportDamage } from "../storage/damage-reports.ts";
import type { ApiRequestName } from "./node-link.ts";
import type { Service } from "./service.ts";

/** The body is untrusted. Undefined fails the request. A thrown error is logged as an internal error. */
type PeerRequestHandler = (
  service: Service,
  from: PeerKey,
  body: Uint8Array,
) => Promise<Uint8Array | undefined>;

export const PEER_REQUESTS: Readonly<Record<ApiRequestName, PeerRequestHandler>> = {
  share: ({ shares }, _, body) => shares.serve(body),
  file: ({ files }, _, body) => files.servePeer(body),
  message: ({ messages }, from, body) => messages.servePeer(from, body),
  history: ({ chain }, _, body) =>
    serveHistory(chain, body).catch((error: unknown) => {
      if (isDamage(error)) reportDamage(error);
      else if (!isBlocksPruned(error)) throw error;
      return undefined;
    }),
};
