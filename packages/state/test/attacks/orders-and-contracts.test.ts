import { DAY, type Id, must } from "@touchmark/core";
import { describe, expect, test } from "vitest";
import { PAY_IN_FULL, seenUnits } from "../../src/modules/trade/orders/outcome.ts";
import { orderOutcomes, type Terms } from "../../src/records/orders.ts";
import { unitDetails } from "../../src/records/units.ts";
import { idIn, plantRole } from "../modules/certification/world.ts";
import { handOver, offerCustody } from "../modules/fabrication/custody.ts";
import type { FabricationFixture } from "../modules/fabrication/fabrication-fixture.ts";
import { HOUR_METER, hours, MeterFixture } from "../modules/meters/meter-fixture.ts";
import { RecallFixture } from "../modules/recalls/recall-fixture.ts";
import { amount } from "../support/money.ts";
import { digestOf } from "../support/parties.ts";

function passDeadline(it: FabricationFixture, order: Id<"ordr">): void {
  it.ledger.block([], must(it.order(order).until, "a deadline"));
}

/** Mia accepts Cy's order of two units, with a bond. Ivo is its inspector. */
function placeOrder(it: FabricationFixture, changes: Partial<Terms> = {}) {
  const agreement = { ...it.terms(), bond: amount(300), requiresInspection: false, ...changes };
  const placed = it.mustSend("Cy", { ...agreement, kind: "order.place", agreement });
  const order = idIn(placed, "order.placed", "ordr", "order");
  it.mustSend("Mia", { kind: "order.accept", order });
  return { order, ship: () => it.trySend("Mia", { kind: "order.ship", order }) };
}

function ordered(changes: Partial<Terms> = {}, certified?: "lotStandards" | "unitStandards") {
  const it = new RecallFixture();
  const standards = certified && { [certified]: [it.standard] };
  return { it, ...placeOrder(it, { ...standards, ...changes }) };
}

test.each([
  ["keeps", "ok"],
  ["has returned", "TERMS_CHANGED"],
])("A-8 if the buyer %s the units, approving its earlier proposal to pay gives %s", (action, code) => {
  const { it, order, ship } = ordered();
  const units = it.orderUnits(order);
  expect(ship()).toBe("ok");
  for (const unit of units) it.mustSend("Cy", it.acceptOp(unit, { what: "custody" }));
  const proposal = { kind: "settle", ruling: { ...PAY_IN_FULL, buyerBps: 500 }, handovers: units.length };
  it.mustSend("Cy", { kind: "order.propose", order, proposal });
  if (action === "has returned") for (const unit of units) handOver(it, unit, "Cy", "Mia");
  expect(it.trySend("Mia", { kind: "order.approve", order, proposal })).toBe(code);
});

describe("A-8 a proposal to settle does not outlast the situation in which it was made", () => {
  test.each([
    ["has not taken", "ok"],
    ["has since taken", "TERMS_CHANGED"],
  ])("if the buyer %s a unit, approving the maker's refund gives %s", (action, code) => {
    const { it, order, ship } = ordered();
    const voidUnits = it.orderUnits(order);
    const unit = must(voidUnits[0], "a unit");
    expect(ship()).toBe("ok");
    const proposal = { kind: "settle", ruling: { ...PAY_IN_FULL, voidUnits } };
    it.mustSend("Mia", { kind: "order.propose", order, proposal });
    if (action === "has since taken") it.mustSend("Cy", it.acceptOp(unit, { what: "custody" }));
    const approval = it.trySend("Cy", { kind: "order.approve", order, proposal });
    expect([approval, it.unit(unit).status]).toEqual([code, "MADE"]);
  });

  test.each(["refused", "offered back"])("the maker cannot be paid for a unit that was since %s", (how) => {
    const { it, order, ship } = ordered();
    const unit = must(it.orderUnits(order)[0], "a unit");
    expect(ship()).toBe("ok");
    if (how === "offered back") it.mustSend("Cy", it.acceptOp(unit, { what: "custody" }));
    const propose = () => {
      const proposal = { kind: "settle", ruling: PAY_IN_FULL, handovers: it.order(order).handovers };
      it.mustSend("Cy", { kind: "order.propose", order, proposal });
      return () => it.trySend("Mia", { kind: "order.approve", order, proposal });
    };

    const approve = propose();
    if (how === "refused") it.mustSend("Cy", { kind: "unit.rescind", unit });
    else expect(offerCustody(it, unit, "Cy", "Mia")).toBe("ok");
    expect(approve()).toBe("TERMS_CHANGED");

    const approveAgain = propose();
    expect(approveAgain()).toBe("ok");
  });
});

