import { DAY, type Id, must } from "@touchmark/core";
import { plantAccount } from "@touchmark/engine/testing";
import { describe, expect, test } from "vitest";
import { PAY_IN_FULL, seenUnits } from "../../../src/modules/trade/orders/outcome.ts";
import type { Ruling } from "../../../src/records/orders.ts";
import { units } from "../../../src/records/units.ts";
import { reputationOf } from "../../../src/shared/reputation/counters.ts";
import { amount } from "../../support/money.ts";
import { digestOf } from "../../support/parties.ts";
import { OrderFixture } from "./order-fixture.ts";

const digest = digestOf("why");

function ruleOp(order: Id<"ordr">, ruling: Partial<Ruling> = {}) {
  return {
    kind: "order.rule",
    order,
    ruling: { ...PAY_IN_FULL, ...ruling },
    digest,
    received: [],
    tendered: [],
  } as const;
}

function untilOf(fixture: OrderFixture, order: Id<"ordr">): bigint {
  return must(fixture.order(order).until, "a deadline");
}

describe("rulings", () => {
  test("A-7 the arbiter and then only the backup can rule, each until its exact deadline", () => {
    const fixture = new OrderFixture({ buyerCash: 100_000, makerCash: 20_000 });
    const [one, two, three] = [fixture.disputed(), fixture.disputed(), fixture.disputed()];
    expect(fixture.code("Backup", ruleOp(one))).toBe("NOT_YOURS");
    expect(fixture.code("Cy", ruleOp(one))).toBe("NOT_YOURS");
    expect(fixture.codeAt(untilOf(fixture, one), "Arb", ruleOp(one))).toBe("ok");
    expect(fixture.codeAt(untilOf(fixture, two) + 1n, "Arb", ruleOp(two))).toBe("NOT_YOURS");
    expect(fixture.codeAt(untilOf(fixture, two), "Backup", ruleOp(two))).toBe("ok");
    expect(fixture.codeAt(untilOf(fixture, three) + 1n, "Backup", ruleOp(three))).toBe("WRONG_STATUS");
    expect(fixture.order(three).status).toBe("SETTLED");
    fixture.expectInvariants();
  });

  test.each([
    ["withdrawn its role", { roles: [] }, "ROLE_MISSING"],
    ["suspended it", { status: "SUSPENDED", suspendedFrom: "VERIFIED" }, "NOT_VERIFIED"],
  ] as const)("A-7 an arbiter cannot rule once a proposal has %s, and the backup can", (_, change, code) => {
    const fixture = new OrderFixture();
    const order = fixture.disputed();
    plantAccount(fixture.ledger, fixture.ledger.id("Arb"), change);
    expect(fixture.code("Arb", ruleOp(order, { buyerBps: 10_000 }))).toBe(code);
    expect(fixture.codeAt(untilOf(fixture, order) + 1n, "Backup", ruleOp(order))).toBe("ok");
  });

  test("A-7, AR-5 the order settles if the successor of a dismissed backup does not rule either", () => {
    const fixture = new OrderFixture();
    const order = fixture.disputed();
    const passTerm = () => fixture.ledger.wait(untilOf(fixture, order) + 1n - fixture.ledger.now);
    passTerm();
    plantAccount(fixture.ledger, fixture.ledger.id("Backup"), { roles: [] });
    passTerm();
    expect(fixture.order(order).dispute?.backup).toEqual(fixture.ledger.id("Arb"));
    passTerm();
    expect(fixture.order(order).status).toBe("SETTLED");
    expect(fixture.held("Cy", "Mia")).toEqual([0, 0]);
    fixture.expectInvariants();
  });

  test("A-7 the expiry of its role does not take a dispute from its arbiter", () => {
    const fixture = new OrderFixture();
    const order = fixture.disputed();
    plantAccount(fixture.ledger, fixture.ledger.id("Arb"), {
      roles: [{ role: "arbiter", by: undefined, until: fixture.ledger.now }],
    });
    expect(fixture.code("Arb", ruleOp(order))).toBe("ok");
  });

  test("A-7 a ruling cannot be replaced and takes effect after settlementDelay", () => {
    const fixture = new OrderFixture();
    const order = fixture.disputed();
    fixture.mustSend("Arb", ruleOp(order, { buyerBps: 10_000 }));
    const until = untilOf(fixture, order);
    expect(until).toBe(fixture.ledger.now + 3n * DAY);
    expect(fixture.code("Arb", ruleOp(order))).toBe("WRONG_STATUS");
    expect(fixture.codeAt(until, "Cy", { kind: "order.note", order, digest })).toBe("ok");
    expect(fixture.order(order).status).toBe("SETTLED");
    // Mia gets her bond back minus the arbiter's fee, and nothing for the work. Everyone else is paid in
    // full.
    expect(fixture.free("Mia", "Ada", "Ben", "Otto", "Fund", "Arb")).toEqual([
      1_400, 348, 699, 240, 225, 600,
    ]);
    fixture.expectInvariants();
  });

  test.each([
    ["maker", {}, { disputed: 1, ruledAgainst: 1 }, { completed: 1 }],
    ["buyer", { feeOnBuyerBps: 10_000 }, { completed: 1 }, { disputed: 1, ruledAgainst: 1 }],
  ])(
    "RP-1 a ruling that charges its fee to the %s decides both reputations, even if the parties then agree otherwise",
    (_, ruling, makerCounts, buyerCounts) => {
      const fixture = new OrderFixture();
      const order = fixture.disputed();
      fixture.mustSend("Arb", ruleOp(order, ruling));
      const agreed = fixture.withFacts(order, { kind: "settle", ruling: PAY_IN_FULL });
      fixture.mustSend("Cy", { kind: "order.propose", order, proposal: agreed });
      fixture.mustSend("Mia", { kind: "order.approve", order, proposal: agreed });
      expect(fixture.order(order).status).toBe("SETTLED");
      const { view } = fixture.ledger;
      const none = { completed: 0, late: 0, disputed: 0, ruledAgainst: 0, passed: 0, failed: 0 };
      expect(reputationOf(view, fixture.ledger.id("Mia"), "maker")).toEqual({ ...none, ...makerCounts });
      expect(reputationOf(view, fixture.ledger.id("Cy"), "buyer")).toEqual({ ...none, ...buyerCounts });
    },
  );

  test("A-7 void units must be distinct units of the order", () => {
    const fixture = new OrderFixture();
    const order = fixture.disputed();
    const unit = must(fixture.order(order).units[0], "a unit");
    const other = must(fixture.order(fixture.accepted({ quantity: 1 })).terms.table[0], "a row").version;
    expect(fixture.code("Arb", ruleOp(order, { voidUnits: [unit, unit] }))).toBe("INVALID_VOID_UNITS");
    const unknownUnit = Object.assign(Uint8Array.from(other));
    expect(
      fixture.code("Arb", { ...ruleOp(order), ruling: { ...PAY_IN_FULL, voidUnits: [unknownUnit] } }),
    ).toBe("INVALID_VOID_UNITS");
    expect(fixture.code("Arb", ruleOp(order, { voidUnits: [unit] }))).toBe("ok");
  });

  test("A-9 the arbiter's fee and the bond are divided as ruled", () => {
    const fixture = new OrderFixture();
    const order = fixture.disputed({ bond: amount(1_001), arbiterFee: amount(601) });
    fixture.mustSend("Arb", ruleOp(order, { feeOnBuyerBps: 5_000, bondBps: 3_333 }));
    fixture.ledger.wait(3n * DAY);
    // The buyer pays 301 of the 601 fee because it is first in the split. It receives a third (133) of the
    // 400 by which the bond exceeds the fee.
    expect(fixture.free("Arb", "Cy", "Mia")).toEqual([601, 13_803 - 301 + 133, 15_485 - 300 - 133]);
    fixture.expectInvariants();
  });

  test("A-9 void units are scrapped if the buyer received them, and otherwise stay DUE with the maker", () => {
    const fixture = new OrderFixture();
    const order = fixture.shipped({ carrier: fixture.ledger.id("Moe") });
    fixture.take(order, 1);
    const [taken, carried, third] = fixture.order(order).units;
    for (const unit of [carried, third]) fixture.mustSend("Moe", { kind: "stub.take", order, unit });
    fixture.mustSend("Moe", { kind: "order.deliver", order });
    fixture.mustSend("Cy", { kind: "order.dispute", order, digest });
    const voidUnits = [must(taken, "a unit"), must(carried, "a unit")];
    fixture.mustSend("Arb", { ...ruleOp(order, { voidUnits }), ...seenUnits(fixture.order(order)) });
    fixture.ledger.wait(3n * DAY);
    const [one, two, three] = [...voidUnits, must(third, "a unit")].map((it) =>
      fixture.ledger.view.get(units, it),
    );
    expect(one).toMatchObject({ status: "SCRAPPED", royalty: "VOID", owner: fixture.ledger.id("Mia") });
    expect(two).toMatchObject({ status: "MADE", royalty: "DUE", owner: fixture.ledger.id("Mia") });
    expect(three).toMatchObject({ status: "LIVE", royalty: "PAID", owner: fixture.ledger.id("Cy") });
    fixture.expectInvariants();
  });
});

