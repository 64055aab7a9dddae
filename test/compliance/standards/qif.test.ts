import { readFileSync } from "node:fs";
import { join } from "node:path";
import { bytesSource } from "@touchmark/client/files";
import { compareWithDesign, qifTolerances, readQif } from "@touchmark/standards/qif";
import type { Characteristic } from "@touchmark/state";
import { formatFailures, verdictOf } from "@touchmark/tasks/internal/production";
import { describe, expect, test } from "vitest";
import { COVER_RESULTS, hasMachineData, PLATE_RESULTS } from "../../support/machine-data.ts";

/** In inches. The bore is 0.5 ± 0.002, and that of serial number 1 measures 0.5004. */
const FLANGE = readFileSync(
  join(import.meta.dirname, "../../../examples/integrations/qif/flange.qif"),
  "utf8",
);
const NO_UNITS = FLANGE.replace(/<FileUnits>.*<\/FileUnits>/s, "");
const BORE = { code: "Bore", nominal: 12_700_000, lower: 12_649_200, upper: 12_750_800, unit: "nm" };
const FACE = { code: "Face", nominal: 0, lower: 0, upper: 25_400, unit: "nm" };

function read(text: string, units?: readonly string[]) {
  return readQif({ name: "flange.qif", source: bytesSource(Buffer.from(text)) }, units);
}

async function compare(text: string, design: readonly Characteristic[] = [BORE, FACE]) {
  const document = await read(text);
  return compareWithDesign(document, document.results[0] ?? expect.unreachable(), design);
}

async function tolerancesOf(text: string, units?: readonly string[]) {
  return qifTolerances(await read(text, units));
}

test("inches become nanometres exactly, in QIF 2 and with the element names of QIF 3", async () => {
  const renamed = FLANGE.replaceAll("MeasurementsResults", "Results").replaceAll(
    "CharacteristicActual",
    "CharacteristicMeasurement",
  );
  for (const text of [FLANGE, renamed]) {
    expect(await tolerancesOf(text)).toEqual({ tolerances: [BORE, FACE], warnings: [] });
    expect(await compare(text)).toMatchObject({
      results: [{ value: 12_710_160 }, { value: 10_160 }],
      problems: [],
      warnings: [],
    });
  }
});

test.each([
  ["a unit of its own", FLANGE.replace("<Value>0.5004", '<Value linearUnit="mm">12.7'), 12_700_000],
  ["an exponent", FLANGE.replace("0.5004", "5.004E-1"), 12_710_160],
  ["floating-point noise at the limit", FLANGE.replace("0.5004", "0.50200000000000011"), BORE.upper],
  [
    "a unit that only a factor defines",
    FLANGE.replace(">inch<", ">foot<").replace("0.0254", "0.3048"),
    152_521_920,
  ],
  [
    "a PMI unit",
    FLANGE.replace("</PrimaryUnits>", "<PMILinearUnit><UnitName>cm</UnitName></PMILinearUnit>$&"),
    5_004_000,
  ],
])("a value with %s is converted", async (_, text, value) => {
  expect((await compare(text)).results[0]?.value).toBe(value);
});

test("a file without units is read as millimetres with a warning, unless the user names a unit", async () => {
  expect(await tolerancesOf(NO_UNITS)).toMatchObject({
    tolerances: [{ nominal: 500_000 }, {}],
    warnings: [expect.stringContaining("read as mm")],
  });
  expect(await tolerancesOf(NO_UNITS, ["in"])).toEqual({ tolerances: [BORE, FACE], warnings: [] });
  expect((await tolerancesOf(FLANGE, ["mm"])).tolerances).toEqual([BORE, FACE]);
  await expect(read(NO_UNITS, ["yard"])).rejects.toThrow('unknown unit "yard"');
});

test("radians become millidegrees, and the limits are rounded inwards", async () => {
  const { tolerances } = await tolerancesOf(FLANGE.replaceAll("Diameter", "Angle"), ["rad"]);
  expect(tolerances[0]).toEqual({
    code: "Bore",
    nominal: 28_648,
    lower: 28_534,
    upper: 28_762,
    unit: "mdeg",
  });
});

test("a point's profile tolerance lies on both sides of the surface", async () => {
  const { tolerances } = await tolerancesOf(FLANGE.replaceAll("Flatness", "PointProfile"));
  expect(tolerances[1]).toMatchObject({ lower: -12_700, upper: 12_700 });
});

