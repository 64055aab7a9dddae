import {
  assert,
  type Brand,
  binary,
  branded,
  byteAt,
  concatBytes,
  DIGEST_BYTES,
  type Digest,
  type Hasher,
  isDigest,
  type Schema,
  Writer,
  ZERO_DIGEST,
} from "@touchmark/core";

/**
 * The tree's hash functions. Leaves and nodes are both SHA-256 of 64 bytes, so they can be hashed in bulk.
 * One bit of the digest tells them apart (T-2).
 */

/** The SHA-256 of a key, with the prefix of its region. It determines the leaf's position in the tree. */
export type KeyHash = Brand<Digest, "KeyHash">;
export type ValueHash = Brand<Digest, "ValueHash">;
/** The digest that commits to the whole state. */
export type StateRoot = Brand<Digest, "StateRoot">;

export interface Leaf {
  readonly keyHash: KeyHash;
  readonly valueHash: ValueHash;
}

function isKeyHash(bytes: Uint8Array): bytes is KeyHash {
  return isDigest(bytes);
}

function isValueHash(bytes: Uint8Array): bytes is ValueHash {
  return isDigest(bytes);
}

function isStateRoot(bytes: Uint8Array): bytes is StateRoot {
  return isDigest(bytes);
}

export const keyHashSchema: Schema<KeyHash> = branded(binary(DIGEST_BYTES), isKeyHash);
export const valueHashSchema: Schema<ValueHash> = branded(binary(DIGEST_BYTES), isValueHash);
export const stateRootSchema: Schema<StateRoot> = branded(binary(DIGEST_BYTES), isStateRoot);

export function toKeyHash(bytes: Uint8Array): KeyHash {
  assert(isKeyHash(bytes), `a key hash must be ${DIGEST_BYTES} bytes`);
  return bytes;
}

export function toValueHash(bytes: Uint8Array): ValueHash {
  assert(isValueHash(bytes), `a value hash must be ${DIGEST_BYTES} bytes`);
  return bytes;
}

export function toStateRoot(bytes: Uint8Array): StateRoot {
  assert(isStateRoot(bytes), `a state root must be ${DIGEST_BYTES} bytes`);
  return bytes;
}

/** T-20: the first bits of a key hash. A path shows only one digest for each region that it does not enter. */
const REGIONS = {
  shared: { mask: 0x80, prefix: 0x00 },
  private: { mask: 0xc0, prefix: 0x80 },
  balances: { mask: 0xc0, prefix: 0xc0 },
} as const;
type Region = (typeof REGIONS)[keyof typeof REGIONS];

/** The numbers of the blinded keyspaces outside the private region. A test compares them with the declarations. */
const BALANCES = 51;
const MACHINE_SERIALS = 26;
const CONTENT_DIGESTS = 83;

function regionOfBlinded(key: Uint8Array): Region {
  const number = byteAt(key, 0) * 256 + byteAt(key, 1);
  if (number === BALANCES) return REGIONS.balances;
  return number === MACHINE_SERIALS || number === CONTENT_DIGESTS ? REGIONS.shared : REGIONS.private;
}

function placeIn({ mask, prefix }: Region, digest: Digest): KeyHash {
  digest[0] = (byteAt(digest, 0) & ~mask) | prefix;
  return toKeyHash(digest);
}

/** T-1: hashes the whole store key, including its keyspace number. */
export function keyHashOf(hasher: Hasher, key: Uint8Array, spare?: Uint8Array): KeyHash {
  return placeIn(REGIONS.shared, hasher.sha256(key, spare));
}

/** T-19: follows the keyspace number in the store key of a blinded entry. No encoded value starts with it. */
export const BLINDED_MARKER = 0xc1;
export const KEYSPACE_NUMBER_BYTES = 2;

export function isBlindedKey(key: Uint8Array): boolean {
  return key[KEYSPACE_NUMBER_BYTES] === BLINDED_MARKER;
}

/** No keyspace has the number 0, so a prover cannot choose a blinding that leads to the leaf of a plain key. */
const BLINDED_DOMAIN = new Uint8Array(KEYSPACE_NUMBER_BYTES);

const PREIMAGE = new Writer();

/** Concatenates the parts in a buffer that the next call overwrites. An allocation would cost as much as the hash. */
export function preimageOf(...parts: readonly Uint8Array[]): Uint8Array {
  PREIMAGE.reset();
  for (const part of parts) PREIMAGE.append(part);
  return PREIMAGE.view();
}

/** T-19: needs no secret, so a client that receives the blinding can verify a presence proof. */
export function blindedKeyHashOf(
  hasher: Hasher,
  blinding: Digest,
  key: Uint8Array,
  spare?: Uint8Array,
): KeyHash {
  return placeIn(regionOfBlinded(key), hasher.sha256(preimageOf(BLINDED_DOMAIN, blinding, key), spare));
}

/** T-13: needs no secret, so a client that receives the salt can verify a proof. */
export function valueHashOf(hasher: Hasher, salt: Digest, value: Uint8Array): ValueHash {
  return toValueHash(hasher.sha256(concatBytes(salt, hasher.sha256(value))));
}

/** T-1: each level consumes one bit of the key hash, most significant first. */
export const TREE_DEPTH_MAX = 8 * DIGEST_BYTES;

/** The branch that a key takes at this depth: 0 is left, 1 is right. The key hash starts at `offset`. */
export function bitAt(bytes: Uint8Array, depth: number, offset = 0): number {
  return (byteAt(bytes, offset + (depth >> 3)) >> (7 - (depth & 7))) & 1;
}

/** T-3: the digest of an empty subtree. */
export const EMPTY: Digest = ZERO_DIGEST;
export const EMPTY_ROOT: StateRoot = toStateRoot(EMPTY);

/** T-2: the top bit of the first byte is set in a leaf digest and clear in a node digest. */
export const KIND_BIT = 0x80;
export const NOT_KIND_BIT = 0x7f;

export function isEmpty(digest: Uint8Array): boolean {
  return digest.every((byte) => byte === 0);
}

/** T-2: depends only on the digest, so a prover cannot pass a node off as a leaf. */
export function isLeafDigest(digest: Uint8Array): boolean {
  return (byteAt(digest, 0) & KIND_BIT) !== 0;
}

/** The size of a leaf's preimage: the key hash, then the value hash. */
export const LEAF_BYTES: number = 2 * DIGEST_BYTES;

export function leafDigest(hasher: Hasher, { keyHash, valueHash }: Leaf): Digest {
  const digest = hasher.sha256(concatBytes(keyHash, valueHash));
  digest[0] = byteAt(digest, 0) | KIND_BIT;
  return digest;
}

export function nodeDigest(hasher: Hasher, left: Uint8Array, right: Uint8Array): Digest {
  const digest = hasher.sha256(concatBytes(left, right));
  digest[0] = byteAt(digest, 0) & NOT_KIND_BIT;
  return digest;
}
