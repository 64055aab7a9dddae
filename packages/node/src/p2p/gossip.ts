/** N-420: the interface of the gossip network among followers. `GossipRouter` implements it. */
import type { PeerKey } from "@touchmark/consensus";
import type { PeerFault } from "./peer-score.ts";

export const TOPICS = ["blocks", "transactions"] as const;
export type Topic = (typeof TOPICS)[number];

export const GOSSIP_BYTES_MAX = 4 * 1_024 * 1_024;

/**
 * Only an accepted message is forwarded. A message is ignored if it is redundant or cannot be checked yet.
 * A fault means that no honest node would have sent the message.
 */
export type GossipResult = "accept" | "ignore" | Extract<PeerFault, "MALFORMED" | "SIGNATURE">;

export type GossipValidator = (from: PeerKey, bytes: Uint8Array) => Promise<GossipResult>;

export interface GossipNetwork {
  /** The connected peers that gossip. */
  readonly peers: readonly PeerKey[];
  publish(topic: Topic, bytes: Uint8Array): void;
}
