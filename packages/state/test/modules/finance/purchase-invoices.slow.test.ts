/** Receivables from purchase orders, and their holders after a return of the goods. */
import { DAY, must } from "@touchmark/core";
import { describe, expect, test } from "vitest";
import { Company } from "../../../../engine/test/modules/identity/staff-world.ts";
import { receivables } from "../../../src/records/finance.ts";
import { invoiceViolations } from "../../invariants/invoices.ts";
import { free } from "../../support/money.ts";
import { idIn, plantRole } from "../certification/world.ts";
import { ON_TERMS, ReturnFixture } from "../purchasing/return-fixture.ts";

/** Mia has delivered 100 pieces to Cy for 1,000, due in 60 days. Ben is a financier. */
function invoiced(paymentTerms = ON_TERMS.payment.terms) {
  const it = new ReturnFixture();
  const { ledger } = it;
  plantRole(ledger, "Ben", "financier");
  it.mustSend("Iss", { kind: "currency.mint", currency: "EUR", to: ledger.id("Ben"), amount: 10_000 });
  const hidden = new Map<string, number>();
  const wealth = () => ["Cy", "Mia", "Ben"].map((name) => free(ledger, name) + (hidden.get(name) ?? 0));
  const before = wealth();
  const { shipment } = it.delivery({ payment: { kind: "invoice", terms: paymentTerms } });
  const {
    id: invoice,
    receivables: [receivable],
  } = it.invoiceOf(shipment);
  const terms = { receivable, amount: 1_000, price: 1_000, hasRecourse: true };
  const offer = { kind: "receivable.offer", ...terms, to: ledger.id("Ben"), until: it.after(DAY) };
  const hide = (name: string) => {
    const amount = free(ledger, name);
    if (amount > 0)
      it.mustSend(name, { kind: "pay.transfer", to: ledger.id("Ada"), currency: "EUR", amount });
    hidden.set(name, amount + (hidden.get(name) ?? 0));
  };
  const finance = (repayment?: number) => {
    it.mustSend("Mia", { ...offer, repayment });
    it.mustSend("Ben", { kind: "receivable.accept", ...terms, repayment, from: ledger.id("Mia") });
  };
  /** The gains of Cy, Mia and Ben after every deadline, while the thief keeps its account empty. */
  const gains = (thief: string) => {
    for (let step = 0; step < 6; step++) {
      hide(thief);
      ledger.wait(16n * DAY);
      it.send("Ben", { kind: "receivable.claimRecourse", receivable });
    }
    it.expectInvariants();
    return wealth().map((now, at) => now - must(before[at], "a balance"));
  };
  return { it, shipment, invoice, receivable, offer, hide, finance, gains };
}

describe.each(["Cy", "Mia"])("RT-7 while %s keeps its account empty", (thief) => {
  test.each(
    ["kept", "pledged", "sold"].flatMap((state) => [0, 300, 1_000].map((paid) => [state, paid] as const)),
  )("a full return leaves everyone even, if the receivable is %s and %i is paid", (state, amount) => {
    const { it, shipment, invoice, finance, gains } = invoiced();
    if (state !== "kept") finance(state === "pledged" ? 1_000 : undefined);
    if (amount > 0) it.mustSend("Cy", { kind: "invoice.pay", invoice, amount });
    for (const count of [40, 40, 20]) it.creditNote(it.adjustment(shipment, count));
    expect(gains(thief)).toEqual([0, 0, 0]);
  });
});

test("RT-7 an offer of the receivable does not keep the invoice of returned goods open", () => {
  const { it, shipment, offer, gains } = invoiced();
  it.mustSend("Mia", offer, it.receiveOp(it.adjustment(shipment, 100)));
  expect(gains("Mia")).toEqual([0, 0, 0]);
});

test("RT-7 a supplier that cannot pay the credit cannot take the goods back", () => {
  const { it, shipment, finance, hide } = invoiced();
  finance();
  hide("Mia");
  expect(it.trySend("Mia", it.receiveOp(it.adjustment(shipment, 100)))).toBe("INSUFFICIENT_FUNDS");
});

test.each(["Mia", "Ben"])("RT-7 a debt that %s waived is not refunded", (holder) => {
  const { it, shipment, invoice, receivable, finance, hide, gains } = invoiced();
  if (holder === "Ben") finance();
  it.mustSend("Cy", { kind: "invoice.pay", invoice, amount: 300 });
  it.creditNote(it.adjustment(shipment, 20));
  hide("Cy");
  it.ledger.wait(61n * DAY);
  it.mustSend(holder, { kind: "receivable.waive", receivable });
  for (const count of [20, 60]) it.creditNote(it.adjustment(shipment, count));
  expect(gains("Cy")[0]).toBe(0);
});

test.each([0, 40, 100])(
  "FI-10 after late interest and a return of %i, recourse costs only the face value",
  (count) => {
    const lateInterest = { bpsPerYear: 10_000, capBps: 10_000 };
    const { it, shipment, finance, hide, gains } = invoiced({ ...ON_TERMS.payment.terms, lateInterest });
    finance();
    hide("Cy");
    for (const days of [61n, 50n]) it.ledger.wait(days * DAY);
    if (count > 0) it.creditNote(it.adjustment(shipment, count));
    expect(gains("Cy")).toEqual([0, 0, 0]);
  },
);

test.each(["sold", "pledged"])("RT-7 attack: a credit leaves a receivable whole that is %s", (state) => {
  const it = new ReturnFixture();
  const { ledger } = it;
  plantRole(ledger, "Max", "financier");
  const { shipment } = it.delivery(ON_TERMS);
  const terms = {
    amount: 700,
    price: 1,
    repayment: state === "pledged" ? 700 : undefined,
    hasRecourse: false,
  };
  const offer = {
    kind: "receivable.offer",
    receivable: it.invoiceOf(shipment).receivables[0],
    to: ledger.id("Max"),
    until: it.after(DAY),
  };
  const receivable = idIn(it.send("Mia", { ...offer, ...terms }), "receivable.offered", "rcv", "receivable");
  it.mustSend("Cy", new Company(ledger).pay(1));
  it.mustSend("Max", { kind: "receivable.accept", receivable, from: ledger.id("Mia"), ...terms });
  const { deducted, covered } = it.creditNote(it.adjustment(shipment, 50));
  expect([deducted, ledger.view.get(receivables, receivable)?.unpaid]).toEqual([300, 700]);
  expect([covered, it.invoiceOf(shipment).pooled]).toEqual([200, 200]);
});

test("PO-5 the receivable of a receipt can be sold", () => {
  const it = new ReturnFixture();
  const order = it.confirmed(ON_TERMS);
  const receive = it.receiveOp(it.despatched(40, { order }));
  const receivable = idIn(it.send("Cy", receive), "invoice.issued", "rcv", "receivable");
  const [from, to] = [it.ledger.id("Mia"), it.ledger.id("Max")];
  const sale = { receivable, amount: 20, price: 0, hasRecourse: false };
  it.mustSend("Mia", { kind: "receivable.offer", ...sale, to, until: it.after(DAY) });
  it.mustSend("Max", { kind: "receivable.accept", ...sale, from });
  it.ledger.wait(61n * DAY);
  expect(it.ledger.view.get(receivables, receivable)).toMatchObject({ holder: to, paid: 20 });
  expect(invoiceViolations(it.ledger.store)).toEqual([]);
});