describe("disputes without a ruling", () => {
  test("A-7 the buyer pays only for received units, all deposits return and no arbiter is paid", () => {
    const fixture = new OrderFixture();
    const order = fixture.shipped();
    fixture.take(order, 1);
    fixture.mustSend("Mia", { kind: "order.dispute", order, digest });
    fixture.ledger.wait(60n * DAY);
    expect(fixture.order(order).status).toBe("SETTLED");
    // One unit of 4,999: 75 for the fund, 116 and 233 royalties, 80 for the kit, and the rest for Mia.
    expect(fixture.free("Fund", "Ada", "Ben", "Otto", "Mia", "Arb")).toEqual([75, 116, 233, 80, 6_495, 0]);
    expect(fixture.free("Cy")).toEqual([30_000 - 4_999 - 1_200]);
    fixture.expectInvariants();
  });

  test("A-7 the maker pays no late penalty", () => {
    const fixture = new OrderFixture();
    const order = fixture.ready();
    fixture.ledger.wait(15n * DAY);
    fixture.mustSend("Mia", { kind: "order.ship", order });
    fixture.take(order, 3);
    fixture.mustSend("Mia", { kind: "order.dispute", order, digest });
    fixture.ledger.wait(60n * DAY);
    expect(fixture.free("Mia")).toEqual([15_485]);
  });

  test("A-7 a buyer that passes its units to a third party still pays for them", () => {
    const fixture = new OrderFixture();
    const order = fixture.shipped({ requiresInspection: false });
    fixture.take(order, 3);
    fixture.mustSend("Cy", { kind: "order.dispute", order, digest });
    for (const unit of fixture.order(order).units)
      fixture.mustSend("Max", { kind: "stub.take", order, unit });
    fixture.ledger.wait(29n * DAY);
    expect(fixture.free("Cy")).toEqual([13_803]);
    fixture.expectInvariants();
  });

  test("A-7 units returned to the maker are not paid for", () => {
    const fixture = new OrderFixture();
    const order = fixture.shipped({ requiresInspection: false });
    fixture.take(order, 3);
    fixture.mustSend("Cy", { kind: "order.dispute", order, digest });
    for (const unit of fixture.order(order).units)
      fixture.mustSend("Mia", { kind: "stub.take", order, unit });
    fixture.ledger.wait(29n * DAY);
    expect(fixture.free("Cy", "Mia", "Ivo")).toEqual([28_800, 2_000, 1_200]);
    fixture.expectInvariants();
  });
});

test.each([
  [10_000, 0],
  [5_000, 150],
])("A-7 a ruling that waives %i bps of a penalty of 300 leaves %i", (waivedBps, penalty) => {
  const fixture = new OrderFixture();
  const { ledger } = fixture;
  const order = fixture.ready();
  ledger.wait(11n * DAY);
  fixture.mustSend("Mia", { kind: "order.ship", order }, { kind: "order.dispute", order, digest });
  fixture.mustSend("Arb", ruleOp(order, { waivedBps, feeOnBuyerBps: 10_000 }));
  const withoutWaiver = { kind: "settle", ruling: { ...PAY_IN_FULL, feeOnBuyerBps: 10_000 } } as const;
  expect(fixture.code("Cy", { kind: "order.approve", order, proposal: withoutWaiver })).toBe("TERMS_CHANGED");
  ledger.wait(4n * DAY);
  expect(fixture.free("Mia")).toEqual([15_485 - penalty]);
  expect(reputationOf(ledger.view, ledger.id("Mia"), "maker").late).toBe(penalty > 0 ? 1 : 0);
  fixture.expectInvariants();
});
