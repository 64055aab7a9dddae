import { DAY, Duration, type Id, must } from "@touchmark/core";
import { allows, previewOperations, usageOf } from "@touchmark/engine";
import { expect, test } from "vitest";
import { manufacturingLedger, registry } from "../../../src/ledger/ledger.ts";
import { unitCertificates } from "../../../src/records/certification.ts";
import { JOB_UNITS_MAX } from "../../../src/records/fabrication.ts";
import { hiddenParts, MADE_CHILDREN_MAX, unitDetails, units } from "../../../src/records/units.ts";
import { mergeLegalEntities } from "../../refusals/cases.ts";
import { amount, free } from "../../support/money.ts";
import { digestOf, keyOf } from "../../support/parties.ts";
import { eventsOfUnit, headOf } from "../../support/threads.ts";
import { plantRole } from "../certification/world.ts";
import { FabricationFixture } from "../fabrication/fabrication-fixture.ts";
import { plantParts } from "./parts.ts";

function installOp(unit: Id<"unit">, into: Id<"unit">, slot = "left") {
  return { kind: "unit.install", unit, into, slot };
}

function pair(fixture: FabricationFixture): readonly [Id<"unit">, Id<"unit">] {
  const [one, other] = fixture.made(2);
  return [must(one, "a unit"), must(other, "another")];
}

test("U-2 a sale transfers payment, ownership and custody in one step", () => {
  const fixture = new FabricationFixture();
  const unit = fixture.liveUnit();
  const price = { currency: "EUR", amount: amount(700) };
  expect(fixture.trySend("Mia", fixture.offerOp(unit, { price }))).toBe("ok");
  expect(fixture.trySend("Cy", fixture.acceptOp(unit))).toBe("TERMS_CHANGED");
  expect(fixture.trySend("Cy", fixture.acceptOp(unit, { price }))).toBe("ok");
  expect(fixture.unit(unit)).toMatchObject({
    owner: fixture.ledger.id("Cy"),
    custodian: fixture.ledger.id("Cy"),
  });
  expect([free(fixture.ledger, "Cy"), free(fixture.ledger, "Mia")]).toEqual([9_300, 10_600]);
  expect(fixture.trySend("Mia", fixture.offerOp(unit, { to: fixture.ledger.id("Max") }))).toBe("NOT_YOURS");
  fixture.expectInvariants();
});

test("U-2 ownership and custody can be transferred separately", () => {
  const fixture = new FabricationFixture();
  const unit = fixture.liveUnit();
  const [cy, max] = [fixture.ledger.id("Cy"), fixture.ledger.id("Max")];
  fixture.mustSend("Mia", fixture.offerOp(unit, { what: "custody", to: max }));
  fixture.mustSend("Max", fixture.acceptOp(unit, { what: "custody" }));
  expect(fixture.trySend("Mia", fixture.offerOp(unit))).toBe("NOT_YOURS");
  fixture.mustSend("Mia", fixture.offerOp(unit, { what: "ownership" }));
  fixture.mustSend("Cy", fixture.acceptOp(unit, { what: "ownership" }));
  expect(fixture.unit(unit)).toMatchObject({ owner: cy, custodian: max });
  expect(fixture.trySend("Mia", fixture.offerOp(unit, { what: "custody" }))).toBe("NOT_YOURS");
});

test("U-2 an offer can be accepted at its exact deadline and no later", () => {
  const fixture = new FabricationFixture();
  const [one, other] = pair(fixture);
  const until = fixture.after(DAY);
  for (const unit of [one, other]) fixture.mustSend("Mia", fixture.offerOp(unit, { until }));
  const at = (offset: bigint, unit: Id<"unit">) =>
    fixture.ledger.sendAny({
      by: "Cy",
      ops: [fixture.acceptOp(unit)],
      time: fixture.after(until - fixture.ledger.now + offset),
    }).refusal?.code;
  expect(at(0n, one)).toBeUndefined();
  expect(at(1n, other)).toBe("NOT_YOURS");
});

test("U-2 owning or holding a unit keeps an account from being closed", () => {
  const fixture = new FabricationFixture();
  const ties = (name: string) => usageOf(fixture.view, fixture.ledger.id(name)).dependents;
  const unit = fixture.liveUnit();
  expect([ties("Mia"), ties("Cy")]).toEqual([2, 0]);
  fixture.sell(unit, "Mia", "Cy");
  expect([ties("Mia"), ties("Cy")]).toEqual([0, 2]);
  fixture.mustSend("Cy", { kind: "unit.retire", unit, how: "recycled" });
  expect(ties("Cy")).toBe(0);
});

