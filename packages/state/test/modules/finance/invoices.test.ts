import { DAY, Duration, must, SECOND } from "@touchmark/core";
import { businessTime, canRead, currencies, readAll } from "@touchmark/engine";
import { accountOf, outage } from "@touchmark/engine/testing";
import { describe, expect, test } from "vitest";
import { amountDue } from "../../../src/modules/invoices/interest.ts";
import { seenUnits } from "../../../src/modules/trade/orders/outcome.ts";
import { creditRecords, invoices, receivables } from "../../../src/records/finance.ts";
import { orderOutcomes } from "../../../src/records/orders.ts";
import { change, mergeLegalEntities, session } from "../../refusals/cases.ts";
import { freeze, pause } from "../../refusals/orders.ts";
import { eventsOf } from "../../support/ledger.ts";
import { amount } from "../../support/money.ts";
import { digestOf } from "../../support/parties.ts";
import { idIn } from "../certification/world.ts";
import { RfqFixture } from "../rfqs/rfq-fixture.ts";
import { FinanceFixture, NET_60, SHARE } from "./finance-fixture.ts";

const NO_RULING = { voidUnits: [], buyerBps: 0, feeOnBuyerBps: 0, bondBps: 0 };

function setUp() {
  const it = new FinanceFixture();
  const { invoice, receivable } = it.invoiced();
  const pay = (value: number) => it.mustSend("Cy", { kind: "invoice.pay", invoice, amount: amount(value) });
  const due = () => amountDue(it.invoice(invoice), businessTime(it.ledger.view, it.ledger.now));
  const record = (name: string) => it.ledger.view.get(creditRecords, it.ledger.id(name));
  return { it, invoice, receivable, pay, due, record };
}

