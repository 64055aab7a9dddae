/**
 * The honest business around a sale: tenders, warranties, file sales and every kind of dispute.
 * The attackers may act after each step. A step that an attack has made impossible is skipped.
 */

import { DAY } from "@touchmark/core";
import { keyOf } from "../support/parties.ts";
import type { Deal } from "./deal.ts";
import { DOMAIN_DEALS } from "./domains.ts";
import { currency, DOCUMENT, NETWORK, SIDE_CURRENCY, workshopOf } from "./network.ts";
import * as ops from "./operations.ts";
import { ORDER_STAGE } from "./orders.ts";
import { hasPartWarranty, type Scenario } from "./scenario.ts";
import { arbitrate, HOUR_METER, productOwner, SIDE_STAGE, type Stages, step, verdict } from "./side-steps.ts";
import { digest, type Fields, hex } from "./values.ts";
import { eventsOf } from "./world.ts";

/** The amounts that the parties agree on. */
export const TERMS = {
  bonus: 7,
  arbiterFee: 3,
  warrantyRefund: 30,
  accessFee: 20,
  contestBond: 1_000,
};
export const CONTESTER = "Financier";
/** A device may show one hour at once, so a single reading can reach this limit. */
export const LIFE_LIMIT = 1;

/** Returns the order, if the maker wins it. */
export function* tender(deal: Deal, agreement: Fields, price: number): Stages<string | undefined> {
  const { world, scenario } = deal;
  const isSealed = scenario.bidding === "sealed";
  const op = {
    ...ops.requestQuotes(world, agreement, 2 * price, isSealed),
    ...(scenario.isUrgent && { dueAt: world.inDays(ops.URGENT_DAYS) }),
    bonus: TERMS.bonus,
  };
  const rfq = yield* step(deal, "Buyer", op, "rfq");
  if (rfq === undefined) return undefined;
  const bidders = Object.entries({ Rival: price + 1, Maker: price });
  for (const [by, unitPrice] of bidders)
    yield* step(
      deal,
      by,
      isSealed ? ops.sealedBid(world, rfq, by, unitPrice) : ops.bid(world, rfq, unitPrice),
    );
  yield `${ORDER_STAGE}bids sent`;
  world.wait(DAY);
  for (const [by, unitPrice] of isSealed ? bidders : []) {
    const bid = world.view.bidOf(by, rfq);
    if (bid !== undefined) yield* step(deal, by, ops.reveal(world, bid, unitPrice));
  }
  world.wait(DAY);
  yield `${ORDER_STAGE}bidding closed`;
  const bid = world.view.bidOf("Maker", rfq);
  if (bid !== undefined) yield* step(deal, "Buyer", { kind: "rfq.choose", bid });
  const won = () =>
    eventsOf(world.steps, "rfq.bidEnded").find(
      (it) => it.rfq === rfq && it.bidder === "Maker" && it.order !== undefined,
    )?.order;
  // Until the time to choose has passed, the maker must expect an order.
  if (won() === undefined) world.wait(ops.CHOICE_TIME);
  return won();
}

/** What has to exist before the goods are made. */
export function* prepareSideDeals(deal: Deal): Stages {
  const { product, scenario } = deal;
  const term = scenario.sequels.includes("warranty") ? 365n * DAY : undefined;
  if (term !== undefined || scenario.hasLifeLimit) {
    const plan = { version: product, meters: [], unmeteredMax: DAY, conditions: [], warranty: term };
    const meters = scenario.hasLifeLimit ? [{ ...HOUR_METER, lifeLimit: LIFE_LIMIT }] : [];
    yield* step(deal, productOwner(deal), { kind: "service.plan", ...plan, meters });
    if (hasPartWarranty(scenario))
      deal.act("Maker", "plan the part", {
        kind: "service.plan",
        ...plan,
        version: workshopOf("Maker").part,
      });
  }
  for (const it of DOMAIN_DEALS) if (scenario.sequels.includes(it.name)) yield* it.prepare?.(deal) ?? [];
}

/** The buyer returns the unit, or the assembly that contains it. The seller takes that apart. */
function* returnFaulty(deal: Deal, unit: string): Stages {
  const { world, scenario } = deal;
  const { assembly } = world.view.goods.get(unit) ?? {};
  const goods = world.view.goods.get(assembly ?? unit);
  if (goods !== undefined) yield* deal.sendBack(goods, "RMA-2", `${SIDE_STAGE}warranty.claim and return`);
  if (assembly !== undefined && world.view.goods.get(unit)?.owner === scenario.seller)
    deal.act(scenario.seller, "take apart", { kind: "unit.remove", unit });
}

