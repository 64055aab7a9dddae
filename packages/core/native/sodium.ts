import native from "sodium-native";

// The published types lack these two functions.
declare module "sodium-native" {
  function crypto_aead_chacha20poly1305_ietf_encrypt(
    ...args: [
      sealed: Uint8Array,
      plaintext: Uint8Array,
      data: Uint8Array,
      secretNonce: null,
      nonce: Uint8Array,
      key: Uint8Array,
    ]
  ): number;
  function crypto_aead_chacha20poly1305_ietf_decrypt(
    ...args: [
      plaintext: Uint8Array,
      secretNonce: null,
      sealed: Uint8Array,
      data: Uint8Array,
      nonce: Uint8Array,
      key: Uint8Array,
    ]
  ): number;
}

/**
 * The subset of libsodium that we use. It accepts any Uint8Array, although the published types require
 * Buffer. Boolean results are typed `unknown`, so callers must compare them with `true`. These functions may
 * return `undefined` if an input is in shared memory.
 */
export interface Sodium {
  crypto_aead_chacha20poly1305_ietf_encrypt: typeof native.crypto_aead_chacha20poly1305_ietf_encrypt;
  crypto_aead_chacha20poly1305_ietf_decrypt: typeof native.crypto_aead_chacha20poly1305_ietf_decrypt;
  crypto_core_ed25519_is_valid_point(point: Uint8Array): unknown;
  crypto_hash_sha256(output: Uint8Array, input: Uint8Array): void;
  crypto_scalarmult(shared: Uint8Array, secretKey: Uint8Array, publicKey: Uint8Array): void;
  crypto_scalarmult_base(publicKey: Uint8Array, secretKey: Uint8Array): void;
  crypto_sign_detached(signature: Uint8Array, message: Uint8Array, secretKey: Uint8Array): void;
  crypto_sign_seed_keypair(publicKey: Uint8Array, secretKey: Uint8Array, seed: Uint8Array): void;
  crypto_sign_verify_detached(signature: Uint8Array, message: Uint8Array, publicKey: Uint8Array): unknown;
}

export const sodium: Sodium = native;
