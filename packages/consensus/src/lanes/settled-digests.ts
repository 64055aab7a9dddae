import { DIGEST_BYTES, type Digest, toDigest } from "@touchmark/core";

const INITIAL_BATCHES = 16;

/**
 * S-5: the digests of a lane's most recently settled batches, in a ring buffer. They reveal a conflicting
 * batch that arrives late. The settled batches themselves are in the archive (Y-1).
 */
export class SettledDigests {
  private readonly batchesMax: number;
  private readonly firstSeq: number;
  private count = 0;
  private bytes = new Uint8Array(0);

  constructor(firstSeq: number, batchesMax: number) {
    this.firstSeq = firstSeq;
    this.batchesMax = batchesMax;
  }

  /** Appends the digest of the next sequence number. */
  push(digest: Digest): void {
    const at = (this.count % this.batchesMax) * DIGEST_BYTES;
    this.count++;

    if (at === this.bytes.length) {
      const wanted = Math.max(2 * at, INITIAL_BATCHES * DIGEST_BYTES);
      const grown = new Uint8Array(Math.min(wanted, this.batchesMax * DIGEST_BYTES));
      grown.set(this.bytes);
      this.bytes = grown;
    }
    this.bytes.set(digest, at);
  }

  at(seq: number): Digest | undefined {
    const index = seq - this.firstSeq;
    if (index < Math.max(0, this.count - this.batchesMax) || index >= this.count) return undefined;
    const at = (index % this.batchesMax) * DIGEST_BYTES;
    return toDigest(this.bytes.slice(at, at + DIGEST_BYTES));
  }
}