test("U-3 a unit with unpaid royalties cannot be installed", () => {
  const fixture = new FabricationFixture();
  const [due] = fixture.orderUnits();
  expect(fixture.trySend("Mia", installOp(must(due, "a unit"), fixture.liveUnit()))).toBe("WRONG_STATUS");
});

test("U-3 a part is transferred with its assembly and released when the assembly is scrapped", () => {
  const fixture = new FabricationFixture();
  const [assembly, part] = pair(fixture);
  fixture.mustSend("Mia", installOp(part, assembly));
  expect(fixture.unit(part)).toMatchObject({ status: "INSTALLED", owner: undefined, parent: assembly });
  expect(fixture.trySend("Mia", fixture.offerOp(part))).toBe("WRONG_STATUS");
  fixture.sell(assembly, "Mia", "Cy");
  expect(fixture.trySend("Mia", { kind: "unit.remove", unit: part })).toBe("NOT_YOURS");
  fixture.mustSend("Cy", { kind: "unit.scrap", unit: assembly, how: "destroyed" });
  const cy = fixture.ledger.id("Cy");
  expect(fixture.unit(part)).toMatchObject({ status: "LIVE", owner: cy, custodian: cy, parent: undefined });
  expect(fixture.unit(assembly)).toMatchObject({ status: "SCRAPPED", children: [], height: 0 });
  fixture.expectInvariants();
});

test("a preview ends if entries of different heights show two units installed in each other", () => {
  const fixture = new FabricationFixture();
  const [part, assembly] = pair(fixture);
  fixture.mustSend("Mia", installOp(part, assembly));
  fixture.ledger.plant(units, assembly, { ...fixture.unit(assembly), parent: part });
  const { store, chain, now } = fixture.ledger;
  const transaction = { sender: keyOf("Mia"), for: undefined, ops: [installOp(assembly, part)] };
  const request = { ...transaction, ledger: manufacturingLedger, chain, now, validFor: Duration.of(0n) };
  expect(previewOperations(store, request)).toEqual({
    kind: "unknown",
    reason: "the rules need too much work",
  });
});

test("U-3 an assembly has at most eight levels of parts and no cycles", () => {
  const fixture = new FabricationFixture();
  const made = fixture.made(10);
  const at = (i: number) => must(made[i], "a unit");
  for (let i = 1; i <= 8; i++) fixture.mustSend("Mia", installOp(at(i - 1), at(i)));
  expect(fixture.unit(at(8)).height).toBe(8);
  expect(fixture.trySend("Mia", installOp(at(8), at(9)))).toBe("ASSEMBLY_TOO_DEEP");
  expect(fixture.trySend("Mia", installOp(at(8), at(0)))).toBe("WRONG_STATUS");
  expect(fixture.trySend("Mia", installOp(at(9), at(9)))).toBe("DUPLICATE");
  fixture.mustSend("Mia", { kind: "unit.remove", unit: at(7) });
  expect(fixture.unit(at(8)).height).toBe(0);
});

test("U-3 changing parts resets the inspection, and a shipped assembly cannot be changed", () => {
  const fixture = new FabricationFixture();
  const order = fixture.plantOrder();
  const [unit] = fixture.orderUnits(order);
  const assembly = must(unit, "a unit");
  const part = fixture.liveUnit();
  fixture.mustSend("Mia", installOp(part, assembly));
  fixture.mustSend("Ivo", fixture.inspectOp(assembly, 100, fixture.gauge));
  fixture.mustSend("Mia", { kind: "unit.remove", unit: part }, installOp(part, assembly));
  expect(fixture.unit(assembly).quality).toBe("NONE");
  fixture.changeOrder(order, { status: "SHIPPED" });
  expect(fixture.trySend("Mia", { kind: "unit.remove", unit: part })).toBe("WRONG_STATUS");
  expect(fixture.trySend("Mia", { kind: "unit.scrap", unit: assembly, how: "destroyed" })).toBe(
    "WRONG_STATUS",
  );
});

