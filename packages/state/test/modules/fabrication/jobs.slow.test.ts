import { DAY, must } from "@touchmark/core";
import { expect, test } from "vitest";
import { publicJobs } from "../../../src/records/fabrication.ts";
import { licences } from "../../../src/records/licences.ts";
import { openJobCounts } from "../../../src/records/machines.ts";
import { lots } from "../../../src/records/materials.ts";
import { free, held } from "../../support/money.ts";
import { idIn, quantity } from "../certification/world.ts";
import { FabricationFixture } from "./fabrication-fixture.ts";

test("J-1 a job reserves material, quota and funds, and aborting releases them", () => {
  const fixture = new FabricationFixture();
  const lot = fixture.giveLot("Mia", 20);
  const licence = fixture.plantLicence();
  fixture.plantVersion({ policy: "licensed" });
  const job = fixture.open(fixture.stock(licence), { lot, reserve: 12 });
  expect(held(fixture.ledger, "Mia")).toBe(200);
  expect(fixture.view.get(licences, licence)).toMatchObject({ reserved: 2, used: 0 });
  expect(fixture.view.get(lots, lot)).toMatchObject({ left: 20, reserved: 12 });
  expect(fixture.view.get(openJobCounts, fixture.printer)).toBe(1);
  expect(fixture.trySend("Mia", { kind: "machine.retire", machine: fixture.printer })).toBe("MACHINE_BUSY");
  expect(fixture.trySend("Mia", { kind: "job.abort", job })).toBe("ok");
  expect(held(fixture.ledger, "Mia")).toBe(0);
  expect(free(fixture.ledger, "Mia")).toBe(10_000);
  expect(fixture.view.get(licences, licence)).toMatchObject({ reserved: 0, used: 0 });
  expect(fixture.view.get(lots, lot)).toMatchObject({ left: 20, reserved: 0 });
  expect(fixture.view.get(openJobCounts, fixture.printer)).toBeUndefined();
  fixture.expectInvariants();
});

test("J-1 two jobs never make the same units of an order", () => {
  const fixture = new FabricationFixture();
  const order = fixture.plantOrder();
  const purpose = { kind: "order", order };
  const first = fixture.running(purpose, { quantity: 1 });
  fixture.open(purpose, { quantity: 1 });
  expect(fixture.trySend("Mia", fixture.openOp(purpose, { quantity: 1 }))).toBe("QUANTITY_EXCEEDED");
  fixture.produce(first, 1);
  expect(fixture.trySend("Mia", fixture.openOp(purpose, { quantity: 1 }))).toBe("QUANTITY_EXCEEDED");
});

test("J-1 an order job for a licensed version needs the order's licence and uses its quota", () => {
  const fixture = new FabricationFixture();
  fixture.plantVersion({ policy: "licensed" });
  const order = fixture.plantOrder();
  const purpose = { kind: "order", order };
  expect(fixture.trySend("Mia", fixture.openOp(purpose))).toBe("LICENCE_MISMATCH");
  const licence = fixture.plantLicence({ quota: 2, reserved: 2 });
  fixture.changeOrder(order, { licence, quota: 2 });
  const job = fixture.running(purpose, { quantity: 1 });
  expect(fixture.order(order).quota).toBe(1);
  fixture.produce(job, 1);
  fixture.mustSend("Mia", { kind: "job.close", job });
  expect(fixture.view.get(licences, licence)).toMatchObject({ used: 1, reserved: 1 });
  const next = fixture.open(purpose, { quantity: 1 });
  fixture.mustSend("Mia", { kind: "job.abort", job: next });
  expect(fixture.order(order).quota).toBe(1);
  fixture.expectInvariants();
});

test("A-4 a job opened without a licence returns no quota to the order when it ends", () => {
  const fixture = new FabricationFixture();
  const order = fixture.plantOrder();
  const job = fixture.open({ kind: "order", order }, { quantity: 1 });
  const licence = fixture.plantLicence();
  fixture.mustSend("Mia", { kind: "order.useLicence", order, licence }, { kind: "job.abort", job });
  expect(fixture.order(order).quota).toBe(1);
  fixture.expectInvariants();
  const rest = fixture.running({ kind: "order", order });
  expect(fixture.view.get(licences, licence)).toMatchObject({ reserved: 2 });
  fixture.produce(rest, 2);
  expect(fixture.view.get(licences, licence)).toMatchObject({ reserved: 0, used: 2 });
  fixture.expectInvariants();
});

