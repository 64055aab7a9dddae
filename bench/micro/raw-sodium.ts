import native from "sodium-native";

/**
 * Direct access to libsodium for the baselines, which cannot use `core/native` because it is under test. The
 * published types require a Buffer, but the functions accept any Uint8Array.
 */
export interface RawSodium {
  crypto_hash_sha256(output: Uint8Array, input: Uint8Array): void;
  crypto_sign_detached(signature: Uint8Array, message: Uint8Array, secretKey: Uint8Array): void;
  crypto_sign_seed_keypair(publicKey: Uint8Array, secretKey: Uint8Array, seed: Uint8Array): void;
  crypto_sign_verify_detached(signature: Uint8Array, message: Uint8Array, publicKey: Uint8Array): boolean;
}

export const rawSodium: RawSodium = native;
