import { crc32, inflateSync } from "node:zlib";
import { expect, test } from "vitest";
import { MeshBuilder } from "../../src/files/catalogue/mesh.ts";
import { renderThumbnail } from "../../src/files/catalogue/thumbnail.ts";
import { asciiStl, BOX_OBJECT, BOX_TRIANGLES, binaryStl, modelXml, read, threeMf } from "./models.ts";

const BOX = Float32Array.from(BOX_TRIANGLES.flat(2));

async function meshOf(name: string, content: string | Buffer) {
  return (await read(name, content)).mesh;
}

test("STL and 3MF files give the same triangles, and other formats give none", async () => {
  expect(await meshOf("box.stl", binaryStl(BOX_TRIANGLES))).toEqual(BOX);
  expect(await meshOf("box.stl", asciiStl(BOX_TRIANGLES))).toEqual(BOX);
  expect(await meshOf("box.3mf", threeMf(modelXml()))).toEqual(BOX);
  expect(await meshOf("box.obj", "v 0 0 0")).toBeUndefined();
});

test("a 3MF preview has every placed copy, after its transform", async () => {
  const build = '<item objectid="1"/><item objectid="1" transform="1 0 0 0 1 0 0 0 1 90 0 0"/>';
  const shifted = BOX.map((it, at) => (at % 3 === 0 ? it + 90 : it));
  const mesh = await meshOf("box.3mf", threeMf(modelXml(BOX_OBJECT, build)));
  expect(mesh).toEqual(Float32Array.from([...BOX, ...shifted]));
});

test("a model with more than a million triangles has no preview", () => {
  const builder = new MeshBuilder();
  for (let i = 0; i <= 1_000_000; i++) builder.add([0, 0, 0], [1, 0, 0], [0, 1, 0]);
  expect(builder.finish()).toBeUndefined();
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
