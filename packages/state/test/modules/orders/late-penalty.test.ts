import { DAY, type Id } from "@touchmark/core";
import { expect, test } from "vitest";
import { PAY_IN_FULL } from "../../../src/modules/trade/orders/settlement.ts";
import { orderOutcomes } from "../../../src/records/orders.ts";
import { reputations } from "../../../src/records/reputation.ts";
import { digestOf } from "../../support/parties.ts";
import { LONG_SUSPENSION, suspendFor } from "./interference.ts";
import { OrderFixture } from "./order-fixture.ts";

const PENALTY = 300;

function receivedAfterSuspension({
  name = "Mia",
  duration = LONG_SUSPENSION,
  requiresInspection = true,
} = {}) {
  const it = new OrderFixture();
  const order = it.accepted({ requiresInspection });
  suspendFor(it, name, duration);
  it.makeAll(order);
  for (const unit of it.order(order).units)
    it.mustSend("Ivo", { kind: "stub.inspect", order, unit, verdict: "PASS" });
  it.mustSend("Mia", { kind: "order.ship", order });
  it.take(order, 3);
  return { it, order };
}

function expectPenalty(it: OrderFixture, order: Id<"ordr">, penalty: number): void {
  expect(it.ledger.view.get(orderOutcomes, order)).toMatchObject({ units: 3, penalty });
  it.expectInvariants();
}

test.each([
  ["Mia", 10_000, 0],
  ["Ivo", 5_000, PENALTY / 2],
])(
  "A-6 A-9 attack: the arbiter can waive a penalty that follows a suspension of %s",
  (name, waivedBps, penalty) => {
    const { it, order } = receivedAfterSuspension({ name });
    expect(it.order(order).status).toBe("DISPUTED");
    const ruling = { ...PAY_IN_FULL, waivedBps };
    it.mustSend("Arb", { kind: "order.rule", order, ruling, digest: digestOf("reasons") });
    const approval = { kind: "order.approve", order, proposal: { kind: "settle", ruling: PAY_IN_FULL } };
    expect(it.code("Cy", approval)).toBe("TERMS_CHANGED");
    it.ledger.wait(4n * DAY);
    expectPenalty(it, order, penalty);
    const reputation = it.ledger.view.get(reputations, { who: it.ledger.id("Mia"), side: "maker" });
    expect(reputation?.late).toBe(penalty > 0 ? 1 : 0);
  },
);

test.each(["confirming", "waiting"])(
  "A-6 attack: the buyer cannot take a suspended maker's penalty by %s",
  (how) => {
    const { it, order } = receivedAfterSuspension({ requiresInspection: false });
    if (how === "confirming") it.mustSend("Cy", { kind: "order.confirm", order });
    else it.ledger.wait(3n * DAY);
    expect(it.order(order).status).toBe("DISPUTED");
    it.expectInvariants();
  },
);

test("A-6 attack: a late maker that has itself suspended still pays the penalty if no arbiter rules", () => {
  const { it, order } = receivedAfterSuspension();
  for (let period = 0; period < 2; period++) it.ledger.wait(15n * DAY);
  expectPenalty(it, order, PENALTY);
});

test("A-6 an order that is on time despite a suspension settles without a dispute", () => {
  const { it, order } = receivedAfterSuspension({ duration: DAY });
  expectPenalty(it, order, 0);
});

test("A-10 attack: a suspended inspector does not excuse a maker that has made nothing", () => {
  const it = new OrderFixture();
  const order = it.accepted({ requiresInspection: true });
  suspendFor(it, "Ivo", DAY);
  it.ledger.wait(30n * DAY);
  expect(it.order(order)).toMatchObject({ status: "CANCELLED" });
  expect(it.order(order).dispute).toBeUndefined();
});
