/** Compares the payouts that the client shows with the balances after the ledger has settled. */

import { DAY, equalBytes, type Id } from "@touchmark/core";
import { bpsOf, escrowTotal, PAY_IN_FULL, seenUnits, settlementOf } from "@touchmark/state";
import { type OrderPayout, plannedPayouts, settlementPayouts } from "@touchmark/tasks/internal/trade";
import { expect, test } from "vitest";
import { OrderFixture } from "../../packages/state/test/modules/orders/order-fixture.ts";
import { amount } from "../../packages/state/test/support/money.ts";
import { digestOf } from "../../packages/state/test/support/parties.ts";

const PAYEES = ["Mia", "Ada", "Ben", "Otto", "Ivo", "Moe", "Arb", "Fund", "Cy"];

function totals({ ledger }: OrderFixture, payouts: readonly OrderPayout[]): Record<string, number> {
  const totalFor = (id: Id<"acct">) =>
    payouts.reduce((sum, it) => sum + (equalBytes(it.payee ?? ledger.id("Fund"), id) ? it.amount : 0), 0);
  return Object.fromEntries(PAYEES.map((name) => [name, totalFor(ledger.id(name))]));
}

function gains(fixture: OrderFixture, before: readonly number[]): Record<string, number> {
  const after = fixture.free(...PAYEES);
  return Object.fromEntries(PAYEES.map((name, at) => [name, (after[at] ?? 0) - (before[at] ?? 0)]));
}

test.each([
  [1, 437],
  [3, 4_999],
  [7, 1_033],
])("the planned payouts for %i units at %i are what every party receives", (quantity, price) => {
  const fixture = new OrderFixture();
  fixture.plantVersion(fixture.version, "Ben", [{ version: fixture.version, amount: 349 }], {
    authors: [
      { payee: fixture.ledger.id("Ben"), bps: 3_333 },
      { payee: fixture.ledger.id("Ada"), bps: 6_667 },
    ],
  });
  const before = fixture.free(...PAYEES);
  const order = fixture.delivered({ quantity, unitPrice: amount(price) });
  const terms = fixture.terms(order);
  const planned = totals(fixture, plannedPayouts(fixture.ledger.view, terms));
  fixture.mustSend("Cy", { kind: "order.confirm", order });
  expect(gains(fixture, before)).toEqual({ ...planned, Cy: -escrowTotal(terms) });
});

test.each([
  [0, 0, 10_000, 0],
  [1, 2_500, 3_333, 5_001],
  [3, 0, 0, 10_000],
])(
  "the payouts shown for a ruling that voids %i units are what every party receives",
  (voided, buyerBps, feeOnBuyerBps, bondBps) => {
    const fixture = new OrderFixture();
    const order = fixture.disputed();
    const ruling = {
      voidUnits: fixture.order(order).units.slice(0, voided),
      buyerBps,
      feeOnBuyerBps,
      bondBps,
    };
    fixture.mustSend("Arb", {
      kind: "order.rule",
      order,
      ruling,
      digest: digestOf("grounds"),
      ...seenUnits(fixture.order(order)),
    });
    const { ledger } = fixture;
    const record = fixture.order(order);
    const payouts = settlementPayouts(ledger.view, record, settlementOf(record, ruling, ledger.now));
    const { Cy = 0, Mia = 0, ...others } = totals(fixture, payouts);
    const { bond, arbiterFee } = fixture.terms(order);
    const makersPart = arbiterFee - bpsOf(arbiterFee, feeOnBuyerBps);
    const forfeited = payouts.find((it) => it.purpose === "compensation")?.amount ?? 0;
    const before = fixture.free(...PAYEES);
    fixture.mustSend("Cy", { kind: "order.approve", order, proposal: { kind: "settle", ruling } });
    // The unused reserve and bond are returned, and are not among the payouts.
    expect(gains(fixture, before)).toEqual({
      ...others,
      Cy: Cy + makersPart,
      Mia: Mia + bond - makersPart - forfeited,
    });
  },
);

test("a late order that settles before shipping refunds the penalty", () => {
  const fixture = new OrderFixture();
  const order = fixture.ready();
  const proposal = fixture.withFacts(order, { kind: "settle", ruling: PAY_IN_FULL });
  fixture.mustSend("Mia", { kind: "order.propose", order, proposal });
  const [record, late] = [fixture.order(order), fixture.after(12n * DAY)];
  const {
    Cy = 0,
    Mia = 0,
    ...others
  } = totals(
    fixture,
    settlementPayouts(fixture.ledger.view, record, settlementOf(record, PAY_IN_FULL, late)),
  );
  const { bond, arbiterFee } = fixture.terms(order);
  const before = fixture.free(...PAYEES);
  expect(fixture.codeAt(late, "Cy", { kind: "order.approve", order, proposal })).toBe("ok");
  expect(Cy).toBeGreaterThan(0);
  expect(gains(fixture, before)).toEqual({ ...others, Cy: Cy + arbiterFee, Mia: Mia + bond });
});
