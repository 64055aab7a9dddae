/**
 * Checks on P-256 keys and signatures that need no curve arithmetic. A signature is a pair of numbers (r, s).
 * Its s is called *high* if it is above half the group order n, and *low* otherwise.
 */

import { byteAt } from "../util/bytes.ts";
import { curveConstant, P256_KEY_BYTES, SCALAR_BYTES, SIGNATURE_BYTES } from "./algorithm.ts";

const COMPRESSED_EVEN = 2;
const COMPRESSED_ODD = 3;

/** p, the field prime, big-endian. */
const FIELD_PRIME = curveConstant("ffffffff00000001000000000000000000000000ffffffffffffffffffffffff");
/** n, the order of the group, big-endian. */
const GROUP_ORDER = curveConstant("ffffffff00000000ffffffffffffffffbce6faada7179e84f3b9cac2fc632551");
/** (n + 1) / 2, the smallest high s. */
const FIRST_HIGH = curveConstant("7fffffff800000007fffffffffffffffde737d56d38bcf4279dce5617e3192a9");

/** Whether the big-endian number of 32 bytes at the offset is below the bound. */
function isBelow(bytes: Uint8Array, offset: number, bound: Uint8Array): boolean {
  for (let i = 0; i < SCALAR_BYTES; i++) {
    const difference = byteAt(bytes, offset + i) - byteAt(bound, i);
    if (difference !== 0) return difference < 0;
  }
  return false;
}

function isZero(bytes: Uint8Array, offset: number): boolean {
  for (let i = 0; i < SCALAR_BYTES; i++) if (bytes[offset + i] !== 0) return false;
  return true;
}

/** Whether the scalar is from 1 to n - 1, the valid range for r, s and secret keys. */
export function isP256Scalar(bytes: Uint8Array, offset: number): boolean {
  return isBelow(bytes, offset, GROUP_ORDER) && !isZero(bytes, offset);
}

/**
 * W-23: requires a compressed point with x < p, which excludes the point at infinity. The crypto library
 * checks during verification that the point is on the curve.
 */
export function isP256KeyWellFormed(publicKey: Uint8Array): boolean {
  if (publicKey.length !== P256_KEY_BYTES) return false;
  const prefix = publicKey[0];
  return (prefix === COMPRESSED_EVEN || prefix === COMPRESSED_ODD) && isBelow(publicKey, 1, FIELD_PRIME);
}

function isSignature(signature: Uint8Array): boolean {
  return (
    signature.length === SIGNATURE_BYTES &&
    isP256Scalar(signature, 0) &&
    isP256Scalar(signature, SCALAR_BYTES)
  );
}

/**
 * W-23: requires correct lengths, and r and s from 1 to n - 1. High s is allowed because hardware produces
 * it.
 */
export function isP256WellFormed(publicKey: Uint8Array, signature: Uint8Array): boolean {
  return isSignature(signature) && isP256KeyWellFormed(publicKey);
}

/** Replaces the scalar s at the offset with n - s. */
function negateScalar(bytes: Uint8Array, offset: number): void {
  let borrow = 0;
  for (let i = SCALAR_BYTES - 1; i >= 0; i--) {
    const difference = byteAt(GROUP_ORDER, i) - byteAt(bytes, offset + i) - borrow;
    borrow = difference < 0 ? 1 : 0;
    bytes[offset + i] = difference & 0xff;
  }
}

/**
 * W-24: both s and n - s verify, so only the lower is stored and hashed. This prevents a third party from
 * changing a txid. Returns the same array if s is already low, or undefined if the signature is malformed.
 */
export function normalizeP256(signature: Uint8Array): Uint8Array | undefined {
  if (!isSignature(signature)) return undefined;
  if (isBelow(signature, SCALAR_BYTES, FIRST_HIGH)) return signature;
  const low = new Uint8Array(signature);
  negateScalar(low, SCALAR_BYTES);
  return low;
}
