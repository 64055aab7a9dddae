import { DIGEST_BYTES } from "@touchmark/core";

const WORDS = DIGEST_BYTES / 2;
/** The 32-bit golden ratio, as in SplitMix. */
const SEED_STEP = 0x9e37_79b9;

/**
 * A keyed 32-bit hash of txids, for hash tables. A Byzantine lane can report any txid, so txids must not
 * collide predictably. The hash is a sum of 16-bit words times secret multipliers, which is a universal hash.
 */
export class TxidHash {
  private readonly multipliers: Int32Array;
  private readonly droppedBits: number;

  /** `seed` must be unknown to other nodes. It never affects the replica's effects. */
  constructor(seed: number, bits = 32) {
    this.droppedBits = 32 - bits;
    this.multipliers = Int32Array.from({ length: WORDS }, (_, i) => mix(seed + Math.imul(i + 1, SEED_STEP)));
  }

  /** Hashes the txid at `start`. The lowest bit is always set, so tables can use 0 for an empty slot. */
  of(bytes: Uint8Array, start: number): number {
    let sum = 0;
    for (let i = 0; i < WORDS; i++) {
      const word = (bytes[start + 2 * i] ?? 0) | ((bytes[start + 2 * i + 1] ?? 0) << 8);
      sum = (sum + Math.imul(word, this.multipliers[i] ?? 0)) | 0;
    }
    return mix(sum >> this.droppedBits) | 1;
  }
}

/** The finalizer of MurmurHash3. */
function mix(value: number): number {
  const first = Math.imul(value ^ (value >>> 16), 0x85eb_ca6b);
  const second = Math.imul(first ^ (first >>> 13), 0xc2b2_ae35);
  return second ^ (second >>> 16);
}
