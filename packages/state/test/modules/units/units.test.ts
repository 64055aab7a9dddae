import { DAY, encode, type Id, must, toId } from "@touchmark/core";
import { expect, test } from "vitest";
import { unitCertificates } from "../../../src/modules/certification/records.ts";
import { JOB_UNITS_MAX } from "../../../src/modules/fabrication/records.ts";
import { participants } from "../../../src/modules/identity/records.ts";
import { MADE_CHILDREN_MAX, units as unitSpace } from "../../../src/modules/units/records.ts";
import { storeKey } from "../../../src/store/keyspace.ts";
import { unite } from "../../refusals/cases.ts";
import { amount, free } from "../../support/money.ts";
import { digestOf } from "../../support/parties.ts";
import { eventsOfUnit, headOf } from "../../support/threads.ts";
import { plantRole } from "../certification/certified.ts";
import { Factory } from "../fabrication/factory.ts";

function installOf(unit: Id<"unit">, into: Id<"unit">, slot = "left") {
  return { kind: "unit.install", unit, into, slot };
}

function pair(world: Factory): readonly [Id<"unit">, Id<"unit">] {
  const [one, other] = world.made(2);
  return [must(one, "a unit"), must(other, "another")];
}

test("U-2 a unit is sold in one step: money one way, ownership and custody the other", () => {
  const world = new Factory();
  const unit = world.one();
  const price = { currency: "EUR", amount: amount(700) };
  expect(world.say("Mia", world.offerOf(unit, { price }))).toBe("ok");
  expect(world.say("Cy", world.acceptOf(unit))).toBe("TERMS_CHANGED");
  expect(world.say("Cy", world.acceptOf(unit, { price }))).toBe("ok");
  expect(world.unit(unit)).toMatchObject({ owner: world.ledger.id("Cy"), custodian: world.ledger.id("Cy") });
  expect([free(world.ledger, "Cy"), free(world.ledger, "Mia")]).toEqual([9_300, 10_600]);
  expect(world.say("Mia", world.offerOf(unit, { to: world.ledger.id("Max") }))).toBe("NOT_YOURS");
  world.expectSound();
});

test("U-2 ownership and custody go apart", () => {
  const world = new Factory();
  const unit = world.one();
  const [cy, max] = [world.ledger.id("Cy"), world.ledger.id("Max")];
  world.done("Mia", world.offerOf(unit, { what: "custody", to: max }));
  world.done("Max", world.acceptOf(unit, { what: "custody" }));
  expect(world.say("Mia", world.offerOf(unit))).toBe("NOT_YOURS");
  world.done("Mia", world.offerOf(unit, { what: "ownership" }));
  world.done("Cy", world.acceptOf(unit, { what: "ownership" }));
  expect(world.unit(unit)).toMatchObject({ owner: cy, custodian: max });
  expect(world.say("Mia", world.offerOf(unit, { what: "custody" }))).toBe("NOT_YOURS");
});

test("U-2 an offer holds up to and with its last nanosecond", () => {
  const world = new Factory();
  const [one, other] = pair(world);
  const until = world.after(DAY);
  for (const unit of [one, other]) world.done("Mia", world.offerOf(unit, { until }));
  const at = (offset: bigint, unit: Id<"unit">) =>
    world.ledger.sendAny({
      by: "Cy",
      ops: [world.acceptOf(unit)],
      time: world.after(until - world.ledger.now + offset),
    }).refusal?.code;
  expect(at(0n, one)).toBeUndefined();
  expect(at(1n, other)).toBe("WRONG_STATUS");
});

test("U-2 who owns or has a unit can't close its account", () => {
  const world = new Factory();
  const ties = (name: string) => must(world.view.get(participants, world.ledger.id(name)), name).ties;
  const unit = world.one();
  expect([ties("Mia"), ties("Cy")]).toEqual([2, 0]);
  world.sell(unit, "Mia", "Cy");
  expect([ties("Mia"), ties("Cy")]).toEqual([0, 2]);
  world.done("Cy", { kind: "unit.retire", unit, how: "recycled" });
  expect(ties("Cy")).toBe(0);
});

test("U-3 units that nobody has paid for aren't sold inside an assembly", () => {
  const world = new Factory();
  const [due] = world.ordered();
  expect(world.say("Mia", installOf(must(due, "a unit"), world.one()))).toBe("WRONG_STATUS");
});

