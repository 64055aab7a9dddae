/** N-611: derives every tag's keys from one master key. */
import { cmac } from "@noble/ciphers/aes.js";
import { concatBytes, utf8ToBytes } from "@noble/ciphers/utils.js";
import { InputError } from "@touchmark/client";
import { hexToBytes } from "@touchmark/core";
import { BLOCK_BYTES, type SunKeys, UID_BYTES } from "./sun.ts";

export const META_READ_KEY_NUMBER = 1;
export const FILE_READ_KEY_NUMBER = 2;
const KEY_COUNT = 5;
const SYSTEM_IDENTIFIER = utf8ToBytes("touchmark");
const AES_128_PREFIX = Uint8Array.of(0x01);

/** NXP AN10922 for AES-128. For an input of 16 to 31 bytes, its padding is that of the standard CMAC. */
export function diversifyKey(masterKey: Uint8Array, input: Uint8Array): Uint8Array {
  return cmac(concatBytes(AES_128_PREFIX, input), masterKey);
}

export function tagKey(masterKey: Uint8Array, uid: Uint8Array, keyNumber: number): Uint8Array {
  const owner = keyNumber === META_READ_KEY_NUMBER ? new Uint8Array(UID_BYTES) : uid;
  return diversifyKey(masterKey, concatBytes(owner, Uint8Array.of(keyNumber), SYSTEM_IDENTIFIER));
}

/** All application keys of a tag, by key number. */
export function tagKeys(masterKey: Uint8Array, uid: Uint8Array): readonly Uint8Array[] {
  return Array.from({ length: KEY_COUNT }, (_, keyNumber) => tagKey(masterKey, uid, keyNumber));
}

export function sunKeysOf(masterKey: Uint8Array): SunKeys {
  return {
    metaReadKey: tagKey(masterKey, new Uint8Array(UID_BYTES), META_READ_KEY_NUMBER),
    fileReadKey: (uid) => tagKey(masterKey, uid, FILE_READ_KEY_NUMBER),
  };
}

export function newMasterKey(): Uint8Array {
  return crypto.getRandomValues(new Uint8Array(BLOCK_BYTES));
}

/** A master key file has one line of 32 hex digits. */
export function parseMasterKey(fileName: string, text: string): Uint8Array {
  const key = hexToBytes(text.trim().toLowerCase());
  if (key?.length === BLOCK_BYTES) return key;
  throw new InputError(
    `${fileName} is not a master key: expected ${2 * BLOCK_BYTES} hex digits`,
    "Choose the right file, or create a new master key.",
    "USAGE",
    { fix: { task: "unit.ntag.create-key", record: "FILE" } },
  );
}
