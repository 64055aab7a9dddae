import { hexToBytes } from "../util/bytes.ts";
import { must } from "../util/errors.ts";

/** W-20: Ed25519 for nodes and servers, and P-256 because phones and hardware security modules support it. */
export const SIGNATURE_ALGORITHMS = ["ed25519", "p256"] as const;
export type SignatureAlgorithm = (typeof SIGNATURE_ALGORITHMS)[number];

/** Size of a scalar or coordinate on both curves. */
export const SCALAR_BYTES = 32;
/** W-20: R and S of Ed25519, or r and s of P-256. */
export const SIGNATURE_BYTES = 2 * SCALAR_BYTES;
/** W-20: keys are stored in the RFC 8032 encoding (Ed25519) or as a compressed SEC 1 point (P-256). */
export const ED25519_KEY_BYTES = 32;
export const P256_KEY_BYTES = 33;
export const PUBLIC_KEY_BYTES: Readonly<Record<SignatureAlgorithm, number>> = {
  ed25519: ED25519_KEY_BYTES,
  p256: P256_KEY_BYTES,
};

export function curveConstant(hex: string): Uint8Array {
  return must(hexToBytes(hex), "hex constant");
}
