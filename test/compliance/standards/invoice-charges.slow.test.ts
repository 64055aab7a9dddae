/** Compares the totals of exported invoices with the money that the ledger moves. */

import { DAY, must } from "@touchmark/core";
import { parseParties, ublInvoice } from "@touchmark/standards";
import { PAY_IN_FULL, type PurchaseOrder } from "@touchmark/state";
import {
  readCreditCharge,
  readInvoiceCharge,
  readOrderCharge,
  readReceiptCharge,
} from "@touchmark/tasks/internal/invoices";
import { expect, test } from "vitest";
import { brokenRules, isAbsent, textsAt } from "../../../packages/standards/test/ubl/schematron.ts";
import { InvoiceFixture } from "../../../packages/state/test/modules/invoices/invoice-fixture.ts";
import { NET_60, SHARE } from "../../../packages/state/test/modules/orders/payment-terms.ts";
import { difference } from "../../../packages/state/test/modules/purchasing/purchasing-fixture.ts";
import { ON_TERMS, ReturnFixture } from "../../../packages/state/test/modules/purchasing/return-fixture.ts";
import { amount } from "../../../packages/state/test/support/money.ts";
import { readerOf } from "../ledger-reader.ts";

test.each([
  ["in full", 0, 0, 0n, []],
  ["late", 0, 0, 12n * DAY, ["Penalty for late delivery"]],
  [
    "late, for fewer units and with a reduction",
    1,
    2_500,
    12n * DAY,
    ["Penalty for late delivery", "Price reduction by ruling or agreement"],
  ],
])(
  "an order that settles %s is invoiced for what the buyer loses",
  async (_, voided, buyerBps, delay, reasons) => {
    const fixture = new InvoiceFixture();
    const [before = 0] = fixture.free("Cy");
    const order = fixture.ready();
    const { units, terms, inspectionEarned, handovers } = fixture.order(order);
    const proposal = {
      kind: "settle",
      ruling: { ...PAY_IN_FULL, voidUnits: units.slice(0, voided), buyerBps },
      inspectionEarned,
      handovers,
    } as const;
    fixture.mustSend("Mia", { kind: "order.propose", order, proposal });
    await expect(readOrderCharge(readerOf(fixture), order)).rejects.toThrow("is READY, not SETTLED");
    expect(
      fixture.codeAt(fixture.after(delay + 1_000_000_000n), "Cy", { kind: "order.approve", order, proposal }),
    ).toBe("ok");

    const { total, paid, allowances, lines } = await readOrderCharge(readerOf(fixture), order);
    const item = must(lines[0], "a line");
    const inspection = fixture.order(order).inspectionEarned;
    expect([before - total - inspection]).toEqual(fixture.free("Cy"));
    expect({ paid, quantity: item.quantity, reasons: allowances.map((it) => it.reason) }).toEqual({
      paid: total,
      quantity: terms.quantity - voided,
      reasons,
    });
    expect(allowances.reduce((sum, it) => sum + it.amount, total)).toBe(item.quantity * terms.unitPrice);
  },
);

test("with payment terms, the totals of the order and its invoice add up to the price of the goods", async () => {
  const fixture = new InvoiceFixture();
  const { invoice } = fixture.invoiced(NET_60);
  const order = must(fixture.invoice(invoice).order, "the order");
  const { quantity, unitPrice } = fixture.terms(order);
  const [escrow, credit] = [
    await readOrderCharge(readerOf(fixture), order),
    await readInvoiceCharge(readerOf(fixture), invoice),
  ];
  expect(credit).toMatchObject({ total: SHARE, paid: 0, payee: undefined, notes: [] });
  expect(escrow.total + credit.total).toBe(quantity * unitPrice);
});

test("payments before and after a default count as paid, and interest does not", async () => {
  const fixture = new InvoiceFixture();
  const funds = { currency: "EUR", amount: amount(20_000) };
  fixture.mustSend("Iss", { kind: "currency.mint", to: fixture.ledger.id("Cert"), ...funds });
  const { invoice } = fixture.invoiced();
  const paid = async () => (await readInvoiceCharge(readerOf(fixture), invoice)).paid;
  fixture.mustSend("Cy", { kind: "invoice.pay", invoice, amount: amount(1_000) });
  expect(await paid()).toBe(1_000);
  fixture.defaulted(invoice, 500);
  expect(await paid()).toBe(1_500);
  fixture.mustSend("Cert", { kind: "pay.transfer", to: fixture.ledger.id("Cy"), ...funds });
  expect(
    fixture.codeAt(fixture.after(10n * DAY), "Cy", {
      kind: "invoice.pay",
      invoice,
      amount: amount(2 * SHARE),
    }),
  ).toBe("ok");
  expect(fixture.invoice(invoice).paid).toBeGreaterThan(SHARE);
  expect(await paid()).toBe(SHARE);
});

/** The invoice for a receipt of two lines, and the credit note for a return from the first. */
async function purchaseDocuments(payment: PurchaseOrder["payment"]) {
  const it = new ReturnFixture();
  const order = it.confirmed({
    reference: "4500017",
    payment,
    lines: [it.line(120, 119, 10), it.line(7, 238, 1)],
  });
  const items = [120, 7].map((count, line) => ({ ...it.portion(count), line }));
  const shipment = it.despatched(0, { order, items });
  it.mustSend("Cy", it.receiveOp(shipment, difference({ missing: 5 })));
  const { id } = it.creditNote(it.adjustment(shipment, 20));
  const charge = await readReceiptCharge(readerOf(it), shipment);
  const party = { name: "Firm", country: "DE", "vat-id": "DE123456789" };
  const file = {
    parties: { [charge.seller.id]: party, [charge.buyer.id]: party },
    vat: { category: "S", rate: 19 },
  };
  const parties = parseParties("parties.yaml", JSON.stringify(file));
  return {
    invoice: ublInvoice(charge, parties),
    credit: ublInvoice(await readCreditCharge(readerOf(it), id), parties),
  };
}

test.each([ON_TERMS.payment, { kind: "receipt" }, { kind: "outside" }] as const)(
  "with the payment $kind, the lines of an invoice and a credit note match the receipt and the return",
  async (payment) => {
    const { invoice, credit } = await purchaseDocuments(payment);
    const contents = (xml: string, line: string, quantity: string) =>
      [
        "OrderReference/ID",
        `${line}/${quantity}`,
        `${line}/Price/PriceAmount`,
        "LegalMonetaryTotal/TaxInclusiveAmount",
      ].map((it) => textsAt(xml, it).join(" "));
    expect(contents(invoice, "InvoiceLine", "InvoicedQuantity")).toEqual([
      "4500017",
      "115 7",
      "0.10 2.00",
      "30.35",
    ]);
    expect(contents(credit, "CreditNoteLine", "CreditedQuantity")).toEqual(["4500017", "20", "0.10", "2.38"]);
    expect(textsAt(credit, "BillingReference/InvoiceDocumentReference/ID")).toEqual(textsAt(invoice, "ID"));
  },
);

const SCHEMATRON_TIMEOUT_MS = 120_000;

test.skipIf(isAbsent)(
  "a receipt's invoice and its credit note break no fatal rule of EN 16931",
  async () => {
    expect(Object.values(await purchaseDocuments(ON_TERMS.payment)).flatMap(brokenRules)).toEqual([]);
  },
  SCHEMATRON_TIMEOUT_MS,
);