test("U-5 scrapping an order's unit removes it from the order, which returns to MAKING", () => {
  const fixture = new FabricationFixture();
  const order = fixture.plantOrder();
  const [unit, other] = fixture.orderUnits(order);
  const scrapped = must(unit, "a unit");
  expect(fixture.trySend("Mia", { kind: "unit.retire", unit: scrapped, how: "core" })).toBe("WRONG_STATUS");
  fixture.mustSend("Mia", { kind: "unit.scrap", unit: scrapped, how: "recycled" });
  expect(fixture.unit(scrapped)).toMatchObject({ status: "SCRAPPED", royalty: "VOID" });
  expect(fixture.order(order)).toMatchObject({ status: "MAKING", units: [other] });
});

test("U-5 a unit of a cancelled order can be regularised once and then sold", () => {
  const fixture = new FabricationFixture();
  const order = fixture.plantOrder();
  const unit = must(fixture.orderUnits(order)[0], "a unit");
  const regularise = { kind: "unit.regularise", unit };
  expect(fixture.trySend("Mia", regularise)).toBe("WRONG_STATUS");
  fixture.changeOrder(order, { status: "CANCELLED" });
  expect(fixture.trySend("Mia", fixture.offerOp(unit))).toBe("WRONG_STATUS");
  expect(fixture.trySend("Mia", regularise)).toBe("ok");
  expect(fixture.trySend("Mia", regularise)).toBe("WRONG_STATUS");
  expect([free(fixture.ledger, "Ada"), free(fixture.ledger, "Mia")]).toEqual([100, 9_900]);
  fixture.sell(unit, "Mia", "Cy");
  fixture.expectInvariants();
});

test("U-6 a flag or pledge added after an offer blocks the sale", () => {
  const fixture = new FabricationFixture();
  const [flagged, pledged] = pair(fixture);
  for (const unit of [flagged, pledged]) fixture.mustSend("Mia", fixture.offerOp(unit));
  fixture.mustSend("Mia", { kind: "unit.flag", unit: flagged, flag: "stolen" });
  plantRole(fixture.ledger, "Max", "financier");
  fixture.mustSend("Mia", { kind: "unit.pledge", unit: pledged, to: fixture.ledger.id("Max") });
  expect(fixture.trySend("Cy", fixture.acceptOp(flagged))).toBe("UNIT_FLAGGED");
  expect(fixture.trySend("Cy", fixture.acceptOp(pledged))).toBe("UNIT_PLEDGED");
  expect(fixture.trySend("Mia", { kind: "unit.release", unit: pledged })).toBe("NOT_YOURS");
  fixture.mustSend("Max", { kind: "unit.release", unit: pledged });
  expect(fixture.trySend("Cy", fixture.acceptOp(pledged))).toBe("ok");
});

test("U-6 only a reader machine of the custodian can report conditions", () => {
  const fixture = new FabricationFixture();
  const unit = fixture.liveUnit();
  fixture.machine("Mia", "reader", "reader");
  fixture.machine("Cy", "Cy's reader", "reader");
  const { now } = fixture.ledger;
  const range = { measured: "temperature", in: "mC", min: -18_500, max: -17_900, from: now, to: now };
  const report = { kind: "unit.condition", unit, ...range, digest: digestOf("readings") };
  expect(fixture.trySend("Cy's reader", report)).toBe("NOT_YOURS");
  expect(fixture.trySend("printer", report)).toBe("MACHINE_UNSUITABLE");
  expect(fixture.trySend("Mia", report)).toBe("NOT_PERMITTED");
  expect(fixture.trySend("reader", report)).toBe("ok");
});

test("U-1 a unit's digital thread can be recomputed from the events of its whole life", () => {
  const fixture = new FabricationFixture();
  const [unit, other] = pair(fixture);
  fixture.mustSend("Mia", fixture.inspectOp(unit), installOp(other, unit));
  fixture.sell(unit, "Mia", "Cy");
  fixture.mustSend("Cy", fixture.offerOp(unit, { what: "custody", to: fixture.ledger.id("Max") }));
  fixture.ledger.wait(2n * DAY);
  fixture.mustSend("Cy", { kind: "unit.scrap", unit, how: "destroyed" });
  const { ledger } = fixture;
  for (const id of [unit, other]) {
    const entries = eventsOfUnit(ledger.blocks, id);
    expect(fixture.unit(id).seq).toBe(entries.length);
    expect(headOf(ledger.registry, ledger.chain, entries)).toEqual(fixture.unit(id).head);
  }
});

