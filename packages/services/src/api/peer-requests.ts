/** The requests from peers that the API thread serves, so that their work stays off the consensus thread. */
import { Problem } from "@touchmark/api";
import type { PeerKey } from "@touchmark/consensus";
import { bytesToKey } from "@touchmark/core";
import type { ApiRequestName } from "@touchmark/node/app/api-requests";
import { serveHistory } from "@touchmark/node/execution/history-protocol";
import { isBlocksPruned } from "@touchmark/node/runtime/errors";
import { isDamage, reportDamage } from "@touchmark/node/storage/damage-reports";
import type { Service } from "./service.ts";

/** The body is untrusted. Undefined fails the request. A thrown error is logged as an internal error. */
type PeerRequestHandler = (
  service: Service,
  from: PeerKey,
  body: Uint8Array,
) => Promise<Uint8Array | undefined>;

const PEER_REQUESTS: Readonly<Record<ApiRequestName, PeerRequestHandler>> = {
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

export function servePeer(
  service: Service,
  from: PeerKey,
  name: ApiRequestName,
  body: Uint8Array,
): Promise<Uint8Array | undefined> {
  return service.scheduler
    .run({ group: "peer", id: bytesToKey(from) }, () => PEER_REQUESTS[name](service, from, body))
    .catch((error: unknown) => (error instanceof Problem ? undefined : Promise.reject(error)));
}
