import { DAY, type Id } from "@touchmark/core";
import { canRead } from "@touchmark/engine";
import { expect, test } from "vitest";
import { seenUnits } from "../../../src/modules/trade/orders/outcome.ts";
import { type OrderProposal, orders, type Ruling } from "../../../src/records/orders.ts";
import { change, mergeLegalEntities } from "../../refusals/cases.ts";
import { freeze, pause } from "../../refusals/orders.ts";
import { amount } from "../../support/money.ts";
import { digestOf } from "../../support/parties.ts";
import { FinanceFixture, SHARE } from "./finance-fixture.ts";

const CANCEL = { kind: "cancel" } as const;
const PAYEES = ["Cert", "Mia", "Ada", "Ben", "Otto", "Fund"];

function settleWith(buyerBps: number): { readonly kind: "settle"; readonly ruling: Ruling } {
  return { kind: "settle", ruling: { voidUnits: [], buyerBps, feeOnBuyerBps: 10_000, bondBps: 0 } };
}

function cheaper(it: FinanceFixture, order: Id<"ordr">): OrderProposal {
  const { quantity, dueAt, lateMax, inspectionFee, configDigest } = it.terms(order);
  return {
    kind: "amend",
    terms: { quantity, unitPrice: amount(500), dueAt, lateMax, inspectionFee, configDigest },
  };
}

/** Mia proposes, and the friendly buyer tries to approve. */
function agree(it: FinanceFixture, order: Id<"ordr">, draft: OrderProposal): string {
  const proposal = it.withFacts(order, draft);
  it.mustSend("Mia", { kind: "order.propose", order, proposal });
  return it.code("Cy", { kind: "order.approve", order, proposal });
}

test("FI-12 an order has one advance, of at most the maker's share", () => {
  const it = new FinanceFixture();
  const order = it.accepted();
  expect(it.code("Mia", it.requestOf(order, SHARE, SHARE + 1))).toBe("AMOUNT_NOT_COVERED");
  it.mustSend("Cert", { kind: "advance.cancel", advance: it.requested(order) });
  const advance = it.funded(order);
  expect(it.code("Cert", { kind: "advance.fund", advance })).toBe("WRONG_STATUS");
  expect(it.code("Mia", { ...it.requestOf(order, 1, 1), financier: it.ledger.id("Cert2") })).toBe(
    "DUPLICATE",
  );
  expect(it.free("Mia", "Cert")).toEqual([11_000, 10_000]);
});

test("FI-12 the financier reads the order only while it is asked for, or has given, an advance", () => {
  const it = new FinanceFixture();
  const order = it.accepted();
  const reads = () =>
    canRead({ id: it.ledger.id("Cert"), state: it.ledger.view, now: it.ledger.now }, orders, order);
  const advance = it.requested(order);
  expect(reads()).toBe(true);
  it.mustSend("Mia", { kind: "advance.cancel", advance });
  expect(reads()).toBe(false);
});

test("FI-12 attack: amending or cancelling the order just before the funding ends the request", () => {
  for (const proposalOf of [cheaper, () => CANCEL]) {
    const it = new FinanceFixture();
    const order = it.accepted();
    const advance = it.requested(order);
    expect(agree(it, order, proposalOf(it, order))).toBe("ok");
    expect(it.code("Cert", { kind: "advance.fund", advance })).toBe("WRONG_STATUS");
    it.expectInvariants();
  }
});

test("FI-12 a disputed order cannot be funded, and neither can an arbiter fund an order", () => {
  const it = new FinanceFixture();
  const order = it.delivered();
  const advance = it.requested(order);
  mergeLegalEntities(it.ledger, "Cert", "Arb");
  expect(it.code("Cert", { kind: "advance.fund", advance })).toBe("NOT_INDEPENDENT");
  it.mustSend("Cy", { kind: "order.dispute", order, digest: digestOf("why") });
  expect(it.code("Cert", { kind: "advance.fund", advance })).toBe("WRONG_STATUS");
});