function* warranty(deal: Deal): Stages {
  const owned = deal.world.view.stock("Buyer").map((it) => it.id);
  const started = eventsOf(deal.world.steps, "warranty.started").find((it) => owned.includes(it.unit));
  if (started === undefined) return;
  const { unit, number, warrantor } = started;
  const op = { kind: "warranty.claim", unit, warranty: number, digest: DOCUMENT };
  const claim = yield* step(deal, "Buyer", op, "claim");
  if (claim === undefined) return;
  const answer = { kind: "warranty.answer", claim, digest: DOCUMENT };
  if (deal.scenario.disputes === undefined) {
    if (deal.scenario.isSentBack) yield* returnFaulty(deal, unit);
    const refund = { currency, amount: TERMS.warrantyRefund };
    yield* step(deal, warrantor, { ...answer, remedy: "refund", refund });
    yield* step(deal, "Buyer", { kind: "warranty.close", claim });
    return;
  }
  yield* step(deal, warrantor, { ...answer, remedy: "none" });
  yield* step(deal, "Buyer", { kind: "warranty.dispute", claim });
  yield* arbitrate(deal, claim, { kind: "warranty.rule", claim, ...verdict(deal) });
}

function* sealReport(deal: Deal): Stages {
  const { steps, view } = deal.world;
  const bound = eventsOf(steps, "seal.bound").find((it) => view.goods.get(it.unit)?.owner === "Buyer");
  if (bound === undefined) return;
  const { seal } = bound;
  yield* step(
    deal,
    "Buyer",
    { kind: "seal.report", seal, currency: SIDE_CURRENCY, digest: DOCUMENT },
    "seal",
  );
  yield* arbitrate(deal, seal, {
    kind: "seal.clear",
    seal,
    isGenuine: !verdict(deal).upheld,
    digest: DOCUMENT,
  });
}

/** The loser appeals, and the second arbiter agrees with the first. */
function* contest(deal: Deal): Stages {
  const terms = {
    version: deal.scenario.product === "part" ? NETWORK.design : deal.product,
    reason: DOCUMENT,
  };
  const op = { kind: "design.contest", ...terms, bond: TERMS.contestBond };
  if ((yield* step(deal, CONTESTER, op, "version")) === undefined) return;
  if (deal.scenario.disputes === "undecided") return;
  const { upheld } = verdict(deal);
  yield* arbitrate(deal, "first", { kind: "design.resolve", ...terms, upheld });
  yield* step(deal, upheld ? "Designer" : CONTESTER, { kind: "design.appeal", ...terms });
  yield* arbitrate(deal, "appeal", { kind: "design.resolve", ...terms, upheld });
}

/** The maker pays for the design's file, and complains that it is broken. */
function* fileChallenge(deal: Deal): Stages {
  const key = hex(keyOf("box"));
  const subject = { kind: "version", id: NETWORK.design };
  const fee = { currency: SIDE_CURRENCY, amount: TERMS.accessFee };
  const encryption = {
    plainDigest: DOCUMENT,
    threshold: 1,
    shares: [{ custodian: "Std", key, encrypted: key, digest: DOCUMENT }],
    ownerCopies: [{ key, encrypted: key }],
  };
  deal.act("Std", "become a custodian", { kind: "custodian.setKey", key });
  const content = { size: 1, mediaType: "model/3mf", digest: digest("ciphertext"), encryption };
  const file = yield* step(deal, "Designer", { kind: "file.register", ...content }, "file");
  if (file === undefined) return;
  yield* step(deal, "Designer", { kind: "file.setFee", subject, fee });
  yield* step(deal, "Designer", { kind: "file.attach", file, subject, role: "content" });
  const terms = { subject, grantee: "Maker", quota: 1, scrap: 0, tests: 0, until: deal.world.inDays(100) };
  const licence = yield* step(deal, "Designer", { kind: "licence.grant", ...terms }, "licence");
  if (licence === undefined) return;
  const access = { kind: "file.request", file, recipient: key };
  const request = yield* step(
    deal,
    "Maker",
    { ...access, reason: { kind: "licence", licence }, fee },
    "request",
  );
  if (request === undefined || deal.scenario.disputes === undefined) return;
  yield* step(deal, "Maker", { kind: "file.challenge", request, digest: DOCUMENT });
  yield* arbitrate(deal, request, [
    { ...access, reason: { kind: "challenge", request } },
    { kind: "file.rule", request, ...verdict(deal) },
  ]);
}

const SIDE_DEALS: Partial<Record<Scenario["sequels"][number], (deal: Deal) => Stages>> = {
  warranty,
  "seal report": sealReport,
  contest,
  "file challenge": fileChallenge,
};

/** Undefined if the sequel is not a side deal. */
export function sideDeal(deal: Deal, sequel: Scenario["sequels"][number]): Stages | undefined {
  return (SIDE_DEALS[sequel] ?? DOMAIN_DEALS.find((it) => it.name === sequel)?.play)?.(deal);
}
