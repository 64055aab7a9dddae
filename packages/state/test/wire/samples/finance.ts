import { Amount } from "@touchmark/core";
import { SAMPLE_AMOUNT, SAMPLE_TIME, type Samples, sampleDigest, sampleId } from "./sample.ts";

const [ada, ben, cy] = [sampleId("acct", 1), sampleId("acct", 2), sampleId("acct", 3)];
const [invoice, receivable, advance] = [sampleId("inv", 4), sampleId("rcv", 5), sampleId("advn", 6)];
const order = sampleId("ordr", 7);
const money = { currency: "EUR", amount: SAMPLE_AMOUNT };
const repayment = Amount.of(12_000);
const terms = { amount: SAMPLE_AMOUNT, price: Amount.of(11_000), repayment, hasRecourse: true };
const debt = { invoice, debtor: ada };
const part = { invoice, receivable };
const deal = { ...part, from: ben, to: cy, currency: "EUR", ...terms };
const loan = { advance, order, maker: ben, financier: cy };
const lateInterest = { bpsPerYear: 800, capBps: 2_000 };

export const financeSamples: Samples = {
  operations: [
    { kind: "invoice.pay", invoice, amount: SAMPLE_AMOUNT },
    { kind: "receivable.offer", receivable, to: cy, ...terms, until: SAMPLE_TIME },
    { kind: "receivable.rescind", receivable },
    { kind: "receivable.accept", receivable, from: ben, ...terms },
    { kind: "receivable.redeem", receivable },
    { kind: "receivable.claimRecourse", receivable },
    { kind: "receivable.waive", receivable },
    { kind: "advance.request", order, financier: cy, amount: Amount.of(11_000), repayment, lateInterest },
    { kind: "advance.cancel", advance },
    { kind: "advance.fund", advance },
    { kind: "advance.consent", advance, proposal: { kind: "cancel" } },
    { kind: "advance.repay", advance },
  ],
  timers: [
    { kind: "invoice.matures", invoice },
    { kind: "invoice.recourseEnds", invoice },
  ],
  events: [
    {
      kind: "invoice.issued",
      ...debt,
      creditor: ben,
      receivable,
      origin: "order",
      order,
      ...money,
      dueAt: SAMPLE_TIME,
    },
    { kind: "invoice.funded", ...debt, ...money },
    { kind: "invoice.distributed", ...debt, ...money },
    { kind: "invoice.postponed", ...debt, dueAt: SAMPLE_TIME },
    { kind: "invoice.defaulted", ...debt, ...money },
    { kind: "invoice.closed", ...debt, status: "PAID" },
    { kind: "receivable.split", ...part, source: sampleId("rcv", 8), holder: ben, ...money },
    { kind: "receivable.offered", ...deal, until: SAMPLE_TIME },
    { kind: "receivable.rescinded", ...part, from: ben, to: cy },
    { kind: "receivable.sold", ...deal, repayment: undefined },
    { kind: "receivable.pledged", ...deal },
    { kind: "receivable.redeemed", ...part, holder: ben, financier: cy, ...money },
    { kind: "receivable.paid", ...part, payee: cy, holder: ben, ...money },
    { kind: "receivable.returned", ...part, by: cy, seller: ben, claim: sampleId("inv", 9) },
    { kind: "receivable.waived", ...part, by: cy, holder: ben, ...money, isPledge: true },
    { kind: "receivable.recourseEnded", ...part, holder: cy, seller: ben, financier: undefined },
    { kind: "advance.requested", ...loan, ...money, repayment },
    { kind: "advance.cancelled", ...loan },
    { kind: "advance.funded", ...loan, ...money },
    { kind: "advance.consented", order, digest: sampleDigest(10) },
    { kind: "advance.ended", ...loan, ...money, shortfall: invoice },
  ],
};
