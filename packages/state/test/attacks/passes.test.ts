/** Attempts to make a batch's pass cover goods that its sample could not include. */
import { afterEach, beforeEach, expect, test } from "vitest";
import { idIn } from "../modules/certification/world.ts";
import { QualityFixture } from "../modules/fabrication/quality-fixture.ts";

let it: QualityFixture;
beforeEach(() => {
  it = new QualityFixture();
});
afterEach(() => it.expectInvariants());

test.each([
  ["before", "QUANTITY_EXCEEDED"],
  ["after", "ok"],
])("BA-6 CO-14 restoring goods that were written off %s the pass gives %s", (when, code) => {
  const batch = it.imported();
  if (when === "before") it.lose(batch, 900);
  const sampleLot = it.giveSample(batch, 1, "Otto");
  it.mustSend("Otto", it.sampleOp(batch, 0, { standard: it.standard, sampleLot }));
  if (when === "after") it.lose(batch, 900);
  expect(it.trySend("Mia", { kind: "lot.restore", lot: batch, quantity: 900, reason: "Found" })).toBe(code);
  const found = idIn(it.mustSend("Mia", it.countOp(batch, 1_000)), "lot.found", "lot", "into");
  expect(it.lot(found).batch).not.toEqual(batch);
});
