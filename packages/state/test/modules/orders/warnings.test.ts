import { DAY, type Id, ZERO_DIGEST } from "@touchmark/core";
import { expect, test } from "vitest";
import { PAY_IN_FULL } from "../../../src/modules/orders/settlement.ts";
import { orderOutcomes } from "../../../src/records/orders.ts";
import { BillFixture } from "../bills/bill-fixture.ts";
import { OrderFixture } from "./order-fixture.ts";
import { PurchaseFixture } from "./purchase-fixture.ts";

/** Recalls the order's first unit. */
function recall(it: OrderFixture, order: Id<"ordr">, by = "Ben"): void {
  it.plantDesign(by);
  const source = { kind: "units", ids: it.order(order).units.slice(0, 1) };
  it.mustSend(by, { kind: "recall.open", source, reason: "May crack", notice: undefined, certificates: [] });
}

test("A-6 attack: a recalled unit is paid for only once the buyer has acknowledged all its marks", () => {
  const it = new OrderFixture();
  const order = it.shipped();
  recall(it, order);
  it.take(order, 3);
  const [unit] = it.order(order).units;
  const confirm = (marks: number) =>
    it.code("Cy", { kind: "order.confirm", order, acknowledged: [{ unit, marks }] });
  expect(it.code("Cy", { kind: "order.confirm", order })).toBe("WARNING_UNACKNOWLEDGED");
  recall(it, order);
  expect([confirm(1), confirm(2)]).toEqual(["WARNING_UNACKNOWLEDGED", "ok"]);
  it.expectInvariants();
});

test("A-6 attack: a failed unit goes to the arbiter when the review window ends", () => {
  const it = new OrderFixture();
  const order = it.ready({ releaseInspection: false }, ["FAIL"]);
  it.mustSend("Mia", { kind: "order.ship", order });
  it.take(order, 3);
  it.ledger.wait(3n * DAY);
  expect(it.order(order).status).toBe("DISPUTED");
});

test("A-7 attack: a rework without a new inspection does not make a failed unit payable by default", () => {
  const it = new OrderFixture();
  const order = it.ready({ releaseInspection: false }, ["FAIL"]);
  const [unit] = it.order(order).units;
  it.mustSend("Mia", { kind: "unit.rework", unit, digest: ZERO_DIGEST }, { kind: "order.ship", order });
  it.take(order, 3);
  it.ledger.wait(100n * DAY);
  expect(it.ledger.view.get(orderOutcomes, order)).toMatchObject({ units: 2 });
});

test("A-20 attack: a silent buyer does not pay for a recalled unit", () => {
  const it = new PurchaseFixture();
  const order = it.ship(it.bought());
  recall(it, order);
  it.ledger.wait(29n * DAY);
  expect(it.order(order).status).toBe("DISPUTED");
});

test.each([
  ["Ben", "before", 3],
  ["Mia", "after", 2],
  ["Cy", "before", 3],
  ["Ben", "after", 3],
])("A-7 attack: if %s recalls a unit %s shipping and no arbiter rules, Cy pays for %i", (by, when, units) => {
  const it = new OrderFixture();
  const order = it.ready();
  if (when === "before") recall(it, order, by);
  it.mustSend("Mia", { kind: "order.ship", order });
  if (when === "after") recall(it, order, by);
  it.take(order, 3);
  it.ledger.wait(100n * DAY);
  expect(it.order(order).dispute).toBeDefined();
  expect(it.ledger.view.get(orderOutcomes, order)).toMatchObject({ units });
  it.expectInvariants();
});

test("A-8 attack: a settlement that the buyer proposed does not cover a later recall", () => {
  const it = new OrderFixture();
  const order = it.shipped();
  const before = { kind: "settle", ruling: PAY_IN_FULL };
  it.mustSend("Cy", { kind: "order.propose", order, proposal: before });
  recall(it, order, "Mia");
  expect(it.code("Mia", { kind: "order.approve", order, proposal: before })).toBe("WARNING_UNACKNOWLEDGED");
  const proposal = { ...before, acknowledged: [{ unit: it.order(order).units[0], marks: 1 }] };
  it.mustSend("Cy", { kind: "order.propose", order, proposal });
  expect(it.code("Mia", { kind: "order.approve", order, proposal })).toBe("ok");
});

test("A-7 if no arbiter rules, the buyer does not pay for a unit whose part was recalled before its job", () => {
  const it = new BillFixture();
  const part = it.stock(it.hub);
  const source = { kind: "units", ids: [part] } as const;
  it.send("Ben", { kind: "recall.open", source, reason: "May crack", notice: undefined, certificates: [] });
  const order = it.accepted();
  const unit = it.make(order);
  it.fit(unit, it.clip, it.clip);
  it.send("Mia", { ...it.installOp(part, unit), acknowledged: 1 }, { kind: "order.ship", order });
  it.send("Cy", { kind: "unit.accept", unit, what: "custody", price: undefined });
  it.ledger.wait(100n * DAY);
  expect(it.ledger.view.get(orderOutcomes, order)).toMatchObject({ units: 0 });
});