test("Q-4 a unit's certifier must be independent, and the certificate enters the digital thread", () => {
  const fixture = new FabricationFixture();
  const unit = fixture.liveUnit();
  const { standard } = fixture;
  const fields = { standard, verdict: "PASS", values: [], digest: digestOf("report"), until: undefined };
  const issue = { kind: "certificate.issue", subject: { kind: "unit", id: unit }, ...fields };
  mergeLegalEntities(fixture.ledger, "Cert", "Ada");
  expect(fixture.trySend("Cert", issue)).toBe("NOT_INDEPENDENT");
  expect(fixture.trySend("Otto", issue)).toBe("ok");
  expect(eventsOfUnit(fixture.ledger.blocks, unit).at(-1)?.event).toMatchObject({
    kind: "unit.certified",
    verdict: "PASS",
  });
  expect(fixture.view.get(unitCertificates, unit)).toHaveLength(1);
});

test("U-3 the maximum number of units, each with the maximum number of parts, can be scrapped in one step", () => {
  const fixture = new FabricationFixture();
  const lot = fixture.giveLot("Mia", 2_000);
  const job = fixture.running(fixture.test(), { quantity: JOB_UNITS_MAX, lot });
  const tested = fixture.produce(job, JOB_UNITS_MAX);
  plantParts(fixture, tested, MADE_CHILDREN_MAX);
  const assembly = must(tested[0], "a unit");
  expect(fixture.trySend("Mia", installOp(fixture.liveUnit(), assembly, "one more"))).toBe("LIST_FULL");
  fixture.ledger.wait(31n * DAY);
  const timers = must(fixture.ledger.blocks.at(-1), "a block").receipts;
  expect(timers.filter((it) => it.refusal !== undefined)).toEqual([]);
  expect(fixture.job(job).status).toBe("COMPLETED");
});

test("U-25 attack: the maker of a sold frame does not learn whose parts its customer installs", () => {
  const fixture = new FabricationFixture();
  const { ledger } = fixture;
  const [frame, part] = pair(fixture);
  for (const unit of [frame, part]) {
    ledger.plant(units, unit, { ...fixture.unit(unit), passport: "restricted" });
    fixture.mustSend("Mia", fixture.offerOp(unit));
    fixture.mustSend("Cy", fixture.acceptOp(unit));
  }
  ledger.plant(units, part, { ...fixture.unit(part), maker: ledger.id("Max") });
  const installed = fixture.mustSend("Cy", installOp(part, frame)).events;
  expect.soft(ledger.view.get(unitDetails, frame)?.parts).toEqual([{ unit: undefined, slot: "left" }]);
  const removed = fixture.mustSend("Cy", { kind: "unit.remove", unit: part }).events;
  const readers = [...installed, ...removed].map((event) => {
    const { visibility } = must(
      registry.events.find((it) => it.name === event.kind),
      "an event",
    );
    return ["Mia", "Max", "Cy"].filter((name) =>
      allows(visibility, { id: ledger.id(name), state: ledger.view, now: ledger.now }, event),
    );
  });
  expect(readers).toEqual([["Cy"], ["Cy"], ["Cy"], ["Cy"]]);
});

test("U-25 attack: the recipient of an offer gets a hidden part's id only once it accepts", () => {
  const fixture = new FabricationFixture();
  const { ledger } = fixture;
  const [frame, part] = pair(fixture);
  ledger.plant(units, part, { ...fixture.unit(part), passport: "restricted" });
  const { events } = fixture.mustSend("Mia", installOp(part, frame));
  const value = ledger.view.get(hiddenParts, frame);
  expect(value).toEqual([{ unit: part, slot: "left" }]);
  const readable = () => {
    const cy = { id: ledger.id("Cy"), state: ledger.view, now: ledger.now };
    return [
      allows(hiddenParts.visibility, cy, { key: frame, value }),
      ...events.map((event) =>
        registry.events.some((it) => it.name === event.kind && allows(it.visibility, cy, event)),
      ),
    ];
  };
  fixture.mustSend("Mia", fixture.offerOp(frame));
  expect(fixture.unit(frame).children).toMatchObject([{ unit: undefined, slot: "left" }]);
  expect(readable()).toEqual([false, false, false]);
  fixture.mustSend("Cy", fixture.acceptOp(frame));
  expect(readable()).toEqual([true, true, true]);
});
