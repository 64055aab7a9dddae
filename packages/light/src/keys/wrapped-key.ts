/** A participant key that is encrypted with a secret from a passkey (the WebAuthn PRF extension). */
import {
  binary,
  bytesToHex,
  hexToBytes,
  isSecretKey,
  type SecretKey,
  text,
  toSecretKey,
  tuple,
  utf8ToBytes,
  type ValueOf,
  where,
} from "@touchmark/core";
import { signerOf } from "./keys.ts";

const CIPHER = { name: "AES-GCM", length: 256 };
const NONCE_BYTES = 12;
/** The key and the authentication tag. */
const BOX_BYTES = 48;
const PUBLIC_KEY_DIGITS = 64;
/** WebAuthn allows ids of 1,023 bytes. */
const CREDENTIAL_CHARACTERS_MAX = 1_364;

/** In base64url. */
export const credentialIdSchema = text(1, CREDENTIAL_CHARACTERS_MAX);

export const wrappedKeySchema = tuple({
  /** In hex, as in a key file. */
  publicKey: where(text(PUBLIC_KEY_DIGITS, PUBLIC_KEY_DIGITS), (it) => hexToBytes(it) !== undefined),
  credential: credentialIdSchema,
  nonce: binary(NONCE_BYTES),
  box: binary(BOX_BYTES),
});
export type WrappedKey = ValueOf<typeof wrappedKeySchema>;

async function cipherOf(prf: Uint8Array, { publicKey, credential, nonce }: Omit<WrappedKey, "box">) {
  const material = await crypto.subtle.importKey("raw", Uint8Array.from(prf), "HKDF", false, ["deriveKey"]);
  const info = Uint8Array.from(utf8ToBytes(`touchmark/wrapped-key/1 ${publicKey}`));
  const salt = Uint8Array.from(utf8ToBytes(credential));
  const derivation = { name: "HKDF", hash: "SHA-256", salt, info };
  const key = await crypto.subtle.deriveKey(derivation, material, CIPHER, false, ["encrypt", "decrypt"]);
  return { key, algorithm: { name: CIPHER.name, iv: Uint8Array.from(nonce) } };
}

/** `prf` is the passkey's output. It must never leave the device. */
export async function wrapKey(secret: SecretKey, credential: string, prf: Uint8Array): Promise<WrappedKey> {
  const publicKey = bytesToHex(signerOf(secret).publicKey);
  const header = { publicKey, credential, nonce: crypto.getRandomValues(new Uint8Array(NONCE_BYTES)) };
  const { key, algorithm } = await cipherOf(prf, header);
  const box = await crypto.subtle.encrypt(algorithm, key, Uint8Array.from(secret.bytes));
  return { ...header, box: new Uint8Array(box) };
}

/**
 * Decrypts the key with a passkey's PRF output. Returns undefined if another passkey wrapped the key, or if any
 * field was changed.
 */
export async function unwrapKey(wrapped: WrappedKey, prf: Uint8Array): Promise<SecretKey | undefined> {
  const { key, algorithm } = await cipherOf(prf, wrapped);
  const plain = await crypto.subtle
    .decrypt(algorithm, key, Uint8Array.from(wrapped.box))
    .catch(() => undefined);
  const bytes = plain && new Uint8Array(plain);
  return bytes && isSecretKey("ed25519", bytes) ? toSecretKey("ed25519", bytes) : undefined;
}
