import { readFileSync } from "node:fs";
import { bytesToHex, hexToBytes } from "@noble/ciphers/utils.js";
import { describe, expect, test } from "vitest";
import { hasOutsideData, outsideData } from "../../../../test/support/outside-data.ts";
import { diversifyKey, sunKeysOf, tagKeys } from "../../src/ntag/keys.ts";
import { tagSettings } from "../../src/ntag/settings.ts";
import { newSoftwareTag, tapSoftwareTag } from "../../src/ntag/software-tag.ts";
import { COUNTER_MAX, verifySun } from "../../src/ntag/sun.ts";
import { verifyTapUrl } from "../../src/ntag/tap-url.ts";

const VECTORS = outsideData("ntag424/sun-aes-vectors.json");
const isAbsent = !hasOutsideData(VECTORS, "the NTAG 424 DNA vectors");

interface Vector {
  readonly name: string;
  readonly metaReadKey: string;
  readonly fileReadKey: string;
  readonly piccData: string | null;
  readonly encFileData: string | null;
  readonly macInputText: string;
  readonly mac: string;
  readonly uid: string;
  readonly counter: number;
  readonly fileData: string | null;
  readonly valid: boolean;
}

function readVectors(): readonly Vector[] {
  return JSON.parse(readFileSync(VECTORS, "utf8"));
}

function keysOf({ metaReadKey, fileReadKey }: Vector) {
  return { metaReadKey: hexToBytes(metaReadKey), fileReadKey: () => hexToBytes(fileReadKey) };
}

function optionalBytes(hex: string | null): Uint8Array | undefined {
  return hex === null ? undefined : hexToBytes(hex);
}

describe.skipIf(isAbsent)("third-party vectors", () => {
  test("N-610 the six SUN vectors give the expected results", () => {
    expect(readVectors()).toHaveLength(6);
    for (const vector of readVectors()) {
      const picc = { uid: hexToBytes(vector.uid), counter: vector.counter };
      const message = {
        picc: optionalBytes(vector.piccData) ?? picc,
        encryptedFileData: optionalBytes(vector.encFileData),
        macInput: vector.macInputText,
        mac: hexToBytes(vector.mac),
      };
      const expected = vector.valid ? { ...picc, fileData: optionalBytes(vector.fileData) } : undefined;
      expect(verifySun(message, keysOf(vector)), vector.name).toEqual(expected);
    }
  });

  test("N-610 the five vectors that use this URL layout give the same results as URLs", () => {
    const vectors = readVectors().filter(
      (it) => it.encFileData === null || it.macInputText.endsWith("&cmac="),
    );
    expect(vectors).toHaveLength(5);
    for (const vector of vectors) {
      const { name, piccData, encFileData, uid, counter, mac, valid } = vector;
      const picc =
        piccData === null
          ? `uid=${uid}&ctr=${counter.toString(16).padStart(6, "0")}`
          : `picc_data=${piccData}`;
      const url = `https://a.example/?${picc}${encFileData === null ? "" : `&enc=${encFileData}`}&cmac=${mac}`;
      const expected = valid ? { uid: hexToBytes(uid), counter, isTampered: false } : undefined;
      expect(verifyTapUrl(url, keysOf(vector)), name).toEqual(expected);
    }
  });
});

const MASTER_KEY = hexToBytes("00112233445566778899aabbccddeeff");
const UID = hexToBytes("04782e21801d80");
const KEYS = sunKeysOf(MASTER_KEY);
const URL = "https://tags.example.com/ntag";
const LAYOUTS = [false, true].flatMap((isPlain) =>
  [false, true].map((hasTamperLoop) => ({ url: URL, isPlain, hasTamperLoop })),
);

test.each(LAYOUTS)("N-610 a tap verifies, and changing any digit invalidates it: %j", (options) => {
  const { url } = tapSoftwareTag({ ...newSoftwareTag(MASTER_KEY, UID, options), counter: 0x01_02_02 });
  expect(verifyTapUrl(url, KEYS)).toEqual({ uid: UID, counter: 0x01_02_03, isTampered: false });
  expect(verifyTapUrl(`${url}&utm_source=chat`, KEYS)).toBeDefined();
  expect(verifyTapUrl(url, sunKeysOf(new Uint8Array(16)))).toBeUndefined();
  const digits = [...url.matchAll(/[0-9A-F]/g)];
  expect(digits.length).toBeGreaterThanOrEqual(36);
  for (const { 0: digit, index } of digits) {
    const altered = url.slice(0, index) + (digit === "0" ? "1" : "0") + url.slice(index + 1);
    expect(verifyTapUrl(altered, KEYS), altered).toBeUndefined();
  }
});

