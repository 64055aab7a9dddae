import { type Id, must } from "@touchmark/core";
import { afterEach, beforeEach, expect, test } from "vitest";
import { recycledContent, unitConditions } from "../../../src/records/remanufacture.ts";
import { idIn, quantity } from "../certification/world.ts";
import { digest, LaterLifeFixture } from "./later-life-fixture.ts";

let it: LaterLifeFixture;
beforeEach(() => {
  it = new LaterLifeFixture();
});
afterEach(() => it.expectInvariants());

/** Makes one batch that consumes the given quantities. */
function batch(count: number, scrap: number, ...inputs: readonly (readonly [Id<"lot">, number])[]) {
  const consumed = inputs.map(([lot, amount]) => ({ lot, quantity: quantity(amount) }));
  const opened = it.mustSend("Mia", {
    ...it.openOp(it.stock(), { quantity: count, lot: must(inputs[0], "an input")[0] }),
    lots: consumed,
  });
  const job = idIn(opened, "job.opened", "job", "job");
  it.mustSend("printer", it.startOp(job), it.stepOp(job));
  const { events } = it.mustSend("printer", { ...it.produceOp(job, count, scrap), consumed });
  return events.flatMap((event) => (event.kind === "unit.made" ? [event["unit"] as Id<"unit">] : []));
}

test("RM-7 attack: no unit of a batch can be recycled against the whole batch's inputs", () => {
  const units = batch(10, 0, [it.giveLot("Mia", 1_000), 59]);
  let recovered = 0;
  for (const unit of units) {
    for (const claimed of [59, 6])
      expect(it.trySend("Mia", it.recycleOp(unit, claimed))).toBe("YIELD_EXCEEDS_SHARE");
    recovered += it.lotRecord(it.recycle(unit, 5)).registered;
  }
  expect(recovered).toBe(50);
});

test("RM-7 attack: a unit cannot claim the material of its batch's scrap, or of a heavier batch", () => {
  const lot = it.giveLot("Mia", 1_000);
  const [light] = batch(1, 9, [lot, 40]);
  const [heavy] = batch(1, 0, [lot, 6]);
  expect(it.trySend("Mia", it.recycleOp(light, 5))).toBe("YIELD_EXCEEDS_SHARE");
  expect(it.trySend("Mia", it.recycleOp(light, 4), it.recycleOp(heavy, 6))).toBe("ok");
});

test("RM-8 attack: a unit cannot be recycled twice, or into another class or measure, or with a repeated yield", () => {
  const unit = it.liveUnit();
  const once = it.recycleOp(unit);
  const share = { class: "PA12", in: "mg", quantity: 5 };
  expect(it.trySend("Mia", it.recycleOp(unit, 1, { class: "Gold" }))).toBe("YIELD_EXCEEDS_SHARE");
  expect(it.trySend("Mia", it.recycleOp(unit, 1, { in: "kg" }))).toBe("YIELD_EXCEEDS_SHARE");
  expect(it.trySend("Mia", { ...once, yields: [share, share] })).toBe("DUPLICATE");
  expect(it.trySend("Mia", once, once)).toBe("WRONG_STATUS");
  expect(it.trySend("Mia", once)).toBe("ok");
  expect(it.trySend("Mia", once)).toBe("WRONG_STATUS");
  expect(it.unit(unit).status).toBe("RETIRED");
  expect(it.view.get(unitConditions, unit)).toMatchObject({
    label: "recycled",
    recycled: { by: it.ledger.id("Mia") },
  });
});

test("RM-8 attack: a test unit, which pays no royalty, cannot turn new material into recycled material", () => {
  const [unit] = it.produce(it.running(it.test()), 1);
  expect(it.trySend("Mia", it.recycleOp(unit))).toBe("WRONG_STATUS");
});

test("RM-8 a recycled lot names its unit in public and inherits no certificate, and its parts name only the lot", () => {
  const source = it.giveLot("Mia", 100);
  const subject = { kind: "lot", id: source };
  it.mustSend("Cert", {
    kind: "certificate.issue",
    standard: it.standard,
    subject,
    verdict: "PASS",
    values: [],
    digest,
    until: undefined,
    encryptionKey: undefined,
  });
  const unit = must(batch(1, 0, [source, 5])[0], "a unit");
  const lot = it.recycle(unit);
  expect(it.lotRecord(source).certificates).toHaveLength(1);
  expect(it.lotRecord(lot)).toMatchObject({
    recycledFrom: unit,
    recycledBps: 10_000,
    certificates: [],
    programme: undefined,
  });
  const part = it.lotRecord(
    idIn(it.send("Mia", { kind: "lot.split", lot, quantities: [2] }), "lot.split", "lot", "part"),
  );
  expect([part.recycledFrom, part.recycledBps, part.parents]).toEqual([undefined, 10_000, [lot]]);
});

test("RM-9 recycled content is weighted by quantity and rounded down, in a merged lot and in new units", () => {
  const merge = { kind: "lot.merge", lots: [it.recycle(it.liveUnit(), 4), it.giveLot("Mia", 2)], digest };
  const mixed = idIn(it.send("Mia", merge), "lot.merged", "lot", "lot");
  expect(it.lotRecord(mixed).recycledBps).toBe(6_666);
  const units = batch(2, 0, [mixed, 6], [it.giveLot("Mia", 100), 5]);
  // 6 x 6,666 / 11 = 3,636.0
  expect(units.map((unit) => it.view.get(recycledContent, unit))).toEqual(
    Array(2).fill([{ class: "PA12", bps: 3_636 }]),
  );
  expect(it.view.get(recycledContent, it.liveUnit())).toBeUndefined();
});

test("RM-9 attack: reserving a recycled lot without consuming it adds no recycled content", () => {
  const inputs = [it.giveLot("Mia", 100), it.recycle(it.liveUnit())].map((lot) => ({ lot, quantity: 5 }));
  const job = idIn(
    it.send("Mia", { ...it.openOp(it.stock(), { quantity: 1 }), lots: inputs }),
    "job.opened",
    "job",
    "job",
  );
  it.mustSend("printer", it.startOp(job), it.stepOp(job));
  expect(it.produce(job, 1).map((unit) => it.view.get(recycledContent, unit))).toEqual([undefined]);
});
