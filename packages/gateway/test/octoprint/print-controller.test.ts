import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { CONFIRMATION_FILE } from "../../src/inputs/octoprint/bed-confirmation.ts";
import { FakePrintShop, jobOf } from "./fake-print-shop.ts";

/** More polls than an unclear result needs to settle. */
const MANY_POLLS = 10;
const PRINTED = ["step-start", "completed"];

beforeEach(() => void vi.useFakeTimers({ toFake: ["Date"] }));
afterEach(() => void vi.useRealTimers());

/** An operator clears the bed whenever the gateway asks, and every print ends with this result. */
async function work(shop: FakePrintShop, result: "successes" | "failures" = "successes"): Promise<void> {
  for (let round = 0; round < 12; round++) {
    await shop.poll(2);
    shop.endPrint(result);
    shop.clearBed();
  }
}

async function printing(shop: FakePrintShop): Promise<FakePrintShop> {
  await shop.poll();
  shop.clearBed();
  await shop.poll(2);
  expect(shop.isPrinting).toBe(true);
  return shop;
}

test("after a crash at any call, each piece is printed and recorded once, and its file is deleted", async () => {
  const baseline = new FakePrintShop([jobOf(1, 2), jobOf(2, 1)]);
  await work(baseline);
  expect(baseline.crashPoints).toBeGreaterThan(100);
  for (let point = 1; point <= baseline.crashPoints; point++) {
    const shop = new FakePrintShop([jobOf(1, 2), jobOf(2, 1)]);
    shop.crashAt = point;
    await work(shop);
    const { prints, collisions, files } = shop;
    expect({ point, prints, collisions, files: [...files.keys()], events: shop.events() }).toEqual({
      point,
      prints: 3,
      collisions: 0,
      files: [],
      events: [...PRINTED, ...PRINTED, ...PRINTED],
    });
    const readings = shop.items.flatMap((it) => (it.kind === "observation" ? [it.value] : []));
    expect(new Set(readings).size).toBe(readings.length);
  }
});

test("a print whose result OctoPrint lost is a fault, and is not repeated", async () => {
  const shop = await printing(new FakePrintShop([jobOf(1, 1)], { reprintsMax: 5 }));
  shop.restartOctoPrint();
  await work(shop);
  expect(shop.events()).toEqual(["step-start", "interrupted", "PRINT_FAILED fault"]);
  expect([shop.prints, shop.files.size]).toEqual([1, 0]);
});

test.each([0, 2])("with max-reprints %i, failed prints are repeated that often", async (reprintsMax) => {
  const shop = new FakePrintShop([jobOf(1, 1)], { reprintsMax });
  await work(shop, "failures");
  expect([shop.prints, shop.files.size]).toEqual([1 + reprintsMax, 0]);
  expect(shop.events().slice(0, 3)).toEqual(["step-start", "interrupted", "PRINT_FAILED warning"]);
});

test("a print that an operator repeats in OctoPrint is reported, and counts towards the job", async () => {
  const shop = await printing(new FakePrintShop([jobOf(1, 2)]));
  shop.endPrint("successes");
  shop.startPrint(shop.selected ?? "");
  await work(shop);
  expect(shop.events()).toEqual([...PRINTED, "EXTRA_PRINT warning"]);
  expect(shop.prints).toBe(2);
});

test("a job that was started elsewhere, or has ended, gets no further print", async () => {
  const shop = await printing(new FakePrintShop([jobOf(1, 5, "RUNNING"), jobOf(2, 5)]));
  shop.jobs = shop.jobs.slice(0, 1);
  await work(shop);
  expect([shop.prints, shop.files.size]).toEqual([1, 0]);
});

test("a file with a wrong digest is fetched once, prints nothing and does not block the next job", async () => {
  const shop = new FakePrintShop([jobOf(1, 1), jobOf(2, 1)]);
  shop.corruptJob = 1;
  await work(shop);
  shop.restartGateway();
  await work(shop);
  expect(shop.jobs.map((it) => it.status)).toEqual(["OPEN", "RUNNING"]);
  expect(shop.events()).toEqual(["FILE_MISMATCH fault", ...PRINTED]);
  expect([shop.prints, shop.fetches]).toEqual([1, 2]);
});

test("neither time, a restart nor deleting the confirmation file starts a print", async () => {
  const shop = new FakePrintShop([jobOf(1, 1)]);
  await shop.poll(MANY_POLLS);
  shop.files.clear();
  shop.restartGateway();
  await shop.poll(MANY_POLLS);
  expect([shop.prints, shop.fetches]).toEqual([0, 0]);
  expect([...shop.files.keys()]).toEqual([CONFIRMATION_FILE]);
});

test("a confirmation lapses if an operator prints another file", async () => {
  const shop = new FakePrintShop([jobOf(1, 1)]);
  await shop.poll();
  shop.clearBed();
  shop.startPrint("vase.gcode");
  shop.endPrint("successes");
  await shop.poll(MANY_POLLS);
  shop.selected = CONFIRMATION_FILE;
  await shop.poll(MANY_POLLS);
  expect(shop.prints).toBe(0);
});

test("automatic bed clearing needs an operator only after a print that did not succeed", async () => {
  const shop = new FakePrintShop([jobOf(1, 3)], { confirmsBed: false });
  for (const result of ["successes", "failures"] as const) {
    await shop.poll(2);
    shop.endPrint(result);
  }
  await shop.poll(MANY_POLLS);
  expect(shop.prints).toBe(2);
  await work(shop);
  expect(shop.prints).toBe(3);
});

test("temperatures that OctoPrint discarded while the gateway was down are reported as a gap", async () => {
  const shop = await printing(new FakePrintShop([jobOf(1, 1)]));
  vi.advanceTimersByTime(3_600_000);
  shop.temperatures = [];
  await work(shop);
  expect(shop.events()).toEqual(["step-start", "gap", "completed"]);
});
