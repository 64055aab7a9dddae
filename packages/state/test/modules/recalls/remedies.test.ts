import { DAY, must, Nanos } from "@touchmark/core";
import { expect, test } from "vitest";
import { remedyOffers } from "../../../src/records/recalls.ts";
import { unitWarranties } from "../../../src/records/warranties.ts";
import { change } from "../../refusals/cases.ts";
import { freeze, pause } from "../../refusals/orders.ts";
import { codeOf } from "../../support/ledger.ts";
import { amount } from "../../support/money.ts";
import { TestBatch } from "../materials/piece-fixture.ts";
import { REFUND, REPAIR, RecallFixture } from "./recall-fixture.ts";

test("RC-9 a unit is refunded once, however often it is resold", () => {
  const it = new RecallFixture();
  const recalled = it.recalledFromCy();
  const { unit } = recalled;
  it.mustSend("Mia", it.offerRemedyOp(recalled, REFUND));
  const before = it.free("Cy");
  it.mustSend("Cy", it.acceptRemedyOp(recalled, REFUND));
  expect(it.free("Cy")).toBe(before + 50);
  it.mustSend("Cy", it.offerOp(unit, { to: it.ledger.id("Max") }));
  it.mustSend("Max", it.acceptOp(unit, { acknowledged: 1 }));
  expect(it.trySend("Max", it.acceptRemedyOp(recalled, REFUND))).toBe("ALREADY_REMEDIED");
  it.expectInvariants();
});

test("RC-9 the custodian cannot claim the owner's refund", () => {
  const it = new RecallFixture();
  const recalled = it.recalled();
  it.mustSend("Mia", it.offerRemedyOp(recalled, REFUND), it.offerOp(recalled.unit, { what: "custody" }));
  it.mustSend("Cy", it.acceptOp(recalled.unit, { what: "custody" }));
  expect(it.trySend("Cy", it.acceptRemedyOp(recalled, REFUND))).toBe("NOT_YOURS");
});

test("RC-9 units made from recalled material after the recall get a refund only if the issuer offers it", () => {
  const it = new RecallFixture();
  it.mustSend("Cy", { kind: "pay.transfer", to: it.ledger.id("Sue"), currency: "EUR", amount: amount(150) });
  const lot = it.giveLot("Mia", 100);
  // Starting the job before the recall does not help.
  const job = it.running(it.stock(), { lot });
  const recall = it.recall("Sue", { kind: "lot", id: lot });
  it.mustSend("Mia", it.acknowledgeOp(job, 1));
  const farmed = { recall, unit: must(it.produce(job, 1)[0], "a unit") };
  expect(it.trySend("Mia", it.acceptRemedyOp(farmed, REFUND))).toBe("REMEDY_NOT_OFFERED");
  it.mustSend("Sue", it.offerRemedyOp(farmed, REFUND));
  expect(it.trySend("Mia", it.acceptRemedyOp(farmed, REFUND))).toBe("ok");
  it.expectInvariants();
});

test("RC-9 units made from a recycled unit get a refund only if the issuer offers it", () => {
  const it = new RecallFixture();
  const original = it.liveUnit();
  const { unit } = it.madeFrom(it.recycle(original));
  it.sell(unit, "Mia", "Cy");
  const { recall } = it.recalled(original);
  expect(it.trySend("Cy", it.acceptRemedyOp({ recall, unit }, REFUND))).toBe("REMEDY_NOT_OFFERED");
  it.mustSend("Mia", it.offerRemedyOp({ recall, unit }, REFUND));
  expect(it.trySend("Cy", it.acceptRemedyOp({ recall, unit }, REFUND))).toBe("ok");
});

test("RC-9 a maker cannot claim refunds for test units or for units that nobody has paid for", () => {
  const it = new RecallFixture();
  const made = [...it.produce(it.running(it.test()), 1), ...it.orderUnits()];
  const recall = it.recall("Ada", { kind: "units", ids: made });
  for (const unit of made)
    expect(it.trySend("Mia", it.acceptRemedyOp({ recall, unit }, REFUND))).toBe("REMEDY_NOT_OFFERED");
});

