/** A company's clerk and its approver Ben together try to give away its money. */

import { DAY, MINUTE, must } from "@touchmark/core";
import { BPS, type Named } from "@touchmark/engine";
import { describe, expect, test } from "vitest";
import { Company } from "../../../engine/test/modules/identity/staff-world.ts";
import { plantRole } from "../../../engine/test/modules/identity/world.ts";
import { PAY_IN_FULL, seenUnits } from "../../src/modules/trade/orders/outcome.ts";
import { makerShare } from "../../src/modules/trade/orders/terms.ts";
import { receivables } from "../../src/records/finance.ts";
import { orderBonuses, orders, type Terms } from "../../src/records/orders.ts";
import { idIn } from "../modules/certification/world.ts";
import { OrderFixture } from "../modules/orders/order-fixture.ts";
import { ReturnFixture } from "../modules/purchasing/return-fixture.ts";
import { RfqFixture } from "../modules/rfqs/rfq-fixture.ts";
import { approverOf, expectCost, invoiced, REFUSED, REQUESTED_MAX } from "../staff/approver.ts";
import { ARBITER_FEE, BOND, Deal, UNIT_PRICE } from "../staff/order-states.ts";
import { amount, free } from "../support/money.ts";
import { digestOf } from "../support/parties.ts";

describe("a hold of 1,000 cents", () => {
  function held(payee: string) {
    const it = new ReturnFixture();
    const parties = { releaser: it.ledger.id("Mia"), payee: it.ledger.id(payee) };
    const terms = { currency: "EUR", amount: 1_000, ...parties, until: it.after(DAY) };
    const hold = idIn(it.send("Cy", { kind: "pay.hold", ...terms }), "pay.held", "hold", "hold");

    return { it, hold, approve: approverOf(it.ledger, "finance") };
  }

  test("I-21 its payee gives up what is left only within the approver's limit", () => {
    const { it, hold, approve } = held("Mia");
    const before = free(it.ledger, "Mia");
    const cancel = { kind: "pay.void", hold };

    expect(approve(100, cancel)).toBe(REFUSED);
    it.mustSend("Mia", { kind: "pay.post", hold, amount: 600 });
    expect(free(it.ledger, "Mia") - before).toBe(600);

    expect([approve(399, cancel), approve(400, cancel)]).toEqual([REFUSED, "ok"]);
  });

  test("I-21 a releaser that is not the payee gives up nothing", () => {
    const { hold, approve } = held("Max");

    expect(approve(1, { kind: "pay.void", hold })).toBe("ok");
  });
});

test("I-21 the waiver of a receivable counts the debt and its highest interest, however long the request waits", () => {
  const { it, invoice, terms, letDefault, waive } = invoiced();
  letDefault(1n);
  const mia = new Company(it.ledger, "Mia").hire("Moe", "finance").hire("Ben", "approver", 1_049);
  const approval = mia.request("Moe", 1_050, waive);
  expect(mia.code("Ben", approval, waive)).toBe(REFUSED);

  it.ledger.wait(6n * DAY);
  expect(mia.allow("Ben", "approver", [], 1_050).code("Ben", approval, waive)).toBe("ok");
  expect(it.ledger.view.get(receivables, terms.receivable)).toMatchObject({ invoice, status: "WAIVED" });
});

