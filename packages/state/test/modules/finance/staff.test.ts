import { DAY } from "@touchmark/core";
import { BPS } from "@touchmark/engine";
import { describe, expect, test } from "vitest";
import { makerShare } from "../../../src/modules/trade/orders/terms.ts";
import { orders } from "../../../src/records/orders.ts";
import { approverOf, expectCost, invoiced, REFUSED } from "../../staff/approver.ts";
import { Member } from "../../staff/member.ts";
import { type Deal, UNIT_PRICE } from "../../staff/order-states.ts";
import { amount, free } from "../../support/money.ts";
import { idIn, plantRole } from "../certification/world.ts";
import { FinancedDeal, REPAYMENT } from "./staff.ts";

describe("a receivable of 1,000 cents", () => {
  function forSale() {
    const claim = invoiced();
    const { it, terms } = claim;
    const offerOp = (price: number, repayment?: number) => {
      const to = it.ledger.id("Max");
      return { kind: "receivable.offer", ...terms, price, repayment, to, until: it.after(DAY) };
    };

    return { ...claim, offerOp };
  }

  test("I-21 finance staff need an approval to offer it, but none to take the offer back", () => {
    const { it, offerOp } = forSale();
    const creditor = new Member(it.ledger, "Mia", "finance", 350);
    creditor.does(creditor.company.pay(350));

    const receivable = idIn(creditor.does(offerOp(980)), "receivable.offered", "rcv", "receivable");
    creditor.does({ kind: "receivable.rescind", receivable });

    expect(creditor.approvals).toEqual(["receivable.offer"]);
  });

  test("I-21 a small limit cannot sell it for nothing, so the company is paid", () => {
    const { it, offerOp } = forSale();
    const before = free(it.ledger, "Mia");

    expect(approverOf(it.ledger, "finance")(100, offerOp(0))).toBe(REFUSED);

    it.ledger.wait(61n * DAY);
    expect(free(it.ledger, "Mia") - before).toBe(1_000);
  });

  test.each([
    ["sale counts its discount", 970, undefined, 30],
    ["pledge counts the cost of its loan", 500, 520, 20],
  ])("I-21 a %s", (_, price, repayment, cost) => {
    const { it, offerOp } = forSale();
    const approve = approverOf(it.ledger, "finance");
    const offer = offerOp(price, repayment);

    expect([approve(cost - 1, offer), approve(cost, offer)]).toEqual([REFUSED, "ok"]);
  });

  test("I-21 recourse counts the claim that it gives up, because the seller may have no money", () => {
    const { it, terms, offerOp, letDefault } = forSale();
    it.mustSend("Iss", { kind: "currency.mint", currency: "EUR", to: it.ledger.id("Max"), amount: 980 });
    it.mustSend("Mia", { ...offerOp(980), hasRecourse: true });
    const sale = { ...terms, from: it.ledger.id("Mia"), price: 980, hasRecourse: true };
    it.mustSend("Max", { kind: "receivable.accept", ...sale });
    letDefault(1n);

    const approve = approverOf(it.ledger, "finance", "Max");
    const claim = { kind: "receivable.claimRecourse", receivable: terms.receivable };
    expect([approve(1_049, claim), approve(1_050, claim)]).toEqual([REFUSED, "ok"]);
  });

  test("I-21 a financier's waiver counts what its pledge secures", () => {
    const { it, terms, offerOp, letDefault, waive } = forSale();
    plantRole(it.ledger, "Max", "financier");
    it.mustSend("Iss", { kind: "currency.mint", currency: "EUR", to: it.ledger.id("Max"), amount: 500 });
    it.mustSend("Mia", offerOp(500, 520));
    const loan = { ...terms, from: it.ledger.id("Mia"), price: 500, repayment: 520 };
    it.mustSend("Max", { kind: "receivable.accept", ...loan });
    letDefault(1n);

    const approve = approverOf(it.ledger, "finance", "Max");
    expect([approve(519, waive), approve(520, waive)]).toEqual([REFUSED, "ok"]);
  });
});

test.each([
  ["a full refund", (deal: Deal) => deal.settlement({ buyerBps: BPS }), REPAYMENT],
  ["a cancellation", () => ({ kind: "cancel" }), REPAYMENT],
  ["a price below the royalties", (deal: Deal) => deal.amendment({ unitPrice: 1 }), REPAYMENT],
  ["a price that still repays it", (deal: Deal) => deal.amendment({ unitPrice: UNIT_PRICE - 1 }), 0],
])("I-21 a financier's consent to %s counts what the order no longer repays", (_, proposalOf, cost) => {
  const deal = new FinancedDeal().borrow().make();
  const proposal = proposalOf(deal);
  deal.mustSend("Mia", deal.op("order.propose", proposal));

  expectCost(deal, "Max", deal.consentOp(proposal), cost);
});

test.each([
  ["a cancellation", () => ({ kind: "cancel" })],
  ["a settlement without pay", (deal: Deal) => deal.settlement({ voidUnits: deal.units })],
])("I-21 a maker that proposes %s counts the invoice for its advance", (_, proposalOf) => {
  const deal = new FinancedDeal().borrow().make();

  expectCost(deal, "Mia", deal.op("order.propose", proposalOf(deal)), REPAYMENT);
});

test("I-21 a maker that drops one of two units counts the part of its advance that the other does not repay", () => {
  const deal = new FinancedDeal().borrow();
  const earningsOfOneUnit = makerShare(deal.order(deal.id).terms) / 2;

  const proposal = deal.op("order.propose", deal.amendment({ quantity: 1 }));
  expectCost(deal, "Mia", proposal, REPAYMENT - earningsOfOneUnit);
});

test("I-21 a maker proposes a settlement that repays its advance at no cost", () => {
  const deal = new FinancedDeal().borrow().make();

  expectCost(deal, "Mia", deal.op("order.propose", deal.settlement()), 0);
});

test("I-21 a financed order's amendment whose price and shipping exceed the largest amount is refused without a fault", () => {
  const deal = new FinancedDeal().borrow();
  const order = deal.order(deal.id);
  const charges = { shipping: amount(500), taxBps: 0 };
  deal.ledger.plant(orders, deal.id, { ...order, terms: { ...order.terms, charges } });

  const proposal = deal.amendment({ quantity: 1, unitPrice: Number.MAX_SAFE_INTEGER });

  expect(deal.trySend("Mia", deal.op("order.propose", proposal))).toBe("OVERFLOW");
});