test("U-3 a part goes with the whole, and is its owner's when the whole is no more", () => {
  const world = new Factory();
  const [whole, part] = pair(world);
  world.done("Mia", installOf(part, whole));
  expect(world.unit(part)).toMatchObject({ status: "INSTALLED", owner: undefined, parent: whole });
  expect(world.say("Mia", world.offerOf(part))).toBe("WRONG_STATUS");
  world.sell(whole, "Mia", "Cy");
  expect(world.say("Mia", { kind: "unit.remove", unit: part })).toBe("NOT_YOURS");
  world.done("Cy", { kind: "unit.scrap", unit: whole, how: "destroyed" });
  const cy = world.ledger.id("Cy");
  expect(world.unit(part)).toMatchObject({ status: "LIVE", owner: cy, custodian: cy, parent: undefined });
  expect(world.unit(whole)).toMatchObject({ status: "SCRAPPED", children: [], height: 0 });
  world.expectSound();
});

test("U-3 an assembly has at most eight generations below it, and no circles", () => {
  const world = new Factory();
  const units = world.made(10);
  const at = (i: number) => must(units[i], "a unit");
  for (let i = 1; i <= 8; i++) world.done("Mia", installOf(at(i - 1), at(i)));
  expect(world.unit(at(8)).height).toBe(8);
  expect(world.say("Mia", installOf(at(8), at(9)))).toBe("ASSEMBLY_TOO_DEEP");
  expect(world.say("Mia", installOf(at(8), at(0)))).toBe("WRONG_STATUS");
  expect(world.say("Mia", installOf(at(9), at(9)))).toBe("DUPLICATE");
  world.done("Mia", { kind: "unit.remove", unit: at(7) });
  expect(world.unit(at(8)).height).toBe(0);
});

test("U-3 nobody strips what was sold, and what was inspected isn't that any more when a part goes", () => {
  const world = new Factory();
  const order = world.plantOrder();
  const [unit] = world.ordered(order);
  const whole = must(unit, "a unit");
  const part = world.one();
  world.done("Mia", installOf(part, whole));
  world.done("Ivo", world.inspectOf(whole, 100, world.gauge));
  world.done("Mia", { kind: "unit.remove", unit: part }, installOf(part, whole));
  expect(world.unit(whole).quality).toBe("NONE");
  world.changeOrder(order, { status: "SHIPPED" });
  expect(world.say("Mia", { kind: "unit.remove", unit: part })).toBe("WRONG_STATUS");
  expect(world.say("Mia", { kind: "unit.scrap", unit: whole, how: "destroyed" })).toBe("WRONG_STATUS");
});

test("U-5 a scrapped unit of an order has to be made anew, and none is counted that isn't there", () => {
  const world = new Factory();
  const order = world.plantOrder();
  const [unit, other] = world.ordered(order);
  const scrapped = must(unit, "a unit");
  expect(world.say("Mia", { kind: "unit.retire", unit: scrapped, how: "core" })).toBe("WRONG_STATUS");
  world.done("Mia", { kind: "unit.scrap", unit: scrapped, how: "recycled" });
  expect(world.unit(scrapped)).toMatchObject({ status: "SCRAPPED", royalty: "VOID" });
  expect(world.order(order)).toMatchObject({ status: "MAKING", units: [other] });
});

test("U-5 a unit that no order pays for pays once, and is then its maker's to sell", () => {
  const world = new Factory();
  const order = world.plantOrder();
  const unit = must(world.ordered(order)[0], "a unit");
  const regularise = { kind: "unit.regularise", unit };
  expect(world.say("Mia", regularise)).toBe("WRONG_STATUS");
  world.changeOrder(order, { status: "CANCELLED" });
  expect(world.say("Mia", world.offerOf(unit))).toBe("WRONG_STATUS");
  expect(world.say("Mia", regularise)).toBe("ok");
  expect(world.say("Mia", regularise)).toBe("WRONG_STATUS");
  expect([free(world.ledger, "Ada"), free(world.ledger, "Mia")]).toEqual([100, 9_900]);
  world.sell(unit, "Mia", "Cy");
  world.expectSound();
});

test("U-6 a flag or a pledge that comes after an offer stops the sale", () => {
  const world = new Factory();
  const [flagged, pledged] = pair(world);
  for (const unit of [flagged, pledged]) world.done("Mia", world.offerOf(unit));
  world.done("Mia", { kind: "unit.flag", unit: flagged, flag: "stolen" });
  plantRole(world.ledger, "Max", "financier");
  world.done("Mia", { kind: "unit.pledge", unit: pledged, to: world.ledger.id("Max") });
  expect(world.say("Cy", world.acceptOf(flagged))).toBe("UNIT_FLAGGED");
  expect(world.say("Cy", world.acceptOf(pledged))).toBe("UNIT_PLEDGED");
  expect(world.say("Mia", { kind: "unit.release", unit: pledged })).toBe("NOT_YOURS");
  world.done("Max", { kind: "unit.release", unit: pledged });
  expect(world.say("Cy", world.acceptOf(pledged))).toBe("ok");
});