test("A-5 a certificate for the rest of a lot cannot cover material that an order has already used", () => {
  const { it, order, ship } = ordered({}, "lotStandards");
  const lot = it.giveLot("Mia", 13);
  const job = it.running({ kind: "order", order }, { lot });
  expect(it.trySend("printer", it.produceOp(job, 2))).toBe("WRONG_STATUS");
  it.certify("Otto", { kind: "lot", id: lot });
  it.produce(job, 2);
  expect(ship()).toBe("ok");
});

test("U-3 one good part cannot earn certificates for several assemblies", () => {
  const { it, order, ship } = ordered({}, "unitStandards");
  const [units, good] = [it.orderUnits(order), it.liveUnit()];
  for (const id of units) {
    it.mustSend("Mia", it.installOp(good, id));
    it.certify("Otto", { kind: "unit", id });
    it.mustSend("Mia", { kind: "unit.remove", unit: good }, it.installOp(it.liveUnit(), id));
  }
  expect(ship()).toBe("NOT_READY_TO_SHIP");
  for (const id of units) it.certify("Otto", { kind: "unit", id });
  expect(ship()).toBe("ok");
});

test.each(["a certificate", "an inspection"])(
  "Q-4 J-5 swapping parts after %s was signed voids a pass, but no failure",
  (kind) => {
    const it = new RecallFixture();
    const [id, good, bad] = [it.liveUnit(), it.liveUnit(), it.liveUnit()];
    const [instrument, { standard }] = [it.calibrated("Otto", "scale"), it];
    const certificate = it.certificateOp(it.register(1));
    const report = (verdict: string, partChanges: number) =>
      it.trySend("Otto", {
        ...(kind === "a certificate"
          ? { ...certificate, subject: { kind: "unit", id }, verdict }
          : { ...it.inspectOp(id, verdict === "PASS" ? 100 : 0, instrument), standard }),
        partChanges,
      });
    it.mustSend("Mia", it.installOp(good, id));
    expect(it.view.get(unitDetails, id)?.partChanges).toBe(1);
    it.mustSend("Mia", { kind: "unit.remove", unit: good }, it.installOp(bad, id));
    expect([report("PASS", 1), report("PASS", 3), report("FAIL", 1)]).toEqual(["TERMS_CHANGED", "ok", "ok"]);
  },
);

test.each([
  ["before", "TERMS_CHANGED"],
  ["after", "ok"],
])("U-4 a buyer's concession does not cover parts that are swapped just %s it", (when, code) => {
  const { it, order } = ordered();
  const [unit, good, bad] = [must(it.orderUnits(order)[0], "a unit"), it.liveUnit(), it.liveUnit()];
  const swap = () => it.mustSend("Mia", { kind: "unit.remove", unit: good }, it.installOp(bad, unit));
  const concede = (by: string, partChanges: number) =>
    it.trySend(by, { kind: "unit.concede", unit, digest: digestOf("a scratch"), partChanges });
  it.mustSend("Mia", it.installOp(good, unit));
  it.mustSend("Ivo", it.inspectOp(unit, 0, it.calibrated("Ivo", "scale")));
  if (when === "before") swap();
  expect(concede("Cy", 1)).toBe(code);
  if (when === "after") swap();
  expect([concede("Ada", 3), it.unit(unit).quality]).toEqual(["ok", "FAIL"]);
  expect([concede("Cy", 3), it.unit(unit).quality]).toEqual(["ok", "CONCESSION"]);
});

