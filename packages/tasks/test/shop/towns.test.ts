import { assert } from "@touchmark/core";
import { expect, test } from "vitest";
import { distanceKm, findTown, townsOf } from "../../src/shared/pricing/towns.ts";

test("a town is found in its own country, in any case and with or without accents", async () => {
  const names = [" dusseldorf ", "LÜBECK", "Paris", "Nowhere"];
  const found = await Promise.all(names.map((it) => findTown("DE", it)));
  expect(found.map((it) => it?.name)).toEqual(["Düsseldorf", "Lubeck", undefined, undefined]);
  expect((await townsOf("FR"))[0]?.name).toBe("Paris");
});

test("the distance from London to Paris is about 340 km, and that between antipodes is half the equator", async () => {
  const [london, paris] = [await findTown("GB", "London"), await findTown("FR", "Paris")];
  assert(london !== undefined && paris !== undefined, "both towns are known");
  expect(distanceKm(london, paris)).toBeCloseTo(340, -1);
  expect(distanceKm({ latitude: 10, longitude: 170 }, { latitude: -10, longitude: -10 })).toBe(20_015);
});
