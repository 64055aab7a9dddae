/** Ed25519 keys that WebCrypto holds. A script can sign with such a key, but cannot read it. */
import { assert, hexToBytes, type SecretKey } from "@touchmark/core";
import { type AsyncSigner, signerOf } from "./keys.ts";

/** IndexedDB can store this object as it is. */
export interface WebCryptoKey {
  readonly publicKey: Uint8Array;
  /** A `CryptoKey`. Node's type declarations have no global type of that name. */
  readonly privateKey: Parameters<typeof crypto.subtle.sign>[1];
}

const ED25519 = { name: "Ed25519" } as const;

export async function newWebCryptoKey(): Promise<WebCryptoKey> {
  const isExtractable = false;
  const pair = await crypto.subtle.generateKey(ED25519, isExtractable, ["sign", "verify"]);
  assert("privateKey" in pair, "Ed25519 keys come in pairs");
  const { publicKey, privateKey } = pair;
  return { publicKey: new Uint8Array(await crypto.subtle.exportKey("raw", publicKey)), privateKey };
}

/** RFC 8410: the PKCS #8 encoding of an Ed25519 key is this prefix followed by the seed. */
const PKCS8_PREFIX = "302e020100300506032b657004220420";

/** Hands an existing key to WebCrypto, so that it can be stored without being readable. */
export async function importWebCryptoKey(secret: SecretKey): Promise<WebCryptoKey> {
  const encoded = Uint8Array.from([...(hexToBytes(PKCS8_PREFIX) ?? []), ...secret.bytes]);
  const isExtractable = false;
  const privateKey = await crypto.subtle.importKey("pkcs8", encoded, ED25519, isExtractable, ["sign"]);
  return { publicKey: signerOf(secret).publicKey, privateKey };
}

export function webCryptoSigner({ publicKey, privateKey }: WebCryptoKey): AsyncSigner {
  return {
    algorithm: "ed25519",
    publicKey,
    sign: async (message) =>
      new Uint8Array(await crypto.subtle.sign(ED25519, privateKey, Uint8Array.from(message))),
  };
}
