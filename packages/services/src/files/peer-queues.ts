import type { PeerKey } from "@touchmark/consensus";
import { bytesToHex } from "@touchmark/core";
import pLimit, { type LimitFunction } from "p-limit";
import type { FileNetwork } from "./ports.ts";

/** N-185: a connection allows 16 requests, and most must stay free for fetching transactions. */
export const REQUESTS_PER_PEER = 3;
const QUEUED_PER_PEER = 64;

/** Limits the concurrent requests to each peer. */
export class PeerQueues {
  private readonly network: FileNetwork;
  /** Only peers with a request in progress have an entry. */
  private readonly queues = new Map<string, { readonly limit: LimitFunction; size: number }>();

  constructor(network: FileNetwork) {
    this.network = network;
  }

  /** Undefined on any failure, and if too many requests are waiting. */
  async request(peer: PeerKey, body: Uint8Array): Promise<Uint8Array | undefined> {
    const name = bytesToHex(peer);
    const queue = this.queues.get(name) ?? { limit: pLimit(REQUESTS_PER_PEER), size: 0 };
    if (queue.size >= QUEUED_PER_PEER) return undefined;
    this.queues.set(name, queue);
    queue.size++;
    try {
      return await queue.limit(() => this.network.request(peer, body));
    } finally {
      if (--queue.size === 0) this.queues.delete(name);
    }
  }
}
