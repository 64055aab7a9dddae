import { parseNamedMeasurement } from "@touchmark/client/text";
import { Nanos, Quantity, toId } from "@touchmark/core";
import { materialLine, partLine } from "@touchmark/state";
import { describe, expect, test } from "vitest";
import { compareWithTolerances } from "../src/domains/production/inspections.ts";
import { planConsumption, planReservations, type Stock } from "../src/domains/production/job-materials.ts";
import { nextSerials, serialPrefixOf } from "../src/domains/production/serials.ts";

const PLA = [
  {
    ...materialLine({ class: "PLA", unit: "mg", min: Quantity.of(40_000), max: Quantity.of(60_000) }),
    name: "PLA",
    unit: "mg",
  },
];

function stock(number: number, grams: number, material = "PLA") {
  return {
    lot: toId("lot", new Uint8Array(20).fill(number)),
    class: material,
    unit: "mg",
    quantity: grams * 1_000,
  };
}

function gramsOf(quantities: ReturnType<typeof planReservations>) {
  return quantities.map(({ lot, quantity }) => [lot[0], quantity / 1_000]);
}

describe("material for a job", () => {
  const reserve = (owned: Stock[], chosen: typeof owned = []) =>
    gramsOf(planReservations(PLA, 3, { owned, chosen }));
  const consume = (grams: number, ...used: string[]) =>
    gramsOf(planConsumption(PLA, 3, { reserved: [stock(1, grams)], used: used.map(parseNamedMeasurement) }));

  test("the lots that expire first are reserved, up to the maximum", () => {
    const expiring = (number: number, at: bigint) => ({ ...stock(number, 50), bestBefore: Nanos.of(at) });
    expect(reserve([stock(4, 500, "ABS"), stock(1, 500), expiring(2, 9n), expiring(3, 8n)])).toEqual([
      [3, 50],
      [2, 50],
      [1, 80],
    ]);
    expect(reserve([stock(1, 120)])).toEqual([[1, 120]]);
  });

  test("a design without materials reserves all of the chosen lots, and needs the total of each material", () => {
    const chosen = [stock(1, 100), stock(2, 100), stock(3, 50, "ABS")];
    const use = (...used: string[]) =>
      gramsOf(planConsumption([], 3, { reserved: chosen, used: used.map(parseNamedMeasurement) }));
    expect(planReservations([], 3, { owned: chosen, chosen: [] })).toEqual([]);
    expect(gramsOf(planReservations([], 3, { owned: [], chosen })).map(([, grams]) => grams)).toEqual([
      100, 100, 50,
    ]);
    expect(use("PLA=130g", "ABS=5g")).toEqual([
      [1, 100],
      [2, 30],
      [3, 5],
    ]);
    expect(() => use("PLA=130g")).toThrow("how much ABS");
    expect(() => use("PLA=201g", "ABS=5g")).toThrow("200g of PLA reserved");
    expect(() => use("Steel=1g")).toThrow("reserved no");
  });

  test("chosen lots are drawn in order, and unneeded ones are left alone", () => {
    expect(reserve([stock(9, 500)], [stock(1, 100), stock(2, 100), stock(3, 100)])).toEqual([
      [1, 100],
      [2, 80],
    ]);
  });

  test("a substitute fills only the gap, an optional line needs a named lot, and all shortages are listed", () => {
    const part = (number: number) => toId("vers", new Uint8Array(20).fill(number));
    const line = (number: number) => ({ ...partLine(part(number), 10_000), name: `P${number}`, unit: "mg" });
    const lot = (number: number, grams: number) => ({ ...stock(number, grams), version: part(number) });
    const item = { kind: "version", version: part(1), substitutes: [part(2)] } as const;
    const lines = [{ ...line(1), item }, line(1), { ...line(3), isOptional: true }];
    const owned = [lot(2, 99), lot(1, 14), lot(3, 99)];
    const plan = (...chosen: Stock[]) => gramsOf(planReservations(lines, 1, { owned, chosen })).join(" ");
    expect([plan(), plan(lot(3, 99))]).toEqual(["1,14 2,6", "3,10 1,14 2,6"]);
    expect(() => planReservations([line(1), line(4), line(1)], 1, { owned, chosen: [] })).toThrow(
      "10g of P4 (10g missing), 20g of P1 (6g missing)",
    );
  });

  test("too little material and an unlisted material are errors", () => {
    expect(() => reserve([stock(1, 119)])).toThrow("needs at least 120g of PLA");
    expect(() => reserve([], [stock(1, 500, "ABS")])).toThrow("does not list ABS");
  });

  test("consumption defaults to the middle of the range, within the reservation", () => {
    expect([consume(180), consume(130), consume(180, "PLA=0.17kg")]).toEqual([
      [[1, 150]],
      [[1, 130]],
      [[1, 170]],
    ]);
  });

  test("consumption outside the range or above the reservation is an error", () => {
    expect(() => consume(180, "PLA=50g")).toThrow("allows 120g to 180g");
    expect(() => consume(130, "PLA=131g")).toThrow("131g of PLA (1g missing)");
    expect(() => consume(180, "ABS=150g")).toThrow('does not list the material "ABS"');
  });
});

describe("default serial numbers", () => {
  test.each([
    ["Wheel hub", "WHEEL-HUB"],
    [" Gehäuse (v2) ", "GEHAUSE-V2"],
    ["轮毂", "UNIT"],
    [`${"x".repeat(39)} tail`, "X".repeat(39)],
  ])("the title %j gives the prefix %s", (title, prefix) => {
    expect(serialPrefixOf(title)).toBe(prefix);
  });

  test("they continue a long sequence with few lookups, and skip numbers that were used by hand", async () => {
    let lookups = 0;
    const isUsed = (serial: string) => {
      lookups++;
      return Promise.resolve(Number(serial.slice(4)) <= 100_000 || serial === "HUB-100003");
    };
    expect(await nextSerials("HUB", 3, isUsed)).toEqual(["HUB-100001", "HUB-100002", "HUB-100004"]);
    expect(lookups).toBeLessThan(50);
    expect(await nextSerials("B", 1, () => Promise.resolve(false))).toEqual(["B-1"]);
  });
});

describe("inspection", () => {
  const width = { code: "width", nominal: 40_000, lower: 39_800, upper: 40_200, unit: "um" };
  const compare = (...texts: string[]) => compareWithTolerances([width], texts.map(parseNamedMeasurement));

  test("the limits of a tolerance are within it", () => {
    const values = ["39.799mm", "39.8mm", "4.02cm", "40201um"];
    expect(values.map((it) => compare(`width=${it}`)[0]?.isWithin)).toEqual([false, true, true, false]);
  });

  test("a missing, repeated or unknown measurement is an error", () => {
    expect(() => compare()).toThrow("width was not measured");
    expect(() => compare("width=40mm", "width=41mm")).toThrow("width was measured twice");
    expect(() => compare("width=40mm", "bore=8mm")).toThrow('no characteristic "bore"');
  });
});
