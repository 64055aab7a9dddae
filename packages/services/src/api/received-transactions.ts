import { bytesToKey, type Txid } from "@touchmark/core";
import type { HashedTransaction } from "@touchmark/node/mempool/ports";

/** About 10,000 payments. */
const GENERATION_BYTES = 4 * 1024 * 1024;
/** Covers an entry's length prefix and its place in the map. */
const ENTRY_OVERHEAD_BYTES = 200;
const LENGTH_BYTES = 4;

/** The transactions share one buffer, because a typed array takes more memory than the bytes of a payment. */
class Generation {
  private readonly offsets = new Map<string, number>();
  /** Pages that are never written use no memory. */
  private readonly buffer = Buffer.alloc(GENERATION_BYTES);
  private end = 0;

  fits(bytes: Uint8Array): boolean {
    return this.end + bytes.length + (this.offsets.size + 1) * ENTRY_OVERHEAD_BYTES <= GENERATION_BYTES;
  }

  add(key: string, bytes: Uint8Array): void {
    const start = this.buffer.writeUInt32BE(bytes.length, this.end);
    this.buffer.set(bytes, start);
    this.offsets.set(key, this.end);
    this.end = start + bytes.length;
  }

  /** Returns a copy, because the buffer is reused. */
  get(key: string): Uint8Array | undefined {
    const offset = this.offsets.get(key);
    if (offset === undefined) return undefined;
    const start = offset + LENGTH_BYTES;
    return new Uint8Array(this.buffer.subarray(start, start + this.buffer.readUInt32BE(offset)));
  }

  clear(): void {
    this.offsets.clear();
    this.end = 0;
  }
}

/** N-661: the latest transactions that this API has acknowledged, so that a lookup does not need the mempool. */
export class ReceivedTransactions {
  private current = new Generation();
  private previous = new Generation();

  add({ txid, bytes }: HashedTransaction): void {
    if (!this.current.fits(bytes)) {
      [this.previous, this.current] = [this.current, this.previous];
      this.current.clear();
    }
    this.current.add(bytesToKey(txid), bytes);
  }

  get(txid: Txid): Uint8Array | undefined {
    const key = bytesToKey(txid);
    return this.current.get(key) ?? this.previous.get(key);
  }
}
