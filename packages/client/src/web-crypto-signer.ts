/** N-261: Ed25519 keys that WebCrypto holds. A script can sign with such a key, but cannot read it. */
import type { AsyncSigner } from "./keys.ts";

/** IndexedDB can store this object as it is. */
export interface WebCryptoKey {
  readonly publicKey: Uint8Array;
  readonly privateKey: CryptoKey;
}

const ED25519 = { name: "Ed25519" } as const;

export async function newWebCryptoKey(): Promise<WebCryptoKey> {
  const isExtractable = false;
  const { publicKey, privateKey } = await crypto.subtle.generateKey(ED25519, isExtractable, [
    "sign",
    "verify",
  ]);
  return { publicKey: new Uint8Array(await crypto.subtle.exportKey("raw", publicKey)), privateKey };
}

export function webCryptoSigner({ publicKey, privateKey }: WebCryptoKey): AsyncSigner {
  return {
    algorithm: "ed25519",
    publicKey,
    sign: async (message) =>
      new Uint8Array(await crypto.subtle.sign(ED25519, privateKey, Uint8Array.from(message))),
  };
}
