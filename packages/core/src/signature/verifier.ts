import { assertNever } from "../util/errors.ts";
import type { SignatureAlgorithm } from "./algorithm.ts";
import { isEd25519WellFormed } from "./ed25519.ts";
import { isP256WellFormed } from "./p256.ts";

export interface SignedItem {
  readonly algorithm: SignatureAlgorithm;
  readonly publicKey: Uint8Array;
  readonly message: Uint8Array;
  readonly signature: Uint8Array;
}

/** Verifies untrusted input. Malformed bytes give `false` and never throw. */
export interface SignatureVerifier {
  verify(item: SignedItem): boolean;
  /** W-27: returns one byte per item, in order: 1 for valid, 0 for invalid. */
  verifyBatch(items: readonly SignedItem[]): Uint8Array;
}

export interface Signer {
  readonly algorithm: SignatureAlgorithm;
  readonly publicKey: Uint8Array;
  sign(message: Uint8Array): Uint8Array;
}

/** One algorithm's verification equation. Callers have already checked the encodings (W-21, W-23). */
export type SignatureEquation = (
  publicKey: Uint8Array,
  message: Uint8Array,
  signature: Uint8Array,
) => boolean;

export type SignatureEquations = Readonly<Record<SignatureAlgorithm, SignatureEquation>>;

function verifyWith(equations: SignatureEquations, item: SignedItem): boolean {
  const { algorithm, publicKey, message, signature } = item;
  switch (algorithm) {
    case "ed25519":
      return isEd25519WellFormed(publicKey, signature) && equations.ed25519(publicKey, message, signature);
    case "p256":
      return isP256WellFormed(publicKey, signature) && equations.p256(publicKey, message, signature);
    default:
      return assertNever(algorithm);
  }
}

/**
 * Builds a verifier from two equations. All verifiers are built here, so they share the same encoding checks.
 */
export function createVerifier(equations: SignatureEquations): SignatureVerifier {
  return {
    verify: (item) => verifyWith(equations, item),
    verifyBatch(items) {
      // W-27: items are verified independently, so a batch gives the same results as single calls.
      const results = new Uint8Array(items.length);
      let index = 0;
      for (const item of items) {
        if (verifyWith(equations, item)) results[index] = 1;
        index += 1;
      }
      return results;
    },
  };
}
