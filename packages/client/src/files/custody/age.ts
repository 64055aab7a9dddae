/** N-190: encryption in the `age` format, so that the standard `age` tool can decrypt every stored file. */
import { type EncryptionKeyPair, identityToText, loadAge, recipientToText } from "@touchmark/light";

async function encrypterFor(...publicKeys: readonly Uint8Array[]) {
  const encrypter = new (await loadAge()).Encrypter();
  for (const key of publicKeys) encrypter.addRecipient(recipientToText(key));
  return encrypter;
}

async function decrypterFor(key: EncryptionKeyPair) {
  const decrypter = new (await loadAge()).Decrypter();
  decrypter.addIdentity(identityToText(key));
  return decrypter;
}

/** Each of the keys can decrypt the result. */
export async function encryptBytes(
  plaintext: Uint8Array,
  ...publicKeys: readonly Uint8Array[]
): Promise<Uint8Array> {
  return await (await encrypterFor(...publicKeys)).encrypt(plaintext);
}

/** Decrypts an `age` file. Undefined if the bytes are not intact, or not for this key. */
export async function decryptBytes(
  ciphertext: Uint8Array,
  key: EncryptionKeyPair,
): Promise<Uint8Array | undefined> {
  return await (await decrypterFor(key)).decrypt(ciphertext).catch(() => undefined);
}

export async function encryptStream(
  plaintext: ReadableStream<Uint8Array>,
  publicKey: Uint8Array,
): Promise<ReadableStream<Uint8Array>> {
  return await (await encrypterFor(publicKey)).encrypt(plaintext);
}

/**
 * Decrypts an `age` stream. Rejects if the key does not fit the header. The stream fails at the first chunk
 * that is not authentic.
 */
export async function decryptStream(
  ciphertext: ReadableStream<Uint8Array>,
  key: EncryptionKeyPair,
): Promise<ReadableStream<Uint8Array>> {
  return await (await decrypterFor(key)).decrypt(ciphertext.pipeThrough(ageHeaderLimit()));
}

/** The library buffers a header of any length. A header for one recipient has 168 bytes. */
const HEADER_BYTES_MAX = 4_096;

export function ageHeaderLimit(): TransformStream<Uint8Array, Uint8Array> {
  let start = "";
  return new TransformStream({
    transform(chunk, controller) {
      if (start.length < HEADER_BYTES_MAX) {
        start += String.fromCharCode(...chunk.subarray(0, HEADER_BYTES_MAX - start.length));
        const isEnded = /\n--- [^\n]*\n/.test(start);
        if (start.length === HEADER_BYTES_MAX && !isEnded) throw new Error("the age header is too long");
      }
      controller.enqueue(chunk);
    },
  });
}
