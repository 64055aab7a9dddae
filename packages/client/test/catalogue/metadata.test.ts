import { isRejection, toDigest, utf8ToBytes } from "@touchmark/core";
import { expect, test } from "vitest";
import {
  type DesignMetadata,
  encodeMetadata,
  METADATA_BYTES_MAX,
  parseMetadata,
} from "../../src/files/catalogue/metadata.ts";
import { BOX_GEOMETRY } from "./models.ts";

const HUB: DesignMetadata = {
  title: "Wheel hub",
  description: "Fits an 8 mm shaft.\nPrint upright.",
  tags: ["rover", "räder"],
  licence: "CC-BY-4.0",
  images: [{ digest: toDigest(new Uint8Array(32).fill(7)), mediaType: "image/png" }],
  file: { name: "Wheel Hub.stl", format: "stl", unit: "in" },
  geometry: BOX_GEOMETRY,
};

function reasonOf(bytes: Uint8Array): unknown {
  const result = parseMetadata(bytes);
  return isRejection(result) ? result.data["reason"] : "accepted";
}

function changed(changes: object): Uint8Array {
  const json: object = JSON.parse(new TextDecoder().decode(encodeMetadata(HUB) as Uint8Array));
  return utf8ToBytes(JSON.stringify({ ...json, ...changes }));
}

test("N-215 metadata survives encoding and parsing, with or without geometry", () => {
  const { geometry: _, ...withoutGeometry } = HUB;
  for (const metadata of [HUB, withoutGeometry])
    expect(parseMetadata(encodeMetadata(metadata) as Uint8Array)).toEqual(metadata);
});

test.each([
  ["another schema", { schema: "touchmark.design/2" }, "the schema must be"],
  ["an unknown field", { price: 1 }, "may only have the fields"],
  ["no title", { title: undefined }, "the title must be a string"],
  ["an empty title", { title: "" }, "the title is empty"],
  ["a long title", { title: "é".repeat(101) }, "202 bytes, and the limit is 200"],
  ["a terminal escape in the title", { title: "Hub\u001b[2J" }, "control character"],
  ["a bidirectional override in the title", { title: "Hub\u202elts" }, "control character"],
  ["a padded title", { title: "Wheel hub " }, "ends with a space"],
  ["a lone surrogate", { title: "\ud800" }, "not valid Unicode"],
  ["a NUL in the description", { description: "a\u0000" }, "control character"],
  ["17 tags", { tags: Array.from({ length: 17 }, (_, i) => `t${i}`) }, "17 tags, and the limit is 16"],
  ["a repeated tag", { tags: ["a", "a"] }, "distinct"],
  ["an SVG image", { images: [{ digest: "00".repeat(32), mediaType: "image/svg+xml" }] }, "media type"],
  ["a short image digest", { images: [{ digest: "00", mediaType: "image/png" }] }, "64 lowercase"],
  ["a path as the file name", { file: { name: "a/../../b.stl", format: "stl" } }, "slash"],
  ["a hidden file name", { file: { name: ".profile", format: "stl" } }, "dot"],
  [
    "a negative width",
    { geometry: { ...BOX_GEOMETRY, dimensions: { width: -1, depth: 1, height: 1 } } },
    "width",
  ],
])("N-215 metadata with %s is rejected", (_, changes, reason) => {
  expect(reasonOf(changed(changes))).toContain(reason);
});

test("N-215 oversized, non-UTF-8 and non-JSON files are rejected", () => {
  expect(reasonOf(new Uint8Array(METADATA_BYTES_MAX + 1))).toContain("exceeds");
  expect(reasonOf(Uint8Array.of(0xff))).toContain("not UTF-8");
  expect(reasonOf(utf8ToBytes("["))).toContain("not JSON");
  expect(reasonOf(utf8ToBytes("[]"))).toContain("must be an object");
});

test("N-215 metadata that a reader would reject cannot be encoded", () => {
  expect(String(encodeMetadata({ ...HUB, title: "" }))).toContain("the title is empty");
});
