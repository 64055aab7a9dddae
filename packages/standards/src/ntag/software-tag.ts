/** N-611: simulates a tag. Like the chip, it fills in its template at the offsets that its settings give. */
import { bytesToHex, numberToBytesBE, utf8ToBytes } from "@noble/ciphers/utils.js";
import { InputError } from "@touchmark/client";
import { binary, boolean, integer, text, tuple, type ValueOf } from "@touchmark/core";
import { FILE_READ_KEY_NUMBER, META_READ_KEY_NUMBER, tagKey } from "./keys.ts";
import { type TagOptions, tagSettings } from "./settings.ts";
import {
  BLOCK_BYTES,
  COUNTER_BYTES,
  COUNTER_MAX,
  encryptPiccData,
  fileDataCipher,
  sunMac,
  UID_BYTES,
} from "./sun.ts";
import { LOOP_STATUS } from "./tap-url.ts";

const URL_BYTES_MAX = 256;
const NXP_MANUFACTURER_CODE = 0x04;

export const softwareTagSchema = tuple({
  uid: binary(UID_BYTES),
  url: text(1, URL_BYTES_MAX),
  isPlain: boolean,
  hasTamperLoop: boolean,
  metaReadKey: binary(BLOCK_BYTES),
  fileReadKey: binary(BLOCK_BYTES),
  counter: integer(0, COUNTER_MAX),
  isLoopOpen: boolean,
});
export type SoftwareTag = ValueOf<typeof softwareTagSchema>;

export function randomTagUid(): Uint8Array {
  return Uint8Array.of(NXP_MANUFACTURER_CODE, ...crypto.getRandomValues(new Uint8Array(UID_BYTES - 1)));
}

export function newSoftwareTag(masterKey: Uint8Array, uid: Uint8Array, options: TagOptions): SoftwareTag {
  // Rejects a URL that a real tag could not hold.
  tagSettings(options);
  const metaReadKey = tagKey(masterKey, uid, META_READ_KEY_NUMBER);
  const fileReadKey = tagKey(masterKey, uid, FILE_READ_KEY_NUMBER);
  return { uid, ...options, metaReadKey, fileReadKey, counter: 0, isLoopOpen: false };
}

/** Returns the URL that a phone would open, and the tag with its new counter. */
export function tapSoftwareTag(before: SoftwareTag): { readonly url: string; readonly tag: SoftwareTag } {
  if (before.counter === COUNTER_MAX) {
    throw new InputError("the tag's counter has reached its maximum", "Replace the tag.");
  }
  const tag = { ...before, counter: before.counter + 1 };
  const { template, templateOffset, picc, fileData, macInputOffset, macOffset } = tagSettings(tag);
  let url = template;
  const mirror = (offset: number, bytes: Uint8Array): void => {
    const at = offset - templateOffset;
    url = url.slice(0, at) + bytesToHex(bytes).toUpperCase() + url.slice(at + 2 * bytes.length);
  };
  if ("dataOffset" in picc) mirror(picc.dataOffset, encryptPiccData(tag.metaReadKey, tag));
  else {
    mirror(picc.uidOffset, tag.uid);
    mirror(picc.counterOffset, numberToBytesBE(tag.counter, COUNTER_BYTES));
  }
  if (fileData !== undefined) {
    const status = LOOP_STATUS[tag.isLoopOpen ? "open" : "closed"].repeat(2);
    const plainText = utf8ToBytes(status.padEnd(BLOCK_BYTES, "0"));
    mirror(fileData.offset, fileDataCipher(tag.fileReadKey, tag).encrypt(plainText));
  }
  const macInput = url.slice(macInputOffset - templateOffset, macOffset - templateOffset);
  mirror(macOffset, sunMac(tag.fileReadKey, tag, macInput));
  return { url, tag };
}
