import { expect, test } from "vitest";
import { asciiStl, BOX_GEOMETRY, BOX_TRIANGLES, binaryStl, read } from "./models.ts";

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
  ["ASCII with rounding noise in one copy of a vertex", ASCII.replace("vertex 0 0 0", "vertex -0 0 3e-16")],
  ["ASCII with NaN normals", ASCII.replaceAll("normal 0 0 0", "normal nan nan nan")],
])("%s is measured, wherever its chunks end", async (_, content) => {
  for (const chunkBytes of [7, 65_536])
    expect((await read("Box.STL", content, chunkBytes)).geometry).toEqual(BOX_GEOMETRY);
});

test("a model far from the origin keeps its size and volume", async () => {
  const moved = BOX_TRIANGLES.map((it) => it.map((point) => point.map((value) => value - 1_000_000.1)));
  expect((await read("box.stl", asciiStl(moved))).geometry).toEqual(BOX_GEOMETRY);
});

test.each([
  ["a hole", BOX_TRIANGLES.slice(1)],
  ["holes in two sides", BOX_TRIANGLES.filter((_, i) => i !== 2 && i !== 11)],
  ["holes in opposite sides", BOX_TRIANGLES.slice(4)],
  ["a flipped triangle", BOX_TRIANGLES.map((it, i) => (i === 2 ? it.toReversed() : it))],
])("a surface with %s is not watertight, and its volume is estimated", async (_, triangles) => {
  const { geometry } = await read("box.stl", binaryStl(triangles));
  const { dimensions } = BOX_GEOMETRY;
  expect(geometry).toMatchObject({ dimensions, isWatertight: false, volume: expect.closeTo(6_000, -1) });
});

/** The two halves of the box's first triangle. */
const SPLIT_TRIANGLE = [
  [
    [0, 0, 0],
    [0, 5, 0],
    [10, 20, 0],
  ],
  [
    [0, 5, 0],
    [0, 20, 0],
    [10, 20, 0],
  ],
];
const INVERTED = BOX_TRIANGLES.map((it) => it.toReversed());

function halved(triangles: typeof BOX_TRIANGLES, offset: number) {
  return triangles.map((it) => it.map((point) => point.map((value) => value / 2 + offset)));
}

test.each([
  ["a part whose triangles all face inwards", INVERTED, 6_000],
  ["a part with a vertex in the middle of an edge", [...SPLIT_TRIANGLE, ...BOX_TRIANGLES.slice(1)], 6_000],
  ["a part with a cavity", [...BOX_TRIANGLES, ...halved(INVERTED, 1)], 5_250],
  ["two bodies", [...BOX_TRIANGLES, ...halved(BOX_TRIANGLES, 31)], 6_750],
  ["two bodies, one of which faces inwards", [...BOX_TRIANGLES, ...halved(INVERTED, 31)], 6_750],
])("%s is watertight and has the volume of its material", async (_, triangles, volume) => {
  const { geometry } = await read("box.stl", binaryStl(triangles));
  expect(geometry).toMatchObject({ isWatertight: true, volume: expect.closeTo(volume, -2) });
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
  ["an absurd coordinate", binaryStl(withCoordinate(1e30)), "over 10000000 units long"],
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
  expect(await read("README", "text")).toEqual({ reason: "it is not an STL, 3MF or STEP file" });
  await expect(read("hub.step", "")).rejects.toThrow("hub.step: the file is empty");
});

const CANCELLING = [
  ...BOX_TRIANGLES,
  ...INVERTED.map((it) => it.map(([x = 0, y = 0, z = 0]) => [x, y, z + 31])),
];

test.each([
  ["two bodies that cancel each other", CANCELLING, true],
  ["too many such bodies to sample", Array.from({ length: 40 }, () => CANCELLING).flat(), false],
  ["doubled triangles and a hole", [...BOX_TRIANGLES, ...BOX_TRIANGLES.slice(1)], false],
])("a model with %s has its full volume, or an unverified one", async (_, triangles, isVolumeVerified) => {
  const { measurements, geometry } = await read("box.stl", binaryStl(triangles));
  expect(measurements).toMatchObject({ isVolumeVerified });
  if (isVolumeVerified) expect(geometry?.volume).toBeCloseTo(12_000, -2);
});

test("inverted columns that the rays miss one at a time cannot hide together", async () => {
  const block = (triangles: typeof BOX_TRIANGLES, side: number, at: number, z: number) =>
    triangles.map((it) =>
      it.map(([a = 0, b = 0, c = 0]) => [at + (a * side) / 10, at + (b * side) / 20, z + c]),
    );
  const base = block(BOX_TRIANGLES, 128, 0, 0);
  const isHidden = async (columns: readonly (typeof base)[]) => {
    const { geometry } = await read("box.stl", binaryStl([...base, ...columns.flat()]));
    return (geometry?.volume ?? 0) < 128 * 128 * 30 - 7.4 * columns.length;
  };
  const missed: (typeof base)[] = [];
  for (let at = 0; at < 32; at++) {
    const column = block(INVERTED, 0.5, at, 31);
    if (await isHidden([column])) missed.push(column);
  }
  expect(missed.length).toBeGreaterThan(16);
  expect(await isHidden(missed)).toBe(false);
});

const moved = (triangles: typeof BOX_TRIANGLES, by: number, scale = 1) =>
  triangles.map((face) => face.map((corner) => corner.map((it) => it * scale + by)));

test.each([
  ["one box", BOX_TRIANGLES, 1],
  ["three boxes apart", [0, 40, 80].flatMap((it) => moved(BOX_TRIANGLES, it)), 3],
  ["a body within the bounds of another", [...BOX_TRIANGLES, ...moved(BOX_TRIANGLES, 2, 0.5)], 2],
  ["a box with a cavity", [...BOX_TRIANGLES, ...moved(INVERTED, 2, 0.5)], 1],
])("a model of %s has the right number of loose bodies", async (_, triangles, bodies) => {
  expect((await read("box.stl", binaryStl(triangles))).measurements).toMatchObject({ bodies });
});
