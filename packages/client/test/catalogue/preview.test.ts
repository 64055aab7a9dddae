import { crc32, inflateSync } from "node:zlib";
import { expect, test } from "vitest";
import { readMesh } from "../../src/files/catalogue/read-model.ts";
import { renderThumbnail } from "../../src/files/catalogue/thumbnail.ts";
import { bytesSource } from "../../src/files/file-source.ts";
import { asciiStl, BOX_OBJECT, BOX_TRIANGLES, binaryStl, modelXml, threeMf } from "./models.ts";

const BOX = Float32Array.from(BOX_TRIANGLES.flat(2));

function meshOf(name: string, content: string | Buffer) {
  return readMesh(name, bytesSource(Buffer.from(content)));
}

test("STL and 3MF files give the same triangles, and other formats give none", async () => {
  expect(await meshOf("box.stl", binaryStl(BOX_TRIANGLES))).toEqual(BOX);
  expect(await meshOf("box.stl", asciiStl(BOX_TRIANGLES))).toEqual(BOX);
  expect(await meshOf("box.3mf", threeMf(modelXml()))).toEqual(BOX);
  expect(await meshOf("box.step", "ISO-10303-21;")).toBeUndefined();
});

test("a 3MF preview has every placed copy, after its transform", async () => {
  const build = '<item objectid="1"/><item objectid="1" transform="1 0 0 0 1 0 0 0 1 90 0 0"/>';
  const shifted = BOX.map((it, at) => (at % 3 === 0 ? it + 90 : it));
  const mesh = await meshOf("box.3mf", threeMf(modelXml(BOX_OBJECT, build)));
  expect(mesh).toEqual(Float32Array.from([...BOX, ...shifted]));
});

test("a small 3MF file that expands to millions of triangles is rejected", async () => {
  const copies = (id: number) =>
    `<object id="${id}"><components>${`<component objectid="${id - 1}"/>`.repeat(100)}</components></object>`;
  const repeated = BOX_OBJECT.replace(
    "<triangles>",
    `<triangles>${'<triangle v1="0" v2="1" v3="2"/>'.repeat(500)}`,
  );
  const bomb = threeMf(modelXml(repeated + copies(2) + copies(3), '<item objectid="3"/>'));
  await expect(meshOf("bomb.3mf", bomb)).rejects.toThrow("at most 1000000 triangles");
});

test("a thumbnail is a valid PNG with a lit model in the middle of a transparent background", async () => {
  const png = Buffer.from(await renderThumbnail(BOX, { colour: [200, 0, 0] }));
  const [width, height, length] = [png.readUInt32BE(16), png.readUInt32BE(20), png.readUInt32BE(33)];
  expect(png.readUInt32BE(41 + length)).toBe(crc32(png.subarray(37, 41 + length)));
  const rows = inflateSync(png.subarray(41, 41 + length));
  expect(rows).toHaveLength(height * (4 * width + 1));
  const channel = (x: number, y: number, index: number) =>
    rows.readUInt8(y * (4 * width + 1) + 1 + 4 * x + index);
  expect([channel(0, 0, 3), channel(width / 2, height / 2, 3)]).toEqual([0, 255]);
  // The box's top faces the light, and hides the bottom and the far sides.
  expect(channel(width / 2, 120, 0)).toBeGreaterThan(channel(width / 2, 380, 0) + 20);
});
