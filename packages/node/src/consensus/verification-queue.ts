import type { PeerKey } from "@touchmark/consensus";
import { bytesToKey, must } from "@touchmark/core";
import pLimit, { type LimitFunction } from "p-limit";

/** Four times the blocks that a replica requests at once. */
export const PENDING_MESSAGES_MAX = 128;
/** Twice the bytes of the blocks that a replica requests at once. */
export const PENDING_BYTES_MAX = 16 * 1024 * 1024;
/** More than one, so that a thread has work while the consensus thread handles a result. */
export const VERIFYING_MAX = 2;

interface PeerQueue {
  messages: number;
  bytes: number;
  readonly limit: LimitFunction;
}

/**
 * N-623: limits each peer's use of the verifier threads. The rate limit (N-57) is not enough, because one frame can
 * have hundreds of signatures.
 */
export class VerificationQueue {
  private readonly queues = new Map<string, PeerQueue>();

  /** Counts a message as pending until `release`. Returns false if the peer has too many or too large ones. */
  reserve(from: PeerKey, bytes: number): boolean {
    const queue = this.queues.getOrInsertComputed(bytesToKey(from), () => ({
      messages: 0,
      bytes: 0,
      limit: pLimit(VERIFYING_MAX),
    }));
    if (queue.messages >= PENDING_MESSAGES_MAX || queue.bytes >= PENDING_BYTES_MAX) return false;

    queue.messages++;
    queue.bytes += bytes;
    return true;
  }

  /** Starts the verification of a pending message after the peer's earlier ones. */
  run<T>(from: PeerKey, verify: () => Promise<T>): Promise<T> {
    return this.queueOf(from).limit(verify);
  }

  release(from: PeerKey, bytes: number): void {
    const queue = this.queueOf(from);
    queue.messages--;
    queue.bytes -= bytes;
    if (queue.messages === 0) this.queues.delete(bytesToKey(from));
  }

  private queueOf(from: PeerKey): PeerQueue {
    return must(this.queues.get(bytesToKey(from)), "the queue of a peer with a pending message");
  }
}
