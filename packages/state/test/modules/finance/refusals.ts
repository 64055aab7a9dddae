import { DAY, type Id, must } from "@touchmark/core";
import { type Case, casesOf } from "../../refusals/cases.ts";
import { markOverdue, paying } from "../../refusals/invoices.ts";
import { type Deal, FinanceFixture, NET_60, SHARE } from "./finance-fixture.ts";

const SALE: Deal = { price: 13_000 };
const PLEDGE: Deal = { price: 9_000, repayment: 9_500 };
const CANCEL = { kind: "cancel" } as const;

function offer(it: FinanceFixture, deal: Deal, to = "Cert", receivable = it.invoiced().receivable) {
  return it.code("Mia", it.offerOf(receivable, to, deal));
}

function pledged(it: FinanceFixture): Id<"rcv"> {
  return it.passed(it.invoiced().receivable, "Mia", "Cert", PLEDGE);
}

/** Sends an operation on a receivable that Mia sold or pledged to Cert before Cy defaulted. */
function afterDefault(kind: "receivable.claimRecourse" | "receivable.waive", by: string, deal: Deal) {
  return (it: FinanceFixture) => {
    const { invoice, receivable } = it.invoiced();
    it.passed(receivable, "Mia", "Cert", deal);
    it.defaulted(invoice);
    it.code(by, { kind, receivable });
  };
}

export const FINANCE: readonly Case[] = casesOf((options) => new FinanceFixture(options), {
  "receivable.offer": {
    ok: (it) => offer(it, SALE),
    RECEIVABLE_PLEDGED: (it) => offer(it, SALE, "Cert2", pledged(it)),
    RECEIVABLE_OFFERED: (it) => offer(it, SALE, "Cert2", it.offered(it.invoiced().receivable, "Mia", "Cert")),
    AMOUNT_NOT_COVERED: (it) => offer(it, { amount: SHARE + 1 }),
    AMOUNT_ZERO: (it) => offer(it, { amount: 0 }),
    SAME_PARTY: (it) => offer(it, SALE, "Mia"),
    IN_DEFAULT: (it) => [markOverdue(it, "Mia"), offer(it, { ...SALE, hasRecourse: true })],
    TOO_MANY_PARTS: (it) => {
      const small = it.passed(it.invoiced().receivable, "Mia", "Sue", { amount: 100 });
      it.code("Sue", it.offerOf(small, "Max", { amount: 50 }));
    },
  },
  "receivable.rescind": {
    ok: (it) =>
      it.code("Cert", {
        kind: "receivable.rescind",
        receivable: it.offered(it.invoiced().receivable, "Mia", "Cert"),
      }),
    WRONG_STATUS: (it) =>
      it.code("Mia", { kind: "receivable.rescind", receivable: it.invoiced().receivable }),
  },
  "receivable.accept": {
    ...paying("Cert", (it: FinanceFixture) =>
      it.acceptanceOf(it.offered(it.invoiced().receivable, "Mia", "Cert", SALE), "Mia", SALE),
    ),
    TERMS_CHANGED: (it) =>
      it.code("Cert", it.acceptanceOf(it.offered(it.invoiced().receivable, "Mia", "Cert", SALE), "Mia")),
    ROLE_MISSING: (it) =>
      it.code(
        "Max",
        it.acceptanceOf(it.offered(it.invoiced().receivable, "Mia", "Max", PLEDGE), "Mia", PLEDGE),
      ),
  },
  "receivable.redeem": paying("Mia", (it: FinanceFixture) => ({
    kind: "receivable.redeem",
    receivable: pledged(it),
  })),
  "receivable.claimRecourse": {
    ok: afterDefault("receivable.claimRecourse", "Cert", { ...SALE, hasRecourse: true }),
    NO_RECOURSE: afterDefault("receivable.claimRecourse", "Cert", SALE),
    RECEIVABLE_PLEDGED: afterDefault("receivable.claimRecourse", "Mia", PLEDGE),
  },
  "receivable.waive": {
    ok: afterDefault("receivable.waive", "Cert", SALE),
    RECEIVABLE_PLEDGED: afterDefault("receivable.waive", "Mia", PLEDGE),
  },
  "advance.request": {
    ok: (it) => it.requested(it.accepted()),
    NOT_IN_ESCROW: (it) => it.code("Mia", it.requestOf(it.accepted({ paymentTerms: NET_60 }))),
    AMOUNT_ZERO: (it) => it.code("Mia", it.requestOf(it.accepted(), 0)),
    AMOUNT_NOT_COVERED: (it) => it.code("Mia", it.requestOf(it.accepted(), 1, SHARE + 1)),
    IN_DEFAULT: (it) => [markOverdue(it, "Mia"), it.code("Mia", it.requestOf(it.accepted()))],
  },
  "advance.cancel": {
    ok: (it) => it.code("Cert", { kind: "advance.cancel", advance: it.requested(it.accepted()) }),
    WRONG_STATUS: (it) => it.code("Mia", { kind: "advance.cancel", advance: it.funded(it.accepted()) }),
  },
  "advance.fund": paying("Cert", (it: FinanceFixture) => ({
    kind: "advance.fund",
    advance: it.requested(it.accepted()),
  })),
  "advance.repay": paying("Mia", (it: FinanceFixture) => ({
    kind: "advance.repay",
    advance: it.funded(it.accepted()),
  })),
  "advance.consent": {
    ok: (it) => {
      const order = it.accepted();
      it.mustSend("Cy", { kind: "order.propose", order, proposal: CANCEL });
      it.code("Cert", { kind: "advance.consent", advance: it.funded(order), proposal: CANCEL });
    },
    TERMS_CHANGED: (it) =>
      it.code("Cert", { kind: "advance.consent", advance: it.funded(it.accepted()), proposal: CANCEL }),
  },
  "unit.accept": {
    CONSENT_MISSING: (it) => {
      const order = it.shipped();
      it.funded(order);
      it.take(order, 3);
      const unit = must(it.order(order).units[0], "a unit");
      const back = { unit, what: "custody", price: undefined } as const;
      it.mustSend("Cy", { kind: "unit.offer", ...back, to: it.ledger.id("Mia"), until: it.after(DAY) });
      it.code("Mia", { kind: "unit.accept", ...back });
    },
  },
  "order.approve": {
    CONSENT_MISSING: (it) => {
      const order = it.accepted();
      it.funded(order);
      it.mustSend("Cy", { kind: "order.propose", order, proposal: CANCEL });
      it.code("Mia", { kind: "order.approve", order, proposal: CANCEL });
    },
  },
});
