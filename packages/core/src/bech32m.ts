/**
 * W-11: bech32m (BIP-350) strings, restricted to lowercase so that each value has one spelling. The checksum
 * detects up to four wrong characters.
 */
import { bech32m } from "@scure/base";
import { assert, type Result, reject } from "./util/errors.ts";

const CHECKSUM_CHARACTERS = 6;
/** The checksum's guarantee holds only up to this length. */
export const BECH32M_CHARACTERS_MAX = 90;
/** Printable ASCII except uppercase letters. */
const VALID_PREFIX = /^[!-@[-~]+$/;
const OUTSIDE_ALPHABET = /[^02-9ac-hj-np-z]/;

export type Bech32mCode =
  "TEXT_LENGTH" | "TEXT_CHARACTER" | "TEXT_CASE" | "TEXT_PREFIX" | "TEXT_CHECKSUM" | "TEXT_PADDING";

export interface PrefixedBytes {
  readonly prefix: string;
  readonly bytes: Uint8Array;
}

/** The encoded length, including the prefix, separator and checksum. */
export function bech32mLength(prefix: string, byteCount: number): number {
  return prefix.length + 1 + Math.ceil((byteCount * 8) / 5) + CHECKSUM_CHARACTERS;
}

export function toBech32m(prefix: string, bytes: Uint8Array): string {
  assert(VALID_PREFIX.test(prefix), "a bech32m prefix must be printable lowercase ASCII");
  assert(bech32mLength(prefix, bytes.length) <= BECH32M_CHARACTERS_MAX, "bech32m string is too long");
  return bech32m.encodeFromBytes(prefix, bytes);
}

/** Checks the syntax first, because the library accepts uppercase and has no error codes. */
export function fromBech32m(text: string): Result<PrefixedBytes, Bech32mCode> {
  if (text.length > BECH32M_CHARACTERS_MAX) return reject("TEXT_LENGTH", { got: text.length });
  if (text !== text.toLowerCase()) return reject("TEXT_CASE");

  // BIP 173: "1" separates the prefix from the data. Only the prefix can contain another "1".
  const separator = text.lastIndexOf("1");
  const prefix = text.slice(0, Math.max(separator, 0));
  if (!VALID_PREFIX.test(prefix)) return reject("TEXT_PREFIX");

  const data = text.slice(separator + 1);
  if (data.length < CHECKSUM_CHARACTERS) return reject("TEXT_LENGTH", { got: text.length });
  const invalid = data.search(OUTSIDE_ALPHABET);
  if (invalid >= 0) return reject("TEXT_CHARACTER", { at: separator + 1 + invalid });

  const decoded = bech32m.decodeUnsafe(text);
  if (decoded === undefined) return reject("TEXT_CHECKSUM");
  const bytes = bech32m.fromWordsUnsafe(decoded.words);
  return bytes === undefined ? reject("TEXT_PADDING") : { prefix, bytes };
}
