/** The requests from peers that the API thread serves, so that their work stays off the consensus thread. */
import type { PeerKey } from "@touchmark/consensus";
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
};