test("RC-9 RC-7 the issuer cannot lower, shorten or withdraw an offered refund", () => {
  const it = new RecallFixture();
  const [recalled, before] = [it.recalledFromCy(), it.free("Cy")];
  it.mustSend("Mia", it.offerRemedyOp(recalled, REFUND, it.after(10n * DAY)));
  for (const remedy of [{ kind: "refund", currency: "EUR", amount: amount(1) } as const, REFUND, REPAIR])
    expect(it.trySend("Mia", it.offerRemedyOp(recalled, remedy))).toBe("REFUND_OFFERED");
  it.mustSend("Mia", { kind: "recall.withdraw", recall: recalled.recall });
  it.spread();
  it.mustSend("Cy", it.acceptRemedyOp(recalled, REFUND));
  expect([it.free("Cy") - before, it.isAffected(recalled.unit)]).toEqual([50, false]);
  expect(it.ledger.wait(11n * DAY).receipts).toEqual([]);
  it.expectInvariants();
});

test("RC-9 a refund can be accepted at the deadline but not after it, and then returns despite a freeze", () => {
  const it = new RecallFixture();
  const made = it.made(2);
  for (const unit of made) it.sell(unit, "Mia", "Cy");
  const recall = it.recall("Mia", { kind: "units", ids: made });
  const [before, until] = [it.free("Mia"), it.after(20n * DAY)];
  it.mustSend("Mia", ...made.map((unit) => it.offerRemedyOp({ recall, unit }, REFUND, until)));
  expect(it.free("Mia")).toBe(before - 100);
  freeze(it, "Mia");
  pause(it);
  change(it.ledger, "Cy", { status: "SUSPENDED" });
  it.ledger.wait(15n * DAY);
  const claims = made.map((unit, delay) => {
    const ops = [it.acceptRemedyOp({ recall, unit }, REFUND)];
    return codeOf(it.ledger.sendAny({ by: "Cy", ops, time: Nanos.of(until + BigInt(delay)) }));
  });
  expect(claims).toEqual(["ok", "REMEDY_NOT_OFFERED"]);
  expect([it.free("Mia"), it.ledger.store.all(remedyOffers)]).toEqual([before - 50, []]);
  it.expectInvariants();
});

test("RC-8 an owner has one open request for a unit, which earns nothing and can be repeated after 30 days", () => {
  const it = new RecallFixture();
  const recalled = it.recalledFromCy();
  const request = (by: string) => it.trySend(by, it.requestRefundOp(recalled));
  expect([request("Cy"), request("Cy")]).toEqual(["ok", "DUPLICATE"]);
  expect(it.trySend("Cy", it.acceptRemedyOp(recalled, REFUND))).toBe("REMEDY_NOT_OFFERED");
  it.ledger.wait(30n * DAY);
  expect(request("Cy")).toBe("ok");
  it.mustSend("Cy", it.offerOp(recalled.unit, { to: it.ledger.id("Max") }));
  it.mustSend("Max", it.acceptOp(recalled.unit, { acknowledged: 1 }));
  expect([request("Cy"), request("Max")]).toEqual(["NOT_YOURS", "ok"]);
});

test("RC-8 RC-9 one transaction asks for 63 refunds, and one transaction offers them", () => {
  const it = new RecallFixture();
  const batch = new TestBatch(it, { count: 63 });
  const made = Array.from({ length: 63 }, (_, position) => batch.convert(position));
  const recall = it.recall("Mia", { kind: "lot", id: batch.id });
  it.spread();
  const [before, cent] = [it.free("Mia"), { kind: "refund", currency: "EUR", amount: amount(1) } as const];
  it.mustSend("Mia", ...made.map((unit) => it.requestRefundOp({ recall, unit })));
  it.mustSend("Mia", ...made.map((unit) => it.offerRemedyOp({ recall, unit }, cent)));
  expect(before - it.free("Mia")).toBe(63);
});

test("RC-9 a repair needs both parties, and clears only its own recall", () => {
  const it = new RecallFixture();
  const first = it.recalledFromCy();
  const second = it.recalled(first.unit);
  expect(it.trySend("Cy", it.acceptRemedyOp(first, REPAIR))).toBe("REMEDY_NOT_OFFERED");
  it.mustSend("Mia", it.offerRemedyOp(first, REPAIR), it.offerRemedyOp(second, REPAIR));
  expect(it.trySend("Mia", it.acceptRemedyOp(first, REPAIR))).toBe("NOT_YOURS");
  it.mustSend("Cy", it.acceptRemedyOp(first, REPAIR));
  expect(it.isAffected(first.unit)).toBe(true);
  it.mustSend("Cy", it.acceptRemedyOp(second, REPAIR));
  expect(it.isAffected(first.unit)).toBe(false);
  it.expectInvariants();
});

