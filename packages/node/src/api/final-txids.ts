import { byteAt, Nanos, type Txid } from "@touchmark/core";
import type { BlockRecord } from "../execution/tables.ts";

/**
 * N-131: which transactions can't be in any final block, so that nobody asks the database about them.
 *
 * Nearly all that clients bring is new. LevelDB counts each key that it looks for in vain against the file that didn't have
 * it, and merges that file into the next level after some hundred: so it wrote the chain again and again (ADR 29).
 */

/** Txids are digests: three bytes from each of these places on name a bit. */
const PROBES = [0, 3, 6] as const;
/** Of new txids one in a hundred seems to be known where a million and a half are. */
const FILTER_BITS = 1 << 24;

function bitOf(txid: Txid, at: number): number {
  return (byteAt(txid, at) << 16) | (byteAt(txid, at + 1) << 8) | byteAt(txid, at + 2);
}

/** Bloom's: it may seem to have what it wasn't given, and never lacks what it was. */
class Filter {
  /** It has every block behind this horizon, up to the next filter's. */
  readonly since: Nanos;
  private readonly bits = new Uint8Array(FILTER_BITS / 8);

  constructor(since: Nanos) {
    this.since = since;
  }

  add(txid: Txid): void {
    for (const at of PROBES) {
      const bit = bitOf(txid, at);
      this.bits[bit >> 3] = byteAt(this.bits, bit >> 3) | (1 << (bit & 7));
    }
  }

  mayHave(txid: Txid): boolean {
    return PROBES.every((at) => {
      const bit = bitOf(txid, at);
      return (byteAt(this.bits, bit >> 3) & (1 << (bit & 7))) !== 0;
    });
  }
}

export class FinalTxids {
  private readonly ttl: Nanos;
  /** Two at the most, the older first. */
  private filters: readonly Filter[] = [new Filter(Nanos.of(0n))];
  private height = 0;

  constructor(ttl: Nanos) {
    this.ttl = ttl;
  }

  /** Ascending. Behind heights that were left out it begins anew. */
  add({ height, horizon, transactions }: Pick<BlockRecord, "height" | "horizon" | "transactions">): void {
    const young = height === this.height + 1 ? this.filters.at(-1) : undefined;
    this.height = height;
    if (young === undefined) {
      this.filters = [new Filter(horizon)];
      return;
    }
    for (const { txid } of transactions) young.add(txid);
    if (horizon - young.since >= this.ttl) this.filters = [young, new Filter(horizon)];
  }

  /** True only where no block up to this height has it. */
  lacks({ txid, validUntil }: { readonly txid: Txid; readonly validUntil: Nanos }, upTo: number): boolean {
    // O-2: the horizon of a block that has it is validUntil − TTL at least.
    const isCovered = upTo <= this.height && this.filters.some((it) => it.since < validUntil - this.ttl);
    return isCovered && !this.filters.some((it) => it.mayHave(txid));
  }
}
