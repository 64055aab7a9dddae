import { ed25519 } from "@noble/curves/ed25519.js";
import type { SignatureEquation } from "@touchmark/core";

/**
 * Noble's own Ed25519 `verify`, for the tests that show why core does not use it. With `zip215`, it accepts
 * non-canonical keys and R. Without it, it follows RFC 8032 for both.
 */
export function nobleEquation(zip215: boolean): SignatureEquation {
  return (publicKey, message, signature) => {
    try {
      return ed25519.verify(signature, message, publicKey, { zip215 });
    } catch {
      return false;
    }
  };
}
