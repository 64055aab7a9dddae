import { DAY, type Id, must } from "@touchmark/core";
import { expect } from "vitest";
import type { Op } from "../../../src/ledger/ledger.ts";
import { type Advance, advances, type Receivable, receivables } from "../../../src/records/finance.ts";
import type { LedgerOptions } from "../../support/ledger.ts";
import { amount } from "../../support/money.ts";
import { idIn, plantRole } from "../certification/world.ts";
import { InvoiceFixture } from "../invoices/invoice-fixture.ts";
import { LATE_INTEREST } from "../orders/payment-terms.ts";
import { advanceViolations } from "./invariants.ts";

export { NET_60, SHARE } from "../orders/payment-terms.ts";

export interface Deal {
  readonly amount?: number;
  readonly price?: number;
  readonly repayment?: number;
  readonly hasRecourse?: boolean;
}

type OpOf<Kind> = Extract<Op, { kind: Kind }>;

/** The invoice fixture with two financiers, Cert and Cert2, who have 20,000 each. */
export class FinanceFixture extends InvoiceFixture {
  constructor(options: LedgerOptions = {}) {
    super(options);
    const mints = ["Cert", "Cert2"].map((name) => {
      plantRole(this.ledger, name, "financier");
      return { kind: "currency.mint", currency: "EUR", to: this.ledger.id(name), amount: amount(20_000) };
    });
    this.mustSend("Iss", ...mints);
  }

  offerOf(receivable: Id<"rcv">, to: string, deal: Deal = {}): OpOf<"receivable.offer"> {
    const terms = this.termsOf(receivable, deal);
    return { kind: "receivable.offer", receivable, to: this.ledger.id(to), ...terms, until: this.after(DAY) };
  }

  acceptanceOf(receivable: Id<"rcv">, from: string, deal: Deal = {}): OpOf<"receivable.accept"> {
    return {
      kind: "receivable.accept",
      receivable,
      from: this.ledger.id(from),
      ...this.termsOf(receivable, deal),
    };
  }

  private termsOf(receivable: Id<"rcv">, deal: Deal) {
    const { price = 0, repayment, hasRecourse = false } = deal;
    return {
      amount: amount(deal.amount ?? this.receivable(receivable).amount),
      price: amount(price),
      repayment: repayment === undefined ? undefined : amount(repayment),
      hasRecourse,
    };
  }

  /** Returns the receivable that is on offer, which is new if the deal is for a part. */
  offered(receivable: Id<"rcv">, from: string, to: string, deal: Deal = {}): Id<"rcv"> {
    const receipt = this.mustSend(from, this.offerOf(receivable, to, deal));
    return idIn(receipt, "receivable.offered", "rcv", "receivable");
  }

  /** Sells or pledges the receivable, or a part of it. */
  passed(receivable: Id<"rcv">, from: string, to: string, deal: Deal = {}): Id<"rcv"> {
    const id = this.offered(receivable, from, to, deal);
    this.mustSend(to, this.acceptanceOf(id, from, deal));
    return id;
  }

  requestOf(order: Id<"ordr">, lent = 10_000, repayment = 10_300): OpOf<"advance.request"> {
    const money = { amount: amount(lent), repayment: amount(repayment) };
    return {
      kind: "advance.request",
      order,
      financier: this.ledger.id("Cert"),
      ...money,
      lateInterest: LATE_INTEREST,
    };
  }

  requested(order: Id<"ordr">): Id<"advn"> {
    return idIn(this.mustSend("Mia", this.requestOf(order)), "advance.requested", "advn", "advance");
  }

  /** Cert lends Mia 10,000 against a repayment of 10,300. */
  funded(order: Id<"ordr">): Id<"advn"> {
    const advance = this.requested(order);
    this.mustSend("Cert", { kind: "advance.fund", advance });
    return advance;
  }

  receivable(id: Id<"rcv">): Receivable {
    return must(this.ledger.view.get(receivables, id), "a receivable");
  }

  advance(id: Id<"advn">): Advance {
    return must(this.ledger.view.get(advances, id), "an advance");
  }

  /** How the free balances of these participants change while `act` runs. */
  gains(names: readonly string[], act: () => unknown): readonly number[] {
    const before = this.free(...names);
    act();
    return this.free(...names).map((it, i) => it - (before[i] ?? 0));
  }

  override expectInvariants(): void {
    super.expectInvariants();
    expect(advanceViolations(this.ledger.store)).toEqual([]);
  }
}