describe("an escrow order", () => {
  const GIFT = { kind: "settle", ruling: { ...PAY_IN_FULL, buyerBps: 10_000 } } as const;

  test.each(["ready", "delivered", "disputed"] as const)(
    "I-21 a small limit neither offers nor accepts the loss of a %s order's earnings",
    (status) => {
      const it = new OrderFixture();
      const order = it[status]();
      const gift = { order, proposal: it.withFacts(order, GIFT) };
      const approve = approverOf(it.ledger, "production");

      expect(approve(100, { kind: "order.propose", ...gift })).toBe(REFUSED);

      it.mustSend("Cy", { kind: "order.propose", ...gift });
      expect(approve(100, { kind: "order.approve", ...gift })).toBe(REFUSED);
      expect(approve(REQUESTED_MAX, { kind: "order.approve", ...gift })).toBe("ok");
    },
  );

  test("I-21 voiding delivered units counts their earnings", () => {
    const it = new OrderFixture();
    const order = it.delivered();
    const proposal = it.withFacts(order, {
      kind: "settle",
      ruling: { ...PAY_IN_FULL, voidUnits: it.order(order).units },
    });

    expect(approverOf(it.ledger, "production")(100, { kind: "order.propose", order, proposal })).toBe(
      REFUSED,
    );
  });

  test("I-21 the maker gives up nothing by agreeing to its full price", () => {
    const it = new OrderFixture();
    const order = it.delivered();
    const inFull = { order, proposal: it.withFacts(order, { kind: "settle", ruling: PAY_IN_FULL }) };

    expect(approverOf(it.ledger, "production")(1, { kind: "order.propose", ...inFull })).toBe("ok");
  });

  test("I-21 the maker gives up nothing by agreeing to the arbiter's ruling", () => {
    const it = new OrderFixture();
    const order = it.disputed();
    const approve = approverOf(it.ledger, "production");

    const ruling = { ...GIFT.ruling, feeOnBuyerBps: 10_000 };
    it.mustSend("Arb", {
      kind: "order.rule",
      order,
      ruling,
      digest: digestOf("why"),
      ...seenUnits(it.order(order)),
    });
    expect(approve(1, { kind: "order.approve", order, proposal: { kind: "settle", ruling } })).toBe("ok");
  });
});

/** Max is the carrier. */
class CarriedDeal extends Deal {
  override terms(): Terms {
    plantRole(this.ledger, "Max", "carrier");
    return { ...super.terms(), carrier: this.ledger.id("Max") };
  }

  collect(): this {
    for (const unit of this.units) this.mustSend("Max", this.acceptOp(unit, { what: "custody" }));
    return this;
  }
}