test("A-4 a scrapped unit can be replaced under a new licence when the first is exhausted", () => {
  const fixture = new FabricationFixture();
  fixture.plantVersion({ policy: "licensed" });
  const order = fixture.plantOrder();
  const [first, second] = [fixture.plantLicence({ quota: 2 }), fixture.plantLicence({ quota: 2 })];
  fixture.mustSend("Mia", { kind: "order.useLicence", order, licence: first });
  expect(fixture.trySend("Mia", { kind: "order.useLicence", order, licence: second })).toBe("WRONG_STATUS");
  const [unit] = fixture.orderUnits(order);
  fixture.mustSend("Mia", { kind: "unit.scrap", unit: must(unit, "a unit"), how: "recycled" });
  const purpose = { kind: "order", order };
  expect(fixture.trySend("Mia", fixture.openOp(purpose, { quantity: 1 }))).toBe("LICENCE_EXHAUSTED");
  fixture.mustSend("Mia", { kind: "order.useLicence", order, licence: second });
  fixture.produce(fixture.running(purpose, { quantity: 1 }), 1);
  expect(fixture.order(order).status).toBe("READY");
  expect(fixture.view.get(licences, second)).toMatchObject({ used: 1, reserved: 0 });
  fixture.expectInvariants();
});

test("D-5 a maker can take a licence for an accepted order after the version is retired", () => {
  const fixture = new FabricationFixture();
  fixture.plantVersion({ policy: "licensed", status: "RETIRED" });
  const take = { kind: "licence.take", version: fixture.version, quota: 2, until: fixture.after(DAY) };
  const order = fixture.plantOrder();
  expect(fixture.trySend("Mia", { ...take, order: undefined })).toBe("WRONG_STATUS");
  const receipt = fixture.mustSend("Mia", { ...take, order });
  const licence = idIn(receipt, "licence.granted", "licn", "licence");
  fixture.mustSend("Mia", { kind: "order.useLicence", order, licence });
  fixture.orderUnits(order);
  expect(fixture.order(order).status).toBe("READY");
  fixture.expectInvariants();
});

test("J-4 material consumed must be within the per-piece bounds, counting scrap", () => {
  const fixture = new FabricationFixture();
  const job = fixture.running(fixture.stock(), { quantity: 3, reserve: 40 });
  const made = fixture.produceOp(job, 1, 1);
  const { lot } = must(fixture.job(job).lots[0], "a lot");
  const consume = (count: number) =>
    fixture.trySend("printer", { ...made, consumed: [{ lot, quantity: quantity(count) }] });
  expect(consume(7)).toBe("MASS_OUT_OF_BOUNDS");
  expect(consume(13)).toBe("MASS_OUT_OF_BOUNDS");
  expect(fixture.trySend("printer", { ...made, consumed: [] })).toBe("MASS_OUT_OF_BOUNDS");
  expect(consume(8)).toBe("ok");
  expect(fixture.view.get(lots, lot)).toMatchObject({ left: 992, reserved: 32, consumed: 8 });
  expect(fixture.job(job)).toMatchObject({ made: 1, scrapped: 1, lots: [{ lot, reserved: 32 }] });
  fixture.expectInvariants();
});

test("J-4 a job cannot consume another job's reservation of the same lot", () => {
  const fixture = new FabricationFixture();
  const lot = fixture.giveLot("Mia", 30);
  fixture.open(fixture.stock(), { lot, reserve: 20 });
  const job = fixture.running(fixture.stock(), { lot, reserve: 4 });
  expect(fixture.trySend("printer", fixture.produceOp(job, 1))).toBe("QUANTITY_EXCEEDED");
  expect(fixture.view.get(lots, lot)).toMatchObject({ left: 30, reserved: 24 });
});

test("J-4 each unit uses quota, and so does scrap beyond the allowance", () => {
  const fixture = new FabricationFixture();
  fixture.plantVersion({ policy: "licensed" });
  const licence = fixture.plantLicence({ quota: 4 });
  const job = fixture.running(fixture.stock(licence), { quantity: 3, reserve: 60 });
  expect(fixture.trySend("printer", fixture.produceOp(job, 1, 3))).toBe("LICENCE_EXHAUSTED");
  expect(fixture.trySend("printer", fixture.produceOp(job, 1, 2))).toBe("ok");
  expect(fixture.view.get(licences, licence)).toMatchObject({ used: 2, reserved: 2, scrapLeft: 0 });
  expect(fixture.trySend("printer", fixture.produceOp(job, 0, 1))).toBe("LICENCE_EXHAUSTED");
  // Reserved units can still be made after the licence ends.
  fixture.ledger.plant(licences, licence, {
    ...must(fixture.view.get(licences, licence), "the licence"),
    status: "REVOKED",
  });
  expect(fixture.trySend("printer", fixture.produceOp(job, 2))).toBe("ok");
  expect(fixture.view.get(licences, licence)).toMatchObject({ used: 4, reserved: 0 });
});

