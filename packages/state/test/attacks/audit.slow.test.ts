/** Other routes to attacks on orders and concessions. Each test states the outcome that the victim should have. */
import { DAY, Duration, type Id, must } from "@touchmark/core";
import { expect, test } from "vitest";
import { PAY_IN_FULL } from "../../src/modules/trade/orders/settlement.ts";
import { acknowledgementOfUnit } from "../../src/modules/unit-lifecycle/unit-warnings.ts";
import { certificates } from "../../src/records/certificates.ts";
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

test("A-10 a suspension that ended before the order does not excuse the maker of a firm offer", () => {
  const it = new RecallFixture();
  const lot = it.giveLot("Mia", 13);
  const certificate = it.certify("Otto", { kind: "lot", id: lot });
  const { accreditation } = must(it.view.get(certificates, certificate), "a certificate");
  const certified = { releaseInspection: false, releaseCertificates: true, lotStandards: [it.standard] };
  const published = it.mustSend("Mia", {
    kind: "offer.publish",
    agreement: { ...it.terms(), bond: amount(300), ...certified },
    machineModel: "P1",
    region: "",
    unitPrice: amount(500),
    leadTime: Duration.of(20n * DAY),
    quantity: 2,
    firm: true,
    until: it.after(200n * DAY),
  });
  it.mustSend("Std", { kind: "accreditation.suspend", accreditation, reason });
  it.mustSend("Std", { kind: "accreditation.reinstate", accreditation });
  it.ledger.wait(100n * DAY);
  const offer = idIn(published, "offer.published", "offr", "offer");
  const order = idIn(
    it.mustSend("Cy", { kind: "offer.take", offer, quantity: 2 }),
    "order.placed",
    "ordr",
    "order",
  );
  it.running({ kind: "order", order }, { lot, dueBy: it.after(60n * DAY) });
  passDeadline(it, order);
  expect(it.order(order).status).toBe("CANCELLED");
});

test.each(["expires", "is closed"])("A-10 a revocation still excuses a maker whose job then %s", (end) => {
  const it = new RecallFixture();
  const order = ordered(it, { releaseCertificates: true, lotStandards: [it.standard] });
  const lot = it.giveLot("Mia", 13);
  const certificate = it.certify("Otto", { kind: "lot", id: lot });
  const job = it.running({ kind: "order", order }, { lot, dueBy: it.order(order).terms.dueAt });
  it.produce(job, 1);
  it.mustSend("Otto", { kind: "certificate.revoke", certificate, reason });
  if (end === "is closed") it.mustSend("Mia", { kind: "job.close", job });
  passDeadline(it, order);
  expect(it.order(order).status).toBe("DISPUTED");
});

test("A-10 a standards body cannot give the maker's bond to the buyer by withdrawing a required standard", () => {
  const it = new RecallFixture();
  const order = ordered(it, { releaseCertificates: true, unitStandards: [it.standard] });
  const id = must(it.orderUnits(order)[0], "a unit");
  const pass = { ...it.certificateOp(it.register(1)), subject: { kind: "unit", id } };
  it.mustSend("Std", { kind: "standard.withdraw", standard: it.standard });
  expect(it.trySend("Otto", pass)).toBe("STANDARD_NOT_CURRENT");
  passDeadline(it, order);
  expect(it.order(order).status).toBe("DISPUTED");
});

test("U-4 a former owner's consent to a part's concession does not bind the buyer of its assembly", () => {
  const it = new RecallFixture();
  const [top, part] = [it.liveUnit(), it.liveUnit()];
  const concede = { kind: "unit.concede", unit: part, digest: digestOf("a scratch") };
  it.mustSend("Mia", it.inspectOp(part, 0), it.installOp(part, top, 1), concede, it.offerOp(top));
  it.mustSend("Cy", it.acceptOp(top, { acknowledged: acknowledgementOfUnit(it.view, top) }));
  it.mustSend("Ada", concede);
  expect(it.unit(part).quality).toBe("FAIL");
});
