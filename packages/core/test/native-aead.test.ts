import { createCipheriv } from "node:crypto";
import { expect, test } from "vitest";
import { chaChaDecrypt, chaChaEncrypt } from "../native/aead.ts";
import { Prng } from "../src/index.ts";

const prng = new Prng(1);
const [key, nonce] = [prng.bytes(32), prng.bytes(12)];

test.each([0, 1, 64, 65, 1_200, 65_519])("ChaCha20-Poly1305 of %i bytes matches OpenSSL", (length) => {
  for (const associatedData of [new Uint8Array(0), prng.bytes(32)]) {
    const plaintext = prng.bytes(length);
    const cipher = createCipheriv("chacha20-poly1305", key, nonce, { authTagLength: 16 });
    cipher.setAAD(associatedData, { plaintextLength: length });
    const sealed = Buffer.concat([cipher.update(plaintext), cipher.final(), cipher.getAuthTag()]);
    expect(sealed.equals(chaChaEncrypt(plaintext, { key, nonce, associatedData }))).toBe(true);
    expect(Buffer.from(plaintext).equals(chaChaDecrypt(sealed, { key, nonce, associatedData }))).toBe(true);
  }
});

test("ChaCha20-Poly1305 rejects a changed byte, other associated data and a missing tag", () => {
  const input = { key, nonce, associatedData: new Uint8Array(0) };
  const sealed = chaChaEncrypt(prng.bytes(20), input);
  for (let at = 0; at < sealed.length; at++) {
    const changed = sealed.map((byte, i) => (i === at ? byte ^ 1 : byte));
    expect(() => chaChaDecrypt(changed, input)).toThrow();
  }
  expect(() => chaChaDecrypt(sealed, { ...input, associatedData: Uint8Array.of(1) })).toThrow();
  expect(() => chaChaDecrypt(sealed.subarray(0, 15), input)).toThrow("shorter than its tag");
});
