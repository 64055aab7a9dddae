import { expect, test } from "vitest";
import { Company } from "../identity/staff-world.ts";
import { PurchasingFixture } from "./purchasing-fixture.ts";

test("DV-7 an over-delivery within the tolerance is paid, and completes the order", () => {
  const it = new PurchasingFixture();
  const order = it.confirmed({ lines: [{ ...it.line(100, 1, 1), toleranceBps: 550 }] });
  expect(it.trySend("Mia", it.despatchOp(106, { order }))).toBe("LINE_EXCEEDED");
  const { events } = it.mustSend("Cy", it.receiveOp(it.despatched(105, { order })));
  expect(events).toContainEqual(expect.objectContaining({ kind: "pay.transferred", amount: 105 }));
  expect(it.purchase(order).status).toBe("COMPLETED");
  it.expectInvariants();
});

test("DV-7 attack: a tolerance counts against a buyer's limit", () => {
  const it = new PurchasingFixture();
  const company = new Company(it.ledger, "Cy").hire("Max", "buyer", 105);
  const place = (toleranceBps: number) =>
    company.code("Max", it.createOp({ lines: [{ ...it.line(100, 1, 1), toleranceBps }] }));
  expect([place(600), place(500)]).toEqual(["APPROVAL_NEEDED", "ok"]);
});
