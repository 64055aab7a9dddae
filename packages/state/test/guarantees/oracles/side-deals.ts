/** Part of guarantee 1: in the deals around a sale, a company pays only what it agreed to or an arbiter awarded. */

import type { Deal } from "../deal.ts";
import type { Due } from "../domain.ts";
import { SEARCH_DOMAINS } from "../domains.ts";
import { SIDE_CURRENCY, STARTING_CASH } from "../network.ts";
import { CONTESTER, TERMS } from "../side-deals.ts";
import { sent } from "../side-steps.ts";
import { sum } from "../values.ts";
import { eventsOf } from "../world.ts";
import type { Violation } from "./oracle.ts";

/** What the company chose to pay, or lost in a ruling, in the currency of the sale. */
export function agreedCosts(deal: Deal, company: string): number {
  const { steps, view } = deal.world;
  const costs = new Map<string, number>();
  const add = (payer: string, amount = 0) => costs.set(payer, (costs.get(payer) ?? 0) + amount);
  for (const { claim, warrantor, claimant, fee } of eventsOf(steps, "warranty.disputed")) {
    const ruling = sent(deal, "warranty.rule", claim);
    if (ruling !== undefined) add(ruling["upheld"] ? warrantor : claimant, fee?.amount);
  }
  // A buyer that does not choose a bid compensates the bidders.
  for (const { rfq } of eventsOf(steps, "rfq.published").filter((it) => deal.records.has(it.rfq)))
    add("Buyer", view.order(deal.order) === undefined ? view.rfq(rfq)?.agreement.bond : TERMS.bonus);
  for (const { version, contester, bond } of eventsOf(steps, "design.contested"))
    if (contester === CONTESTER && sent(deal, "design.resolve", version)?.["upheld"] === false)
      add(contester, bond);
  return costs.get(company) ?? 0;
}

function* deposits(deal: Deal): Iterable<Due> {
  const { steps } = deal.world;
  for (const { request, requester, owner, fee } of eventsOf(steps, "file.requested")) {
    if (fee?.currency !== SIDE_CURRENCY || sent(deal, "file.rule", request)?.["upheld"]) continue;
    yield [requester, -fee.amount];
    yield [owner, fee.amount];
  }
  for (const { request, before, after, accepted } of steps)
    for (const { kind, seal } of accepted) {
      const by = request?.by ?? "";
      if (kind === "seal.report" && sent(deal, "seal.clear", String(seal))?.["isGenuine"] === true)
        yield [by, before.held(by, SIDE_CURRENCY) - after.held(by, SIDE_CURRENCY)];
    }
}

function* checkWarrantyRefunds({ world: { steps }, victims }: Deal): Iterable<Violation> {
  for (const step of steps)
    for (const { unit, warrantor, refund } of eventsOf([step], "warranty.answered"))
      if (
        refund !== undefined &&
        victims.includes(warrantor) &&
        step.before.goods.get(unit)?.owner === warrantor
      )
        yield { outcome: "a warrantor refunds a unit that it has already taken back", details: unit };
}

export function* sideDeals(deal: Deal): Iterable<Violation> {
  for (const it of SEARCH_DOMAINS) yield* it.check?.(deal) ?? [];
  yield* checkWarrantyRefunds(deal);
  if (!deal.isOver) return;
  const dues = [...deposits(deal), ...SEARCH_DOMAINS.flatMap((it) => [...(it.dues?.(deal) ?? [])])];
  const { view } = deal.world;
  for (const company of deal.victims) {
    const due = sum(dues, ([it, amount]) => (it === company ? amount : 0));
    const change = view.cash(company, SIDE_CURRENCY) - STARTING_CASH;
    if (view.held(company, SIDE_CURRENCY) > 0) yield { outcome: "a deposit stays on hold", details: company };
    if (change < due)
      yield {
        outcome: "a company ends a side deal with less than it agreed to",
        details: `${company} has ${change} instead of ${due}`,
      };
  }
}
