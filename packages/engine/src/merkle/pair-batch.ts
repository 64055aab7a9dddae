import { DIGEST_BYTES, type Hasher } from "@touchmark/core";
import { BYTES_PER_WORD, copyDigest, WORDS_PER_DIGEST, WORDS_PER_ROW } from "./rows.ts";

/** Large enough to amortise the call into the hasher, and small enough to stay in the CPU cache. */
const PAIRS_MAX = 1_024;

/** Collects 64-byte preimages, hashes them in one call, and writes each digest to its target. */
export class PairBatch {
  readonly #hasher: Hasher;
  readonly #level = new Uint8Array(PAIRS_MAX * 2 * DIGEST_BYTES);
  readonly #levelWords = new Uint32Array(this.#level.buffer);
  readonly #digests = new Uint8Array(PAIRS_MAX * DIGEST_BYTES);
  readonly #digestWords = new Uint32Array(this.#digests.buffer);
  /** The word offset at which each digest is written. */
  readonly #targets = new Int32Array(PAIRS_MAX);
  /** Views of both buffers, by number of pairs. Creating them would take as long as hashing a small batch. */
  readonly #views = new Array<readonly [Uint8Array, Uint8Array] | undefined>(PAIRS_MAX + 1);
  #count = 0;

  constructor(hasher: Hasher) {
    this.#hasher = hasher;
  }

  /** Returns true if the batch is now full and must be flushed. */
  add(from: Uint32Array, fromWord: number, target: number): boolean {
    const at = this.#count++;
    const level = this.#levelWords;
    const start = at * WORDS_PER_ROW;
    copyDigest(level, start, from, fromWord);
    copyDigest(level, start + WORDS_PER_DIGEST, from, fromWord + WORDS_PER_DIGEST);
    this.#targets[at] = target;
    return this.#count === PAIRS_MAX;
  }

  /**
   * Hashes the batch into `words`, which `bytes` also views. The masks mark digests as leaf or node (T-2).
   */
  flush(words: Uint32Array, bytes: Uint8Array, andMask: number, orMask: number): void {
    const count = this.#count;
    this.#count = 0;
    if (count === 0) return;
    this.#views[count] ??= [
      this.#level.subarray(0, count * 2 * DIGEST_BYTES),
      this.#digests.subarray(0, count * DIGEST_BYTES),
    ];
    const views = this.#views[count];
    this.#hasher.sha256Pairs(views[0], views[1]);
    for (let i = 0; i < count; i++) {
      const target = this.#targets[i] ?? 0;
      copyDigest(words, target, this.#digestWords, i * WORDS_PER_DIGEST);
      const at = target * BYTES_PER_WORD;
      bytes[at] = ((bytes[at] ?? 0) & andMask) | orMask;
    }
  }
}
