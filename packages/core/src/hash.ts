/**
 * SHA-256 with domain separation: each input is prefixed with a *domain* (a type name, chain id and epoch),
 * so that a digest is valid for only one purpose. Nodes pass in the native `Hasher`, and browsers the
 * portable (pure TypeScript) one.
 */

import { sha256 as portableSha256 } from "@noble/hashes/sha2.js";
import { Writer } from "./codec/index.ts";
import type { Epoch } from "./units.ts";
import type { Brand } from "./util/brand.ts";
import { concatBytes, u64ToBytes, utf8Length, utf8ToBytes } from "./util/bytes.ts";
import { assert } from "./util/errors.ts";

export const DIGEST_BYTES = 32;

export type Digest = Brand<Uint8Array, "Digest">;

export interface Hasher {
  /**
   * The caller may reuse `bytes` afterwards, so an implementation that retains them must copy them. It may
   * overwrite and return `spare`, which has the size of a digest, to avoid an allocation.
   */
  sha256(bytes: Uint8Array, spare?: Uint8Array): Digest;
  /**
   * Hashes each 64-byte pair of a Merkle tree level and returns the concatenated digests. Pass `digests`,
   * half as long as the level, to avoid an allocation.
   */
  sha256Pairs(level: Uint8Array, digests?: Uint8Array): Uint8Array;
}

/** SHA-256 of data that arrives in chunks. */
export interface RunningHash {
  update(chunk: Uint8Array): void;
  digest(): Digest;
}

/** A hasher for files, which are too large to hold in memory. */
export interface StreamHasher extends Hasher {
  createSha256(): RunningHash;
}

/** Checks the arguments of `sha256Pairs` and returns the output buffer, allocating it if necessary. */
export function pairOutputBuffer(
  level: Uint8Array,
  digests: Uint8Array = new Uint8Array(level.length / 2),
): Uint8Array {
  assert(level.length % (2 * DIGEST_BYTES) === 0, "a tree level must consist of whole pairs");
  assert(digests.length === level.length / 2, "the output must be half as long as the level");
  return digests;
}

export function isDigest(bytes: Uint8Array): bytes is Digest {
  return bytes.length === DIGEST_BYTES;
}

export function toDigest(bytes: Uint8Array): Digest {
  assert(isDigest(bytes), `a digest must be ${DIGEST_BYTES} bytes`);
  return bytes;
}

export const ZERO_DIGEST: Digest = toDigest(new Uint8Array(DIGEST_BYTES));

export const portableHasher: StreamHasher = {
  sha256: (bytes) => toDigest(portableSha256(bytes)),
  sha256Pairs(level, output) {
    const digests = pairOutputBuffer(level, output);
    for (let at = 0; at < level.length; at += 2 * DIGEST_BYTES) {
      digests.set(portableSha256(level.subarray(at, at + 2 * DIGEST_BYTES)), at / 2);
    }
    return digests;
  },
  createSha256() {
    const hash = portableSha256.create();
    return { update: (chunk) => void hash.update(chunk), digest: () => toDigest(hash.digest()) };
  },
};

/** W-9: a domain's *tag* is this prefix (project name and format version) plus its type name. */
export const DOMAIN_PREFIX = "touchmark/v1/";

export interface Domain {
  /** What is being hashed, for example `cut`. */
  readonly type: string;
  readonly chainId: string;
  readonly epoch: Epoch;
}

const LENGTH_PREFIX_MAX = 255;

/** Encodes a string after a one-byte length, so that its end is unambiguous in a hash preimage. */
export function lengthPrefixed(text: string): Uint8Array {
  const length = utf8Length(text);
  assert(length >= 0 && length <= LENGTH_PREFIX_MAX, "string must be at most 255 bytes of UTF-8");
  return concatBytes(Uint8Array.of(length), utf8ToBytes(text));
}

/** Caches the most recent prefix per type. The chain id and epoch rarely change. */
const prefixCache = new Map<string, Pick<Domain, "chainId" | "epoch"> & { readonly bytes: Uint8Array }>();

/** W-9: the length-prefixed tag and chain id, then the epoch. The result is cached: do not modify it. */
export function domainPrefix({ type, chainId, epoch }: Domain): Uint8Array {
  const cached = prefixCache.get(type);
  if (cached?.epoch === epoch && cached.chainId === chainId) return cached.bytes;
  const bytes = concatBytes(
    lengthPrefixed(DOMAIN_PREFIX + type),
    lengthPrefixed(chainId),
    u64ToBytes(BigInt(epoch)),
  );
  prefixCache.set(type, { chainId, epoch, bytes });
  return bytes;
}

/** Reused for every preimage. An allocation would cost as much as the hash. */
const PREIMAGE = new Writer();

/**
 * W-9: the digest that a signature in this domain covers. `fields` must be an unambiguous encoding: within
 * one type, different values must give different bytes.
 */
export function domainDigest(hasher: Hasher, domain: Domain, fields: Uint8Array): Digest {
  return domainDigestOfParts(hasher, domain, [fields]);
}

/**
 * The `domainDigest` of the concatenated parts, without allocating them. The boundaries are not hashed, so
 * at most one part may vary in length.
 */
export function domainDigestOfParts(hasher: Hasher, domain: Domain, parts: readonly Uint8Array[]): Digest {
  PREIMAGE.reset();
  PREIMAGE.append(domainPrefix(domain));
  for (const part of parts) PREIMAGE.append(part);
  return hasher.sha256(PREIMAGE.view());
}
