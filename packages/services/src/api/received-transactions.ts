import { bytesToKey, type Txid } from "@touchmark/core";
import type { HashedTransaction } from "@touchmark/node/mempool/ports";

/** About 10,000 payments. */
const GENERATION_BYTES = 4 * 1024 * 1024;
const ENTRY_OVERHEAD_BYTES = 200;

/** N-661: the latest transactions that this API has acknowledged, so that a lookup does not need the mempool. */
export class ReceivedTransactions {
  private current = new Map<string, Uint8Array>();
  private previous = new Map<string, Uint8Array>();
  private bytes = 0;

  add({ txid, bytes }: HashedTransaction): void {
    if (this.bytes > GENERATION_BYTES)
      [this.previous, this.current, this.bytes] = [this.current, new Map(), 0];
    // Copied because a view would keep the whole request in memory.
    this.current.set(bytesToKey(txid), new Uint8Array(bytes));
    this.bytes += bytes.length + ENTRY_OVERHEAD_BYTES;
  }

  get(txid: Txid): Uint8Array | undefined {
    return this.current.get(bytesToKey(txid)) ?? this.previous.get(bytesToKey(txid));
  }
}
