/** A rental as a side deal in the search for broken guarantees. */
import { DAY, HOUR } from "@touchmark/core";
import type { Deal } from "../../guarantees/deal.ts";
import type { Due, SearchDomain } from "../../guarantees/domain.ts";
import { hasUnits } from "../../guarantees/forms.ts";
import { DOCUMENT, SIDE_CURRENCY, workshopOf } from "../../guarantees/network.ts";
import * as ops from "../../guarantees/operations.ts";
import type { Violation } from "../../guarantees/oracles/oracle.ts";
import {
  arbitrate,
  bindMeter,
  HOUR_METER,
  SIDE_STAGE,
  type Stages,
  sent,
  step,
  verdict,
} from "../../guarantees/side-steps.ts";
import { eventsOf } from "../../guarantees/world.ts";

/** The amounts that the parties agree on. */
const TERMS = { rent: 10, outageCredit: 4, periods: 2, hoursUsed: 6, deposit: 60, award: 25, arbiterFee: 3 };

function* fitMeter(deal: Deal, owner: string): Stages<string> {
  const unit = deal.ownUnit(owner, "metered");
  const plan = { version: workshopOf(owner).part, meters: [HOUR_METER], unmeteredMax: DAY, conditions: [] };
  deal.act(owner, "plan the meter", { kind: "service.plan", ...plan });
  yield* bindMeter(deal, owner, unit);
  return unit;
}

/** The customer leaves the unit with its provider for a repair. */
function* repair(deal: Deal, unit: string): Stages {
  const { world, scenario } = deal;
  const handOver = (from: string, to: string) => {
    deal.act(from, `offer for repair to ${to}`, ops.offerCustody(world, unit, to));
    deal.act(to, `take for repair from ${from}`, ops.takeCustody(unit));
  };
  handOver("Buyer", scenario.seller);
  yield `${SIDE_STAGE}contract.reportOutage and repair`;
  if (!(scenario.isStalling && deal.isHostile(scenario.seller))) handOver(scenario.seller, "Buyer");
}

/** Nobody repairs the unit in this deal, so a provider that ends the outage lies. */
function wasOutageDenied({ world, scenario }: Deal, contract: string): boolean {
  return eventsOf(world.steps, "contract.restored").some(
    (it) => it.contract === contract && it.by === scenario.seller,
  );
}

function* disputeDeadUnit(deal: Deal, contract: string): Stages {
  yield* step(deal, "Buyer", { kind: "contract.dispute", contract, digest: DOCUMENT });
  const ruling = {
    waiver: 2 * TERMS.periods * TERMS.rent,
    endsTerm: true,
    isReturned: false,
    feeFrom: "provider",
  };
  yield* arbitrate(deal, `${contract} term`, {
    kind: "contract.rule",
    contract,
    ...ruling,
    digest: DOCUMENT,
  });
}

