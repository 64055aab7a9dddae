import { DAY, Duration, must, Nanos } from "@touchmark/core";
import { describe, expect, test } from "vitest";
import type { Op } from "../../../src/ledger/ledger.ts";
import { digestOf } from "../../support/parties.ts";
import { OrderFixture } from "./order-fixture.ts";

type Proposal = Extract<Op, { kind: "order.propose" }>["proposal"];
const SETTLE: Proposal = {
  kind: "settle",
  ruling: { voidUnits: [], buyerBps: 0, feeOnBuyerBps: 0, bondBps: 0 },
};

/** Each test covers a way to take or lose funds that a model of the order rules revealed. */
describe("attacks on orders", () => {
  test("A-9 units that don't exist are not paid for", () => {
    const fixture = new OrderFixture();
    const order = fixture.ready();
    // Scrapping one of the three units takes the order out of READY, so it cannot be settled.
    const unit = must(fixture.order(order).units[0], "a unit");
    fixture.mustSend("Mia", { kind: "stub.scrap", order, unit });
    expect(fixture.code("Cy", { kind: "order.propose", order, proposal: SETTLE })).toBe("WRONG_STATUS");
    fixture.ledger.wait(40n * DAY);
    expect(fixture.free("Ada", "Ben", "Fund", "Mia")).toEqual([0, 0, 0, 1_600]);
    fixture.expectInvariants();
  });

  test("A-4 two jobs cannot make the same units", () => {
    const fixture = new OrderFixture();
    const order = fixture.accepted();
    fixture.mustSend("Mia", { kind: "stub.open", order, quantity: 3 });
    expect(fixture.code("Mia", { kind: "stub.open", order, quantity: 1 })).toBe("QUANTITY_EXCEEDED");
  });

  test("A-8 an amendment cannot go below the units made or planned, or set a past deadline", () => {
    const fixture = new OrderFixture();
    const order = fixture.accepted();
    fixture.mustSend(
      "Mia",
      { kind: "stub.open", order, quantity: 2 },
      { kind: "stub.make", order, count: 1 },
    );
    const { unitPrice, dueAt, lateMax, inspectionFee, configDigest } = fixture.terms(order);
    const same = { unitPrice, dueAt, lateMax, inspectionFee, configDigest };
    const agree = (change: object) => {
      const proposal = { kind: "amend", terms: { ...same, quantity: 3, ...change } } as const;
      fixture.mustSend("Mia", { kind: "order.propose", order, proposal });
      return fixture.code("Cy", { kind: "order.approve", order, proposal });
    };
    expect(agree({ quantity: 1 })).toBe("QUANTITY_EXCEEDED");
    const past = { dueAt: Nanos.of(0n), lateMax: Duration.of(fixture.ledger.now) };
    expect(agree(past)).toBe("DEADLINE_PASSED");
    expect(agree({ quantity: 2 })).toBe("ok");
    // The second unit completes the order.
    fixture.mustSend("Mia", { kind: "stub.make", order, count: 1 });
    expect(fixture.order(order).status).toBe("READY");
    fixture.expectInvariants();
  });

  test("A-8 an order amended down to the units already made becomes READY", () => {
    const fixture = new OrderFixture();
    const order = fixture.accepted();
    fixture.mustSend(
      "Mia",
      { kind: "stub.open", order, quantity: 1 },
      { kind: "stub.make", order, count: 1 },
    );
    const { unitPrice, dueAt, lateMax, inspectionFee, configDigest } = fixture.terms(order);
    const terms = { quantity: 1, unitPrice, dueAt, lateMax, inspectionFee, configDigest };
    fixture.mustSend("Mia", { kind: "order.propose", order, proposal: { kind: "amend", terms } });
    fixture.mustSend("Cy", { kind: "order.approve", order, proposal: { kind: "amend", terms } });
    expect(fixture.order(order).status).toBe("READY");
    fixture.expectInvariants();
  });

  test("A-8 a proposal cannot be approved after the status has changed", () => {
    const fixture = new OrderFixture();
    const order = fixture.shipped();
    const proposal = fixture.withFacts(order, SETTLE);
    fixture.mustSend("Mia", { kind: "order.propose", order, proposal });
    fixture.mustSend("Cy", { kind: "order.dispute", order, digest: digestOf("why") });
    expect(fixture.code("Cy", { kind: "order.approve", order, proposal })).toBe("TERMS_CHANGED");
  });

  test("A-8 a shipped order cannot be cancelled to avoid royalties", () => {
    const fixture = new OrderFixture();
    const order = fixture.shipped();
    const cancel = { kind: "order.propose", order, proposal: { kind: "cancel" } } as const;
    expect(fixture.code("Mia", cancel)).toBe("WRONG_STATUS");
  });

  test("A-8 a pending cancellation cannot be approved after shipping", () => {
    const fixture = new OrderFixture();
    const order = fixture.ready();
    const proposal = fixture.withFacts(order, { kind: "cancel" });
    fixture.mustSend("Cy", { kind: "order.propose", order, proposal });
    fixture.mustSend("Mia", { kind: "order.ship", order });
    expect(fixture.code("Mia", { kind: "order.approve", order, proposal })).toBe("WRONG_STATUS");
  });
});