test("U-3 a later owner cannot take the good part from an assembly and keep its pass", () => {
  const it = new RecallFixture();
  const [assembly, good] = [it.liveUnit(), it.liveUnit()];
  it.mustSend("Mia", it.installOp(good, assembly), it.inspectOp(assembly));
  it.sell(assembly, "Mia", "Max");
  expect(it.unit(assembly).quality).toBe("PASS");
  it.mustSend("Max", { kind: "unit.remove", unit: good });
  expect(it.unit(assembly).quality).toBe("NONE");
});

test.each(["Mia", "Max", "Cy"])(
  "A-6 damage that %s reports in a delivery needs the buyer's acknowledgement, and delays no payment",
  (reporter) => {
    const it = new RecallFixture();
    plantRole(it.ledger, "Max", "carrier");
    const { order, ship } = placeOrder(it, { carrier: it.ledger.id("Max") });
    const units = it.orderUnits(order);
    const report = {
      unit: units[0],
      reason: "Dropped",
      evidence: digestOf("a photo"),
      needsInspection: true,
    };
    const reportIf = (by: string) =>
      by === reporter && it.mustSend(by, { kind: "service.reportDamage", ...report });
    expect(ship()).toBe("ok");
    reportIf("Mia");
    for (const id of units) it.mustSend("Max", it.acceptOp(id, { what: "custody" }));
    reportIf("Max");
    for (const id of units) handOver(it, id, "Max", "Cy");
    reportIf("Cy");
    expect(it.trySend("Cy", { kind: "order.confirm", order })).toBe("WARNING_UNACKNOWLEDGED");
    passDeadline(it, order);
    expect(it.view.get(orderOutcomes, order)).toMatchObject({ kind: "settled", units: 2 });
  },
);

test("MT-9 a maker can neither report nor clear damage to an order's unit that its buyer holds", () => {
  const { it, order, ship } = ordered();
  const unit = must(it.orderUnits(order)[0], "a unit");
  expect(ship()).toBe("ok");
  it.mustSend("Cy", it.acceptOp(unit, { what: "custody" }));
  const evidence = digestOf("a photo");
  const report = { kind: "service.reportDamage", unit, reason: "Dropped", evidence, needsInspection: true };
  expect([it.trySend("Mia", report), it.trySend("Cy", report)]).toEqual(["SERVICE_NOT_AUTHORISED", "ok"]);
  const work = { work: "inspection", removed: [], installed: [], certificates: [], summary: "" };
  expect(it.trySend("Mia", { kind: "service.record", unit, report: evidence, ...work })).toBe(
    "SERVICE_NOT_AUTHORISED",
  );
});

