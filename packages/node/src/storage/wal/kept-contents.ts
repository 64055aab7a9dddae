import { keyToBytes, type Txid } from "@touchmark/core";

/** What a commit says of all contents that are kept once it is durable. */
export interface ContentsSum {
  readonly count: number;
  /** Of all their txids together, in whatever order. */
  readonly sum: number;
}

/** Txids are digests: any four bytes of one are as good as chosen by lot. */
function numberOf(txid: Uint8Array): number {
  const [a = 0, b = 0, c = 0, d = 0] = txid;
  return (a << 24) | (b << 16) | (c << 8) | d;
}

/** N-31: which contents are kept, and what they come to: contents have no places, so only this tells one is missing. */
export class KeptContents {
  private readonly keys: Set<string>;
  private xor = 0;

  constructor(keys: Iterable<string> = []) {
    this.keys = new Set(keys);
    for (const key of this.keys) this.xor ^= numberOf(keyToBytes(key));
  }

  get sum(): ContentsSum {
    return { count: this.keys.size, sum: this.xor >>> 0 };
  }

  has(key: string): boolean {
    return this.keys.has(key);
  }

  add(key: string, txid: Txid): void {
    if (this.keys.has(key)) return;
    this.keys.add(key);
    this.xor ^= numberOf(txid);
  }

  /** Whether it was there. */
  delete(key: string, txid: Txid): boolean {
    if (!this.keys.delete(key)) return false;
    this.xor ^= numberOf(txid);
    return true;
  }
}
