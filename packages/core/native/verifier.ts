import { createPublicKey, ECDH, type KeyObject, verify } from "node:crypto";
import {
  createVerifier,
  isP256KeyWellFormed,
  type KeyCheck,
  offHeapCopier,
  PUBLIC_KEY_BYTES,
  p256SignatureToDer,
  type SignatureAlgorithm,
  type SignatureEquation,
} from "@touchmark/core";
import { sodium } from "./sodium.ts";

/**
 * Size of the FIFO cache of parsed public keys. In node:crypto, parsing a key takes longer than verifying
 * with it. A key is cached only on its second use, because cached keys fragment OpenSSL's heap and most
 * seals' keys are used only once.
 */
export const PARSED_KEYS_MAX = 1_024;

/** SubjectPublicKeyInfo templates (RFC 8410, RFC 5480). The key bytes go at the end. */
const SPKI_TEMPLATES: Readonly<Record<SignatureAlgorithm, Buffer>> = {
  ed25519: Buffer.from(`302a300506032b6570032100${"00".repeat(32)}`, "hex"),
  p256: Buffer.from(`3039301306072a8648ce3d020106082a8648ce3d030107032200${"00".repeat(33)}`, "hex"),
};

/** A cache of one algorithm's parsed public keys. See `PARSED_KEYS_MAX` for its policy. */
export class ParsedKeys {
  readonly #info: Buffer;
  /** The value is undefined for a key that has been seen only once. */
  readonly #keys = new Map<string, KeyObject | undefined>();

  constructor(algorithm: SignatureAlgorithm) {
    this.#info = SPKI_TEMPLATES[algorithm];
  }

  get size(): number {
    return this.#keys.size;
  }

  /**
   * Converts a well-formed key (W-21, W-23) for node:crypto. Parsing throws if the key is not on the curve.
   */
  get(publicKey: Uint8Array): KeyObject | string {
    this.#info.set(publicKey, this.#info.length - publicKey.length);
    const base64 = this.#info.toString("base64");
    const cached = this.#keys.get(base64);
    if (cached !== undefined) return cached;
    // PEM is the format that node:crypto parses fastest.
    const pem = `-----BEGIN PUBLIC KEY-----\n${base64}\n-----END PUBLIC KEY-----`;
    const parsed = this.#keys.has(base64) ? createPublicKey(pem) : undefined;
    this.#keys.set(base64, parsed);
    if (this.#keys.size > PARSED_KEYS_MAX) {
      const [oldest = base64] = this.#keys.keys();
      this.#keys.delete(oldest);
    }
    return parsed ?? pem;
  }
}

const offHeapKey = offHeapCopier();
const offHeapMessage = offHeapCopier();
const offHeapSignature = offHeapCopier();

/**
 * libsodium implements exactly the equation in W-22. W-29: the signature is accepted only if the library
 * returns exactly `true`, not merely a truthy value.
 */
const sodiumEd25519: SignatureEquation = (publicKey, message, signature) =>
  sodium.crypto_sign_verify_detached(
    offHeapSignature(signature),
    offHeapMessage(message),
    offHeapKey(publicKey),
  ) === true;

function openssl(digest: "sha256" | null, keys: ParsedKeys): SignatureEquation {
  return (publicKey, message, signature) => {
    try {
      // Copy into Buffers: V8 would otherwise have to move a small Uint8Array off its heap, which is slower.
      return verify(digest, Buffer.from(message), keys.get(publicKey), Buffer.from(signature));
    } catch (error) {
      // OpenSSL throws if the key is not on the curve. Other errors say nothing about the signature.
      if (error instanceof Error && "code" in error && String(error.code).startsWith("ERR_OSSL_")) {
        return false;
      }
      throw error;
    }
  };
}

const nodeEd25519 = openssl(null, new ParsedKeys("ed25519"));
const nodeP256Der = openssl("sha256", new ParsedKeys("p256"));

/** Passes DER: node:crypto's conversion from the raw form costs nearly as much as verifying. */
const nodeP256: SignatureEquation = (publicKey, message, signature) =>
  nodeP256Der(publicKey, message, p256SignatureToDer(signature));

/** The verifier that nodes use: libsodium for Ed25519, OpenSSL for P-256. */
export const nativeVerifier = createVerifier({ ed25519: sodiumEd25519, p256: nodeP256 });

/** W-29: a third Ed25519 implementation (OpenSSL, half as fast), used for cross-checking. */
export const nodeEd25519Verifier = createVerifier({ ed25519: nodeEd25519, p256: nodeP256 });

/** OpenSSL decompresses a key several times faster than the portable code, and throws if it is not on the curve. */
function isOnP256Curve(publicKey: Uint8Array): boolean {
  try {
    ECDH.convertKey(publicKey, "prime256v1");
    return true;
  } catch (error) {
    // Other errors say nothing about the key.
    if (error instanceof Error && "code" in error && error.code === "ERR_CRYPTO_OPERATION_FAILED") {
      return false;
    }
    throw error;
  }
}

/** W-26: `isRegistrableKey` using libsodium's subgroup check and OpenSSL's curve check. */
export const nativeIsRegistrableKey: KeyCheck = (algorithm, publicKey) => {
  if (algorithm !== "ed25519") return isP256KeyWellFormed(publicKey) && isOnP256Curve(publicKey);
  if (publicKey.length !== PUBLIC_KEY_BYTES.ed25519) return false;
  return sodium.crypto_core_ed25519_is_valid_point(publicKey) === true;
};
