/**
 * 1. Nobody pays for goods that the supplier took back. Nobody gets back more than they paid, except through a
 * payer's knowing offer, such as a recall's refund.
 */
import { type Deal, RESALE_PRICE } from "../deal.ts";
import { companyOf, PRICE, STARTING_CASH } from "../network.ts";
import type { View } from "../observe.ts";
import { isMadeToOrder } from "../scenario.ts";
import { sum } from "../values.ts";
import { eventsOf, type Step } from "../world.ts";
import type { Violation } from "./oracle.ts";
import { arbiterFeeOf, orders } from "./orders.ts";
import { agreedCosts, sideDeals } from "./side-deals.ts";

/** Debts count at face value, because a default breaks no guarantee. */
function wealth(view: View, company: string): number {
  return (
    view.cash(company) +
    sum(view.receivables(company), (it) => it.unpaid) -
    sum(view.debts(company), (it) => it.unpaid)
  );
}

function isProduction({ events }: Step): boolean {
  return events.some((it) => it.kind === "job.produced" || it.kind === "unit.made");
}

/** The refunds that a recall's issuer or a warrantor has chosen to pay. */
function refundsIn(steps: readonly Step[]) {
  return [
    ...eventsOf(steps, "unit.recallRefunded"),
    ...eventsOf(steps, "warranty.answered").flatMap(({ unit, warrantor, refund }) =>
      refund === undefined ? [] : { unit, issuer: warrantor, amount: refund.amount },
    ),
  ];
}

/** The products that the company gained or lost by trade in this step. */
function traded(deal: Deal, step: Step, company: string): number {
  if (isProduction(step) || ["scrap", "receipt by Reseller"].includes(step.request?.label ?? "")) return 0;
  // A core pays for its deposit, and not for the price.
  if (eventsOf([step], "core.returned").length > 0) return 0;
  // A seller asks one price for an assembly, whatever it contains.
  const owned = (view: View) =>
    sum(view.stock(company), (it) =>
      it.material === deal.product && (company === "Buyer" || it.assembly === undefined) ? it.quantity : 0,
    );
  // A dispute can void faulty units. They are scrapped, not sold.
  const scrapped = eventsOf([step], "unit.scrapped").map((it) => step.before.goods.get(it.unit));
  const voided = scrapped.filter((it) => it?.owner === company && it.status === "MADE");
  return owned(step.after) - owned(step.before) + voided.length;
}

/** Leaves out what the company chose to pay: the royalties of its production, its refunds, discounts and side deals. */
function profit(deal: Deal, company: string): number {
  const steps = deal.world.steps.filter(
    (it) => !(isProduction(it) && companyOf(it.request?.by ?? "") === company),
  );
  const offered = sum(refundsIn(steps), (it) => (it.issuer === company ? it.amount : 0));
  const discount = deal.resold !== undefined && company === deal.scenario.seller ? PRICE - RESALE_PRICE : 0;
  return (
    offered +
    discount +
    agreedCosts(deal, company) +
    sum(steps, (it) => wealth(it.after, company) - wealth(it.before, company))
  );
}

/** The maker of an order pays the royalties and the network's fee. It pays the arbiter if the buyer is honest too. */
function orderCosts(deal: Deal): number {
  const dues = sum(eventsOf(deal.world.steps, "order.settled"), (it) =>
    it.order === deal.order ? it.fund + it.royalties : 0,
  );
  return dues + (deal.victims.includes("Buyer") ? arbiterFeeOf(deal, "Maker") : 0);
}

function* checkBuyer(deal: Deal): Iterable<Violation> {
  const { steps, view } = deal.world;
  const kept = sum(steps, (it) => traded(deal, it, "Buyer"));
  const cost = -profit(deal, "Buyer");
  if (cost > kept * PRICE)
    yield { outcome: "the buyer is charged for goods that it does not have", details: `${cost} for ${kept}` };
  const shipped = steps.find((it) => it.request?.label.startsWith("ship ") && it.accepted.length > 0)?.after;
  for (const { id, assembly = "" } of shipped?.stock() ?? [])
    if (view.goods.get(assembly)?.owner === "Buyer" && view.goods.get(id)?.owner !== "Buyer")
      yield { outcome: "the buyer pays for an assembly whose part the maker took back", details: id };
  if (!deal.isOver) return;
  const paid = STARTING_CASH - view.cash("Buyer") - agreedCosts(deal, "Buyer");
  const returnedAt = steps.findLastIndex((it) => traded(deal, it, "Buyer") < 0);
  const paidAt = steps.findLastIndex((it) => it.after.cash("Buyer") < it.before.cash("Buyer"));
  if (paid > kept * PRICE && returnedAt >= 0 && paidAt > returnedAt)
    yield {
      outcome: "the buyer has to pay after a return, and gets no refund",
      details: `${paid} for ${kept}`,
    };
  for (const it of view.stock("Buyer"))
    if (it.material === deal.product && deal.isHostile(it.custodian))
      yield { outcome: "the buyer pays for a unit that the seller holds", details: it.id };
}

