import type { PeerKey } from "@touchmark/consensus";
import { bytesToKey, MILLISECOND, type Nanos } from "@touchmark/core";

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
  /** `from` as a map key. */
  readonly sender: string;
  readonly bytes: Uint8Array;
  readonly arrivedAt: Nanos;
}

function totalBytes(messages: readonly EarlyMessage[]): number {
  return messages.reduce((sum, it) => sum + it.bytes.length, 0);
}

/** N-622: the newest agreement messages that arrived before the replica had replayed its WAL. */
export class EarlyMessages {
  /** Oldest first. */
  private messages: readonly EarlyMessage[] = [];

  add(from: PeerKey, bytes: Uint8Array, now: Nanos): void {
    if (bytes.length > BYTES_MAX) return;

    // A copy, because a frame can be a view of a much larger buffer.
    const added = { sender: bytesToKey(from), from, bytes: new Uint8Array(bytes), arrivedAt: now };
    this.messages = [...this.recent(now), added];

    while (this.messages.length > MESSAGES_MAX) this.evict((messages) => messages.length);
    while (totalBytes(this.messages) > BYTES_MAX) this.evict(totalBytes);
  }

  recent(now: Nanos): readonly EarlyMessage[] {
    return this.messages.filter((it) => now - it.arrivedAt <= AGE_MAX);
  }

  /** Drops the oldest message of the sender with the highest usage, so that each sender keeps an equal share. */
  private evict(usageOf: (messages: readonly EarlyMessage[]) => number): void {
    const bySender = Map.groupBy(this.messages, (it) => it.sender).values();
    const [oldest] = bySender.reduce((a, b) => (usageOf(b) > usageOf(a) ? b : a));
    this.messages = this.messages.filter((it) => it !== oldest);
  }
}
