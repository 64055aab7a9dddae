import { bytesToHex, type Digest, type Hasher, hexToBytes, must, type Prng, toDigest } from "@touchmark/core";
import { nativeHasher } from "@touchmark/core/native";
import {
  ChangeList,
  type KeyHash,
  StateTree,
  toKeyHash,
  toValueHash,
  type ValueHash,
  valueHashOf,
} from "@touchmark/engine";

/** A hex key hash and value hash. An undefined value is a removal. */
export type Change = readonly [key: string, value: string | undefined];

export function bytesOf(hex: string): Uint8Array {
  return must(hexToBytes(hex), "hex");
}

export function keyOf(hex: string): KeyHash {
  return toKeyHash(bytesOf(hex));
}

export function valueHashOfHex(hex: string): ValueHash {
  return toValueHash(bytesOf(hex));
}

/** The tree does not care how a salt was derived, so tests of its structure share one. */
export const SALT: Digest = toDigest(new Uint8Array(32).fill(0x5a));

export function saltedHashOf(value: Uint8Array): ValueHash {
  return valueHashOf(nativeHasher, SALT, value);
}

export function changesOf(changes: Iterable<Change>): ChangeList {
  const list = new ChangeList();
  for (const [key, value] of changes) {
    if (value === undefined) list.remove(keyOf(key));
    else list.put(keyOf(key), valueHashOfHex(value));
  }
  return list;
}

export function treeOf(leaves: Iterable<Change>): StateTree {
  return StateTree.fromLeaves(nativeHasher, changesOf(leaves));
}

export const toHex = bytesToHex;

/** A random 32-byte hash with this hex prefix. */
export function drawHash(prng: Prng, start = ""): string {
  return start + toHex(prng.bytes(32)).slice(start.length);
}

/** A key hash that usually shares a prefix with a known one, so that paths diverge at every depth. */
export function drawKey(prng: Prng, known: readonly string[]): string {
  if (known.length === 0 || prng.chance(0.3)) return drawHash(prng);
  const bytes = bytesOf(prng.pick(known));
  const depth = prng.chance(0.5) ? prng.below(16) : prng.below(256);
  bytes[depth >> 3] = (bytes[depth >> 3] ?? 0) ^ (0x80 >> (depth & 7));
  const key = toHex(bytes);
  return prng.chance(0.5) ? key : drawHash(prng, key.slice(0, (depth >> 2) + 1));
}

/** Fills the first three bytes, so that no hash puts the marker of a blinded key there. */
const KEY_MARK = 0xee;

/** T-20: the hash of a plain key starts with the bit 0. */
export function plainHash(hash: string): string {
  return (Number.parseInt(hash.charAt(0), 16) & 7).toString(16) + hash.slice(1);
}

/** With `chosenHasher`, the key hash of this key is `plainHash(hash)`. */
export function keyWithHash(hash: string): Uint8Array {
  return Uint8Array.of(KEY_MARK, KEY_MARK, KEY_MARK, ...bytesOf(hash));
}

/**
 * SHA-256, except that a key from `keyWithHash` hashes to the chosen value. This models an attacker who can
 * find preimages of key hashes.
 */
export const chosenHasher: Hasher = {
  sha256(bytes): Digest {
    const isMarked = bytes.length === 35 && bytes[0] === KEY_MARK;
    return isMarked ? toDigest(bytes.slice(3)) : nativeHasher.sha256(bytes);
  },
  sha256Pairs: (level, digests) => nativeHasher.sha256Pairs(level, digests),
};
