/**
 * Checks on Ed25519 keys and signatures that need no curve arithmetic. They run before every verification and
 * do not allocate. A signature is a point R followed by a scalar S. A point is encoded as its y coordinate
 * plus the sign bit of x. The encoding is *canonical* if y is below the field prime p.
 */

import { byteAt } from "../util/bytes.ts";
import { curveConstant, ED25519_KEY_BYTES, SCALAR_BYTES, SIGNATURE_BYTES } from "./algorithm.ts";

const TOP = SCALAR_BYTES - 1;

/** L, the prime order of the base point, little-endian. */
const GROUP_ORDER = curveConstant("edd3f55c1a631258d69cf7a2def9de1400000000000000000000000000000010");
/** p = 2^255 - 19, little-endian. */
const FIELD_PRIME = curveConstant("edffffffffffffffffffffffffffffffffffffffffffffffffffffffffffff7f");

/**
 * The y coordinates of the *small-order* points (order 1, 2, 4 or 8), which allow forgeries (W-21). They are
 * 0, 1, two values for order 8, and -1, plus p and p + 1, which are non-canonical forms of 0 and 1.
 */
const SMALL_ORDER_Y: readonly Uint8Array[] = [
  curveConstant("0000000000000000000000000000000000000000000000000000000000000000"),
  curveConstant("0100000000000000000000000000000000000000000000000000000000000000"),
  curveConstant("26e8958fc2b227b045c3f489f2ef98f0d5dfac05d3c63339b13802886d53fc05"),
  curveConstant("c7176a703d4dd84fba3c0b760d10670f2a2053fa2c39ccc64ec7fd7792ac037a"),
  curveConstant("ecffffffffffffffffffffffffffffffffffffffffffffffffffffffffffff7f"),
  FIELD_PRIME,
  curveConstant("eeffffffffffffffffffffffffffffffffffffffffffffffffffffffffffff7f"),
];

const WHOLE_BYTE = 0xff;
const WITHOUT_SIGN = 0x7f;

/** Whether the little-endian number of 32 bytes at the offset is below the bound. */
function isBelow(bytes: Uint8Array, offset: number, bound: Uint8Array, topMask: number): boolean {
  const top = (byteAt(bytes, offset + TOP) & topMask) - byteAt(bound, TOP);
  if (top !== 0) return top < 0;
  for (let i = TOP - 1; i >= 0; i--) {
    const difference = byteAt(bytes, offset + i) - byteAt(bound, i);
    if (difference !== 0) return difference < 0;
  }
  return false;
}

function hasY(bytes: Uint8Array, y: Uint8Array): boolean {
  for (let i = 0; i < TOP; i++) if (bytes[i] !== y[i]) return false;
  return (byteAt(bytes, TOP) & WITHOUT_SIGN) === y[TOP];
}

/** Whether the first 32 bytes (a public key or a signature's R) encode a small-order point. */
function startsWithSmallOrder(bytes: Uint8Array): boolean {
  for (const y of SMALL_ORDER_Y) if (hasY(bytes, y)) return true;
  return false;
}

/**
 * W-21: requires y < p and rejects small-order points. Setting the sign bit when x = 0 is also non-canonical,
 * but needs no separate check, because both points with x = 0 have small order.
 */
export function isEd25519KeyWellFormed(publicKey: Uint8Array): boolean {
  return (
    publicKey.length === ED25519_KEY_BYTES &&
    isBelow(publicKey, 0, FIELD_PRIME, WITHOUT_SIGN) &&
    !startsWithSmallOrder(publicKey)
  );
}

/**
 * W-21: requires correct lengths, S < L, a canonical key, and that neither the key nor R has small order. A
 * non-canonical R fails later, when the verifier compares it byte for byte with the R that it computes
 * (W-22).
 */
export function isEd25519WellFormed(publicKey: Uint8Array, signature: Uint8Array): boolean {
  return (
    signature.length === SIGNATURE_BYTES &&
    isBelow(signature, SCALAR_BYTES, GROUP_ORDER, WHOLE_BYTE) &&
    isEd25519KeyWellFormed(publicKey) &&
    !startsWithSmallOrder(signature)
  );
}