test("U-6 a reader machine of whoever has the unit reports its cold chain, and nobody else's", () => {
  const world = new Factory();
  const unit = world.one();
  world.machine("Mia", "reader", "reader");
  world.machine("Cy", "reader of Cy", "reader");
  const { now } = world.ledger;
  const range = { measured: "temperature", in: "mC", min: -18_500, max: -17_900, from: now, to: now };
  const report = { kind: "unit.condition", unit, ...range, digest: digestOf("all of it") };
  expect(world.say("reader of Cy", report)).toBe("NOT_YOURS");
  expect(world.say("printer", report)).toBe("MACHINE_UNFIT");
  expect(world.say("Mia", report)).toBe("NOT_PERMITTED");
  expect(world.say("reader", report)).toBe("ok");
});

test("U-1 the thread of a unit's whole life is found again from its events", () => {
  const world = new Factory();
  const [unit, other] = pair(world);
  world.done("Mia", world.inspectOf(unit), installOf(other, unit));
  world.sell(unit, "Mia", "Cy");
  world.done("Cy", world.offerOf(unit, { what: "custody", to: world.ledger.id("Max") }));
  world.ledger.wait(2n * DAY);
  world.done("Cy", { kind: "unit.scrap", unit, how: "destroyed" });
  const { ledger } = world;
  const receipts = ledger.blocks.flatMap((it) => it.receipts);
  for (const id of [unit, other]) {
    const entries = eventsOfUnit(receipts, id);
    expect(world.unit(id).seq).toBe(entries.length);
    expect(headOf(ledger.registry, ledger.chain.chainId, entries)).toEqual(world.unit(id).head);
  }
});

test("Q-4 a unit is certified by who is independent of all that made, own and have it, and its thread says so", () => {
  const world = new Factory();
  const unit = world.one();
  const { standard } = world;
  const said = { standard, verdict: "PASS", values: [], digest: digestOf("report"), until: undefined };
  const issue = { kind: "certificate.issue", subject: { kind: "unit", id: unit }, ...said };
  unite(world.ledger, "Cert", "Ada");
  expect(world.say("Cert", issue)).toBe("NOT_INDEPENDENT");
  expect(world.say("Otto", issue)).toBe("ok");
  const told = world.ledger.blocks.flatMap((it) => it.receipts);
  expect(eventsOfUnit(told, unit).at(-1)?.event).toMatchObject({ kind: "unit.certified", verdict: "PASS" });
  expect(world.view.get(unitCertificates, unit)).toHaveLength(1);
});

/** Each of the units with as many parts as `unit.install` lets it have; put there at once, since that many operations take minutes. */
function fill(world: Factory, ids: readonly Id<"unit">[], most: number): void {
  const { ledger } = world;
  const part = world.unit(world.one());
  const writes = ids.flatMap((id, i) => {
    const children = Array.from({ length: most }, (_, j) => {
      return { unit: toId("unit", digestOf(`part ${i} ${j}`).subarray(0, 20)), slot: `slot ${j}` };
    });
    const nobody = { owner: undefined, custodian: undefined };
    const parts = children.map(({ unit, slot }) => {
      return [unit, { ...part, parent: id, slot, status: "INSTALLED", ...nobody }] as const;
    });
    const whole = [id, { ...world.unit(id), children, height: 1 }] as const;
    return [whole, ...parts].map(([key, value]) => {
      return { key: storeKey(unitSpace, key), value: encode(unitSpace.value, value) };
    });
  });
  ledger.store.write(writes);
  ledger.commitment.update(writes);
  ledger.restart();
}

test("U-3 as many units as a job or an order has can end at once, with all that is built into them", () => {
  const world = new Factory();
  const lot = world.give("Mia", 2_000);
  const job = world.running(world.test(), { qty: JOB_UNITS_MAX, lot });
  const tested = world.produce(job, JOB_UNITS_MAX);
  fill(world, tested, MADE_CHILDREN_MAX);
  const whole = must(tested[0], "a unit");
  expect(world.say("Mia", installOf(world.one(), whole, "one more"))).toBe("LIST_FULL");
  world.ledger.wait(31n * DAY);
  const timers = must(world.ledger.blocks.at(-1), "a block").receipts;
  expect(timers.filter((it) => it.refusal !== undefined)).toEqual([]);
  expect(world.job(job).status).toBe("COMPLETED");
});
