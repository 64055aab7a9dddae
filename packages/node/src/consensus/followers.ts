import { type FinalityCertificate, message, type PeerKey } from "@touchmark/consensus";
import { bytesToKey, encode, equalBytes, type Height } from "@touchmark/core";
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

export interface FallbackLinks {
  /** The connected peers. */
  peers(): readonly PeerKey[];
  isValidator(key: PeerKey): boolean;
  /** Whether this node has been behind for a while without making progress. */
  isStalled(): boolean;
}

/**
 * N-65: a follower addresses its requests to the validator set that it knows, which may be outdated or out of
 * reach. Requests for a disconnected peer go to a connected one. This is safe because responses
 * are verified.
 */
export class FallbackPeers {
  private readonly links: FallbackLinks;

  constructor(links: FallbackLinks) {
    this.links = links;
  }

  /** Returns `peer` if it is connected, and otherwise a connected peer, if there is one. */
  choose(peer: PeerKey): PeerKey {
    const peers = this.links.peers();
    if (peers.some((it) => equalBytes(it, peer))) return peer;
    // Validators come first, because the followers may be waiting for this node to publish the same block.
    const validators = this.links.isStalled() ? [] : peers.filter((it) => this.links.isValidator(it));
    const candidates = validators.length > 0 ? validators : peers;
    // Random, because a rotation can fall in step with the retries and always pick the same peer for a block.
    return candidates[Math.floor(Math.random() * candidates.length)] ?? peer;
  }
}
