import {
  type Prng,
  SECRET_KEY_BYTES,
  type SecretKey,
  type SignatureAlgorithm,
  type SignedItem,
  type Signer,
  secretKeyFromSeed,
} from "@touchmark/core";
import { nativeSigner } from "@touchmark/core/native";
import { atTurn } from "../figure.ts";

/** About the size of the signed part of a transaction with one operation. */
const MESSAGE_BYTES = 200;

export function drawMessages(prng: Prng, count: number): readonly Uint8Array[] {
  return Array.from({ length: count }, () => prng.bytes(MESSAGE_BYTES));
}

export function drawSecretKey(prng: Prng, algorithm: SignatureAlgorithm): SecretKey {
  return secretKeyFromSeed(algorithm, prng.bytes(SECRET_KEY_BYTES));
}

export function drawSigner(prng: Prng, algorithm: SignatureAlgorithm): Signer {
  return nativeSigner(drawSecretKey(prng, algorithm));
}

/** Signs distinct messages, rotating through the keys. */
export function drawSignedItems(
  prng: Prng,
  algorithm: SignatureAlgorithm,
  { items, keys }: { readonly items: number; readonly keys: number },
): readonly SignedItem[] {
  const signers = Array.from({ length: keys }, () => drawSigner(prng, algorithm));
  return drawMessages(prng, items).map((message, at) => {
    const { publicKey, sign } = atTurn(signers, at);
    return { algorithm, publicKey, message, signature: sign(message) };
  });
}