/** The seller rents a further unit to the buyer. With a meter, each hour of use costs 1 more. */
function* rental(deal: Deal): Stages {
  const { world, scenario } = deal;
  const { seller, isMetered } = scenario;
  const unit = isMetered ? yield* fitMeter(deal, seller) : deal.spareUnit(seller);
  const prices = isMetered
    ? { meter: "hours", usagePrice: 1, cap: 2 * TERMS.rent }
    : { usagePrice: 0, cap: TERMS.rent };
  const read = (hours: number) =>
    !isMetered || deal.act("Buyer", `read ${hours}`, ops.readMeter(world, unit, hours)).last("meter.read");
  const offer = {
    kind: "contract.offer",
    unit,
    customer: "Buyer",
    currency: SIDE_CURRENCY,
    ...prices,
    periodPrice: TERMS.rent,
    minimum: TERMS.rent,
    availabilityCredit: TERMS.outageCredit,
    deposit: TERMS.deposit,
    period: DAY,
    periods: TERMS.periods,
    arbiter: "Arb",
    arbiterFee: TERMS.arbiterFee,
    termsDigest: DOCUMENT,
    acceptBy: world.inDays(1),
  };
  const contract = yield* step(deal, seller, offer, "contract");
  if (contract === undefined) return;
  const acceptance = {
    kind: "contract.accept",
    contract,
    funds: prices.cap,
    reading: isMetered ? 0 : undefined,
  };
  if (!read(0) || (yield* step(deal, "Buyer", acceptance, "contract")) === undefined) return world.wait(DAY);
  yield* step(deal, "Buyer", { kind: "contract.fund", contract, amount: TERMS.periods * prices.cap });
  yield* step(deal, "Buyer", { kind: "contract.reportOutage", contract });
  if (scenario.isSentBack) yield* repair(deal, unit);
  if (scenario.isStalling && deal.isHostile(seller))
    yield* step(deal, seller, { kind: "contract.restore", contract });
  if (wasOutageDenied(deal, contract)) yield* disputeDeadUnit(deal, contract);
  world.wait(BigInt(TERMS.periods) * DAY + HOUR);
  read(TERMS.hoursUsed);
  yield* step(deal, "Buyer", { kind: "contract.return", contract });
  if (scenario.disputes === undefined) {
    yield* step(deal, seller, { kind: "contract.acceptReturn", contract });
    return;
  }
  yield* step(deal, seller, { kind: "contract.dispute", contract, digest: DOCUMENT });
  const ruling = verdict(deal).upheld
    ? { award: TERMS.award, feeFrom: "customer" }
    : { award: 0, feeFrom: "provider" };
  yield* arbitrate(deal, contract, {
    kind: "contract.rule",
    contract,
    ...ruling,
    waiver: 0,
    endsTerm: false,
    isReturned: true,
    digest: DOCUMENT,
  });
}

function wasSuspended({ world }: Deal, company: string): boolean {
  return eventsOf(world.steps, "participant.suspended").some((it) => it.participant === company);
}

function* rentals(deal: Deal): Iterable<Due> {
  for (const { contract, provider, customer } of eventsOf(deal.world.steps, "contract.offered")) {
    if (!deal.records.has(contract) || sent(deal, "contract.accept", contract) === undefined) continue;
    const isRentWaived = wasOutageDenied(deal, contract) && deal.scenario.disputes !== "undecided";
    yield [customer, isRentWaived ? 0 : -TERMS.periods * TERMS.rent];
    yield [customer, -(deal.scenario.isMetered ? TERMS.hoursUsed : 0)];
    yield [provider, TERMS.rent - TERMS.outageCredit];
    const ruling = sent(deal, "contract.rule", contract);
    const isReturned = ["contract.return", "contract.acceptReturn"].some((it) => sent(deal, it, contract));
    const award = Number(ruling?.["award"] ?? (isReturned ? 0 : TERMS.deposit));
    yield [provider, award];
    // An honest customer returns the unit, so nobody but an arbiter or a registrar can cost it the deposit.
    if (ruling !== undefined || wasSuspended(deal, customer)) yield [customer, -award];
    if (ruling !== undefined)
      yield [ruling["feeFrom"] === "customer" ? customer : provider, -TERMS.arbiterFee];
  }
}

/** A customer pays the full rent again once its outage has ended. */
function* checkOutages(deal: Deal): Iterable<Violation> {
  const { steps } = deal.world;
  const offers = eventsOf(steps, "contract.offered").filter((it) => deal.victims.includes(it.customer));
  for (const current of steps)
    for (const { contract } of eventsOf([current], "contract.restored"))
      for (const { item: unit } of offers.filter((it) => it.contract === contract))
        if (deal.isHostile(current.after.goods.get(unit)?.custodian))
          yield { outcome: "a customer pays full rent for a unit that it has not got back", details: unit };
}

export const contractsSearch: SearchDomain = {
  noun: "contract",
  sideDeals: [
    {
      name: "rental deal",
      chance: ({ form }) => (hasUnits(form) ? 0.35 : 0),
      ruling: "contract.rule",
      play: rental,
    },
  ],
  adapt: (prng, it) => ({ ...it, isMetered: it.sequels.includes("rental deal") && prng.chance(0.4) }),
  plausible: {
    "contract.offer": () => ({
      usagePrice: 0,
      periodPrice: 10,
      minimum: 10,
      cap: 10,
      availabilityCredit: 0,
      period: DAY,
      periods: 2,
      deposit: 10,
      arbiterFee: 1,
    }),
  },
  routines: [[1, "contract.offer", "contract.accept", "contract.terminate"]],
  check: checkOutages,
  dues: rentals,
};
