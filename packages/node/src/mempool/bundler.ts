import { encode } from "@touchmark/core";
import { BUNDLE_MAX, bundle } from "./formats.ts";
import type { ContentPeers } from "./ports.ts";

/** A bundle goes out when it has so many bytes, and at the end of the turn in any case. */
const BUNDLE_BYTES = 64 * 1024;

/**
 * S-2 (c): what clients brought here goes to every other validator, in bundles. What comes alone leaves alone, at
 * the end of the turn; only under load do several come together.
 */
export class Bundler {
  private readonly peers: ContentPeers;
  private waiting: Uint8Array[] = [];
  private bytes = 0;
  private isScheduled = false;

  constructor(peers: ContentPeers) {
    this.peers = peers;
  }

  add(transaction: Uint8Array): void {
    this.waiting.push(transaction);
    this.bytes += transaction.length;
    if (this.bytes >= BUNDLE_BYTES || this.waiting.length >= BUNDLE_MAX) this.flush();
    else if (!this.isScheduled) {
      this.isScheduled = true;
      setImmediate(() => this.flush());
    }
  }

  private flush(): void {
    this.isScheduled = false;
    if (this.waiting.length === 0) return;
    const encoded = encode(bundle, this.waiting);
    this.waiting = [];
    this.bytes = 0;
    for (const peer of this.peers.others) this.peers.send(peer, encoded);
  }
}
