import { type Id, must } from "@touchmark/core";
import { expect } from "vitest";
import type { Op } from "../../../src/ledger/ledger.ts";
import { type Invoice, invoices } from "../../../src/records/finance.ts";
import type { Amendment } from "../../../src/records/orders.ts";
import { invoiceViolations } from "../../invariants/invoices.ts";
import { amount } from "../../support/money.ts";
import { idIn } from "../certification/world.ts";
import { OrderFixture } from "../orders/order-fixture.ts";
import { NET_60 } from "../orders/payment-terms.ts";

type Propose = Extract<Op, { kind: "order.propose" }>;

export class InvoiceFixture extends OrderFixture {
  /** Settles an order with payment terms. Cy owes Mia `SHARE`. */
  invoiced(paymentTerms = NET_60): { readonly invoice: Id<"inv">; readonly receivable: Id<"rcv"> } {
    const receipt = this.mustSend("Cy", { kind: "order.confirm", order: this.delivered({ paymentTerms }) });
    return {
      invoice: idIn(receipt, "invoice.issued", "inv", "invoice"),
      receivable: idIn(receipt, "invoice.issued", "rcv", "receivable"),
    };
  }

  amendmentOf(order: Id<"ordr">, change: Partial<Amendment>): Omit<Propose, "kind"> {
    const { quantity, unitPrice, dueAt, lateMax, inspectionFee, configDigest } = this.terms(order);
    const terms = { quantity, unitPrice, dueAt, lateMax, inspectionFee, configDigest, ...change };
    return { order, proposal: { kind: "amend", terms } };
  }

  /** Leaves the participant with exactly this free balance. */
  setCash(name: string, cash: number): void {
    const [free = 0] = this.free(name);
    const money = { currency: "EUR", amount: amount(Math.abs(cash - free)) };
    if (cash > free) this.mustSend("Iss", { kind: "currency.mint", ...money, to: this.ledger.id(name) });
    if (cash < free) this.mustSend(name, { kind: "pay.transfer", ...money, to: this.ledger.id("Iss") });
  }

  mature(invoice: Id<"inv">): void {
    this.ledger.wait(this.invoice(invoice).dueAt - this.ledger.now);
  }

  /** The debtor Cy has only `cash` at maturity, and is given plenty afterwards. */
  defaulted(invoice: Id<"inv">, cash = 0): void {
    const [before = 0] = this.free("Cy");
    this.setCash("Cy", cash);
    this.mature(invoice);
    this.mustSend("Iss", {
      kind: "pay.transfer",
      currency: "EUR",
      amount: amount(before - cash),
      to: this.ledger.id("Cy"),
    });
  }

  invoice(id: Id<"inv"> | undefined): Invoice {
    return must(id && this.ledger.view.get(invoices, id), "an invoice");
  }

  override expectInvariants(): void {
    super.expectInvariants();
    expect(invoiceViolations(this.ledger.store)).toEqual([]);
  }
}
