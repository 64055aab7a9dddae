import { createHash, hash } from "node:crypto";
import {
  assert,
  DIGEST_BYTES,
  equalBytes,
  type Hasher,
  offHeapCopier,
  pairOutputBuffer,
  type StreamHasher,
  toDigest,
} from "@touchmark/core";
import { sodium } from "./sodium.ts";

/**
 * Hashes one Merkle tree level, producing one SHA-256 digest per 64-byte pair. Uses the hashtree library
 * (SIMD) if it is available for the platform. The OpenSSL fallback gives the same digests about 20 times more
 * slowly.
 */
export type PairHash = Hasher["sha256Pairs"];

export interface Hashtree {
  hashInto(level: Uint8Array, digests: Uint8Array): void;
}

const PAIR_BYTES = 2 * DIGEST_BYTES;

function opensslPairs(level: Uint8Array, output?: Uint8Array): Uint8Array {
  const digests = pairOutputBuffer(level, output);
  for (let at = 0; at < level.length; at += PAIR_BYTES) {
    digests.set(hash("sha256", level.subarray(at, at + PAIR_BYTES), "buffer"), at / 2);
  }
  return digests;
}

function hashtreePairs({ hashInto }: Hashtree): PairHash {
  return (level, output) => {
    const digests = pairOutputBuffer(level, output);
    // An empty array has no address to pass to native code.
    if (level.length > 0) hashInto(level, digests);
    return digests;
  };
}

/** Numbers of pairs to test, chosen around the SIMD vector widths. */
const SELF_TEST_SIZES = [1, 2, 3, 4, 7, 8, 9, 16, 31, 33, 65] as const;

/** W-29: checks the native code against OpenSSL before it computes any state root. */
function assertPairs(hashPairs: PairHash): void {
  for (const pairs of SELF_TEST_SIZES) {
    const level = Uint8Array.from({ length: pairs * PAIR_BYTES }, (_, at) => (at * 29 + pairs) & 0xff);
    const isEqual = equalBytes(hashPairs(level), opensslPairs(level));
    assert(isEqual, `native self-test: hashtree returned wrong digests for ${pairs} pairs`);
  }
}

/** Returns the hashtree implementation if it loads, or the OpenSSL one. Throws if the self-test fails. */
export async function loadPairHash(load: () => Promise<Hashtree>): Promise<PairHash> {
  const hashtree = await load().catch(() => undefined);
  const hashPairs = hashtree === undefined ? opensslPairs : hashtreePairs(hashtree);
  assertPairs(hashPairs);
  return hashPairs;
}

const sha256Pairs: PairHash = await loadPairHash(() => import("@chainsafe/hashtree"));

/**
 * Inputs up to this size (one padded SHA-256 block) go to libsodium, which has less call overhead. Longer
 * ones go to OpenSSL, which is faster per byte.
 */
const SODIUM_BYTES_MAX = 55;

const offHeap = offHeapCopier();
const OUTPUT = Buffer.alloc(DIGEST_BYTES);

/** Reads the digest as a binary string, because allocating an off-heap Buffer costs more than hashing. */
function opensslInto(digest: Uint8Array, bytes: Uint8Array): void {
  const text = hash("sha256", bytes, "binary");
  for (let i = 0; i < DIGEST_BYTES; i++) digest[i] = text.charCodeAt(i);
}

function sodiumInto(digest: Uint8Array, bytes: Uint8Array): void {
  sodium.crypto_hash_sha256(OUTPUT, bytes);
  digest.set(OUTPUT);
}

export const nativeHasher: StreamHasher = {
  sha256(bytes, digest = new Uint8Array(DIGEST_BYTES)) {
    if (bytes.length > SODIUM_BYTES_MAX) opensslInto(digest, offHeap(bytes));
    else sodiumInto(digest, offHeap(bytes));
    return toDigest(digest);
  },
  sha256Pairs,
  createSha256() {
    const running = createHash("sha256");
    return {
      update: (chunk) => void running.update(chunk),
      digest: () => toDigest(Uint8Array.from(running.digest())),
    };
  },
};
