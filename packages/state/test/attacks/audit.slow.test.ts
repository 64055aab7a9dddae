/** Other routes to attacks on orders and concessions. Each test states the outcome that the victim should have. */
import { DAY, type Id, must } from "@touchmark/core";
import { expect, test } from "vitest";
import { PAY_IN_FULL } from "../../src/modules/trade/orders/settlement.ts";
import type { Terms } from "../../src/records/orders.ts";
import { installedParts } from "../../src/records/units.ts";
import { idIn } from "../modules/certification/world.ts";
import type { FabricationFixture } from "../modules/fabrication/fabrication-fixture.ts";
import { HOUR_METER, hours, MeterFixture } from "../modules/meters/meter-fixture.ts";
import { RecallFixture } from "../modules/recalls/recall-fixture.ts";
import { amount } from "../support/money.ts";
import { digestOf } from "../support/parties.ts";

const reason = digestOf("a favour");

/** Mia accepts Cy's order of two units, with a bond. */
function ordered(it: FabricationFixture, changes: Partial<Terms> = {}): Id<"ordr"> {
  const agreement = { ...it.terms(), bond: amount(300), releaseInspection: false, ...changes };
  const placed = it.mustSend("Cy", { ...agreement, kind: "order.place", agreement });
  const order = idIn(placed, "order.placed", "ordr", "order");
  it.mustSend("Mia", { kind: "order.accept", order });
  return order;
}

function passDeadline(it: FabricationFixture, order: Id<"ordr">): void {
  it.ledger.block([], must(it.order(order).until, "a deadline"));
}

function takeCustody(it: FabricationFixture, units: readonly Id<"unit">[]): void {
  for (const unit of units) it.mustSend("Cy", it.acceptOp(unit, { what: "custody" }));
}

function deliverEarly(it: FabricationFixture, units: readonly Id<"unit">[]): void {
  for (const unit of units) it.mustSend("Mia", it.offerOp(unit, { what: "custody" }));
  takeCustody(it, units);
}

const damageOp = (unit: Id<"unit">) => ({
  kind: "service.reportDamage",
  unit,
  reason: "Dropped",
  evidence: reason,
  needsInspection: true,
});

test("MT-3 a maker cannot use up the life of a delivered unit after a ruling", () => {
  const it = new MeterFixture();
  it.mustSend("Ada", it.planOp(it.version, { meters: [{ ...HOUR_METER, lifeLimit: 100 }] }));
  const order = ordered(it);
  const units = it.orderUnits(order);
  const unit = must(units[0], "a unit");
  it.bind(unit);
  it.ledger.wait(5n * DAY);
  it.mustSend("Mia", { kind: "order.ship", order });
  takeCustody(it, units);
  it.mustSend("Cy", { kind: "order.dispute", order, digest: reason });
  it.mustSend("Arb", { kind: "order.rule", order, ruling: PAY_IN_FULL, digest: reason });
  it.trySend("Mia", it.readingOp(unit, hours(110)));
  passDeadline(it, order);
  expect([it.order(order).status, it.faults(unit)]).toEqual(["SETTLED", []]);
});

test("MT-9 a maker cannot clear its buyer's damage report by handing over the units before it ships", () => {
  const it = new MeterFixture();
  const order = ordered(it, { releaseInspection: true });
  const units = it.orderUnits(order);
  const unit = must(units[0], "a unit");
  it.mustSend("Ivo", ...units.map((id) => it.inspectOp(id, 100, it.gauge)));
  deliverEarly(it, units);
  it.mustSend("Cy", damageOp(unit));
  it.trySend("Mia", it.serviceOp(unit, { work: "inspection" }));
  it.mustSend("Mia", { kind: "order.ship", order });
  expect(it.order(order).status).not.toBe("SETTLED");
});

test("U-3 a maker cannot take a part from a unit that its buyer has received, and be paid in full", () => {
  const it = new RecallFixture();
  const order = ordered(it, { releaseCertificates: true, lotStandards: [it.standard] });
  const [lot, part] = [it.giveLot("Mia", 13), it.liveUnit()];
  it.certify("Otto", { kind: "lot", id: lot });
  const units = it.produce(it.running({ kind: "order", order }, { lot }), 2);
  const unit = must(units[0], "a unit");
  it.mustSend("Mia", it.installOp(part, unit));
  deliverEarly(it, units);
  it.trySend("Mia", { kind: "unit.remove", unit: part }, { kind: "order.ship", order });
  const outcome = { status: it.order(order).status, parts: installedParts(it.view, unit).length };
  expect(outcome).not.toEqual({ status: "SETTLED", parts: 0 });
});

test("A-7 if no arbiter rules, a buyer does not pay for a unit whose maker reported damage after shipping", () => {
  const it = new RecallFixture();
  const order = ordered(it);
  const units = it.orderUnits(order);
  const unit = must(units[0], "a unit");
  it.mustSend("Mia", { kind: "order.ship", order }, damageOp(unit));
  takeCustody(it, units);
  while (it.order(order).status !== "SETTLED") passDeadline(it, order);
  expect(it.unit(unit).royalty).not.toBe("PAID");
});
