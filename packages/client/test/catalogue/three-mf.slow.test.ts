import { expect, test } from "vitest";
import { BOX_OBJECT, BOX_TRIANGLES, modelXml, read, threeMf } from "./models.ts";

async function geometryOf(...file: Parameters<typeof threeMf>) {
  return (await read("box.3mf", threeMf(...file))).geometry;
}

/** Objects 2 to `levels` + 1. Each has `copies` of the object before it. */
function nested(levels: number, copies: number, first = BOX_OBJECT): string {
  const objects = Array.from({ length: levels }, (_, i) => {
    const components = `<component objectid="${i + 1}"/>`.repeat(copies);
    return `<object id="${i + 2}"><components>${components}</components></object>`;
  });
  return modelXml(first + objects.join(""), `<item objectid="${levels + 1}"/>`);
}

test("the unit applies to vertices and to translations", async () => {
  const build = '<item objectid="1"/><item objectid="1" transform="1 0 0 0 1 0 0 0 1 90 0 0"/>';
  expect(await geometryOf(modelXml(BOX_OBJECT, build, 'unit="inch"'))).toEqual({
    dimensions: { width: 2_540, depth: 508, height: 762 },
    triangles: 24,
    volume: 196_644_768,
    surface: 2_838_704,
    isWatertight: true,
  });
});

test("a component's transform applies before its build item's", async () => {
  // The component mirrors and doubles x, then the item turns x into y, y into z and z into x.
  const component =
    '<component objectid="1" transform="-2 0 0 0 1 0 0 0 1 -5 0 0"/><component objectid="1"/>';
  const resources = `${BOX_OBJECT}<object id="2"><components>${component}</components></object>`;
  const build = '<item objectid="2" transform="0 1 0 0 0 1 1 0 0 7 7 7"/>';
  expect(await geometryOf(modelXml(resources, build))).toEqual({
    dimensions: { width: 30, depth: 35, height: 20 },
    triangles: 24,
    volume: 18_000,
    surface: 5_400,
    isWatertight: true,
  });
});

test("a body that faces inwards does not cancel the volume of another body in its object", async () => {
  const inverted = BOX_TRIANGLES.map((it) => it.toReversed().map(([x = 0, y, z]) => [x + 11, y, z]));
  const corners = [...BOX_TRIANGLES, ...inverted];
  const vertices = corners.flat().map(([x, y, z]) => `<vertex x="${x}" y="${y}" z="${z}"/>`);
  const triangles = corners.map((_, i) => `<triangle v1="${3 * i}" v2="${3 * i + 1}" v3="${3 * i + 2}"/>`);
  const mesh = `<vertices>${vertices.join("")}</vertices><triangles>${triangles.join("")}</triangles>`;
  const resources = `${BOX_OBJECT}<object id="2"><mesh>${mesh}</mesh></object>`;
  const build = '<item objectid="2"/><item objectid="1" transform="1 0 0 0 1 0 0 0 1 22 0 0"/>';
  expect((await geometryOf(modelXml(resources, build)))?.volume).toBeCloseTo(18_000, -3);
});

test("the production extension places objects from another part", async () => {
  const root = modelXml("", '<item objectid="1" p:path="/3D/Objects/Box.model"/>', 'requiredextensions="p"');
  const part = { name: "3D/Objects/box.model", content: modelXml(BOX_OBJECT, "") };
  expect(await geometryOf(root, part)).toMatchObject({ triangles: 12, volume: 6_000 });
  await expect(geometryOf(root)).rejects.toThrow('no part "/3d/objects/box.model"');
});

test("a part in another unit than the root part is converted", async () => {
  const root = modelXml("", '<item objectid="1" p:path="/box.model"/>', 'unit="inch"');
  const part = { name: "box.model", content: modelXml(BOX_OBJECT, "", 'unit="centimeter"') };
  expect((await geometryOf(root, part))?.dimensions).toEqual({ width: 100, depth: 200, height: 300 });
});

test("supports and objects outside the build are not measured", async () => {
  const others =
    BOX_OBJECT.replace('id="1"', 'id="2" type="support"') + BOX_OBJECT.replace('id="1"', 'id="3"');
  const build = '<item objectid="1"/><item objectid="2" transform="9 0 0 0 9 0 0 0 9 0 0 0"/>';
  expect(await geometryOf(modelXml(BOX_OBJECT + others, build))).toMatchObject({
    triangles: 12,
    volume: 6_000,
  });
});

test("a file that requires an unknown extension is accepted without geometry", async () => {
  const attributes = 'xmlns:v="urn:example:volumes" requiredextensions="v"';
  expect(await geometryOf(modelXml(undefined, undefined, attributes))).toBeUndefined();
});