describe("payment terms", () => {
  test("FI-1 the escrow covers royalties, fees and the reserve, and settlement pays them but not the maker", () => {
    const it = new FinanceFixture();
    it.setCash("Cy", 3_312);
    const order = it.delivered({ paymentTerms: NET_60 });
    // 3 × (349 + 80 + 75) in dues, the inspector's 1,200 and the reserve of 600.
    expect([it.free("Cy"), it.held("Cy")]).toEqual([[0], [3_312]]);
    const names = ["Ada", "Ben", "Otto", "Fund", "Mia", "Cy"];
    const gains = it.gains(names, () => it.mustSend("Cy", { kind: "order.confirm", order }));
    expect(gains).toEqual([348, 699, 240, 225, 1_000, 600]);
    const outcome = it.ledger.view.get(orderOutcomes, order);
    const invoice = it.invoice(outcome?.kind === "settled" ? outcome.invoice : undefined);
    expect(invoice).toMatchObject({ amount: SHARE, dueAt: it.after(60n * DAY), debtor: it.ledger.id("Cy") });
    it.expectInvariants();
  });

  test("FI-1 an awarded RFQ keeps only the escrow of its budget", () => {
    const it = new RfqFixture();
    const rfq = it.auction({ paymentTerms: NET_60 });
    it.mustSend("Mia", it.bidOp(rfq, { price: 4_999 }));
    it.ledger.wait(2n * DAY);
    expect(it.held("Cy")).toEqual([3_312]);
    it.expectInvariants();
  });

  test.each([
    [0n, "DEADLINE_OUT_OF_BOUNDS"],
    [365n * DAY, "ok"],
    [365n * DAY + 1n, "DEADLINE_OUT_OF_BOUNDS"],
  ])("FI-1 a payment period of %d ns results in %s", (period, code) => {
    const it = new FinanceFixture();
    expect(it.code("Cy", it.placeOp({ paymentTerms: { ...NET_60, period: Duration.of(period) } }))).toBe(
      code,
    );
  });

  test("FI-2 attack: a maker cannot sell an invoice and never deliver, because no invoice exists before settlement", () => {
    const it = new FinanceFixture();
    const order = it.ready({ paymentTerms: NET_60 });
    expect(it.code("Mia", it.requestOf(order))).toBe("NOT_IN_ESCROW");
    it.ledger.wait(21n * DAY);
    it.ledger.wait(14n * DAY);
    expect(it.order(order).status).toBe("SETTLED");
    expect([...readAll(it.ledger.store, invoices), ...readAll(it.ledger.store, receivables)]).toEqual([]);
  });

  test("FI-2 the invoice is net of the late penalty and the ruling, and cannot be disputed afterwards", () => {
    const it = new FinanceFixture();
    const order = it.ready({ paymentTerms: NET_60 });
    it.ledger.wait(12n * DAY);
    const proposal = it.withFacts(order, { kind: "settle", ruling: { ...NO_RULING, buyerBps: 1_000 } });
    it.mustSend("Mia", { kind: "order.propose", order, proposal });
    const receipt = it.mustSend("Cy", { kind: "order.approve", order, proposal });
    // Three started days cost 3% of 14,997, and the buyer keeps 10% of the remaining 13,035.
    expect(it.invoice(idIn(receipt, "invoice.issued", "inv", "invoice")).amount).toBe(11_731);
    expect(it.code("Cy", { kind: "order.dispute", order, digest: digestOf("why") })).toBe("WRONG_STATUS");
    expect(it.code("Cy", { kind: "order.propose", order, proposal })).toBe("WRONG_STATUS");
    it.expectInvariants();
  });

  test("FI-2 a settlement that earns the maker nothing issues no invoice", () => {
    const it = new FinanceFixture();
    const order = it.disputed({ paymentTerms: NET_60 });
    const ruling = { ...NO_RULING, buyerBps: 10_000 };
    it.mustSend("Arb", {
      kind: "order.rule",
      order,
      ruling,
      digest: digestOf("why"),
      ...seenUnits(it.order(order)),
    });
    const receipt = it.mustSend("Cy", { kind: "order.approve", order, proposal: { kind: "settle", ruling } });
    expect(eventsOf(receipt)).not.toContain("invoice.issued");
    it.expectInvariants();
  });

  test("FI-3 attack: a session cannot exceed its spending limit by ordering or amending on credit", () => {
    const it = new FinanceFixture();
    expect(it.code(session(it.ledger, "Cy", 610), it.placeOp({ paymentTerms: NET_60 }))).toBe(
      "NOT_PERMITTED",
    );
    const other = new FinanceFixture();
    const order = other.accepted({ paymentTerms: NET_60 });
    const { quantity, dueAt, lateMax, inspectionFee, configDigest } = other.terms(order);
    // One more per unit leaves the escrow as it is.
    const terms = { quantity, unitPrice: amount(5_000), dueAt, lateMax, inspectionFee, configDigest };
    const approval = { kind: "order.approve", order, proposal: { kind: "amend", terms } } as const;
    other.mustSend("Mia", { ...approval, kind: "order.propose" });
    expect(other.code(session(other.ledger, "Cy", 620), approval)).toBe("NOT_PERMITTED");
    expect(other.code("Cy", approval)).toBe("ok");
  });

  test("FI-3 attack: a session cannot propose to move the deferred share into the inspector's fee", () => {
    const it = new FinanceFixture();
    const order = it.accepted({ paymentTerms: NET_60 });
    // The total stays the same, but the escrow grows.
    const op = {
      kind: "order.propose",
      ...it.amendmentOf(order, { unitPrice: amount(999), inspectionFee: amount(13_200) }),
    } as const;
    expect(it.code(session(it.ledger, "Cy", 619), op)).toBe("SPENDING_LIMIT");
    expect(it.code("Cy", op)).toBe("ok");
  });

  test.each([
    [{ unitPrice: amount(6_000) }, "IN_DEFAULT"],
    [{ unitPrice: amount(5_399), inspectionFee: amount(0) }, "IN_DEFAULT"],
    [{ quantity: 2 }, "ok"],
  ])("FI-3 attack: for a buyer in default, the amendment %o results in %s", (terms, code) => {
    const it = new FinanceFixture();
    const { invoice } = it.invoiced({ ...NET_60, period: Duration.of(DAY) });
    const amendment = it.amendmentOf(it.accepted({ paymentTerms: NET_60 }), terms);
    it.defaulted(invoice);
    it.mustSend("Cy", { kind: "order.propose", ...amendment });
    expect(it.code("Mia", { kind: "order.approve", ...amendment })).toBe(code);
    it.expectInvariants();
  });
});

