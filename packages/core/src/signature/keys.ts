import type { EdwardsPoint } from "@noble/curves/abstract/edwards.js";
import { ed25519 } from "@noble/curves/ed25519.js";
import { p256 } from "@noble/curves/nist.js";
import { bytesToNumberBE, numberToBytesBE } from "@noble/curves/utils.js";
import { sha512 } from "@noble/hashes/sha2.js";
import { DOMAIN_PREFIX, lengthPrefixed } from "../hash.ts";
import { concatBytes, copyBytes } from "../util/bytes.ts";
import { assert, assertNever } from "../util/errors.ts";
import { SCALAR_BYTES, type SignatureAlgorithm } from "./algorithm.ts";
import { isEd25519KeyWellFormed } from "./ed25519.ts";
import { isP256KeyWellFormed, isP256Scalar } from "./p256.ts";

/** Checks whether a public key may be registered. Nodes use the native implementation. */
export type KeyCheck = (algorithm: SignatureAlgorithm, publicKey: Uint8Array) => boolean;

/** The @noble/curves library throws on bytes that are not a curve point. */
function orUndefined<T>(decode: () => T): T | undefined {
  try {
    return decode();
  } catch {
    return undefined;
  }
}

export function decodeEd25519Point(encoding: Uint8Array): EdwardsPoint | undefined {
  return orUndefined(() => ed25519.Point.fromBytes(encoding));
}

/**
 * W-26: requires a canonical Ed25519 key in the prime-order subgroup. With any other key, only some correctly
 * made signatures would verify (W-22), and the key's owner could choose which.
 */
export function isPrimeOrderKey(publicKey: Uint8Array): boolean {
  if (!isEd25519KeyWellFormed(publicKey)) return false;
  return decodeEd25519Point(publicKey)?.isTorsionFree() === true;
}

/** W-26: P-256 has cofactor 1, so every point on the curve except infinity has prime order. */
function isP256CurveKey(publicKey: Uint8Array): boolean {
  return isP256KeyWellFormed(publicKey) && orUndefined(() => p256.Point.fromBytes(publicKey)) !== undefined;
}

/** W-26: this check runs once, when a key is registered, so that signature verification can skip it. */
export const isRegistrableKey: KeyCheck = (algorithm, publicKey) => {
  switch (algorithm) {
    case "ed25519":
      return isPrimeOrderKey(publicKey);
    case "p256":
      return isP256CurveKey(publicKey);
    default:
      return assertNever(algorithm);
  }
};

const UNCOMPRESSED_BYTES = 65;
const UNCOMPRESSED = 4;

/** W-20: compresses a 65-byte key. Returns undefined if it is not on the curve. */
export function compressP256PublicKey(uncompressed: Uint8Array): Uint8Array | undefined {
  if (uncompressed.length !== UNCOMPRESSED_BYTES || uncompressed[0] !== UNCOMPRESSED) return undefined;
  return orUndefined(() => p256.Point.fromBytes(uncompressed))?.toBytes(true);
}

export const SECRET_KEY_BYTES = SCALAR_BYTES;

/** W-28: the RFC 8032 seed for Ed25519, or the big-endian scalar for P-256. */
export interface SecretKey {
  readonly algorithm: SignatureAlgorithm;
  readonly bytes: Uint8Array;
}

export function isSecretKey(algorithm: SignatureAlgorithm, bytes: Uint8Array): boolean {
  return bytes.length === SECRET_KEY_BYTES && (algorithm === "ed25519" || isP256Scalar(bytes, 0));
}

export function toSecretKey(algorithm: SignatureAlgorithm, bytes: Uint8Array): SecretKey {
  assert(isSecretKey(algorithm, bytes), `invalid ${algorithm} secret key`);
  return { algorithm, bytes: copyBytes(bytes, 0, SECRET_KEY_BYTES) };
}

const P256_SEED_DOMAIN = lengthPrefixed(`${DOMAIN_PREFIX}p256-seed`);

/**
 * W-28: derives a key from any 32 bytes. For P-256 the seed is first expanded to 512 bits, so that the modulo
 * bias is below 2^-256 and no seed has to be rejected.
 */
export function secretKeyFromSeed(algorithm: SignatureAlgorithm, seed: Uint8Array): SecretKey {
  assert(seed.length === SECRET_KEY_BYTES, `a seed must be ${SECRET_KEY_BYTES} bytes`);
  if (algorithm === "ed25519") return toSecretKey(algorithm, seed);
  const stretched = bytesToNumberBE(sha512(concatBytes(P256_SEED_DOMAIN, seed)));
  const scalar = (stretched % (p256.Point.Fn.ORDER - 1n)) + 1n;
  return toSecretKey(algorithm, numberToBytesBE(scalar, SECRET_KEY_BYTES));
}
