import type { PeerKey } from "@touchmark/consensus";
import { bytesToKey, must } from "@touchmark/core";
import pLimit, { type LimitFunction } from "p-limit";

const MIB = 1024 * 1024;

/** Four times the blocks that a replica requests at once. */
export const PENDING_MESSAGES_MAX = 128;
/** Twice the bytes of the blocks that a replica requests at once. */
export const PENDING_BYTES_MAX = 16 * MIB;
/** For all peers together. A decoded message can take ten times the memory of its bytes. */
export const TOTAL_BYTES_MAX = 48 * MIB;
/** Each peer can use this much beyond the total, so that other peers cannot block its votes. */
export const GUARANTEED_BYTES = MIB;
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
  private totalBytes = 0;

  /** Counts a message as pending until `release`. Returns false if it would exceed a limit. */
  reserve(from: PeerKey, bytes: number): boolean {
    const name = bytesToKey(from);
    const queue = this.queues.get(name) ?? { messages: 0, bytes: 0, limit: pLimit(VERIFYING_MAX) };
    if (!this.hasCapacity(queue, bytes)) return false;

    this.queues.set(name, queue);
    queue.messages++;
    queue.bytes += bytes;
    this.totalBytes += bytes;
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
    this.totalBytes -= bytes;
    if (queue.messages === 0) this.queues.delete(bytesToKey(from));
  }

  private hasCapacity(queue: PeerQueue, bytes: number): boolean {
    if (queue.messages >= PENDING_MESSAGES_MAX) return false;
    if (queue.bytes + bytes <= GUARANTEED_BYTES) return true;

    // The largest block exceeds a peer's limit, so that limit counts only the earlier messages.
    return queue.bytes < PENDING_BYTES_MAX && this.totalBytes + bytes <= TOTAL_BYTES_MAX;
  }

  private queueOf(from: PeerKey): PeerQueue {
    return must(this.queues.get(bytesToKey(from)), "the queue of a peer with a pending message");
  }
}
