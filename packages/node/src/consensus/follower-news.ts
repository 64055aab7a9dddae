import { type FinalityCertificate, message, type PeerKey } from "@touchmark/consensus";
import { bytesToKey, encode, type Height } from "@touchmark/core";
import type { CommitteeBook } from "./committee-book.ts";

export interface FollowerNewsParts {
  readonly own: PeerKey;
  readonly book: Pick<CommitteeBook, "newest" | "others">;
  /** Whoever is connected. */
  peers(): readonly PeerKey[];
  send(to: PeerKey, bytes: Uint8Array): void;
}

/**
 * N-65: a follower asks once a second what is final (P-6). So that it needn't wait for that, f + 1 validators, at each
 * height others, send it the certificate; one of them at least is correct, and the follower asks for the block.
 */
export class FollowerNews {
  private readonly parts: FollowerNewsParts;

  constructor(parts: FollowerNewsParts) {
    this.parts = parts;
  }

  final(height: Height, finality: FinalityCertificate): void {
    const { own, book, peers, send } = this.parts;
    const { n, f } = book.newest;
    const place = book.newest.indexOf(own);
    if (place === undefined || (height + place) % n > f) return;
    const members = new Set(book.others.map(bytesToKey));
    const followers = peers().filter((key) => !members.has(bytesToKey(key)));
    if (followers.length === 0) return;
    const bytes = encode(message, { kind: "finality", finality });
    for (const key of followers) send(key, bytes);
  }
}
