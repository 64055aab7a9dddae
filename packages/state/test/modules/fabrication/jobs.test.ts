import { DAY, must } from "@touchmark/core";
import { expect, test } from "vitest";
import { machines } from "../../../src/modules/identity/records.ts";
import { licences } from "../../../src/modules/licences/records.ts";
import { lots } from "../../../src/modules/materials/records.ts";
import { free, held } from "../../support/money.ts";
import { idIn, quantity } from "../certification/certified.ts";
import { Factory } from "./factory.ts";

test("J-1 what a job reserves is its own, and all of it comes back when it is aborted", () => {
  const world = new Factory();
  const lot = world.give("Mia", 20);
  const licence = world.plantLicence();
  world.plantVersion({ policy: "licensed" });
  const job = world.open(world.stock(licence), { lot, reserve: 12 });
  expect(held(world.ledger, "Mia")).toBe(200);
  expect(world.view.get(licences, licence)).toMatchObject({ reserved: 2, used: 0 });
  expect(world.view.get(lots, lot)).toMatchObject({ left: 20, reserved: 12 });
  expect(must(world.view.get(machines, world.printer), "the printer").openJobs).toBe(1);
  expect(world.say("Mia", { kind: "machine.retire", machine: world.printer })).toBe("MACHINE_BUSY");
  expect(world.say("Mia", { kind: "job.abort", job })).toBe("ok");
  expect(held(world.ledger, "Mia")).toBe(0);
  expect(free(world.ledger, "Mia")).toBe(10_000);
  expect(world.view.get(licences, licence)).toMatchObject({ reserved: 0, used: 0 });
  expect(world.view.get(lots, lot)).toMatchObject({ left: 20, reserved: 0 });
  expect(must(world.view.get(machines, world.printer), "the printer").openJobs).toBe(0);
  world.expectSound();
});

test("J-1 two jobs never make the same units of an order", () => {
  const world = new Factory();
  const order = world.plantOrder();
  const purpose = { kind: "order", order };
  const first = world.running(purpose, { qty: 1 });
  world.open(purpose, { qty: 1 });
  expect(world.say("Mia", world.openingOf(purpose, { qty: 1 }))).toBe("QUANTITY_EXCEEDED");
  world.produce(first, 1);
  expect(world.say("Mia", world.openingOf(purpose, { qty: 1 }))).toBe("QUANTITY_EXCEEDED");
});

test("J-1 what needs a licence isn't made without one for an order either, and the order's quota is the job's", () => {
  const world = new Factory();
  world.plantVersion({ policy: "licensed" });
  const order = world.plantOrder();
  const purpose = { kind: "order", order };
  expect(world.say("Mia", world.openingOf(purpose))).toBe("LICENCE_DIFFERS");
  const licence = world.plantLicence({ quota: 2, reserved: 2 });
  world.changeOrder(order, { licence, quota: 2 });
  const job = world.running(purpose, { qty: 1 });
  expect(world.order(order).quota).toBe(1);
  world.produce(job, 1);
  world.done("Mia", { kind: "job.close", job });
  expect(world.view.get(licences, licence)).toMatchObject({ used: 1, reserved: 1 });
  const next = world.open(purpose, { qty: 1 });
  world.done("Mia", { kind: "job.abort", job: next });
  expect(world.order(order).quota).toBe(1);
  world.expectSound();
});

test("A-4 what a job makes without a licence isn't the order's quota when it ends: no licence has reserved it", () => {
  const world = new Factory();
  const order = world.plantOrder();
  const job = world.open({ kind: "order", order }, { qty: 1 });
  const licence = world.plantLicence();
  world.done("Mia", { kind: "order.useLicence", order, licence }, { kind: "job.abort", job });
  expect(world.order(order).quota).toBe(1);
  world.expectSound();
  const rest = world.running({ kind: "order", order });
  expect(world.view.get(licences, licence)).toMatchObject({ reserved: 2 });
  world.produce(rest, 2);
  expect(world.view.get(licences, licence)).toMatchObject({ reserved: 0, used: 2 });
  world.expectSound();
});