test("N-610 an open tamper loop is reported, and cannot be removed or replaced by an earlier status", () => {
  const closed = tapSoftwareTag(
    newSoftwareTag(MASTER_KEY, UID, { url: URL, isPlain: false, hasTamperLoop: true }),
  );
  const { url } = tapSoftwareTag({ ...closed.tag, isLoopOpen: true });
  expect(verifyTapUrl(url, KEYS)).toMatchObject({ counter: 2, isTampered: true });
  const status = /&enc=\w+/;
  expect(verifyTapUrl(url.replace(status, ""), KEYS)).toBeUndefined();
  expect(verifyTapUrl(url.replace(status, `${status.exec(closed.url)}`), KEYS)).toBeUndefined();
});

test("N-610 malformed URLs are rejected without an exception", () => {
  const mac = "&cmac=0000000000000000";
  for (const url of ["", "tag", URL, `${URL}?picc_data=00${mac}`, `${URL}?picc_data=${"G".repeat(32)}${mac}`])
    expect(verifyTapUrl(url, KEYS), url).toBeUndefined();
});

test("N-611 key diversification matches the AES-128 example of AN10922", () => {
  const key = diversifyKey(MASTER_KEY, hexToBytes("04782e21801d803042f54e585020416275"));
  expect(bytesToHex(key)).toBe("a8dd63a3b89d54b37ca802473fda9175");
});

test("N-611 two tags share only key 1, so the keys of one tag cannot forge the taps of another", () => {
  const otherUid = hexToBytes("04000000000001");
  const keys = [UID, otherUid].flatMap((uid) => tagKeys(MASTER_KEY, uid).map(bytesToHex));
  expect(new Set(keys).size).toBe(9);
  const tag = newSoftwareTag(MASTER_KEY, UID, { url: URL, isPlain: false, hasTamperLoop: false });
  expect(verifyTapUrl(tapSoftwareTag({ ...tag, uid: otherUid }).url, KEYS)).toBeUndefined();
});

test.each(LAYOUTS)("N-611 every offset points at its field in the NDEF file: %j", (options) => {
  const { ndefFile, picc, fileData, macOffset } = tagSettings(options);
  const before = (offset: number) => new TextDecoder().decode(ndefFile.subarray(0, offset));
  expect([...ndefFile.subarray(0, 7)]).toEqual([
    0,
    ndefFile.length - 2,
    0xd1,
    1,
    ndefFile.length - 6,
    0x55,
    4,
  ]);
  if ("dataOffset" in picc) expect(before(picc.dataOffset)).toMatch(/tags\.example\.com\/ntag\?picc_data=$/);
  else
    expect([before(picc.uidOffset).slice(-5), before(picc.counterOffset).slice(-5)]).toEqual([
      "?uid=",
      "&ctr=",
    ]);
  expect(fileData && before(fileData.offset).slice(-5)).toBe(options.hasTamperLoop ? "&enc=" : undefined);
  expect(before(macOffset)).toMatch(/&cmac=$/);
  expect(ndefFile.length).toBe(macOffset + 16);
});

test("N-611 a URL that a tag cannot hold is rejected, and the counter never wraps", () => {
  const options = { url: URL, isPlain: false, hasTamperLoop: true };
  for (const url of ["ftp://a.example/", `${URL}?a=1`, "tags.example.com"])
    expect(() => tagSettings({ ...options, url })).toThrow("invalid verifier URL");
  expect(() => tagSettings({ ...options, url: URL + "a".repeat(200) })).toThrow("does not fit");
  const tag = { ...newSoftwareTag(MASTER_KEY, UID, options), counter: COUNTER_MAX };
  expect(() => tapSoftwareTag(tag)).toThrow("maximum");
});