describe("payment", () => {
  test("FI-4, FI-7 an invoice split over three supplier tiers and sold to a financier pays each holder exactly", () => {
    const { it, invoice, receivable, pay } = setUp();
    const tier1 = it.passed(receivable, "Mia", "Max", { amount: 6_001 });
    const tier2 = it.passed(tier1, "Max", "Sue", { amount: 2_503 });
    it.passed(tier2, "Sue", "Otto", { amount: 707 });
    const sale = it.gains(["Mia", "Cert"], () => it.passed(receivable, "Mia", "Cert", { price: 7_300 }));
    expect(sale).toEqual([7_300, -7_300]);
    const names = ["Cy", "Mia", "Cert", "Max", "Sue", "Otto"];
    expect(it.gains(names, () => pay(5_000))).toEqual([-5_000, 0, 0, 0, 0, 0]);
    expect(it.gains(names, () => it.mature(invoice))).toEqual([-8_485, 0, 7_484, 3_498, 1_796, 707]);
    expect(it.invoice(invoice)).toMatchObject({ status: "PAID", paid: SHARE });
    it.expectInvariants();
  });

  test("FI-7 a full payment before maturity pays the holder at once, and takes no more than is due", () => {
    const { it, invoice, pay } = setUp();
    expect(it.gains(["Cy", "Mia"], () => pay(1_000_000))).toEqual([-SHARE, SHARE]);
    expect(it.code("Cy", { kind: "invoice.pay", invoice, amount: amount(1) })).toBe("WRONG_STATUS");
    expect(it.ledger.wait(61n * DAY).receipts).toEqual([]);
  });

  test("FI-8 a shortfall at maturity is shared in proportion and recorded as one default", () => {
    const { it, invoice, receivable, pay, record } = setUp();
    it.passed(receivable, "Mia", "Sue", { amount: SHARE / 3 });
    expect(it.gains(["Mia", "Sue"], () => it.defaulted(invoice, 3_000))).toEqual([2_000, 1_000]);
    pay(10);
    it.ledger.wait(400n * DAY);
    expect(record("Cy")).toEqual({ defaults: 1, overdue: 1 });
    expect(it.code("Cy", it.placeOp({ paymentTerms: NET_60 }))).toBe("IN_DEFAULT");
    it.expectInvariants();
  });

  test("FI-8 attack: affiliating with the first creditor does not hide a default", () => {
    const { it, invoice, receivable, record } = setUp();
    it.passed(receivable, "Mia", "Cert", { price: 13_000 });
    mergeLegalEntities(it.ledger, "Mia", "Cy");
    it.defaulted(invoice);
    expect(record("Cy")).toEqual({ defaults: 1, overdue: 1 });
  });

  test("FI-8 a frozen debtor defaults, and a frozen or suspended holder is still paid the pool", () => {
    const { it, invoice, pay } = setUp();
    pay(1_000);
    for (const name of ["Cy", "Mia"]) freeze(it, name);
    change(it.ledger, "Mia", { status: "SUSPENDED" });
    expect(it.gains(["Cy", "Mia"], () => it.mature(invoice))).toEqual([0, 1_000]);
    expect(it.invoice(invoice).status).toBe("DEFAULTED");
    it.expectInvariants();
  });

  test("FI-8 a paused currency postpones maturity without a default", () => {
    const { it, invoice, record } = setUp();
    const currency = must(it.ledger.view.get(currencies, "EUR"), "EUR");
    pause(it);
    it.ledger.wait(62n * DAY);
    expect(it.invoice(invoice).status).toBe("OPEN");
    it.ledger.plant(currencies, "EUR", currency);
    expect(it.gains(["Mia"], () => it.ledger.wait(DAY))).toEqual([SHARE]);
    expect(record("Cy")).toBeUndefined();
  });

  test("FI-9 interest is simple, counts started days on the unpaid amount, and stops at the cap", () => {
    const { it, invoice, pay, due, record } = setUp();
    it.defaulted(invoice, 3_485);
    expect(due()).toBe(10_010);
    it.ledger.wait(10n * DAY - SECOND);
    expect(due()).toBe(10_100);
    it.ledger.wait(1n);
    expect(due()).toBe(10_110);
    pay(5_110);
    it.ledger.wait(20n * DAY);
    expect(due()).toBe(5_100);
    it.ledger.wait(1_000n * DAY);
    expect(due()).toBe(5_390);
    pay(5_390);
    expect(it.invoice(invoice)).toMatchObject({ status: "PAID", paid: SHARE + 500 });
    expect(record("Cy")).toEqual({ defaults: 1, overdue: 0 });
    it.expectInvariants();
  });

  test("FI-9 L-54 an outage after the default carries no interest, and an earlier one changes nothing", () => {
    const { it, invoice, pay, due } = setUp();
    outage(it.ledger, 2n * DAY);
    it.defaulted(invoice, 3_485);
    outage(it.ledger, 4n * DAY);
    it.ledger.wait(DAY);
    expect(due()).toBe(10_020);
    pay(10_020);
    expect(it.invoice(invoice).status).toBe("PAID");
  });

  test("FI-9 attack: tiny payments cannot divert one holder's interest to another", () => {
    const { it, invoice, receivable, pay, due } = setUp();
    it.passed(receivable, "Mia", "Sue", { amount: SHARE / 3 });
    it.defaulted(invoice);
    it.ledger.wait(DAY);
    const gains = it.gains(["Mia", "Sue"], () => {
      it.mustSend("Cy", ...Array.from({ length: 27 }, () => ({ kind: "invoice.pay", invoice, amount: 1 })));
      pay(due());
    });
    expect(gains).toEqual([8_990 + 18, 4_495 + 9]);
  });

  test("FI-11 the parties' accounts stay open until the holders are paid or waive their claims", () => {
    const { it, invoice, receivable, pay, due } = setUp();
    const dependents = () =>
      ["Cy", "Sue"].map((name) => accountOf(it.ledger.view, it.ledger.id(name)).dependents);
    const [units = 0] = dependents();
    const part = it.passed(receivable, "Mia", "Sue", { amount: 3_485 });
    expect(it.code("Sue", { kind: "participant.close" })).toBe("STILL_OPEN");
    expect(it.code("Sue", { kind: "receivable.waive", receivable: part })).toBe("WRONG_STATUS");
    it.defaulted(invoice);
    it.mustSend("Sue", { kind: "receivable.waive", receivable: part }, { kind: "participant.close" });
    expect(due()).toBe(10_010);
    pay(due());
    expect([it.invoice(invoice).status, dependents()]).toEqual(["WAIVED", [units - 1, 0]]);
    it.expectInvariants();
  });

  test("L-37 the debtor and other holders read the invoice, but not who holds its other parts", () => {
    const { it, invoice, receivable } = setUp();
    const part = it.passed(receivable, "Mia", "Sue", { amount: 100 });
    const member = (name: string) => ({ id: it.ledger.id(name), state: it.ledger.view, now: it.ledger.now });
    const names = ["Cy", "Mia", "Sue", "Max"];
    expect(names.filter((name) => canRead(member(name), invoices, invoice))).toEqual(["Cy", "Mia", "Sue"]);
    expect(names.filter((name) => canRead(member(name), receivables, part))).toEqual(["Sue"]);
  });
});