const LAUGHS = '<!DOCTYPE model [<!ENTITY a "aaaaaaaaaa"><!ENTITY b "&a;&a;&a;&a;&a;&a;&a;&a;">]>';
const EXTERNAL = '<!DOCTYPE model [<!ENTITY b SYSTEM "file:///etc/passwd">]>';
const WITH_ENTITY = modelXml().replace("<resources>", '<metadata name="Title">&b;</metadata><resources>');
const MANY_VERTICES = BOX_OBJECT.replace(
  "</vertices>",
  `${'<vertex x="0" y="0" z="0"/>'.repeat(1_000)}</vertices>`,
);
const MANY_TRIANGLES = BOX_OBJECT.replace(
  "</triangles>",
  `${'<triangle v1="0" v2="1" v3="2"/>'.repeat(500)}</triangles>`,
);
const MANY_ATTRIBUTES = Array.from({ length: 100 }, (_, i) => `a${i}=""`).join(" ");

test.each([
  ["entity expansion", LAUGHS + WITH_ENTITY, "the format forbids <!DOCTYPE>"],
  ["an external entity", EXTERNAL + WITH_ENTITY, "the format forbids <!DOCTYPE>"],
  ["an undeclared entity", WITH_ENTITY, "the XML is malformed"],
  ["truncated XML", modelXml().slice(0, -8), "the XML is malformed"],
  ["deeply nested XML", modelXml("<p:a>".repeat(100) + "</p:a>".repeat(100)), "the XML is malformed"],
  ["an endless tag", modelXml(`<object${" ".repeat(2 ** 21)}`), "a tag or text exceeds"],
  [
    "100 attributes on an element",
    modelXml(undefined, undefined, MANY_ATTRIBUTES),
    "more than 64 attributes",
  ],
  ["a billion components", nested(9, 10), "more than 200000 copies"],
  ["100,000 copies of a large mesh", nested(5, 10, MANY_VERTICES), "more than 100000000 vertices"],
  ["100,000 copies of many triangles", nested(5, 10, MANY_TRIANGLES), "more than 20000000 triangles"],
  ["10,000 copies from a file of 2 kB", nested(2, 100, MANY_TRIANGLES), "expand to 5120000 triangles"],
  [
    "a component cycle",
    nested(1, 1).replace('<component objectid="1"', '<component objectid="2"'),
    "contain themselves",
  ],
  ["a NaN coordinate", modelXml().replace('x="10"', 'x="NaN"'), 'line 2: "NaN" is not a finite number'],
  ["an empty coordinate", modelXml().replace('x="10"', 'x=""'), "not a finite number"],
  ["a coordinate that overflows", modelXml().replace('x="10"', 'x="1e300"'), "coordinates are corrupt"],
  [
    "an infinite transform",
    modelXml(undefined, `<item objectid="1" transform="${"1e999 ".repeat(12)}"/>`),
    "finite",
  ],
  ["a short transform", modelXml(undefined, '<item objectid="1" transform="1 0 0"/>'), "needs 12 numbers"],
  ["a missing vertex", modelXml().replace('v1="0"', 'v1="8"'), "uses vertex 8, but the mesh has 8"],
  ["a repeated object id", modelXml(BOX_OBJECT + BOX_OBJECT), "two objects have the id 1"],
  ["an unknown unit", modelXml(undefined, undefined, 'unit="cubit"'), 'the unit "cubit" is unknown'],
  ["an empty build", modelXml(BOX_OBJECT, ""), "the build has no triangles"],
  ["an empty model part", "", "Empty document"],
])("a model with %s is rejected with the reason", async (_, model, reason) => {
  await expect(geometryOf(model)).rejects.toThrow(reason);
});

test("a zip bomb is rejected, whether or not it declares its size", async () => {
  const bomb = { name: "3D/texture.png", content: Buffer.alloc(17 * 2 ** 20) };
  await expect(geometryOf(modelXml(), bomb)).rejects.toThrow("looks like a zip bomb");
  await expect(geometryOf(modelXml(), { ...bomb, declaredSize: 100 })).rejects.toThrow(
    'the part "/3d/texture.png" is corrupt (Invalid uncompressed size)',
  );
});

test("an entry that expands beyond its declared size is not parsed to its end", async () => {
  const content = `${modelXml().replace("</build></model>", "")}${"<p:a/>".repeat(100_000)}<!DOCTYPE a>`;
  const root = modelXml("", '<item objectid="1" p:path="/big.model"/>');
  await expect(geometryOf(root, { name: "big.model", content, declaredSize: 100 })).rejects.toThrow(
    "is corrupt",
  );
});

test("a damaged texture or a second entry with the model's name is rejected", async () => {
  const texture = { name: "3D/texture.png", content: "png", declaredCrc: 1 };
  await expect(geometryOf(modelXml(), texture)).rejects.toThrow("is corrupt");
  await expect(geometryOf(modelXml(), { name: "3d/MODEL.model", content: "" })).rejects.toThrow(
    "two entries",
  );
});

test("a truncated archive is rejected", async () => {
  const whole = threeMf(modelXml());
  for (const length of [1, 30, whole.length >> 1, whole.length - 23, whole.length - 1])
    await expect(read("box.3mf", whole.subarray(0, length))).rejects.toThrow(
      "truncated or is not a ZIP archive",
    );
});
