import { DAY, must, Nanos } from "@touchmark/core";
import { describe, expect, test } from "vitest";
import type { Op } from "../../../src/modules/all.ts";
import { amount } from "../../support/money.ts";
import { digestOf } from "../../support/parties.ts";
import { Trade } from "./trade.ts";

type Proposal = Extract<Op, { kind: "order.propose" }>["proposal"];
const SETTLE: Proposal = {
  kind: "settle",
  ruling: { voidUnits: [], buyerBps: 0, feeOnBuyerBps: 0, bondBps: 0 },
};

/** 2b §14: what a model of these machines found in an earlier text. Each was a way to take or to lose somebody's money. */
describe("what a model found", () => {
  test("A-9 units that don't exist are not paid for", () => {
    const trade = new Trade();
    const order = trade.ready();
    // One of three is scrapped: the order is no longer READY, and there is nothing to settle.
    const unit = must(trade.order(order).units[0], "a unit");
    trade.must("Mia", { kind: "workshop.scrap", order, unit });
    expect(trade.code("Cy", { kind: "order.propose", order, proposal: SETTLE })).toBe("WRONG_STATUS");
    trade.ledger.wait(25n * DAY);
    expect(trade.free("Ada", "Ben", "Fund", "Mia")).toEqual([0, 0, 0, 1_000]);
    trade.expectSound();
  });

  test("A-4 two jobs don't make the same units", () => {
    const trade = new Trade();
    const order = trade.accepted();
    trade.must("Mia", { kind: "workshop.open", order, qty: 3 });
    expect(trade.code("Mia", { kind: "workshop.open", order, qty: 1 })).toBe("QUANTITY_EXCEEDED");
  });

  test("A-8 no amendment asks for fewer units than there are, or for an end that has passed", () => {
    const trade = new Trade();
    const order = trade.accepted();
    trade.must("Mia", { kind: "workshop.open", order, qty: 2 }, { kind: "workshop.make", order, count: 1 });
    const { unitPrice, dueAt, lateMax, inspectionFee, lines, configDigest } = trade.terms(order);
    const same = { unitPrice, dueAt, lateMax, inspectionFee, lines, configDigest };
    const agree = (change: object) => {
      const proposal = { kind: "amend", terms: { ...same, qty: 3, ...change } } as const;
      trade.must("Mia", { kind: "order.propose", order, proposal });
      return trade.code("Cy", { kind: "order.approve", order, proposal });
    };
    expect(agree({ qty: 1 })).toBe("QUANTITY_EXCEEDED");
    const past = { dueAt: Nanos.of(0n), lateMax: Nanos.of(trade.ledger.now) };
    expect(agree(past)).toBe("DEADLINE_PASSED");
    expect(agree({ qty: 2 })).toBe("ok");
    // With the second unit it is whole.
    trade.must("Mia", { kind: "workshop.make", order, count: 1 });
    expect(trade.order(order).status).toBe("READY");
    trade.expectSound();
  });

  test("A-8 an order that is amended down to what is there is READY", () => {
    const trade = new Trade();
    const order = trade.accepted();
    trade.must("Mia", { kind: "workshop.open", order, qty: 1 }, { kind: "workshop.make", order, count: 1 });
    const { unitPrice, dueAt, lateMax, inspectionFee, lines, configDigest } = trade.terms(order);
    const terms = { qty: 1, unitPrice, dueAt, lateMax, inspectionFee, lines, configDigest };
    trade.must("Mia", { kind: "order.propose", order, proposal: { kind: "amend", terms } });
    trade.must("Cy", { kind: "order.approve", order, proposal: { kind: "amend", terms } });
    expect(trade.order(order).status).toBe("READY");
    trade.expectSound();
  });

  test("A-8 what was proposed before something happened can't be approved any more", () => {
    const trade = new Trade();
    const order = trade.shipped();
    trade.must("Mia", { kind: "order.propose", order, proposal: SETTLE });
    const unit = must(trade.order(order).units[0], "a unit");
    trade.must("Sue", { kind: "workshop.doubt", order, unit, status: "REPORTED" });
    expect(trade.code("Cy", { kind: "order.approve", order, proposal: SETTLE })).toBe("TERMS_CHANGED");
  });

  test("A-8 nobody calls an order off once it has left, to have the units without the royalties", () => {
    const trade = new Trade();
    const order = trade.shipped();
    const cancel = { kind: "order.propose", order, proposal: { kind: "cancel" } } as const;
    expect(trade.code("Mia", cancel)).toBe("WRONG_STATUS");
  });

  test("A-8 a proposal to call off lapses when the order leaves", () => {
    const trade = new Trade();
    const order = trade.ready();
    trade.must("Cy", { kind: "order.propose", order, proposal: { kind: "cancel" } });
    trade.must("Mia", { kind: "order.ship", order });
    expect(trade.code("Mia", { kind: "order.approve", order, proposal: { kind: "cancel" } })).toBe(
      "WRONG_STATUS",
    );
  });

  test("A-10 an inspector that stalls doesn't take the maker's bond", () => {
    const trade = new Trade();
    const order = trade.accepted();
    trade.makeAll(order);
    trade.ledger.wait(25n * DAY);
    expect(trade.order(order).status).toBe("DISPUTED");
    expect(trade.held("Mia")).toEqual([1_000]);
    trade.expectSound();
  });

  test("A-3 no exit leaves money behind", () => {
    const digest = digestOf("why");
    const lines = [{ payee: new Trade().ledger.id("Sue"), amount: amount(7), when: "delivered" }] as const;
    const exits: readonly ((trade: Trade) => unknown)[] = [
      (it) => it.place({ lines }),
      (it) => it.accepted({ lines }),
      (it) => it.makeAll(it.accepted({ lines })),
      (it) => it.ready({ lines }),
      (it) => it.ready({ lines }, ["FAIL"]),
      (it) => it.shipped({ lines }),
      (it) => it.delivered({ lines }),
      (it) => it.disputed({ lines }),
      (it) => {
        const ruling = { voidUnits: [], buyerBps: 1, feeOnBuyerBps: 1, bondBps: 1 };
        return it.must("Arb", { kind: "order.rule", order: it.disputed({ lines }), ruling, digest });
      },
    ];
    for (const exit of exits) {
      const trade = new Trade();
      exit(trade);
      trade.ledger.wait(90n * DAY);
      expect(trade.held("Cy", "Mia")).toEqual([0, 0]);
      trade.expectSound();
    }
  });
});
