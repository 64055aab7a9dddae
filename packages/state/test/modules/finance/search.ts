/** The sale of a receivable, and an advance on an order, as side deals in the search for broken guarantees. */
import { DAY, HOUR } from "@touchmark/core";
import { receivables } from "../../../src/index.ts";
import type { Deal } from "../../guarantees/deal.ts";
import type { SearchDomain } from "../../guarantees/domain.ts";
import { PRICE } from "../../guarantees/network.ts";
import * as ops from "../../guarantees/operations.ts";
import type { Stages } from "../../guarantees/side-steps.ts";

const OVERDUE_TIME = 50n * DAY;
/** More than the price of one unit, so that the loss of any unit leaves a shortfall. */
const ADVANCE = 1.5 * PRICE;

function borrow(deal: Deal): void {
  const { advance } =
    deal
      .act("Maker", "request an advance", {
        kind: "advance.request",
        order: deal.order,
        financier: "Financier",
        amount: ADVANCE,
        repayment: ADVANCE,
        lateInterest: ops.CREDIT_TERMS.lateInterest,
      })
      .last("advance.requested") ?? {};
  if (advance !== undefined) deal.act("Financier", "fund the advance", { kind: "advance.fund", advance });
}

function sellReceivable(deal: Deal, hasRecourse: boolean): undefined {
  const { seller } = deal.scenario;
  const [first] = deal.world.view.receivables(seller);
  if (first === undefined) return;
  const terms = { receivable: first.id, amount: first.unpaid, price: first.unpaid, hasRecourse };
  const label = `receivable ${hasRecourse ? "with" : "without"} recourse`;
  deal.act(seller, `offer ${label}`, {
    kind: "receivable.offer",
    ...terms,
    to: "Financier",
    until: deal.world.inDays(1),
  });
  deal.act("Financier", `buy ${label}`, { kind: "receivable.accept", ...terms, from: seller });
}

/** The buyer lets the invoice become overdue, and then returns goods. The financier turns to the seller. */
function* failToPay(deal: Deal): Stages {
  const [bought] = deal.pick("Buyer", deal.product, deal.quantity / 2);
  if (bought === undefined) return;
  sellReceivable(deal, true);
  for (const duration of [ops.CREDIT_TERMS.period + HOUR, OVERDUE_TIME]) deal.world.wait(duration);
  yield "overdue";
  yield* deal.sendBack(bought, "RMA-3", "returning overdue goods");
  for (const { id } of deal.world.view.receivables("Financier"))
    deal.act("Financier", `recourse ${id}`, { kind: "receivable.claimRecourse", receivable: id });
}

export const financeSearch: SearchDomain = {
  sideDeals: [
    { name: "finance deal", chance: () => 0.7, play: (deal) => sellReceivable(deal, false) },
    { name: "default deal", chance: () => 0, play: failToPay },
    { name: "advance deal", chance: ({ deal }) => (deal === "escrow" ? 0.5 : 0), ordered: borrow },
  ],
  adapt(prng, scenario) {
    const { deal, seller, hostile, sequels } = scenario;
    // A financier can turn against either side, and both sides together can turn against the financier.
    if (sequels.includes("advance deal") && scenario.staff === undefined && prng.chance(0.6)) {
      const added = prng.pick([["Financier"], ["Maker", "Buyer"]]);
      return { ...scenario, proposer: undefined, hostile: [...new Set([...hostile, ...added])] };
    }
    // Only a hostile buyer defaults, on an honest seller.
    return deal === "credit" && hostile.includes("Buyer") && !hostile.includes(seller) && prng.chance(0.2)
      ? { ...scenario, isInsolvent: true, sequels: ["default deal", ...sequels] }
      : scenario;
  },
  plausible: {
    "receivable.accept": (draw, { view }) => {
      const receivable = draw.id("rcv");
      const it = view.state.find(receivables, receivable);
      return it?.offer && { receivable, from: it.holder, amount: it.amount, ...it.offer };
    },
  },
  routines: [[2, "receivable.offer", "receivable.rescind"]],
};