describe("an agreement about an order", () => {
  const CANCEL = { kind: "cancel" };
  /** A tenth of the price of both units. */
  const PENALTY_MAX = 20_000;

  /** The operation with which `name` agrees. The other side proposes first if this one approves. */
  function agreeOp(deal: Deal, name: "Cy" | "Mia", kind: "order.propose" | "order.approve", proposal: Named) {
    if (kind === "order.approve")
      deal.mustSend(name === "Cy" ? "Mia" : "Cy", deal.op("order.propose", proposal));
    return deal.op(kind, proposal);
  }

  function earningsOf(deal: Deal): number {
    return makerShare(deal.order(deal.id).terms);
  }

  describe.each(["order.propose", "order.approve"] as const)("through %s", (kind) => {
    test("I-21 a buyer that gives up a ruling counts the price, the fee and the bond once", () => {
      const deal = new Deal().make().ship().dispute().rule();
      const op = agreeOp(deal, "Cy", kind, deal.settlement({ feeOnBuyerBps: BPS }));
      expectCost(deal, "Cy", op, 2 * UNIT_PRICE + ARBITER_FEE + BOND);
    });

    test("I-21 a buyer that gives up its dispute counts the price", () => {
      const deal = new Deal().make().ship().receive().dispute();
      expectCost(deal, "Cy", agreeOp(deal, "Cy", kind, deal.settlement()), 2 * UNIT_PRICE);
    });

    test("I-21 a buyer counts the price of units that it has not received", () => {
      const deal = new Deal().make().ship();
      expectCost(deal, "Cy", agreeOp(deal, "Cy", kind, deal.settlement()), 2 * UNIT_PRICE);
    });

    test("I-21 a maker counts the bond that it forfeits, because it can no longer dispute", () => {
      const deal = new Deal().overdue();
      expectCost(deal, "Mia", agreeOp(deal, "Mia", kind, deal.settlement({ bondBps: BPS })), BOND);
    });

    test("I-21 a maker that voids units in transit counts its earnings", () => {
      const deal = new CarriedDeal().make().ship().collect();
      const op = agreeOp(deal, "Mia", kind, deal.settlement({ voidUnits: deal.units }));
      expectCost(deal, "Mia", op, earningsOf(deal));
    });

    test("I-21 a maker that gives up its dispute about refused units counts its earnings", () => {
      const deal = new Deal().make().ship();
      for (const unit of deal.units) deal.mustSend("Cy", { kind: "unit.rescind", unit });
      deal.dispute();

      const op = agreeOp(deal, "Mia", kind, deal.settlement({ voidUnits: deal.units }));
      expectCost(deal, "Mia", op, earningsOf(deal));
    });

    test("I-21 a buyer counts the bond of an overdue order", () => {
      const deal = new Deal().overdue();
      expectCost(deal, "Cy", agreeOp(deal, "Cy", kind, deal.settlement()), BOND);
    });

    test("I-21 a maker that cancels counts the units that the buyer holds", () => {
      const deal = new Deal().make().handOver();
      expectCost(deal, "Mia", agreeOp(deal, "Mia", kind, deal.cancellation()), earningsOf(deal));
    });

    test.each(["Cy", "Mia"] as const)("I-21 %s cancels an undelivered order at no cost", (name) => {
      const deal = new Deal().make();
      expectCost(deal, name, agreeOp(deal, name, kind, CANCEL), 0);
    });

    test.each([
      ["fewer units at a higher price", { quantity: 1, unitPrice: 2 * UNIT_PRICE }, UNIT_PRICE],
      ["fewer units with a higher inspection fee", { quantity: 1, inspectionFee: 500 }, 500],
      ["a higher price once", { unitPrice: UNIT_PRICE + 500 }, 1_000],
      ["nothing for fewer units", { quantity: 1 }, 0],
    ])("I-21 a buyer counts %s", (_, changes, cost) => {
      const deal = new Deal();
      expectCost(deal, "Cy", agreeOp(deal, "Cy", kind, deal.amendment(changes)), cost);
    });

    test.each([
      ["counts that unit's share of an unchanged inspection fee", 1_000, 500],
      ["counts nothing if the inspection fee falls by that unit's share", 500, 0],
    ])("I-21 a buyer that drops a unit %s", (_, inspectionFee, cost) => {
      const deal = new Deal({ requiresInspection: true, inspectionFee: 1_000 });
      expectCost(deal, "Cy", agreeOp(deal, "Cy", kind, deal.amendment({ quantity: 1, inspectionFee })), cost);
    });

    test("I-21 a buyer that drops a unit does not count a fee that the inspector has already earned", () => {
      const deal = new Deal({ requiresInspection: true, inspectionFee: 1_000 });
      deal.ledger.plant(orders, deal.id, { ...deal.order(deal.id), inspectionEarned: amount(1_000) });

      expectCost(deal, "Cy", agreeOp(deal, "Cy", kind, deal.amendment({ quantity: 1 })), 0);
    });

    test("I-21 a maker that backdates an order whose units the buyer holds counts the penalty and the bond", () => {
      const deal = new Deal().make().handOver();
      const backdated = deal.amendment({ dueAt: deal.ledger.now - 30n * DAY, lateMax: 30n * DAY + MINUTE });

      expectCost(deal, "Mia", agreeOp(deal, "Mia", kind, backdated), PENALTY_MAX + BOND);
    });

    test.each([
      ["the highest penalty for an earlier due date", -DAY, 0n, {}, PENALTY_MAX],
      ["the bond for an earlier final deadline", 0n, -DAY, {}, BOND],
      ["the highest penalty although no time is left to be late", -DAY, -8n * DAY, {}, PENALTY_MAX + BOND],
      ["both although the price rises", -DAY, -DAY, { unitPrice: 2 * UNIT_PRICE }, PENALTY_MAX + BOND],
      ["the penalty of only the remaining units", -DAY, 0n, { quantity: 1 }, PENALTY_MAX / 2],
      ["nothing for later dates", DAY, DAY, {}, 0],
    ])("I-21 a maker counts %s", (_, dueShift, deadlineShift, changes, cost) => {
      const deal = new Deal();
      const { dueAt, lateMax } = deal.order(deal.id).terms;
      const dates = { dueAt: dueAt + dueShift, lateMax: lateMax + deadlineShift - dueShift };

      expectCost(deal, "Mia", agreeOp(deal, "Mia", kind, deal.amendment({ ...dates, ...changes })), cost);
    });

    test("I-21 a maker counts nothing for earlier dates if the order has no penalty and no bond", () => {
      const deal = new Deal({ bond: ARBITER_FEE, lateBpsPerDay: 0 });
      expectCost(deal, "Mia", agreeOp(deal, "Mia", kind, deal.amendment({ dueAt: deal.after(DAY) })), 0);
    });

    test("I-21 a maker counts a lower price", () => {
      const deal = new Deal();
      expectCost(
        deal,
        "Mia",
        agreeOp(deal, "Mia", kind, deal.amendment({ unitPrice: UNIT_PRICE - 500 })),
        1_000,
      );
    });
  });

  test("I-21 a clerk that confirms a late order counts the price less the penalty", () => {
    const deal = new Deal({ lateCapBps: 100 }).make().late().ship().receive();
    const cost = 2 * UNIT_PRICE - 2_000;
    const confirm = { kind: "order.confirm", order: deal.id };
    const cy = new Company(deal.ledger, "Cy").hire("Moe", "buyer", cost - 1);

    expect(cy.code("Moe", confirm)).toBe("APPROVAL_NEEDED");
    expect(cy.allow("Moe", "buyer", [], cost).code("Moe", confirm)).toBe("ok");
    expect(deal.order(deal.id).status).toBe("DELIVERED");
  });

  test("I-21 a buyer proposes to cancel at no cost, although the inspector has earned its fee", () => {
    const it = new OrderFixture();
    const order = it.ready();
    expect(it.order(order).inspectionEarned).toBeGreaterThan(1);

    const proposal = it.withFacts(order, { kind: "cancel" });
    expectCost(it, "Cy", { kind: "order.propose", order, proposal }, 0);
  });

  test("A-8 a free proposal to cancel lapses when the buyer takes a unit", () => {
    const deal = new Deal().make();
    deal.mustSend("Mia", deal.op("order.propose", CANCEL));
    deal.handOver();

    expect(deal.trySend("Cy", deal.op("order.approve", CANCEL))).toBe("TERMS_CHANGED");
  });
});

