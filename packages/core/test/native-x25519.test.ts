import { x25519 } from "@noble/curves/ed25519.js";
import { expect, test } from "vitest";
import { x25519KeyPair, x25519SharedKey } from "../native/index.ts";

test("a new key pair agrees on the shared key with an independent implementation", () => {
  const own = x25519KeyPair();
  const other = x25519.keygen();
  expect(x25519SharedKey(own.privateKey, other.publicKey)).toEqual(
    x25519.getSharedSecret(other.secretKey, own.publicKey),
  );
  expect(x25519KeyPair().publicKey).not.toEqual(own.publicKey);
});

test("a public key of small order or of the wrong length is rejected", () => {
  const { privateKey, publicKey } = x25519KeyPair();
  for (const invalid of [new Uint8Array(32), new Uint8Array(32).fill(1, 0, 1), publicKey.subarray(1)])
    expect(() => x25519SharedKey(privateKey, invalid)).toThrow();
});
