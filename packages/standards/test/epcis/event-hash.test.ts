import { hash } from "node:crypto";
import { expect, test } from "vitest";
import { epcisEventsOf } from "../../src/epcis/document.ts";
import { epcisEventHash, epcisPreHash, ignoredFieldsOf } from "../../src/epcis/event-hash.ts";
import { canonicalIdentifier, gtinIdentifier } from "../../src/epcis/identifiers.ts";
import { examples, isAbsent, readData } from "./conformance-data.ts";

function lines(file: string): readonly string[] {
  return readData("event-hash", file).trim().split(/\r?\n/);
}

test.skipIf(isAbsent)("the 15 reference documents have the expected hashes and pre-hash strings", () => {
  expect(examples("event-hash")).toHaveLength(15);
  const idOf = (text: string) => `ni:///sha-256;${hash("sha256", text)}?ver=CBV2.0`;
  let garbled = 0;
  for (const { name, json } of examples("event-hash")) {
    const [events, ignored] = [epcisEventsOf(json), ignoredFieldsOf(json)];
    const [hashes, preHashes] = [lines(`${name}.hashes`), lines(`${name}.prehashes`)];
    for (const [index, event] of events.entries()) {
      const expected = preHashes[index] ?? "";
      // Two of the published pre-hash strings are garbled: their own digests are not the published hashes.
      if (idOf(expected) === hashes[index]) expect(epcisPreHash(event, ignored), name).toBe(expected);
      else garbled++;
    }
    expect(
      events.map((it) => epcisEventHash(it, ignored)),
      name,
    ).toEqual(hashes);
  }
  expect(garbled).toBeLessThanOrEqual(2);
});

test.each([
  ["2027-12-31T23:59:59.9995Z", "2028-01-01T00:00:00.000Z"],
  ["2027-01-01T00:30:00.00049+01:00", "2026-12-31T23:30:00.000Z"],
])("the time %s is hashed as %s", (eventTime, expected) => {
  expect(epcisPreHash({ type: "ObjectEvent", eventTime })).toBe(`eventType=ObjectEventeventTime=${expected}`);
});

test("all spellings of a GTIN and serial number have one canonical form", () => {
  const canonical = gtinIdentifier("09521234000020", "21", "A/1*");
  expect(canonical).toBe("https://id.gs1.org/01/09521234000020/21/A%2F1%2A");
  for (const spelling of [
    "urn:epc:id:sgtin:9521234.000002.A%2F1*",
    "http://example.com/shop/01/9521234000020/10/B7/21/A%2f1*?17=270131",
  ])
    expect(canonicalIdentifier(spelling)).toBe(canonical);
  for (const other of [
    "urn:epc:id:sgtin:9521234.2.A",
    "https://example.com/01/2027",
    "urn:epc:idpat:sgtin:9521234.*.*",
  ])
    expect(canonicalIdentifier(other)).toBe(other);
});
