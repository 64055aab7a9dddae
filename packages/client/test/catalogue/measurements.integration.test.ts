import { readFileSync } from "node:fs";
import { describe, expect, test } from "vitest";
import { hasOutsideData, outsideData } from "../../../../test/support/outside-data.ts";
import { readModelInNode } from "../../native/read-model.ts";
import { inMillimetres, likelyUnit } from "../../src/files/catalogue/measurements.ts";
import { measureModel } from "../../src/files/catalogue/read-model.ts";
import { bytesSource } from "../../src/files/file-source.ts";
import { BOX_TRIANGLES, binaryStl, modelXml, threeMf } from "./models.ts";

const CAD = outsideData("cad");
const OPEN_CASCADE = { timeout: 60_000 };

function measure(name: string, content: Buffer | string = readFileSync(outsideData("cad", name))) {
  return measureModel({ name, source: bytesSource(Buffer.from(content)) }, readModelInNode);
}

function scaledBox(factor: number) {
  const triangles = BOX_TRIANGLES.map((it) => it.map((point) => point.map((value) => value * factor)));
  return measure("box.stl", binaryStl(triangles));
}

test.each([
  [1, "mm"],
  [1 / 25.4, "in"],
  [1 / 1_000, "m"],
])("an STL box of 30 mm whose numbers are scaled by %f is guessed to be in %s", async (factor, unit) => {
  const measurements = await scaledBox(factor);
  expect([measurements.unit, likelyUnit(measurements)]).toEqual([undefined, unit]);
  expect(inMillimetres(measurements, likelyUnit(measurements))).toMatchObject({
    dimensions: { width: 10, depth: 20, height: 30 },
    volume: expect.closeTo(6_000, 1),
    surface: expect.closeTo(2_200, 1),
  });
});

test("a unit that contradicts the file, or gives an impossible size, is rejected", async () => {
  const [stated, large] = [await measure("box.3mf", threeMf(modelXml())), await scaledBox(1_000)];
  expect(() => inMillimetres(stated, "in")).toThrow("the file states that its unit is mm, not in");
  expect(() => inMillimetres(large, "m")).toThrow("30000000 mm long");
});

test.each([
  ["another format", "solid box", "it is not a STEP file"],
  ["no end", "ISO-10303-21;\nHEADER;", "it is truncated"],
  ["no shape", "ISO-10303-21;\nnonsense\nEND-ISO-10303-21;", "it is corrupt, has no shape"],
])("a STEP file with %s cannot be measured", OPEN_CASCADE, async (_, content, reason) => {
  await expect(measure("part.stp", content)).rejects.toThrow(`part.stp cannot be measured: ${reason}`);
});

describe.skipIf(!hasOutsideData(CAD, "real CAD files"))("real CAD files", OPEN_CASCADE, () => {
  test("one part has the same size as STL, 3MF and STEP, and volumes within 1%", async () => {
    const all = await Promise.all(["STL", "3MF", "STEP"].map((it) => measure(`featuretype.${it}`)));
    expect(all.map((it) => it.unit)).toEqual([undefined, "in", "in"]);
    const parts = all.map((it) => inMillimetres(it, likelyUnit(it)));
    for (const part of parts)
      expect(part).toMatchObject({
        dimensions: { width: 127, depth: 63.5, height: 34.925 },
        isWatertight: true,
      });
    for (const values of [parts.map((it) => it.volume), parts.map((it) => it.surface)])
      expect(Math.max(...values) / Math.min(...values)).toBeLessThan(1.01);
  });

  test("the NIST plate, which has five bodies, is measured", async () => {
    const measured = await measure("nist_mtc_crada_plate.STEP");
    expect(measured.bodies).toBe(5);
    expect(inMillimetres(measured)).toMatchObject({
      dimensions: { width: 120, depth: 71.16, height: 5 },
      volume: expect.closeTo(35_236, -2),
      isWatertight: true,
    });
  });
});
