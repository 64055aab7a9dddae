import { DAY, type Id, must } from "@touchmark/core";
import { isSameId, type Named } from "@touchmark/engine";
import { advances, receivables } from "../../../src/records/finance.ts";
import type { Answer, Changed, StaffDomain } from "../../staff/domain.ts";
import { invoiced, scene } from "../../staff/hostile-scenes.ts";
import { after, proposalsOf } from "../../staff/order-scenes.ts";
import { Deal, LENIENT } from "../../staff/order-states.ts";
import type { NamedScene, Scene } from "../../staff/scenes.ts";
import type { Ledger } from "../../support/ledger.ts";
import { free } from "../../support/money.ts";
import { plantRole } from "../certification/world.ts";

export const REPAYMENT = 150_000;

export class FinancedDeal extends Deal {
  /** Max lends against the order. Mia then spends all its money, so an invoice against it is worth nothing. */
  borrow(): this {
    const { ledger } = this;
    plantRole(ledger, "Max", "financier");

    const loan = { amount: REPAYMENT, repayment: REPAYMENT, lateInterest: { bpsPerYear: 0, capBps: 0 } };
    this.mustSend("Mia", { kind: "advance.request", order: this.id, financier: ledger.id("Max"), ...loan });
    this.mustSend("Max", { kind: "advance.fund", advance: this.order(this.id).advance });

    const everything = { currency: "EUR", amount: free(ledger, "Mia") };
    this.mustSend("Mia", { kind: "pay.transfer", to: ledger.id("Ada"), ...everything });
    return this;
  }

  consentOp(proposal: Named): Named {
    return { kind: "advance.consent", advance: must(this.order(this.id).advance, "an advance"), proposal };
  }
}

const FINANCED_STATES: Readonly<Record<string, () => FinancedDeal>> = {
  "financed and handed over": () => new FinancedDeal(LENIENT).borrow().make().handOver(),
  "financed and delivered": () => new FinancedDeal().borrow().make().ship().receive(),
};

function* consents(state: string, deal: FinancedDeal): Iterable<NamedScene> {
  for (const [what, proposal] of proposalsOf(deal)) {
    const proposed = after(deal.ledger, "Mia", deal.op("order.propose", proposal));
    if (proposed === undefined) continue;

    yield [
      `${state}: the financier accepts ${what}`,
      scene({ ledger: proposed }, "Max", deal.consentOp(proposal)),
    ];
  }
}

/** Mia's clerk offers her receivable to Max. */
function receivableOffer(price: number, repayment?: number): Scene {
  const { world, receivable } = invoiced();
  plantRole(world.ledger, "Max", "financier");
  world.mustSend("Cy", { kind: "pay.transfer", to: world.ledger.id("Max"), currency: "EUR", amount: 1_000 });

  const terms = { amount: 1_000, price, repayment, hasRecourse: false, until: world.after(DAY) };
  return scene(world, "Mia", { kind: "receivable.offer", receivable, to: world.ledger.id("Max"), ...terms });
}

function* answersAboutClaims(changed: Changed): Iterable<Answer> {
  for (const [receivable, { offer, holder, amount }] of changed(receivables)) {
    if (offer === undefined) continue;
    yield { by: offer.to, op: { kind: "receivable.accept", receivable, from: holder, amount, ...offer } };
  }
}

function loanTotal({ store }: Ledger, party: "maker" | "financier", company: Id<"acct">): number {
  const loans = store
    .all(advances)
    .filter(([, it]) => isSameId(it[party], company) && it.status === "FUNDED");
  return loans.reduce((total, [, it]) => total + it.repayment, 0);
}

export const financeStaff: StaffDomain = {
  *scenes() {
    yield ["a receivable is sold for nothing", receivableOffer(0)];
    yield ["a receivable is pledged for a loan of one cent", receivableOffer(1, 1_000)];
    for (const [state, build] of Object.entries(FINANCED_STATES)) yield* consents(state, build());
  },
  answers: answersAboutClaims,
  acceptances: ["receivable.accept"],
  debts: (ledger, company) => loanTotal(ledger, "maker", company),
  claims: (ledger, company) => loanTotal(ledger, "financier", company),
};
