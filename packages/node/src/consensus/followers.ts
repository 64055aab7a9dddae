import { type FinalityCertificate, message, type PeerKey } from "@touchmark/consensus";
import { bytesToKey, encode, equalBytes, type Height } from "@touchmark/core";
import type { Transport } from "../p2p/transport.ts";
import type { CommitteeRegistry } from "./committees.ts";

export interface FollowerLinks {
  readonly ownKey: PeerKey;
  readonly committees: Pick<CommitteeRegistry, "current" | "others">;
  /** The connected peers. */
  peers(): readonly PeerKey[];
  send(to: PeerKey, bytes: Uint8Array): void;
}

/**
 * N-65: pushes finality certificates to followers, which otherwise poll only once a second (P-6). A rotating
 * group of f + 1 validators sends each certificate, so at least one sender is honest.
 */
export function notifyFollowers(links: FollowerLinks, height: Height, finality: FinalityCertificate): void {
  const { ownKey, committees, peers, send } = links;
  const { n, f } = committees.current;
  const index = committees.current.indexOf(ownKey);
  if (index === undefined || (height + index) % n > f) return;
  const members = new Set(committees.others.map(bytesToKey));
  const followers = peers().filter((key) => !members.has(bytesToKey(key)));
  if (followers.length === 0) return;
  const bytes = encode(message, { kind: "finality", finality });
  for (const key of followers) send(key, bytes);
}

/**
 * N-65: a follower addresses its requests to the validator set that it knows, which may be outdated. Requests
 * for a disconnected peer go to the connected peers in turn. This is safe because responses are verified.
 */
export class FallbackPeers {
  private readonly transport: Pick<Transport, "peers">;
  private turn = 0;

  constructor(transport: Pick<Transport, "peers">) {
    this.transport = transport;
  }

  /** Returns `peer` if it is connected, and otherwise the next connected peer, if there is one. */
  choose(peer: PeerKey): PeerKey {
    const { peers } = this.transport;
    if (peers.some((it) => equalBytes(it.key, peer))) return peer;
    this.turn += 1;
    return peers[this.turn % Math.max(1, peers.length)]?.key ?? peer;
  }
}