describe("an order of two units with an early-bid bonus", () => {
  function awarded() {
    const it = new RfqFixture();
    const bidding = { kind: "open", tick: amount(10), softClose: undefined } as const;
    const published = it.mustSend("Cy", {
      ...it.publishOp({ bidding, quantity: 2, requiresInspection: false }),
      bonus: amount(2_400),
    });
    const rfq = idIn(published, "rfq.published", "rfq", "rfq");
    it.mustSend("Mia", it.bidOp(rfq, { price: 5_000 }));
    it.passDeadline(rfq);

    const [order, { terms }] = must(it.ledger.store.all(orders)[0], "the order");
    const bonus = must(it.ledger.view.get(orderBonuses, order), "the bonus").amount;
    return { it, order, terms, bonusOfOne: Math.ceil(bonus / 2) };
  }

  test("I-21 a buyer that drops a unit counts that unit's bonus, which it still pays", () => {
    const { it, order, terms, bonusOfOne } = awarded();
    const proposal = { kind: "amend", terms: { ...terms, quantity: 1, inspectionFee: 0 } };

    expectCost(it, "Cy", { kind: "order.propose", order, proposal }, bonusOfOne);
  });

  test("I-21 a maker that takes a unit back counts that unit's bonus", () => {
    const { it, order, terms, bonusOfOne } = awarded();
    it.makeAll(order);
    it.mustSend("Mia", { kind: "order.ship", order });

    const handover = { unit: must(it.order(order).units[0], "a unit"), what: "custody" };
    it.mustSend("Cy", { kind: "unit.accept", ...handover });
    it.mustSend("Cy", { kind: "unit.offer", ...handover, to: terms.maker, until: it.after(DAY) });

    const cost = makerShare({ ...terms, quantity: 1 }) + bonusOfOne;
    const approve = approverOf(it.ledger, "warehouse");
    const takeBack = { kind: "unit.accept", ...handover };
    expect([approve(cost - 1, takeBack), approve(cost, takeBack)]).toEqual([REFUSED, "ok"]);
  });
});
