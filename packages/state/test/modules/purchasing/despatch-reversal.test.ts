import { DAY, type Id } from "@touchmark/core";
import { beforeEach, expect, test } from "vitest";
import { recallCounts } from "../../../src/records/recalls.ts";
import { LOGGED, PurchasingFixture } from "./purchasing-fixture.ts";

let it: PurchasingFixture;
beforeEach(() => {
  it = new PurchasingFixture();
});

const reverse = (shipment: Id<"ship">, by = "Mia") =>
  it.trySend(by, { kind: "shipment.takeBack", shipment, reason: "Mistake" });

test("CO-17 only the sender reverses a despatch, once, and its order line reopens", () => {
  const order = it.confirmed();
  const shipment = it.despatched(100, { order });
  expect([reverse(shipment, "Cy"), reverse(shipment), reverse(shipment)]).toEqual([
    "NOT_YOURS",
    "ok",
    "WRONG_STATUS",
  ]);
  expect(it.trySend("Cy", it.receiveOp(shipment))).toBe("WRONG_STATUS");
  it.despatched(it.portion(100, it.lotsOf(shipment).id), { order });
});

test("CO-17 attack: after a handover, a reversal needs the receiver's consent or the deadline", () => {
  const [shipment, late] = [it.despatched(1), it.despatched(1)];
  for (const id of [shipment, late]) it.handOver(id, "Mia", "Moe");
  const allow = { kind: "shipment.allowReversal", shipment };
  for (const by of ["Mia", "Moe"]) expect(it.trySend(by, allow)).toBe("NOT_YOURS");
  it.mustSend("Cy", allow);
  expect([reverse(shipment), reverse(late)]).toEqual(["ok", "WRONG_STATUS"]);
  it.ledger.wait(DAY);
  expect(reverse(late)).toBe("ok");
});

test("CO-17 attack: a reversal does not hide a breach from the goods' next receiver", () => {
  const [shipment, old] = [it.despatched(10, LOGGED), it.despatched(10, LOGGED)];
  const [reading, lateReading] = [it.breachOp(shipment), it.breachOp(old)];
  for (const id of [shipment, old]) reverse(id);
  const { id } = it.lotsOf(it.despatched(it.portion(5, it.lotsOf(shipment).id)));
  expect(it.trySend("Cy", it.breachOp(shipment))).toBe("NOT_A_BREACH");
  it.mustSend("Cy", reading);
  it.ledger.wait(3n * DAY);
  it.ledger.wait(DAY);
  expect(it.ledger.view.get(recallCounts, { kind: "lot", id })?.open).toBe(1);
  expect(it.trySend("Cy", lateReading)).toBe("WRONG_STATUS");
});
