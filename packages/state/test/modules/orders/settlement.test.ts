import { addNanos, DAY, Duration } from "@touchmark/core";
import { describe, expect, test } from "vitest";
import { seenUnits } from "../../../src/modules/trade/orders/outcome.ts";
import { OrderFixture } from "./order-fixture.ts";

describe("worked example: a direct order of three units", () => {
  const PARTIES = ["Cy", "Mia", "Ada", "Ben", "Otto", "Fund", "Ivo"] as const;

  test("A-9 payouts match the hand-computed amounts and add up to the escrow", () => {
    const fixture = new OrderFixture();
    const order = fixture.shipped();
    fixture.take(order, 3);
    fixture.mustSend("Cy", { kind: "order.confirm", order });
    expect(fixture.order(order).status).toBe("SETTLED");
    expect(fixture.free(...PARTIES)).toEqual([13_803, 15_485, 348, 699, 240, 225, 1_200]);
    expect(fixture.held("Cy", "Mia")).toEqual([0, 0]);
    fixture.expectInvariants();
  });

  test("A-9 shipping 2.3 days late costs three days of penalty", () => {
    const fixture = new OrderFixture();
    const order = fixture.ready();
    const { dueAt } = fixture.terms(order);
    const time = addNanos(dueAt, Duration.of((23n * DAY) / 10n));
    fixture.ledger.sendAny({ by: "Mia", ops: [{ kind: "order.ship", order }], time });
    fixture.take(order, 3);
    fixture.ledger.wait(2n * DAY);
    expect(fixture.free(...PARTIES)).toEqual([14_253, 15_035, 348, 699, 240, 225, 1_200]);
    fixture.expectInvariants();
  });

  test("A-9 a ruling voids one unit, refunds a third of the maker's share and charges the maker the fee", () => {
    const fixture = new OrderFixture();
    const order = fixture.disputed();
    const voidUnits = fixture.order(order).units.slice(0, 1);
    const ruling = { voidUnits, buyerBps: 3_333, feeOnBuyerBps: 0, bondBps: 0 };
    fixture.mustSend("Arb", {
      kind: "order.rule",
      order,
      ruling,
      digest: fixture.terms(order).termsDigest,
      ...seenUnits(fixture.order(order)),
    });
    fixture.ledger.wait(3n * DAY);
    expect(fixture.order(order).status).toBe("SETTLED");
    // Cy: 30,000 − 16,197 + 4,999 + 2,996; Mia: 2,000 + 5,994 − 600.
    expect(fixture.free(...PARTIES, "Arb")).toEqual([21_798, 7_394, 232, 466, 160, 150, 1_200, 600]);
    fixture.expectInvariants();
  });

  test("A-10 a maker that never delivers loses its bond except the cover for the fee, and the buyer is refunded", () => {
    const fixture = new OrderFixture();
    const order = fixture.accepted();
    fixture.ledger.wait(35n * DAY);
    expect(fixture.order(order).status).toBe("SETTLED");
    expect(fixture.free("Cy", "Mia")).toEqual([30_400, 1_600]);
    fixture.expectInvariants();
  });
});