test("A-4 a unit that is scrapped is made anew by another licence, where the first one is used up", () => {
  const world = new Factory();
  world.plantVersion({ policy: "licensed" });
  const order = world.plantOrder();
  const [first, second] = [world.plantLicence({ quota: 2 }), world.plantLicence({ quota: 2 })];
  world.done("Mia", { kind: "order.useLicence", order, licence: first });
  expect(world.say("Mia", { kind: "order.useLicence", order, licence: second })).toBe("WRONG_STATUS");
  const [unit] = world.ordered(order);
  world.done("Mia", { kind: "unit.scrap", unit: must(unit, "a unit"), how: "recycled" });
  const purpose = { kind: "order", order };
  expect(world.say("Mia", world.openingOf(purpose, { qty: 1 }))).toBe("LICENCE_USED_UP");
  world.done("Mia", { kind: "order.useLicence", order, licence: second });
  world.produce(world.running(purpose, { qty: 1 }), 1);
  expect(world.order(order).status).toBe("READY");
  expect(world.view.get(licences, second)).toMatchObject({ used: 1, reserved: 0 });
  world.expectSound();
});

test("D-5 a maker takes its licence for what it has accepted, also when the owner has retired the version since", () => {
  const world = new Factory();
  world.plantVersion({ policy: "licensed", status: "RETIRED" });
  const take = { kind: "licence.take", version: world.version, quota: 2, until: world.after(DAY) };
  const order = world.plantOrder();
  expect(world.say("Mia", { ...take, order: undefined })).toBe("WRONG_STATUS");
  const receipt = world.done("Mia", { ...take, order });
  const licence = idIn(receipt, "licence.granted", "licn", "licence");
  world.done("Mia", { kind: "order.useLicence", order, licence });
  world.ordered(order);
  expect(world.order(order).status).toBe("READY");
  world.expectSound();
});

test("J-4 mass balance: no more and no less material than so many pieces can have taken, scrap among them", () => {
  const world = new Factory();
  const job = world.running(world.stock(), { qty: 3, reserve: 40 });
  const made = world.produceOf(job, 1, 1);
  const { lot } = must(world.job(job).lots[0], "a lot");
  const consume = (count: number) =>
    world.say("printer", { ...made, consumed: [{ lot, quantity: quantity(count) }] });
  expect(consume(7)).toBe("MASS_OUT_OF_BOUNDS");
  expect(consume(13)).toBe("MASS_OUT_OF_BOUNDS");
  expect(world.say("printer", { ...made, consumed: [] })).toBe("MASS_OUT_OF_BOUNDS");
  expect(consume(8)).toBe("ok");
  expect(world.view.get(lots, lot)).toMatchObject({ left: 992, reserved: 32, consumed: 8 });
  expect(world.job(job)).toMatchObject({ made: 1, scrapped: 1, lots: [{ lot, reserved: 32 }] });
  world.expectSound();
});

test("J-4 a job takes only what it has reserved itself, also where another has reserved of the same lot", () => {
  const world = new Factory();
  const lot = world.give("Mia", 30);
  world.open(world.stock(), { lot, reserve: 20 });
  const job = world.running(world.stock(), { lot, reserve: 4 });
  expect(world.say("printer", world.produceOf(job, 1))).toBe("QUANTITY_EXCEEDED");
  expect(world.view.get(lots, lot)).toMatchObject({ left: 30, reserved: 24 });
});

