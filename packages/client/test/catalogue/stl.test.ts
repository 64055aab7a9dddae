import { expect, test } from "vitest";
import { asciiStl, BOX_TRIANGLES, binaryStl, read } from "./models.ts";

const BOX = { dimensions: { width: 10, depth: 20, height: 30 }, triangles: 12, volume: 6_000 };
const ASCII = asciiStl(BOX_TRIANGLES);

function withCoordinate(value: number | string) {
  return BOX_TRIANGLES.map((it, i) => (i === 2 ? [[value, 0, 0], ...it.slice(1)] : it));
}

test.each([
  ["binary", binaryStl(BOX_TRIANGLES)],
  ['binary whose header begins with "solid"', binaryStl(BOX_TRIANGLES, "solid box".padEnd(80))],
  ["ASCII", ASCII],
  [
    "ASCII in capitals with CRLF and no final line ending",
    ASCII.toUpperCase().replaceAll("\n", "\r\n").trim(),
  ],
  ["ASCII with CR line endings", ASCII.replaceAll("\n", "\r")],
  ["ASCII with two solids", asciiStl(BOX_TRIANGLES.slice(0, 5)) + asciiStl(BOX_TRIANGLES.slice(5))],
  ["ASCII with NaN normals", ASCII.replaceAll("normal 0 0 0", "normal nan nan nan")],
])("%s is measured, wherever its chunks end", async (_, content) => {
  for (const chunkBytes of [7, 65_536])
    expect(await read("Box.STL", content, chunkBytes)).toEqual({
      format: "stl",
      geometry: BOX,
    });
});

test("a model far from the origin keeps its size and volume", async () => {
  const moved = BOX_TRIANGLES.map((it) => it.map((point) => point.map((value) => value - 1_000_000.1)));
  expect((await read("box.stl", asciiStl(moved))).geometry).toEqual(BOX);
});

test.each([
  ["a hole", BOX_TRIANGLES.slice(1)],
  ["a flipped triangle", BOX_TRIANGLES.map((it, i) => (i === 4 ? it.toReversed() : it))],
])("a surface with %s has dimensions but no volume", async (_, triangles) => {
  const { geometry } = await read("box.stl", binaryStl(triangles));
  expect(geometry).toEqual({ dimensions: BOX.dimensions, triangles: triangles.length });
});

test("every truncation of a binary or ASCII file is rejected", async () => {
  const triangles = BOX_TRIANGLES.slice(0, 2);
  const ascii = asciiStl(triangles).replace(/ box\n$/, "");
  for (const whole of [binaryStl(triangles, "solid".padEnd(80)), Buffer.from(ascii)])
    for (let length = 0; length < whole.length; length++)
      await expect(read("box.stl", whole.subarray(0, length))).rejects.toMatchObject({
        code: "MODEL_INVALID",
      });
});

test.each([
  [
    "a missing triangle",
    binaryStl(BOX_TRIANGLES).subarray(0, 634),
    "12 triangles, which need 684 bytes, but it has 634",
  ],
  ["extra data", Buffer.concat([binaryStl(BOX_TRIANGLES), Buffer.alloc(3)]), "has extra data"],
  ["no triangles", binaryStl([]), "has no triangles"],
  [
    "a NaN coordinate",
    binaryStl(withCoordinate(Number.NaN)),
    "triangle 3 has a coordinate that is not a finite",
  ],
  ["an infinite coordinate", binaryStl(withCoordinate(Number.POSITIVE_INFINITY)), "not a finite number"],
  ["an absurd coordinate", binaryStl(withCoordinate(1e30)), "larger than 10000000 mm"],
  [
    "an overflowing number",
    asciiStl(withCoordinate("1e999")),
    "line 18: a vertex needs three finite numbers",
  ],
  ["a hexadecimal number", asciiStl(withCoordinate("0x10")), "three finite numbers"],
  ["a missing vertex", ASCII.replace("vertex 0 0 0\n", ""), 'line 6: expected "vertex" but found "endloop"'],
  ["no endsolid", ASCII.replace("endsolid box\n", ""), "is truncated"],
  ["an endless line", `solid ${"x".repeat(100_000)}`, "more than 4096 characters"],
  ["a terminal escape", "solid a\n\u001b[2J\n", 'found "?[2J"'],
])("a file with %s is rejected with the reason", async (_, content, reason) => {
  await expect(read("box.stl", content)).rejects.toThrow(reason);
});

test("a file in another format is accepted without geometry, unless it is empty", async () => {
  expect(await read("hub.step", "ISO-10303-21;")).toEqual({ format: "step" });
  expect(await read("README", "text")).toEqual({ format: "bin" });
  await expect(read("hub.step", "")).rejects.toThrow("hub.step: the file is empty");
});
