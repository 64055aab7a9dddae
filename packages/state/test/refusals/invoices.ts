import { DAY } from "@touchmark/core";
import type { Op } from "../../src/ledger/ledger.ts";
import { creditRecords } from "../../src/records/finance.ts";
import { InvoiceFixture } from "../modules/invoices/invoice-fixture.ts";
import { NET_60, SHARE } from "../modules/orders/payment-terms.ts";
import { RfqFixture } from "../modules/rfqs/rfq-fixture.ts";
import type { Ledger, LedgerOptions } from "../support/ledger.ts";
import { amount } from "../support/money.ts";
import { type Case, casesOf } from "./cases.ts";
import { freeze, pause } from "./orders.ts";

export function markOverdue({ ledger }: { readonly ledger: Ledger }, name: string): void {
  ledger.plant(creditRecords, ledger.id(name), { defaults: 1, overdue: 1 });
}

/** The cases of an operation that `payer` pays for. `prepare` returns the operation. */
export function paying<Fixture extends InvoiceFixture>(payer: string, prepare: (it: Fixture) => Op) {
  const after = (change: (it: Fixture) => unknown) => (it: Fixture) => {
    const op = prepare(it);
    change(it);
    it.code(payer, op);
  };
  return {
    ok: after(() => undefined),
    INSUFFICIENT_FUNDS: after((it) => it.setCash(payer, 1)),
    FROZEN: after((it) => freeze(it, payer)),
    CURRENCY_PAUSED: after(pause),
  };
}

const ORDERS = casesOf((options: LedgerOptions) => new InvoiceFixture(options), {
  "invoice.pay": {
    ...paying("Cy", (it) => ({ kind: "invoice.pay", invoice: it.invoiced().invoice, amount: amount(SHARE) })),
    AMOUNT_ZERO: (it) =>
      it.code("Cy", { kind: "invoice.pay", invoice: it.invoiced().invoice, amount: amount(0) }),
  },
  "invoice.matures": { ok: (it) => it.mature(it.invoiced().invoice) },
  "invoice.recourseEnds": { ok: (it) => [it.defaulted(it.invoiced().invoice), it.ledger.wait(90n * DAY)] },
  "receivable.waive": {
    ok: (it) => {
      const { invoice, receivable } = it.invoiced();
      it.defaulted(invoice);
      it.code("Mia", { kind: "receivable.waive", receivable });
    },
  },
  "order.approve": {
    IN_DEFAULT: (it) => {
      const amendment = it.amendmentOf(it.accepted({ paymentTerms: NET_60 }), { unitPrice: amount(6_000) });
      it.mustSend("Mia", { kind: "order.propose", ...amendment });
      markOverdue(it, "Cy");
      it.code("Cy", { kind: "order.approve", ...amendment });
    },
  },
  "order.place": {
    IN_DEFAULT: (it) => [markOverdue(it, "Cy"), it.code("Cy", it.placeOp({ paymentTerms: NET_60 }))],
  },
  "offer.take": {
    IN_DEFAULT: (it) => {
      const id = it.offer({ agreement: { ...it.offerOp().agreement, paymentTerms: NET_60 } });
      markOverdue(it, "Cy");
      it.code("Cy", { kind: "offer.take", offer: id, quantity: 1, configDigest: undefined });
    },
  },
});

const RFQS = casesOf((options: LedgerOptions) => new RfqFixture(options), {
  "rfq.publish": {
    IN_DEFAULT: (it) => [markOverdue(it, "Cy"), it.code("Cy", it.publishOp({ paymentTerms: NET_60 }))],
  },
});

export const INVOICES: readonly Case[] = [...ORDERS, ...RFQS];
