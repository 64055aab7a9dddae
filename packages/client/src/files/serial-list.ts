/** PC-2: the file that holds a batch's serial numbers, one per line, encrypted under a key from its seed. */
import type { Digest, Hasher } from "@touchmark/core";
import { serialListKey } from "@touchmark/state";

/** Each key encrypts only one list, so the nonce can be fixed. */
const CIPHER = { name: "AES-GCM", iv: new Uint8Array(12) };

function keyOf(hasher: Hasher, seed: Digest) {
  const key = Uint8Array.from(serialListKey(hasher, seed));
  return crypto.subtle.importKey("raw", key, CIPHER.name, false, ["encrypt", "decrypt"]);
}

export async function encryptSerials(
  hasher: Hasher,
  seed: Digest,
  serials: readonly string[],
): Promise<Uint8Array> {
  const text = new TextEncoder().encode(serials.join("\n"));
  return new Uint8Array(await crypto.subtle.encrypt(CIPHER, await keyOf(hasher, seed), text));
}

/** The first `count` lines. Undefined if the file was not encrypted with this seed. */
export async function decryptSerials(
  hasher: Hasher,
  seed: Digest,
  file: Uint8Array,
  count: number,
): Promise<readonly string[] | undefined> {
  const key = await keyOf(hasher, seed);
  const text = await crypto.subtle.decrypt(CIPHER, key, new Uint8Array(file)).catch(() => undefined);
  return text && new TextDecoder().decode(text).split("\n", count);
}