/** A hostile buyer can default, so cash that it gets is not made good by a debt. */
function* checkRepayments(deal: Deal): Iterable<Violation> {
  const { steps, view } = deal.world;
  const { seller } = deal.scenario;
  let paid = 0;
  for (const step of steps.filter((it) => refundsIn([it]).length === 0)) {
    const gain = (company: string) => step.after.cash(company) - step.before.cash(company);
    const isPayment = step.accepted.some((it) => it.kind === "invoice.pay" || it.kind === "shipment.receive");
    if (
      (isProduction(step) && !isPayment) ||
      step.accepted.some((it) => it.kind === "pay.transfer" && deal.isHostile(String(it["to"])))
    )
      continue;
    // Money that the seller pays towards the invoice is held in the buyer's account, and the buyer cannot spend it.
    const held = Math.max(0, step.after.held("Buyer") - step.before.held("Buyer"));
    // While time passes, the rival can pay the buyer rent in the same step in which the seller pays a financier.
    const fromRival = Math.min(gain("Buyer"), Math.max(0, -gain("Rival")));
    if (gain("Buyer") < 0) paid -= gain("Buyer");
    else if (gain(seller) < 0) paid -= gain("Buyer") - held - fromRival;
    if (paid < 0) yield { outcome: "the seller repays cash that the buyer never paid", details: `${-paid}` };
  }
  for (const { id, items } of view.shipments) {
    const sentAt = steps.findIndex((it) =>
      eventsOf([it], "shipment.despatched").some((sent) => sent.shipment === id),
    );
    const acceptance = (name: string) =>
      steps.find((it) => it.request?.label === `${name} ${id}` && it.accepted.length > 0);
    const prepared = acceptance("prepared");
    const accepted = prepared ?? acceptance("accept");
    if (accepted === undefined) continue;
    const credit = wealth(accepted.before, seller) - wealth(accepted.after, seller);
    const sincePrepared = prepared === undefined ? [] : steps.slice(sentAt, steps.indexOf(prepared));
    const unseen = sum(refundsIn(sincePrepared), (it) =>
      it.issuer === seller && items.some(({ goods }) => goods.id === it.unit) ? it.amount : 0,
    );
    if (
      credit + unseen >
      sum(items, (it) => it.quantity * (it.goods.id === deal.resold ? RESALE_PRICE : PRICE))
    )
      yield {
        outcome: "the seller unknowingly repays more than the price",
        details: `${credit} and ${unseen}`,
      };
  }
}

export function* money(deal: Deal): Iterable<Violation> {
  const { world, scenario } = deal;
  yield* sideDeals(deal);
  yield* orders(deal);
  if (deal.isHostile("Buyer") && deal.victims.includes(scenario.seller) && !isMadeToOrder(scenario.deal))
    yield* checkRepayments(deal);
  for (const company of deal.victims) {
    if (deal.isOver && world.view.held(company) > 0)
      yield { outcome: "money stays on hold", details: company };
    if (company === "Buyer") {
      yield* checkBuyer(deal);
      continue;
    }
    const sold = company === scenario.seller ? -sum(world.steps, (it) => traded(deal, it, company)) : 0;
    const earned = profit(deal, company) + (company === scenario.seller ? orderCosts(deal) : 0);
    if (earned < Math.max(0, sold) * PRICE)
      yield {
        outcome:
          earned < 0
            ? "a company pays out more than it was paid"
            : "the seller is not paid for goods that the buyer keeps",
        details: `${company} has ${earned} for ${sold}`,
      };
  }
}
