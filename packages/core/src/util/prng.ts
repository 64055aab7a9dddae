import { assert } from "./errors.ts";

const GOLDEN = 0x9e37_79b9;

/** One step of splitmix32, a bijection on 32-bit integers. */
function mix(value: number): number {
  const moved = (value + GOLDEN) | 0;
  let mixed = Math.imul(moved ^ (moved >>> 16), 0x21f0_aaad);
  mixed = Math.imul(mixed ^ (mixed >>> 15), 0x735a_2d97);
  return (mixed ^ (mixed >>> 15)) | 0;
}

function rotateLeft(value: number, bits: number): number {
  return (value << bits) | (value >>> (32 - bits));
}

/** FNV-1a over the label's code units. Labels are few and short, so a weak hash is enough. */
function labelToNumber(label: string): number {
  let hash = 0x811c_9dc5;
  for (let i = 0; i < label.length; i++) hash = Math.imul(hash ^ label.charCodeAt(i), 0x0100_0193);
  return hash >>> 0;
}

function itemAt<T>(items: readonly T[], index: number): T {
  // biome-ignore lint/nursery/noUnsafeTypeAssertion: the caller has checked the index
  return items[index] as T;
}

const U32_END = 0x1_0000_0000;

/**
 * A deterministic random number generator (xoshiro128**, seeded by splitmix32) for simulations, tests and
 * load generation. It is not cryptographically secure: never use it for keys.
 */
export class Prng {
  private a = 0;
  private b = 0;
  private c = 0;
  private d = 0;

  constructor(seed: number) {
    assert(Number.isSafeInteger(seed) && seed >= 0, "seed must be a non-negative integer");
    this.start(seed % U32_END, Math.floor(seed / U32_END), 0);
  }

  /**
   * Mixes three seeds into the state. xoshiro needs a non-zero state, which is guaranteed because `mix(0)` is
   * not 0.
   */
  private start(first: number, second: number, third: number): void {
    this.a = mix(first);
    this.b = mix(this.a + second);
    this.c = mix(this.b + third);
    this.d = mix(this.c);
  }

  /** From 0 to 2^32 - 1. */
  u32(): number {
    const result = Math.imul(rotateLeft(Math.imul(this.b, 5), 7), 9) >>> 0;
    const shifted = this.b << 9;
    this.c ^= this.a;
    this.d ^= this.b;
    this.b ^= this.c;
    this.a ^= this.d;
    this.c ^= shifted;
    this.d = rotateLeft(this.d, 11);
    return result;
  }

  /** From 0 to 2^64 - 1. */
  u64(): bigint {
    return (BigInt(this.u32()) << 32n) | BigInt(this.u32());
  }

  /** A uniform integer from 0 to `end` - 1. */
  below(end: number): number {
    assert(Number.isInteger(end) && end > 0 && end <= U32_END, "end must be an integer from 1 to 2^32");
    const unbiased = U32_END - (U32_END % end);
    let drawn = this.u32();
    while (drawn >= unbiased) drawn = this.u32();
    return drawn % end;
  }

  /** A uniform integer within inclusive bounds. */
  between(min: number, max: number): number {
    return min + this.below(max - min + 1);
  }

  /** A uniform number in [0, 1). */
  fraction(): number {
    return this.u32() / U32_END;
  }

  /** True with this probability. */
  chance(probability: number): boolean {
    return this.fraction() < probability;
  }

  pick<T>(items: readonly T[]): T {
    assert(items.length > 0, "cannot pick from an empty list");
    return itemAt(items, this.below(items.length));
  }

  shuffle<T>(items: readonly T[]): T[] {
    const shuffled = [...items];
    for (let last = shuffled.length - 1; last > 0; last--) {
      const chosen = this.below(last + 1);
      const moved = itemAt(shuffled, last);
      shuffled[last] = itemAt(shuffled, chosen);
      shuffled[chosen] = moved;
    }
    return shuffled;
  }

  bytes(length: number): Uint8Array {
    return Uint8Array.from({ length }, () => this.u32() & 255);
  }

  /**
   * Creates an independent generator, so that draws in one part of a run do not affect another. Forking
   * consumes two draws from the parent, so the order of forks matters.
   */
  fork(label: string): Prng {
    const fork = new Prng(0);
    fork.start(labelToNumber(label), this.u32(), this.u32());
    return fork;
  }
}
