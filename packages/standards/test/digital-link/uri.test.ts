import { digitalLinkIn, parseDigitalLinkPath } from "@touchmark/client/text";
import { idToText, toId } from "@touchmark/core";
import { expect, test } from "vitest";
import { baseUrlOf } from "../../src/digital-link/uri.ts";
import { digitalLinkPath, unitUrl } from "../../src/index.ts";

const GTIN = "09521234000013";
const id = toId("unit", new Uint8Array(20).fill(7));

test.each([
  [`/01/${GTIN}`, { gtin: GTIN }],
  ["/01/9521234000013/21/A-1/", { gtin: GTIN, serial: "A-1" }],
  ["/01/95212340/10/B1", { gtin: "00000095212340", batch: "B1" }],
  [`/01/${GTIN}/22/V/10/B1/21/a%2Fb%25`, { gtin: GTIN, batch: "B1", serial: "a/b%" }],
])("%s is parsed", (path, expected) => {
  expect(parseDigitalLinkPath(path)).toEqual(expected);
});

test.each([
  ["/01/09521234000014/21/A", /check digit/],
  ["/01/0952123400001x", /check digit/],
  [`/01/${GTIN}/21/A/10/B`, /not a supported/],
  [`/01/${GTIN}/21`, /not a supported/],
  [`/01/${GTIN}/17/270101`, /not a supported/],
  [`/01/${GTIN}/21/${"A".repeat(21)}`, /serial number must/],
  [`/01/${GTIN}/21/A%20B`, /serial number must/],
  [`/01/${GTIN}/21/%zz`, /serial number must/],
  [`/01/${GTIN}/10/%C3`, /batch number must/],
  [`/01/${GTIN}/22/%00`, /variant must/],
])("%s is rejected", (path, message) => {
  expect(() => parseDigitalLinkPath(path)).toThrow(message);
});

test("every GS1 punctuation character in a serial number survives a URL parser", () => {
  const serial = `!"%&'()*+,-./:;<=>?_`;
  const { pathname } = new URL(`https://brand.example${digitalLinkPath({ gtin: GTIN, serial })}`);
  expect(pathname).toMatch(/\/21\/[\w%.-]+$/);
  expect(parseDigitalLinkPath(pathname).serial).toBe(serial);
});

test("a scanned link may have any host, path prefix and query", () => {
  const scanned = ` https://brand.example/2027/01/shop/01/${GTIN}/21/A-1?17=270101&token=unit1a#top\n`;
  expect(digitalLinkIn(scanned)).toEqual({ gtin: GTIN, serial: "A-1", token: "unit1a" });
  expect(digitalLinkIn(`https://a.example/01/${GTIN}`)).toEqual({ gtin: GTIN });
  for (const text of ["/01/09521234000014/21/A", "HUB-1"]) expect(digitalLinkIn(text)).toBeUndefined();
});

test("a unit's address is a Digital Link only if it has a GTIN and the host can serve that path", () => {
  const [base, page, unit] = ["https://id.example", "https://a.example/p.html", idToText("unit", id)];
  const urls = [
    unitUrl(`${base}/`, { id, gtin: { gtin: GTIN, serial: "A/1" } }),
    unitUrl(base, { id, gtin: undefined }),
    unitUrl(base, { id, gtin: { gtin: GTIN, serial: ".." } }),
    unitUrl(page, { id, gtin: { gtin: GTIN, serial: "A" } }),
  ];
  const byId = `${base}/p/${unit}`;
  expect(urls).toEqual([`${base}/01/${GTIN}/21/A%2F1?token=${unit}`, byId, byId, `${page}#${unit}`]);
  expect(urls.map(baseUrlOf)).toEqual([base, base, base, page]);
  expect(baseUrlOf(`javascript:alert(1)#${unit}`)).toBeUndefined();
});
