/** The return and remanufacture of a core as a side deal in the search for broken guarantees. */
import { DAY } from "@touchmark/core";
import type { Named } from "@touchmark/engine";
import type { Deal } from "../../guarantees/deal.ts";
import type { Due, SearchDomain } from "../../guarantees/domain.ts";
import { DOCUMENT, SIDE_CURRENCY, workshopOf } from "../../guarantees/network.ts";
import * as ops from "../../guarantees/operations.ts";
import { arbitrate, productOwner, type Stages, sent, step, verdict } from "../../guarantees/side-steps.ts";
import { eventsOf } from "../../guarantees/world.ts";

function remanufactureOp(company: string): Named {
  return {
    kind: "unit.remanufacture",
    instrument: workshopOf(company).instrument,
    values: [],
    digest: DOCUMENT,
    warranty: { term: 730n * DAY, arbiter: "Arb" },
  };
}

function* remanufacture(deal: Deal, by: string, unit: string): Stages {
  deal.act(by, "take the core", ops.takeCustody(unit));
  const terms = { grantee: by, quota: 1, period: DAY, royalty: 0, until: deal.world.inDays(100) };
  const grant = { kind: "licence.grantRemanufacture", version: deal.product, ...terms };
  const licence = yield* step(deal, productOwner(deal), grant, "licence");
  if (licence !== undefined) yield* step(deal, by, { ...remanufactureOp(by), unit, licence });
}

function* core(deal: Deal): Stages {
  const held = eventsOf(deal.world.steps, "core.depositHeld").find((it) => it.currency === SIDE_CURRENCY);
  if (held === undefined) return;
  const { deposit, unit, buyer, seller } = held;
  deal.records.add(deposit);
  yield* step(deal, buyer, { kind: "core.return", deposit, unit });
  if (deal.scenario.disputes === undefined) {
    yield* step(deal, seller, { kind: "core.refund", deposit });
    return yield* remanufacture(deal, seller, unit);
  }
  yield* step(deal, seller, { kind: "core.dispute", deposit, digest: DOCUMENT });
  yield* arbitrate(deal, deposit, { kind: "core.rule", deposit, ...verdict(deal) });
}

function* deposits(deal: Deal): Iterable<Due> {
  for (const { deposit, buyer, seller, currency, amount } of eventsOf(deal.world.steps, "core.depositHeld")) {
    const isReturned = ["core.return", "core.refund"].some((it) => sent(deal, it, deposit));
    if (currency !== SIDE_CURRENCY || (isReturned && !sent(deal, "core.rule", deposit)?.["upheld"])) continue;
    yield [buyer, -amount];
    yield [seller, amount];
  }
}

export const remanufactureSearch: SearchDomain = {
  noun: "core",
  sideDeals: [
    {
      name: "core deal",
      chance: ({ deal }) => (deal === "direct sale" ? 1 : 0),
      ruling: "core.rule",
      play: core,
    },
  ],
  plausible: {
    "unit.remanufacture": (draw) => remanufactureOp(draw.company),
    "unit.refurbish": () => ({ warranty: { term: 90n * DAY, arbiter: "Arb" } }),
    "licence.grantRemanufacture": (draw) => ({ version: draw.deal.product, quota: 2, period: 30n * DAY }),
  },
  routines: [[1, "licence.grantRemanufacture", "unit.remanufacture"]],
  dues: deposits,
};
