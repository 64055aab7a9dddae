/** A reward programme as a side deal in the search for broken guarantees. */

import { DAY } from "@touchmark/core";
import type { Named } from "@touchmark/engine";
import type { Deal } from "../../guarantees/deal.ts";
import type { Due, SearchDomain } from "../../guarantees/domain.ts";
import { hasUnits } from "../../guarantees/forms.ts";
import { SIDE_CURRENCY } from "../../guarantees/network.ts";
import * as ops from "../../guarantees/operations.ts";
import type { Violation } from "../../guarantees/oracles/oracle.ts";
import { type Stages, step } from "../../guarantees/side-steps.ts";
import { eventsOf, type World } from "../../guarantees/world.ts";

const ATTESTOR = "Ivo";
const RATE = 15;
const CAP = 45;
const HOSTILE_CAP = 100;

function openRewards(world: World, attestor: string, amount: number, cap: number): Named {
  return {
    kind: "reward.open",
    name: "Local work",
    currency: SIDE_CURRENCY,
    budget: 2 * cap,
    rates: ["production", "repair", "remanufacture", "recycling"].map((activity) => ({ activity, amount })),
    cap,
    attestors: [attestor],
    designs: [],
    regions: ["DE"],
    until: world.inDays(300),
    reviewTerm: 5n * DAY,
  };
}

function* prepare(deal: Deal): Stages {
  yield* step(deal, "Buyer", openRewards(deal.world, ATTESTOR, RATE, CAP), "reward");
}

/** The attestor decides all claims alike, and leaves the checks to the ledger. */
function* play(deal: Deal): Stages {
  const { steps } = deal.world;
  const programme = eventsOf(steps, "reward.opened").find((it) => deal.records.has(it.reward))?.reward;
  if (programme === undefined) return;
  const decision =
    deal.scenario.disputes === "dismissed"
      ? { kind: "reward.reject", reason: ops.reason }
      : { kind: "reward.approve" };
  for (const { unit } of eventsOf(steps, "unit.made")
    .filter((it) => it.job === deal.output.id)
    .slice(0, 2))
    yield* step(deal, "Maker", {
      kind: "reward.claim",
      reward: programme,
      work: { kind: "production", id: unit },
    });
  for (const { claim } of eventsOf(steps, "reward.claimed").filter((it) => it.reward === programme))
    if (deal.scenario.disputes !== "undecided") yield* step(deal, ATTESTOR, { ...decision, claim });
}

/** The rewards that honest attestors have approved. */
function paidRewards({ world: { steps }, records }: Deal) {
  const paid = eventsOf(steps, "reward.paid").map((it) => it.claim);
  return eventsOf(steps, "reward.claimed").filter((it) => records.has(it.reward) && paid.includes(it.claim));
}

function* checkRewards(deal: Deal): Iterable<Violation> {
  const { steps } = deal.world;
  const paid = paidRewards(deal).filter((it) => deal.victims.includes(it.funder));
  const unpaid = new Set([
    ...eventsOf(steps, "unit.made").map((it) => `production of ${it.unit} by ${it.maker}`),
    ...steps.flatMap(({ request, accepted }) =>
      accepted.flatMap(({ kind, unit }) => {
        const activity = REWARDED[kind];
        return activity === undefined ? [] : `${activity} of ${unit} by ${request?.for ?? request?.by}`;
      }),
    ),
  ]);
  for (const { work, claimant } of paid) {
    const details = `${work.kind} of ${work.id} by ${claimant}`;
    if (!unpaid.delete(details)) yield { outcome: "work is rewarded twice, or was never done", details };
    if (RATE * paid.filter((it) => it.claimant === claimant).length > CAP)
      yield { outcome: "a company's rewards exceed the cap", details };
  }
}

const REWARDED: Readonly<Record<string, string>> = {
  "unit.refurbish": "repair",
  "service.record": "repair",
  "unit.remanufacture": "remanufacture",
  "unit.recycle": "recycling",
};

export const rewardsSearch: SearchDomain = {
  noun: "reward",
  sideDeals: [{ name: "reward deal", chance: ({ form }) => (hasUnits(form) ? 0.35 : 0), prepare, play }],
  plausible: {
    "reward.open": (draw, world) => openRewards(world, draw.company, 10, HOSTILE_CAP),
    "reward.claim": (draw) => ({
      work: {
        kind: draw.prng.pick(["production", "production", "repair", "recycling"]),
        id: draw.id("unit"),
      },
    }),
  },
  routines: [[1, "unit.refurbish", "reward.claim"]],
  check: checkRewards,
  dues: (deal) =>
    paidRewards(deal).flatMap((it): Due[] => [
      [it.funder, -RATE],
      [it.claimant, RATE],
    ]),
};