test("J-4 stock units pay royalties as they are made, and the rest of the hold is refunded", () => {
  const fixture = new FabricationFixture();
  const job = fixture.running(fixture.stock(), { quantity: 3 });
  const [unit] = fixture.produce(job, 1);
  expect(fixture.unit(must(unit, "a unit"))).toMatchObject({ royalty: "PAID", status: "LIVE" });
  expect([free(fixture.ledger, "Ada"), held(fixture.ledger, "Mia")]).toEqual([100, 200]);
  expect(fixture.trySend("Mia", { kind: "job.close", job })).toBe("ok");
  expect([free(fixture.ledger, "Mia"), held(fixture.ledger, "Mia")]).toEqual([9_900, 0]);
  fixture.expectInvariants();
});

test("J-4 royalties on an order's units stay due until settlement", () => {
  const fixture = new FabricationFixture();
  const order = fixture.plantOrder();
  const units = fixture.orderUnits(order);
  expect(units.map((it) => fixture.unit(it).royalty)).toEqual(["DUE", "DUE"]);
  expect(fixture.order(order)).toMatchObject({ status: "READY", units });
  expect(free(fixture.ledger, "Ada")).toBe(0);
});

test("J-3 only the job's machine can start it, and only with registered content", () => {
  const fixture = new FabricationFixture();
  const job = fixture.open();
  expect(fixture.trySend("Mia", fixture.startOp(job))).toBe("NOT_PERMITTED");
  expect(fixture.trySend("calliper", fixture.startOp(job))).toBe("NOT_YOURS");
  expect(fixture.trySend("printer", fixture.startOp(job, fixture.job(job).settingsDigest))).toBe(
    "CONTENT_MISMATCH",
  );
  expect(fixture.trySend("printer", fixture.startOp(job))).toBe("ok");
  expect(fixture.trySend("printer", fixture.produceOp(job, 1))).toBe("STEPS_MISSING");
  expect(fixture.trySend("printer", { kind: "job.close", job })).toBe("NOT_PERMITTED");
});

test("J-6 a job can produce at exactly dueBy and is aborted afterwards", () => {
  const fixture = new FabricationFixture();
  const dueBy = fixture.after(DAY);
  const [early, late] = [
    fixture.running(fixture.stock(), { dueBy }),
    fixture.running(fixture.stock(), { dueBy }),
  ];
  const at = (offset: bigint, job: typeof early) =>
    fixture.ledger.sendAny({
      by: "printer",
      ops: [fixture.produceOp(job, 1)],
      time: fixture.after(dueBy - fixture.ledger.now + offset),
    }).refusal?.code;
  expect(at(0n, early)).toBeUndefined();
  expect(at(1n, late)).toBe("WRONG_STATUS");
  expect([fixture.job(early).status, fixture.job(late).status]).toEqual(["ABORTED", "ABORTED"]);
  expect(held(fixture.ledger, "Mia")).toBe(0);
  fixture.expectInvariants();
});

test("J-6 a job that made all its units is completed at dueBy, and test units are scrapped", () => {
  const fixture = new FabricationFixture();
  const dueBy = fixture.after(DAY);
  const job = fixture.running(fixture.test(), { dueBy });
  const made = fixture.produce(job, 2);
  expect(made.map((it) => fixture.unit(it))).toMatchObject([{ royalty: "VOID", status: "MADE" }, {}]);
  fixture.ledger.wait(2n * DAY);
  expect(fixture.job(job)).toMatchObject({ status: "COMPLETED", tested: [] });
  expect(made.map((it) => fixture.unit(it).status)).toEqual(["SCRAPPED", "SCRAPPED"]);
  fixture.expectInvariants();
});

test("J-1, J-4 a job for a design without materials records any lot, and consumes at most its reservation", () => {
  const fixture = new FabricationFixture();
  fixture.plantVersion({ materials: [] });
  const lot = fixture.giveLot("Mia", 20, { class: "Steel" });
  const job = fixture.running(fixture.stock(), { lot, quantity: 2, reserve: 7 });
  fixture.produce(job, 1);
  expect(fixture.trySend("printer", fixture.produceOp(job, 1))).toBe("QUANTITY_EXCEEDED");
  expect(fixture.view.get(lots, lot)).toMatchObject({ left: 15, consumed: 5, reserved: 2 });
  expect(fixture.view.get(publicJobs, job)?.lots).toEqual([lot]);
  fixture.expectInvariants();
});
