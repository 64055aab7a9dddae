/** N-611: the NDEF file and the Secure Dynamic Messaging (SDM) settings that make a tag produce tap URLs. */
import { concatBytes, utf8ToBytes } from "@noble/ciphers/utils.js";
import { InputError } from "@touchmark/client";
import { BLOCK_BYTES, COUNTER_BYTES, MAC_BYTES, UID_BYTES } from "./sun.ts";

export interface TagOptions {
  /** The verifier's tap route, such as `https://tags.example.com/ntag`. */
  readonly url: string;
  /** Whether the URL shows the UID and the counter. */
  readonly isPlain: boolean;
  /** Whether the chip is the TagTamper variant. */
  readonly hasTamperLoop: boolean;
}

/** Offsets are in bytes from the start of the NDEF file. */
export interface TagSettings {
  /** The URL with zeros for the fields that the tag replaces on every tap. */
  readonly template: string;
  readonly ndefFile: Uint8Array;
  /** The offset of the template's first character, as if the file had the whole URL. */
  readonly templateOffset: number;
  readonly picc:
    | { readonly dataOffset: number }
    | { readonly uidOffset: number; readonly counterOffset: number };
  /** The tamper status is mirrored into the start of the encrypted file data. */
  readonly fileData: { readonly offset: number; readonly length: number } | undefined;
  readonly macInputOffset: number;
  readonly macOffset: number;
}

const NDEF_FILE_BYTES_MAX = 256;
/** The file's 2-byte length, the record's header, type length, payload length and type, and the scheme's code. */
const NDEF_HEADER_BYTES = 7;
const SHORT_RECORD_HEADER = 0xd1;
const URI_RECORD_TYPE = 0x55;
const SCHEME_CODES: Readonly<Record<string, number>> = { "http:": 0x03, "https:": 0x04 };

function zeros(bytes: number): string {
  return "0".repeat(2 * bytes);
}

function ndefFileOf(schemeCode: number, rest: string): Uint8Array {
  const uri = utf8ToBytes(rest);
  const excess = NDEF_HEADER_BYTES + uri.length - NDEF_FILE_BYTES_MAX;
  if (excess > 0) {
    throw new InputError("the URL does not fit on the tag", `Shorten it by ${excess} characters.`);
  }
  const header = [SHORT_RECORD_HEADER, 1, 1 + uri.length, URI_RECORD_TYPE, schemeCode];
  return concatBytes(Uint8Array.of(0, header.length + uri.length, ...header), uri);
}

export function tagSettings({ url, isPlain, hasTamperLoop }: TagOptions): TagSettings {
  const parsed = URL.canParse(url) ? new URL(url) : undefined;
  const schemeCode = parsed && SCHEME_CODES[parsed.protocol];
  if (parsed === undefined || schemeCode === undefined || parsed.href !== parsed.origin + parsed.pathname) {
    throw new InputError(
      `invalid verifier URL ${JSON.stringify(url)}`,
      "Expected an HTTP or HTTPS URL without a query, such as https://tags.example.com/ntag.",
    );
  }
  const query = [
    isPlain ? `uid=${zeros(UID_BYTES)}&ctr=${zeros(COUNTER_BYTES)}` : `picc_data=${zeros(BLOCK_BYTES)}`,
    ...(hasTamperLoop ? [`enc=${zeros(BLOCK_BYTES)}`] : []),
    `cmac=${zeros(MAC_BYTES)}`,
  ];
  const template = `${parsed.href}?${query.join("&")}`;
  const scheme = `${parsed.protocol}//`;
  const templateOffset = NDEF_HEADER_BYTES - scheme.length;
  const offsetOf = (name: string) => templateOffset + template.lastIndexOf(`${name}=`) + name.length + 1;
  return {
    template,
    ndefFile: ndefFileOf(schemeCode, template.slice(scheme.length)),
    templateOffset,
    picc: isPlain
      ? { uidOffset: offsetOf("uid"), counterOffset: offsetOf("ctr") }
      : { dataOffset: offsetOf("picc_data") },
    fileData: hasTamperLoop ? { offset: offsetOf("enc"), length: 2 * BLOCK_BYTES } : undefined,
    macInputOffset: offsetOf(hasTamperLoop ? "enc" : "cmac"),
    macOffset: offsetOf("cmac"),
  };
}
