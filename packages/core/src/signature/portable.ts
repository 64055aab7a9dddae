import { ed25519 } from "@noble/curves/ed25519.js";
import { p256 } from "@noble/curves/nist.js";
import { bytesToNumberLE } from "@noble/curves/utils.js";
import { sha512 } from "@noble/hashes/sha2.js";
import { byteAt } from "../util/bytes.ts";
import { assertNever } from "../util/errors.ts";
import { SCALAR_BYTES } from "./algorithm.ts";
import { decodeEd25519Point, type SecretKey } from "./keys.ts";
import { createVerifier, type SignatureEquation, type Signer } from "./verifier.ts";

/**
 * Signing and verification in pure TypeScript, for browsers and as the reference for the native code.
 */
const { Point } = ed25519;

function challenge(publicKey: Uint8Array, message: Uint8Array, signature: Uint8Array): bigint {
  const digest = sha512
    .create()
    .update(signature.subarray(0, SCALAR_BYTES))
    .update(publicKey)
    .update(message)
    .digest();
  return Point.Fn.create(bytesToNumberLE(digest));
}

function startsWith(bytes: Uint8Array, start: Uint8Array): boolean {
  for (let i = 0; i < start.length; i++) if (bytes[i] !== byteAt(start, i)) return false;
  return true;
}

/**
 * W-22: checks that encode(S·B - h·A) equals R byte for byte, where (R, S) is the signature, B the base
 * point, A the key and h the challenge hash. The `verify` of @noble/curves is not used, because it accepts
 * some signatures that libsodium rejects.
 */
const ed25519Equation: SignatureEquation = (publicKey, message, signature) => {
  const key = decodeEd25519Point(publicKey);
  if (key === undefined) return false;
  const left = Point.BASE.multiplyUnsafe(bytesToNumberLE(signature.subarray(SCALAR_BYTES)));
  const right = key.negate().multiplyUnsafe(challenge(publicKey, message, signature));
  return startsWith(signature, left.add(right).toBytes());
};

/** W-23: hashes the message with SHA-256 and accepts a *high s*, one above half the group order. */
const P256_VERIFY = { prehash: true, lowS: false, format: "compact" } as const;
const P256_SIGN = { prehash: true, lowS: true, format: "compact" } as const;

const p256Equation: SignatureEquation = (publicKey, message, signature) =>
  p256.verify(signature, message, publicKey, P256_VERIFY);

export const portableVerifier = createVerifier({ ed25519: ed25519Equation, p256: p256Equation });

/** W-28: deterministic signing: RFC 8032 for Ed25519, and RFC 6979 with low s for P-256. */
export function portableSigner(secret: SecretKey): Signer {
  const { algorithm, bytes } = secret;
  switch (algorithm) {
    case "ed25519":
      return {
        algorithm,
        publicKey: ed25519.getPublicKey(bytes),
        sign: (message) => ed25519.sign(message, bytes),
      };
    case "p256":
      return {
        algorithm,
        publicKey: p256.getPublicKey(bytes, true),
        sign: (message) => p256.sign(message, bytes, P256_SIGN),
      };
    default:
      return assertNever(algorithm);
  }
}