test("RC-9 one replacement remedies one unit, and the replaced unit stays recalled", () => {
  const it = new RecallFixture();
  const [first, second] = [it.recalledFromCy(), it.recalledFromCy()];
  const [spare, better] = [it.liveUnit(), it.liveUnit()];
  const remedy = { kind: "replacement", unit: spare } as const;
  it.mustSend("Mia", it.offerRemedyOp(first, remedy), it.offerRemedyOp(second, remedy));
  expect(it.trySend("Cy", it.acceptRemedyOp(first, { ...remedy, unit: better }))).toBe("REMEDY_NOT_OFFERED");
  it.mustSend("Cy", it.acceptRemedyOp(first, remedy));
  expect(it.unit(spare).owner).toEqual(it.ledger.id("Cy"));
  expect(it.isAffected(first.unit)).toBe(true);
  expect(it.trySend("Cy", it.acceptRemedyOp(second, remedy))).toBe("NOT_YOURS");
  it.expectInvariants();
});

test("RM-10 a replacement from the maker's stock starts the original warranty", () => {
  const it = new RecallFixture();
  const plan = { meters: [], unmeteredMax: DAY, conditions: [], standard: undefined, warranty: 100n * DAY };
  it.mustSend("Ada", { kind: "service.plan", version: it.version, ...plan });
  const recalled = it.recalledFromCy();
  const remedy = { kind: "replacement", unit: it.liveUnit() } as const;
  it.mustSend("Mia", it.offerRemedyOp(recalled, remedy));
  it.mustSend("Cy", it.acceptRemedyOp(recalled, remedy));
  expect(it.view.get(unitWarranties, remedy.unit)?.warranties).toMatchObject([
    { basis: "original", warrantor: it.ledger.id("Mia") },
  ]);
});

test("RC-9 attack: refunds for the issuer's own units take nothing from another owner's offer", () => {
  const it = new RecallFixture();
  const [sold, stock] = [it.liveUnit(), it.liveUnit()];
  it.sell(sold, "Mia", "Cy");
  const recall = it.recall("Mia", { kind: "units", ids: [sold, stock] });
  const [owed, own, before] = [{ recall, unit: sold }, { recall, unit: stock }, it.free("Cy")];
  it.mustSend("Mia", it.offerRemedyOp(owed, REFUND));
  expect(it.trySend("Mia", it.acceptRemedyOp(own, REFUND))).toBe("REMEDY_NOT_OFFERED");
  it.mustSend("Mia", it.offerRemedyOp(own, REFUND), it.acceptRemedyOp(own, REFUND));
  it.mustSend("Cy", it.acceptRemedyOp(owed, REFUND));
  expect(it.free("Cy") - before).toBe(50);
  it.expectInvariants();
});

test("U-2 attack: an acceptance does not apply to an assembly that was stripped and offered again", () => {
  const it = new RecallFixture();
  const [unit, part] = [it.liveUnit(), it.liveUnit()];
  it.mustSend("Mia", it.installOp(part, unit), it.offerOp(unit));
  it.mustSend("Mia", { kind: "unit.rescind", unit }, { kind: "unit.remove", unit: part }, it.offerOp(unit));
  const accept = (partChanges: number) => it.trySend("Cy", it.acceptOp(unit, { partChanges }));
  expect([accept(1), accept(2)]).toEqual(["TERMS_CHANGED", "ok"]);
});

test("RC-9 attack: an acceptance does not apply to a stripped replacement, even if it is offered again", () => {
  const it = new RecallFixture();
  const [recalled, unit, part] = [it.recalledFromCy(), it.liveUnit(), it.liveUnit()];
  const remedy = { kind: "replacement", unit } as const;
  const accept = (partChanges?: number) =>
    it.trySend("Cy", { ...it.acceptRemedyOp(recalled, remedy), partChanges });
  it.mustSend("Mia", it.installOp(part, unit), it.offerRemedyOp(recalled, remedy));
  it.mustSend("Mia", { kind: "unit.remove", unit: part });
  expect([accept(), accept(1)]).toEqual(["TERMS_CHANGED", "TERMS_CHANGED"]);
  it.mustSend("Mia", it.offerRemedyOp(recalled, remedy));
  expect([accept(1), accept(2)]).toEqual(["TERMS_CHANGED", "ok"]);
});
