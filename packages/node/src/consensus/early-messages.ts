import type { PeerKey } from "@touchmark/consensus";
import { MILLISECOND, type Nanos } from "@touchmark/core";

/** Enough for one retransmission of a stalled height by a large committee. */
const MESSAGES_MAX = 512;
const BYTES_MAX = 1024 * 1024;
/**
 * Peers repeat each message that still matters once a second (P-6). An older complaint may have expired, and could
 * make this replica leave a view alone.
 */
const AGE_MAX = 1_500n * MILLISECOND;

interface EarlyMessage {
  readonly from: PeerKey;
  readonly bytes: Uint8Array;
  readonly arrivedAt: Nanos;
}

/** N-622: the newest agreement messages that arrived before the replica had replayed its WAL. */
export class EarlyMessages {
  /** Oldest first. */
  private readonly messages: EarlyMessage[] = [];
  private totalBytes = 0;

  add(from: PeerKey, bytes: Uint8Array, now: Nanos): void {
    if (bytes.length > BYTES_MAX) return;

    // A copy, because a frame can be a view of a much larger buffer.
    this.messages.push({ from, bytes: new Uint8Array(bytes), arrivedAt: now });
    this.totalBytes += bytes.length;

    while (this.messages.length > MESSAGES_MAX || this.totalBytes > BYTES_MAX) {
      this.totalBytes -= this.messages.shift()?.bytes.length ?? 0;
    }
  }

  recent(now: Nanos): readonly EarlyMessage[] {
    return this.messages.filter((it) => now - it.arrivedAt <= AGE_MAX);
  }
}
