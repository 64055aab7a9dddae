/** The payouts that the client shows for an order that has ended must equal the changes in the ledger's balances. */

import { DAY, equalBytes, type Id, must } from "@touchmark/core";
import {
  escrowTotal,
  type OrderProposal,
  orderOutcomes,
  PAY_IN_FULL,
  type PaymentTerms,
  seenUnits,
} from "@touchmark/state";
import { actualPayouts } from "@touchmark/tasks/internal/trade";
import { expect, test } from "vitest";
import { OrderFixture } from "../../packages/state/test/modules/orders/order-fixture.ts";
import { NET_60 } from "../../packages/state/test/modules/orders/payment-terms.ts";
import { digestOf } from "../../packages/state/test/support/parties.ts";

const NAMES = ["Cy", "Mia", "Ada", "Ben", "Otto", "Fund", "Ivo", "Moe", "Arb"] as const;

function ruled(fixture: OrderFixture, paymentTerms?: PaymentTerms): Id<"ordr"> {
  const order = fixture.disputed({ paymentTerms });
  const voidUnits = fixture.order(order).units.slice(0, 1);
  const ruling = { voidUnits, buyerBps: 3_333, feeOnBuyerBps: 2_500, bondBps: 5_000, inspectionBps: 2_500 };
  fixture.mustSend("Arb", {
    kind: "order.rule",
    order,
    ruling,
    digest: digestOf("reasons"),
    ...seenUnits(fixture.order(order)),
  });
  return order;
}

function afterDays(days: bigint, fixture: OrderFixture, order: Id<"ordr">): Id<"ordr"> {
  fixture.ledger.wait(days * DAY);
  return order;
}

function agree(fixture: OrderFixture, order: Id<"ordr">, proposal: OrderProposal): Id<"ordr"> {
  for (const [name, kind] of [
    ["Mia", "order.propose"],
    ["Cy", "order.approve"],
  ] as const) {
    const op = { kind, order, proposal: fixture.withFacts(order, proposal) };
    fixture.mustSend(name, op);
  }
  return order;
}

function cancelledBy(fixture: OrderFixture, name: string, kind: "order.decline" | "order.withdraw") {
  const order = fixture.place();
  fixture.mustSend(name, { kind, order });
  return order;
}

const ENDINGS: readonly (readonly [name: string, outcome: string, play: (it: OrderFixture) => Id<"ordr">])[] =
  [
    ["a delivery", "settled", (it) => afterDays(14n, it, it.delivered())],
    ["a dispute without a ruling", "settled", (it) => afterDays(14n, it, afterDays(14n, it, it.disputed()))],
    ["a ruling under payment terms", "settled", (it) => afterDays(3n, it, ruled(it, NET_60))],
    ["a ruling", "settled", (it) => afterDays(3n, it, ruled(it))],
    [
      "an agreement that replaces a ruling",
      "settled",
      (it) =>
        agree(it, ruled(it), {
          kind: "settle",
          ruling: { ...PAY_IN_FULL, buyerBps: 1_000, feeOnBuyerBps: 10_000 },
        }),
    ],
    [
      "an agreed cancellation after the inspection",
      "agreed",
      (it) => agree(it, it.ready(), { kind: "cancel" }),
    ],
    ["a maker's default", "settled", (it) => afterDays(14n, it, afterDays(21n, it, it.accepted()))],
    ["a default after the inspection", "settled", (it) => afterDays(14n, it, afterDays(21n, it, it.ready()))],
    ["no answer", "unanswered", (it) => afterDays(2n, it, it.place())],
    ["a decline", "declined", (it) => cancelledBy(it, "Mia", "order.decline")],
    ["a withdrawal", "withdrawn", (it) => cancelledBy(it, "Cy", "order.withdraw")],
  ];

test.each(ENDINGS)("A-12 after %s, the payouts equal the changes in the balances", (_, expected, play) => {
  const fixture = new OrderFixture();
  const before = fixture.free(...NAMES);
  const id = play(fixture);
  const { view } = fixture.ledger;
  const order = fixture.order(id);
  const outcome = must(view.get(orderOutcomes, id), "an outcome");
  expect(outcome.kind === "settled" ? outcome.kind : outcome.reason).toBe(expected);
  const payouts = actualPayouts(view, order, outcome).filter((it) => !it.isInvoiced);
  const sum = (items: typeof payouts) => items.reduce((total, it) => total + it.amount, 0);
  const fee = sum(payouts.filter((it) => it.purpose === "arbiter's fee"));
  const buyersFee = outcome.kind === "settled" ? (fee * outcome.feeOnBuyerBps) / 10_000 : 0;
  const paidIn: Readonly<Record<string, number>> = {
    Cy: escrowTotal(order.terms) + buyersFee,
    Mia: fee - buyersFee + sum(payouts.filter((it) => it.purpose === "compensation")),
  };
  const shown = NAMES.map((name) => {
    const own = payouts.filter(({ payee = fixture.ledger.id("Fund") }) =>
      equalBytes(payee, fixture.ledger.id(name)),
    );
    return sum(own) - (paidIn[name] ?? 0);
  });
  expect(shown).toEqual(fixture.free(...NAMES).map((it, at) => it - (before[at] ?? 0)));
  fixture.expectInvariants();
});
