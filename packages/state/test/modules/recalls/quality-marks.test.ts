/** Attempts to pass on goods after a failed inspection or a transport breach without a warning. */

import { DAY, type Id, must } from "@touchmark/core";
import { audienceOf } from "@touchmark/engine";
import { enact } from "@touchmark/engine/testing";
import { afterEach, beforeEach, expect, test } from "vitest";
import { batches } from "../../../src/records/materials.ts";
import { type RecallSubject, recalls } from "../../../src/records/recalls.ts";
import { marksOf } from "../../../src/shared/warnings/marks.ts";
import { digestOf } from "../../support/parties.ts";
import { difference, LOGGED, PurchasingFixture } from "../purchasing/purchasing-fixture.ts";

let it: PurchasingFixture;
beforeEach(() => {
  it = new PurchasingFixture();
});
afterEach(() => it.expectInvariants());

const ofLot = (id: Id<"lot">) => ({ kind: "lot", id }) as const;
const noticesOn = (subject: RecallSubject) =>
  marksOf(it.ledger.view, subject).map(({ recall: key }) => ({
    key,
    value: must(it.ledger.view.get(recalls, key), "a notice"),
  }));
const causesOn = (subject: RecallSubject) => noticesOn(subject).map(({ value }) => value.cause);
const receive = (shipment: Id<"ship">, acknowledged?: number) =>
  it.trySend("Cy", it.receiveOp(shipment, { ...difference({}), acknowledged }));

test("RC-19 goods that were rejected after a breach cannot be resold without an acknowledgement", () => {
  const shipment = it.breached();
  const lot = it.lotsOf(shipment).id;
  it.mustSend("Cy", it.receiveOp(shipment, difference({ rejected: 10 })));
  it.mustSend("Mia", { kind: "lot.release", lot });
  const resale = it.despatched(it.portion(4, lot));
  expect([receive(resale), receive(resale, 1)]).toEqual(["WARNING_UNACKNOWLEDGED", "ok"]);
  expect([it.lotsOf(resale).id, it.pieces].map(ofLot).map(causesOn)).toEqual([["breach"], []]);
});

test("RC-19 a unit keeps the mark of a breach after its shipment is taken back", () => {
  const unit = it.liveUnit();
  const shipment = it.despatched(unit, LOGGED);
  it.mustSend("Cy", it.breachOp(shipment));
  it.ledger.wait(DAY);
  it.mustSend("Mia", { kind: "shipment.takeBack", shipment });
  expect(receive(it.despatched(unit))).toBe("WARNING_UNACKNOWLEDGED");
});

test("RC-19 a batch that fails in transit is not paid for without an acknowledgement", () => {
  const shipment = it.despatched(10, { order: it.confirmed() });
  it.mustSend("Mia", it.failOp());
  expect([receive(shipment), receive(shipment, 1)]).toEqual(["WARNING_UNACKNOWLEDGED", "ok"]);
  expect(causesOn(ofLot(it.lotsOf(shipment).id))).toEqual(["failure"]);
  expect(it.lotsOf(shipment).received?.status).toBe("QUARANTINED");
});

test("RC-6 the acknowledgement of a lot does not cover a later mark", () => {
  const shipment = it.breached();
  it.mustSend("Mia", {
    kind: "recall.open",
    source: ofLot(it.lotsOf(shipment).id),
    reason: "Brittle",
    certificates: [],
  });
  expect([receive(shipment, 1), receive(shipment, 2)]).toEqual(["WARNING_UNACKNOWLEDGED", "ok"]);
});

test("RC-19 the notices are unlisted and name no company, and only a vote on each withdraws it", () => {
  const lot = ofLot(it.lotsOf(it.breached()).id);
  const { events } = it.mustSend("Mia", it.failOp());
  expect(enact(it.ledger, { kind: "recall.withdrawAll", participant: it.ledger.id("Mia") })).toBe("EXECUTED");
  it.ledger.wait(DAY);
  expect(causesOn(lot)).toEqual(["breach", "failure"]);
  expect(events.map(({ kind }) => kind)).not.toContain("recall.opened");
  for (const entry of noticesOn(lot)) {
    expect(audienceOf(recalls.visibility, it.ledger.view, entry)).toBe("label");
    expect(["Mia", "Cy"].map((name) => it.ledger.id(name))).not.toContainEqual(entry.value.issuer);
    const withdrawal = { kind: "recall.withdraw", recall: entry.key } as const;
    expect(it.trySend("Mia", withdrawal)).toBe("NOT_YOURS");
    expect(enact(it.ledger, withdrawal)).toBe("EXECUTED");
  }
  expect([causesOn(lot), it.ledger.view.get(batches, it.pieces)?.verdict]).toEqual([[], "NONE"]);
});

test("RC-6 a unit that fails its inspection while it is on offer needs an acknowledgement", () => {
  const unit = it.liveUnit();
  it.mustSend("Mia", it.offerOp(unit), it.inspectOp(unit, 0));
  const accept = (acknowledged?: number) => it.trySend("Cy", it.acceptOp(unit, { acknowledged }));
  expect([accept(), accept(1)]).toEqual(["WARNING_UNACKNOWLEDGED", "ok"]);
});

test("SH-5 after a receipt, only the receiver can submit a reading", () => {
  const shipment = it.despatched(10, LOGGED);
  const report = it.breachOp(shipment);
  it.mustSend("Cy", it.receiveOp(shipment));
  expect(["Mia", "Cy"].map((by) => it.trySend(by, report))).toEqual(["WRONG_STATUS", "ok"]);
});

test("U-4 neither a rework nor an assembly hides a failure, until the unit passes", () => {
  const [unit, into] = [it.liveUnit(), it.liveUnit()];
  it.mustSend("Mia", it.inspectOp(unit, 0), { kind: "unit.rework", unit, digest: digestOf("rework") });
  it.mustSend("Mia", { kind: "unit.install", unit, into, slot: "left", acknowledged: 1 }, it.offerOp(into));
  expect(it.trySend("Cy", it.acceptOp(into))).toBe("WARNING_UNACKNOWLEDGED");
  it.mustSend("Mia", { kind: "unit.rescind", unit: into }, { kind: "unit.remove", unit }, it.inspectOp(unit));
  for (const id of [unit, into]) expect(receive(it.despatched(id))).toBe("ok");
});

test("SH-4 a short deadline does not let the sender end a shipment before its logger is read", () => {
  const takeBack = { kind: "shipment.takeBack", shipment: it.despatched(10, LOGGED) };
  it.ledger.wait(14n * DAY);
  expect(it.trySend("Mia", takeBack)).toBe("WRONG_STATUS");
  it.ledger.wait(DAY);
  expect(it.trySend("Mia", takeBack)).toBe("ok");
});
