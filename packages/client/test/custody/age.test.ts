import { newEncryptionKeyPair } from "@touchmark/light";
import { expect, test } from "vitest";
import { decryptStream, encryptStream } from "../../src/files/custody/age.ts";
import { bytesSource, readAllBytes } from "../../src/files/file-source.ts";

const key = newEncryptionKeyPair();
const streamOf = (bytes: Uint8Array) => bytesSource(bytes).stream(0);
const decrypt = async (bytes: Uint8Array) => await readAllBytes(await decryptStream(streamOf(bytes), key));

test("N-190 a stream of several chunks round-trips, and fails if it is cut at a chunk boundary", async () => {
  const plaintext = Uint8Array.from({ length: 65_536 + 10 }, (_, at) => at);
  const ciphertext = await readAllBytes(await encryptStream(streamOf(plaintext), key.publicKey));
  expect(Buffer.compare(await decrypt(ciphertext), plaintext)).toBe(0);
  await expect(decrypt(ciphertext.subarray(0, -26))).rejects.toThrow();
});

test("N-190 an endless header is rejected instead of buffered", async () => {
  const encoder = new TextEncoder();
  const endless = new ReadableStream<Uint8Array>({
    start: (controller) => controller.enqueue(encoder.encode("age-encryption.org/v1\n")),
    pull: (controller) => controller.enqueue(encoder.encode("-> other stanza\n\n")),
  });
  await expect(decryptStream(endless, key)).rejects.toThrow("header is too long");
});
