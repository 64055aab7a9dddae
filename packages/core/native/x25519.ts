/** X25519 key agreement (RFC 7748), for the handshake of peer connections. */
import { randomBytes } from "node:crypto";
import { sodium } from "./sodium.ts";

const KEY_BYTES = 32;

export function x25519KeyPair(): { readonly privateKey: Uint8Array; readonly publicKey: Uint8Array } {
  const privateKey = randomBytes(KEY_BYTES);
  const publicKey = new Uint8Array(KEY_BYTES);
  sodium.crypto_scalarmult_base(publicKey, privateKey);
  return { privateKey, publicKey };
}

/** Throws if the public key has the wrong length or a small order. */
export function x25519SharedKey(privateKey: Uint8Array, publicKey: Uint8Array): Uint8Array {
  const shared = new Uint8Array(KEY_BYTES);
  sodium.crypto_scalarmult(shared, privateKey, publicKey);
  return shared;
}
