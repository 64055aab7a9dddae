/**
 * Signature verification with one validity rule, independent of the library used.
 *
 * Ed25519 libraries disagree on small-order points, non-canonical encodings, out-of-range S and the cofactor.
 * If validators disagreed on a vote, they would disagree on a certificate. Using one library everywhere is
 * not an option, because browsers have no libsodium.
 *
 * Every check that needs only the bytes therefore runs here, before a library is called (W-21, W-23). An
 * implementation supplies only the verification equation for each algorithm (W-22, W-23). The native ones are
 * in `core/native`, and test/vectors checks that all of them agree.
 */
export {
  PUBLIC_KEY_BYTES,
  SIGNATURE_ALGORITHMS,
  SIGNATURE_BYTES,
  type SignatureAlgorithm,
} from "./algorithm.ts";
export { p256SignatureFromDer, p256SignatureToDer } from "./der.ts";
export {
  compressP256PublicKey,
  isPrimeOrderKey,
  isRegistrableKey,
  isSecretKey,
  type KeyCheck,
  SECRET_KEY_BYTES,
  type SecretKey,
  secretKeyFromSeed,
  toSecretKey,
} from "./keys.ts";
export { isP256KeyWellFormed, normalizeP256 } from "./p256.ts";
export { portableSigner, portableVerifier } from "./portable.ts";
export {
  createVerifier,
  type SignatureEquation,
  type SignatureEquations,
  type SignatureVerifier,
  type SignedItem,
  type Signer,
} from "./verifier.ts";