test("FI-13 attack: a maker cannot borrow and then cancel, amend or settle for nothing with a friendly buyer", () => {
  const it = new FinanceFixture();
  const order = it.accepted();
  it.funded(order);
  expect([CANCEL, cheaper(it, order)].map((proposal) => agree(it, order, proposal))).toEqual([
    "CONSENT_MISSING",
    "CONSENT_MISSING",
  ]);
  it.makeAll(order);
  // 23.62% for the buyer leaves exactly the repayment of 10,300.
  expect([10_000, 2_363, 2_362].map((bps) => agree(it, order, settleWith(bps)))).toEqual([
    "CONSENT_MISSING",
    "CONSENT_MISSING",
    "ok",
  ]);
  expect(it.free("Cert")).toEqual([20_300]);
});

test("FI-13 attack: consent to one proposal does not carry over to the next", () => {
  const it = new FinanceFixture();
  const order = it.accepted();
  const advance = it.funded(order);
  const proposal = cheaper(it, order);
  it.mustSend("Mia", { kind: "order.propose", order, proposal });
  expect(it.code("Mia", { kind: "advance.consent", advance, proposal })).toBe("NOT_YOURS");
  it.mustSend("Cert", { kind: "advance.consent", advance, proposal });
  expect(agree(it, order, CANCEL)).toBe("CONSENT_MISSING");
  expect(it.code("Cert", { kind: "advance.consent", advance, proposal })).toBe("TERMS_CHANGED");
});

test("FI-13 a maker that repays early no longer needs consent, and is not charged again", () => {
  const it = new FinanceFixture();
  const order = it.accepted();
  it.mustSend("Mia", { kind: "advance.repay", advance: it.funded(order) });
  expect(agree(it, order, CANCEL)).toBe("ok");
  expect(it.free("Mia", "Cert")).toEqual([1_700, 20_300]);
  it.expectInvariants();
});

test("FI-14 settlement repays the financier first, even if it is suspended and frozen in a paused currency", () => {
  const it = new FinanceFixture();
  it.funded(it.delivered());
  freeze(it, "Cert");
  pause(it);
  change(it.ledger, "Cert", { status: "SUSPENDED" });
  // Mia also gets her bond of 1,000 back.
  expect(it.gains(PAYEES, () => it.ledger.wait(14n * DAY))).toEqual([10_300, 4_185, 348, 699, 240, 225]);
  it.expectInvariants();
});

test("FI-14 a ruling needs no consent, other payees lose nothing, and the shortfall is invoiced to the maker", () => {
  const it = new FinanceFixture();
  const order = it.delivered();
  const advance = it.funded(order);
  const proposal = settleWith(8_000);
  it.mustSend("Cy", { kind: "order.dispute", order, digest: digestOf("why") });
  it.mustSend("Arb", {
    kind: "order.rule",
    order,
    ruling: proposal.ruling,
    digest: digestOf("why"),
    ...seenUnits(it.order(order)),
  });
  const gains = it.gains(PAYEES, () => it.mustSend("Cy", { kind: "order.approve", order, proposal }));
  expect(gains).toEqual([2_697, 1_000, 348, 699, 240, 225]);
  const shortfall = it.invoice(it.advance(advance).shortfall);
  expect(shortfall).toMatchObject({ debtor: it.ledger.id("Mia"), amount: 7_603, dueAt: it.after(14n * DAY) });
  it.expectInvariants();
});

test("FI-14 attack: a maker that borrows and lets the order fail still owes the whole repayment", () => {
  const it = new FinanceFixture();
  const advance = it.funded(it.accepted());
  it.ledger.wait(20n * DAY);
  it.ledger.wait(14n * DAY);
  expect(it.free("Cy")).toEqual([30_400]);
  expect(it.gains(["Mia", "Cert"], () => it.ledger.wait(14n * DAY))).toEqual([-10_300, 10_300]);
  expect(it.invoice(it.advance(advance).shortfall).status).toBe("PAID");
  it.expectInvariants();
});
