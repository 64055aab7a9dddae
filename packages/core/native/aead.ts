/** ChaCha20-Poly1305 (RFC 8439) from libsodium. node:crypto creates a native object for every message. */
import { offHeapCopier } from "@touchmark/core";
import { sodium } from "./sodium.ts";

const TAG_BYTES = 16;
const offHeapNonce = offHeapCopier();
const offHeapData = offHeapCopier();
const offHeapKey = offHeapCopier();

export interface AeadInput {
  readonly key: Uint8Array;
  readonly nonce: Uint8Array;
  /** Authenticated, but not encrypted. */
  readonly associatedData: Uint8Array;
}

/** Returns the ciphertext, followed by the tag. */
export function chaChaEncrypt(plaintext: Uint8Array, { key, nonce, associatedData }: AeadInput): Uint8Array {
  const sealed = Buffer.allocUnsafe(plaintext.length + TAG_BYTES);
  sodium.crypto_aead_chacha20poly1305_ietf_encrypt(
    sealed,
    plaintext,
    offHeapData(associatedData),
    null,
    offHeapNonce(nonce),
    offHeapKey(key),
  );
  return sealed;
}

/** Throws if the tag is wrong. */
export function chaChaDecrypt(sealed: Uint8Array, { key, nonce, associatedData }: AeadInput): Uint8Array {
  if (sealed.length < TAG_BYTES) throw new Error("the ciphertext is shorter than its tag");
  const plaintext = Buffer.allocUnsafe(sealed.length - TAG_BYTES);
  sodium.crypto_aead_chacha20poly1305_ietf_decrypt(
    plaintext,
    null,
    sealed,
    offHeapData(associatedData),
    offHeapNonce(nonce),
    offHeapKey(key),
  );
  return plaintext;
}