test("J-4 a licence is used by each unit, and by scrap beyond what is free", () => {
  const world = new Factory();
  world.plantVersion({ policy: "licensed" });
  const licence = world.plantLicence({ quota: 4 });
  const job = world.running(world.stock(licence), { qty: 3, reserve: 60 });
  expect(world.say("printer", world.produceOf(job, 1, 3))).toBe("LICENCE_USED_UP");
  expect(world.say("printer", world.produceOf(job, 1, 2))).toBe("ok");
  expect(world.view.get(licences, licence)).toMatchObject({ used: 2, reserved: 2, scrapLeft: 0 });
  expect(world.say("printer", world.produceOf(job, 0, 1))).toBe("LICENCE_USED_UP");
  // What was reserved is still made when the licence is over.
  world.ledger.plant(licences, licence, {
    ...must(world.view.get(licences, licence), "the licence"),
    status: "REVOKED",
  });
  expect(world.say("printer", world.produceOf(job, 2))).toBe("ok");
  expect(world.view.get(licences, licence)).toMatchObject({ used: 4, reserved: 0 });
});

test("J-4 units of stock are paid for as they are made, and what isn't made isn't paid", () => {
  const world = new Factory();
  const job = world.running(world.stock(), { qty: 3 });
  const [unit] = world.produce(job, 1);
  expect(world.unit(must(unit, "a unit"))).toMatchObject({ royalty: "PAID", status: "LIVE" });
  expect([free(world.ledger, "Ada"), held(world.ledger, "Mia")]).toEqual([100, 200]);
  expect(world.say("Mia", { kind: "job.close", job })).toBe("ok");
  expect([free(world.ledger, "Mia"), held(world.ledger, "Mia")]).toEqual([9_900, 0]);
  world.expectSound();
});

test("J-4 units of an order owe their royalties until it pays", () => {
  const world = new Factory();
  const order = world.plantOrder();
  const units = world.ordered(order);
  expect(units.map((it) => world.unit(it).royalty)).toEqual(["DUE", "DUE"]);
  expect(world.order(order)).toMatchObject({ status: "READY", units });
  expect(free(world.ledger, "Ada")).toBe(0);
});

test("J-3 a machine prints only what was registered, and only its own key says so", () => {
  const world = new Factory();
  const job = world.open();
  expect(world.say("Mia", world.startOf(job))).toBe("NOT_PERMITTED");
  expect(world.say("calliper", world.startOf(job))).toBe("NOT_YOURS");
  expect(world.say("printer", world.startOf(job, world.job(job).settingsDigest))).toBe("CONTENT_MISMATCH");
  expect(world.say("printer", world.startOf(job))).toBe("ok");
  expect(world.say("printer", world.produceOf(job, 1))).toBe("STEPS_MISSING");
  expect(world.say("printer", { kind: "job.close", job })).toBe("NOT_PERMITTED");
});

test("J-6 a job ends at dueBy: up to and with that nanosecond it makes, and then it is aborted", () => {
  const world = new Factory();
  const dueBy = world.after(DAY);
  const [early, late] = [world.running(world.stock(), { dueBy }), world.running(world.stock(), { dueBy })];
  const at = (offset: bigint, job: typeof early) =>
    world.ledger.sendAny({
      by: "printer",
      ops: [world.produceOf(job, 1)],
      time: world.after(dueBy - world.ledger.now + offset),
    }).refusal?.code;
  expect(at(0n, early)).toBeUndefined();
  expect(at(1n, late)).toBe("WRONG_STATUS");
  expect([world.job(early).status, world.job(late).status]).toEqual(["ABORTED", "ABORTED"]);
  expect(held(world.ledger, "Mia")).toBe(0);
  world.expectSound();
});

test("J-6 a job that has made all is completed at dueBy, and a test's units end with it", () => {
  const world = new Factory();
  const dueBy = world.after(DAY);
  const job = world.running(world.test(), { dueBy });
  const made = world.produce(job, 2);
  expect(made.map((it) => world.unit(it))).toMatchObject([{ royalty: "VOID", status: "MADE" }, {}]);
  world.ledger.wait(2n * DAY);
  expect(world.job(job)).toMatchObject({ status: "COMPLETED", tested: [] });
  expect(made.map((it) => world.unit(it).status)).toEqual(["SCRAPPED", "SCRAPPED"]);
  world.expectSound();
});
