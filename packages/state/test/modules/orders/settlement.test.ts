import { addNanos, DAY, Nanos } from "@touchmark/core";
import { describe, expect, test } from "vitest";
import { Trade } from "./trade.ts";

describe("the story of 2b §13, from a direct order", () => {
  const EVERYBODY = ["Cy", "Mia", "Ada", "Ben", "Otto", "Fund", "Ivo"] as const;

  test("A-9 everybody gets what was computed by hand, and the parts are the escrow", () => {
    const trade = new Trade();
    const order = trade.shipped();
    trade.take(order, 3);
    expect(trade.order(order).status).toBe("SETTLED");
    expect(trade.free(...EVERYBODY)).toEqual([13_803, 15_485, 348, 699, 240, 225, 1_200]);
    expect(trade.held("Cy", "Mia")).toEqual([0, 0]);
    trade.expectSound();
  });

  test("A-9 variant A: 2.3 days late cost three days' penalty", () => {
    const trade = new Trade();
    const order = trade.ready();
    const { dueAt } = trade.terms(order);
    const time = addNanos(dueAt, Nanos.of((23n * DAY) / 10n));
    trade.ledger.sendAny({ by: "Mia", ops: [{ kind: "order.ship", order }], time });
    trade.take(order, 3);
    expect(trade.free(...EVERYBODY)).toEqual([14_253, 15_035, 348, 699, 240, 225, 1_200]);
    trade.expectSound();
  });

  test("A-9 variant B: one unit void, a third of the rest to the buyer, the arbiter's fee on the maker", () => {
    const trade = new Trade();
    const order = trade.disputed();
    const voidUnits = trade.order(order).units.slice(0, 1);
    const ruling = { voidUnits, buyerBps: 3_333, feeOnBuyerBps: 0, bondBps: 0 };
    trade.must("Arb", { kind: "order.rule", order, ruling, digest: trade.terms(order).termsDigest });
    trade.ledger.wait(3n * DAY);
    expect(trade.order(order).status).toBe("SETTLED");
    // Cy: 30,000 − 16,197 + 4,999 + 2,996; Mia: 2,000 + 5,994 − 600.
    expect(trade.free(...EVERYBODY, "Arb")).toEqual([21_798, 7_394, 232, 466, 160, 150, 1_200, 600]);
    trade.expectSound();
  });

  test("A-10 variant C: a maker that never makes it loses its bond, and the buyer has all back", () => {
    const trade = new Trade();
    const order = trade.accepted();
    trade.ledger.wait(21n * DAY);
    expect(trade.order(order).status).toBe("CANCELLED");
    expect(trade.free("Cy", "Mia")).toEqual([31_000, 1_000]);
    trade.expectSound();
  });
});
