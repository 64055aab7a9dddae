import { bytesToHex, type Duration, equalBytes, Height, type Nanos, type Txid } from "@touchmark/core";
import type { ChainReader } from "@touchmark/node/execution/chain-reader";
import type { BlockRecord } from "@touchmark/node/execution/tables";
import { NodeError } from "@touchmark/node/runtime/errors";

/** Blocks and transactions to read per second, on average. Anyone can submit a transaction with an old date. */
const READS_PER_SECOND = 100_000;
const MS_PER_SECOND = 1_000;

/** The transactions of all blocks with a horizon from `from` to `until`, and of the block after them. */
interface Window {
  readonly from: bigint;
  readonly until: bigint;
  /** The first four bytes of each txid, sorted. */
  readonly prefixes: Uint32Array;
}

function prefixOf(txid: Txid): number {
  return txid.subarray(0, 4).reduce((prefix, byte) => prefix * 256 + byte, 0);
}

/**
 * N-405: confirms from the blocks themselves that a transaction was never included. A client pays again when
 * it receives "expired", so that answer must not rest on an entry being absent from the txid index.
 */
export class ExpiryCheck {
  private readonly chain: Pick<ChainReader, "block" | "first" | "path">;
  private readonly ttl: Duration;
  private readonly now: () => number;
  /** The transactions of one batch usually have similar dates, and share this. */
  private window: Window | undefined;
  private restsUntil = 0;

  constructor(chain: ExpiryCheck["chain"], ttl: Duration, now: () => number) {
    this.chain = chain;
    this.ttl = ttl;
    this.now = now;
  }

  /**
   * For a transaction that the index does not have, and whose `validUntil` the final height has passed. Throws
   * if a block contains it. Returns false if too many blocks were read recently to check now.
   */
  confirm(txid: Txid, validUntil: Nanos, finalHeight: Height): boolean {
    const from = validUntil - this.ttl;
    const { window } = this;
    const isCovered = window !== undefined && window.from <= from && validUntil <= window.until;
    if (isCovered && !includes(window.prefixes, prefixOf(txid))) return true;
    if (this.now() < this.restsUntil - MS_PER_SECOND) return false;
    const margin = this.ttl / 2n;
    this.window = this.read(txid, from - margin, validUntil + margin, finalHeight);
    return true;
  }

  private read(wanted: Txid, from: bigint, upTo: bigint, finalHeight: Height): Window {
    // Typed arrays keep millions of prefixes outside the heap.
    const parts: Uint8Array[] = [];
    let until = from;
    for (
      let height = this.firstHeightAt(from, finalHeight);
      height <= finalHeight && until < upTo;
      height++
    ) {
      const { horizon, transactions } = this.block(height);
      this.charge(1 + transactions.length);
      for (const { txid } of transactions) {
        if (equalBytes(txid, wanted)) throw this.damage(`the index lacks transaction ${bytesToHex(txid)}`);
      }
      parts.push(new Uint8Array(Uint32Array.from(transactions, (it) => prefixOf(it.txid)).buffer));
      until = horizon;
    }
    return { from, until, prefixes: new Uint32Array(new Uint8Array(Buffer.concat(parts)).buffer).sort() };
  }

  private firstHeightAt(time: bigint, finalHeight: Height): number {
    let [low, high]: [number, number] = [this.chain.first, finalHeight];
    while (low < high) {
      const middle = Math.floor((low + high) / 2);
      const { horizon, transactions } = this.block(middle);
      this.charge(1 + transactions.length);
      if (horizon < time) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  private block(height: number): BlockRecord {
    const block = this.chain.block(Height.of(height));
    if (block !== undefined) return block;
    if (height < this.chain.first) throw new NodeError("BLOCKS_PRUNED", { at: this.chain.path });
    throw this.damage(`block ${height} is missing`);
  }

  private charge(reads: number): void {
    this.restsUntil = Math.max(this.restsUntil, this.now()) + (reads * MS_PER_SECOND) / READS_PER_SECOND;
  }

  private damage(detail: string): NodeError {
    return new NodeError("STORE_CORRUPT", { at: this.chain.path, detail });
  }
}

function includes(sorted: Uint32Array, value: number): boolean {
  let low = 0;
  let high = sorted.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if ((sorted[middle] ?? 0) < value) low = middle + 1;
    else high = middle;
  }
  return sorted[low] === value;
}
