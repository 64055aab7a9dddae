/** N-190: X25519 encryption keys, in the text forms that the `age` tool uses. They never sign. */
import { ed25519, x25519 } from "@noble/curves/ed25519.js";
import { bech32 } from "@scure/base";

export const ENCRYPTION_KEY_BYTES = 32;
const SECRET_PREFIX = "age-secret-key-";
const PUBLIC_PREFIX = "age";

/** Loaded on first use, so that commands and pages that encrypt nothing do not pay for it. */
export const loadAge = () => import("age-encryption");

export interface EncryptionKeyPair {
  readonly secret: Uint8Array;
  readonly publicKey: Uint8Array;
}

export function encryptionKeyPairOf(secret: Uint8Array): EncryptionKeyPair {
  return { secret, publicKey: x25519.getPublicKey(secret) };
}

export function newEncryptionKeyPair(): EncryptionKeyPair {
  return encryptionKeyPairOf(crypto.getRandomValues(new Uint8Array(ENCRYPTION_KEY_BYTES)));
}

/** N-199: the X25519 public key that belongs to an Ed25519 public key, by the mapping of RFC 7748. */
export function recipientOfSigningKey(publicKey: Uint8Array): Uint8Array {
  return ed25519.utils.toMontgomery(publicKey);
}

/** The secret key as an `age` identity: `AGE-SECRET-KEY-1…`. */
export function identityToText({ secret }: EncryptionKeyPair): string {
  return bech32.encodeFromBytes(SECRET_PREFIX, secret).toUpperCase();
}

export function identityFromText(text: string): EncryptionKeyPair | undefined {
  const secret = keyFromText(SECRET_PREFIX, text);
  // The first call of `getPublicKey` builds a large table, which would delay the start of every node.
  return secret && { secret, publicKey: x25519.scalarMult(secret, x25519.GuBytes) };
}

/** The public key as an `age` recipient: `age1…`. */
export function recipientToText(publicKey: Uint8Array): string {
  return bech32.encodeFromBytes(PUBLIC_PREFIX, publicKey);
}

export function recipientFromText(text: string): Uint8Array | undefined {
  return keyFromText(PUBLIC_PREFIX, text);
}

function keyFromText(prefix: string, text: string): Uint8Array | undefined {
  const decoded = bech32.decodeUnsafe(text);
  const bytes = decoded?.prefix === prefix ? bech32.fromWordsUnsafe(decoded.words) : undefined;
  return bytes instanceof Uint8Array && bytes.length === ENCRYPTION_KEY_BYTES ? bytes : undefined;
}

/** The Diffie-Hellman secret of two keys. Undefined if the public key has low order, so that anyone knows it. */
export function sharedSecret(own: EncryptionKeyPair, publicKey: Uint8Array): Uint8Array | undefined {
  try {
    return x25519.getSharedSecret(own.secret, publicKey);
  } catch {
    return undefined;
  }
}