describe("a maker cannot change a unit that it has handed over before shipping", () => {
  test("MT-9 the buyer's damage report stays until the delivery", () => {
    const it = new MeterFixture();
    const { order, ship } = placeOrder(it, { requiresInspection: true });
    const units = it.orderUnits(order);
    const unit = must(units[0], "a unit");
    it.mustSend("Ivo", ...units.map((id) => it.inspectOp(id, 100, it.gauge)));
    for (const id of units) handOver(it, id, "Mia", "Cy");
    it.mustSend("Cy", it.damageOp(unit));
    expect(it.trySend("Mia", it.serviceOp(unit, { work: "inspection" }))).toBe("SERVICE_NOT_AUTHORISED");
    expect([ship(), it.trySend("Cy", { kind: "order.confirm", order })]).toEqual([
      "ok",
      "WARNING_UNACKNOWLEDGED",
    ]);
  });

  test.each([
    [["Cy"], "WRONG_STATUS"],
    [["Cy", "Moe"], "WRONG_STATUS"],
    [["Max"], "WRONG_STATUS"],
    [["Moe"], "ok"],
    [["Cy", "Mia"], "ok"],
  ])("U-3 after a handover to %j, where Max is the carrier, removing a part gives %s", (holders, code) => {
    const it = new RecallFixture();
    plantRole(it.ledger, "Max", "carrier");
    const { order } = placeOrder(it, { carrier: it.ledger.id("Max") });
    const [unit, part] = [must(it.orderUnits(order)[0], "a unit"), it.liveUnit()];
    it.mustSend("Mia", it.installOp(part, unit));
    for (const [index, to] of holders.entries()) handOver(it, unit, holders[index - 1] ?? "Mia", to);
    expect(it.trySend("Mia", { kind: "unit.remove", unit: part })).toBe(code);
  });

  test("U-4 the rework of a failed unit is refused", () => {
    const { it, order } = ordered();
    const unit = must(it.orderUnits(order)[0], "a unit");
    it.mustSend("Ivo", it.inspectOp(unit, 0, it.gauge));
    handOver(it, unit, "Mia", "Cy");
    expect(it.trySend("Mia", { kind: "unit.rework", unit, digest: digestOf("a repair") })).toBe(
      "WRONG_STATUS",
    );
  });
});

describe("a reading that uses up the life of an order's unit", () => {
  function shipped() {
    const it = new MeterFixture();
    it.mustSend("Ada", it.planOp(it.version, { meters: [{ ...HOUR_METER, lifeLimit: 100 }] }));
    const { order, ship } = placeOrder(it);
    const units = it.orderUnits(order);
    const unit = must(units[0], "a unit");
    it.bind(unit);
    it.ledger.wait(5n * DAY);
    expect(ship()).toBe("ok");
    const receive = () => it.mustSend("Cy", ...units.map((id) => it.acceptOp(id, { what: "custody" })));
    return {
      it,
      order,
      unit,
      receive,
      useUp: (by: string) => it.trySend(by, it.readingOp(unit, hours(110))),
    };
  }

  test.each(["Mia", "Max"])("MT-3 is refused from %s while the buyer holds the unit after a ruling", (by) => {
    const { it, order, receive, useUp } = shipped();
    const digest = digestOf("a complaint");
    receive();
    it.mustSend("Cy", { kind: "order.dispute", order, digest });
    it.mustSend("Arb", {
      kind: "order.rule",
      order,
      ruling: PAY_IN_FULL,
      digest,
      ...seenUnits(it.order(order)),
    });
    expect(useUp(by)).toBe("SERVICE_NOT_AUTHORISED");
  });

  test("A-6 does not delay the payment if the buyer submits it", () => {
    const { it, order, unit, receive, useUp } = shipped();
    receive();
    expect([useUp("Cy"), it.faults(unit)]).toEqual(["ok", ["expired"]]);
    passDeadline(it, order);
    expect(it.order(order).status).toBe("SETTLED");
  });

  test("MT-3 is refused from the buyer while the maker holds the unit", () => {
    const { it, unit, receive, useUp } = shipped();
    receive();
    handOver(it, unit, "Cy", "Mia");
    expect(useUp("Cy")).toBe("SERVICE_NOT_AUTHORISED");
  });
});

test("A-6 a return that the maker has not accepted does not delay the payment, and the buyer keeps the unit", () => {
  const { it, order, ship } = ordered();
  const units = it.orderUnits(order);
  const unit = must(units[0], "a unit");
  expect(ship()).toBe("ok");
  for (const id of units) it.mustSend("Cy", it.acceptOp(id, { what: "custody" }));
  const until = must(it.order(order).until, "a deadline") + DAY;
  it.mustSend("Cy", it.offerOp(unit, { what: "custody", to: it.ledger.id("Mia"), until }));
  passDeadline(it, order);
  expect(it.order(order).status).toBe("SETTLED");
  expect(it.trySend("Mia", it.acceptOp(unit, { what: "custody" }))).not.toBe("ok");
});