test.each([
  ["100.4", 101, false],
  ["99.6", 100, true],
  ["-100.4", -101, false],
  ["-7.6", -8, true],
])("%s um is recorded as %d um for a tolerance of ±100 um", async (text, value, isWithin) => {
  const design = [{ code: "Bore", nominal: 0, lower: -100, upper: 100, unit: "um" }];
  const { results, warnings } = await compare(
    FLANGE.replace("<Value>0.5004", `<Value linearUnit="um">${text}`),
    design,
  );
  expect(results).toMatchObject([{ value, isWithin }]);
  expect(warnings).toEqual([
    "The design does not have these characteristics, so they are only in the report: Face.",
    "The file's tolerances differ from the design's, which the ledger uses: Bore.",
    "Values that are finer than the design's unit are rounded: Bore.",
  ]);
});

test("a good value does not hide a bad one of the same serial number", async () => {
  const text = FLANGE.replace("<SerialNumber>2", "<SerialNumber>1");
  expect((await read(text)).results).toMatchObject([{ serial: "1", verdict: "FAIL" }]);
  expect(formatFailures((await compare(text)).results)).toBe("Bore 12.77874mm (12.6492mm to 12.7508mm)");
});

test("a result for two serial numbers is assigned to neither", async () => {
  const { results, unidentifiedLines } = await read(FLANGE.replace("<Id>31</Id>", "$&<Id>32</Id>"));
  expect([results.map((it) => it.serial), unidentifiedLines.length]).toEqual([["2"], 1]);
});

test("long and repeated names get distinct codes, which match the file again", async () => {
  const text = FLANGE.replace(/<Name>\w+/g, `<Name>${"Ø".repeat(20)}`);
  const { tolerances } = await tolerancesOf(text);
  expect(new Set(tolerances.map((it) => it.code)).size).toBe(2);
  expect(tolerances.map((it) => Buffer.byteLength(it.code))).toEqual([31, 31]);
  expect(await compare(text, tolerances)).toMatchObject({
    results: [{ value: 12_710_160 }, { value: 10_160 }],
  });
});

test("a characteristic with one limit is left out with a warning", async () => {
  expect(await tolerancesOf(FLANGE.replace(/<MinValue>.*/, ""))).toEqual({
    tolerances: [FACE],
    warnings: [expect.stringContaining("Left out: Bore")],
  });
});

test("a missing value and a value of another quantity are problems", async () => {
  const { problems } = await compare(FLANGE, [
    { ...BORE, unit: "mg" },
    { ...FACE, code: "Rim" },
  ]);
  expect(problems).toEqual([
    "the file has no value for: Rim",
    "the design and the file measure different quantities for: Bore",
  ]);
});

test.each([
  ["0.5004", "0,5004", '<Value> is "0,5004", which is not a number'],
  ["<CharacteristicItemId>5", "<CharacteristicItemId>99", "<CharacteristicItemId> refers to the id 99"],
  ["<Id>31", '<Id xId="4">31', "<Id> refers to another file"],
  ['Item id="6"', 'Item id="5"', "the id 5 is used twice"],
  ["<Value>0.5004", '<Value linearUnit="ell">1', 'the unit "ell" is not declared'],
])("a file with %s changed to %s is rejected with the line", async (from, to, message) => {
  const line = FLANGE.slice(0, FLANGE.indexOf(from)).split("\n").length;
  await expect(read(FLANGE.replace(from, to))).rejects.toThrow(`flange.qif, line ${line}: ${message}`);
});

if (hasMachineData())
  describe("NIST's results", () => {
    test.each([
      ["covers", COVER_RESULTS, 28],
      ["plates", PLATE_RESULTS, 38],
    ])("each measurement of the 20 %s gets the status that the file states", async (_, path, count) => {
      const text = readFileSync(path, "utf8");
      const document = await read(text);
      const { tolerances } = qifTolerances(document);
      expect([document.results.length, tolerances.length]).toEqual([20, count]);
      const compared = document.results.map((it) => compareWithDesign(document, it, tolerances));
      expect(compared.flatMap((it) => [...it.problems, ...it.warnings])).toEqual([]);
      const statuses = compared.flatMap((it) => it.results.map((result) => verdictOf([result])));
      expect(statuses).toEqual(text.match(/(?<=<CharacteristicStatusEnum>)\w+/g));
      expect(compared.map((it) => verdictOf(it.results))).toEqual(document.results.map((it) => it.verdict));
    });
  });
