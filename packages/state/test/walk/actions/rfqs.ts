import { Amount, bytesToHex, DAY, HOUR, type Id, MINUTE, Nanos } from "@touchmark/core";
import { machines } from "@touchmark/engine";
import type { Op } from "../../../src/ledger/ledger.ts";
import { type Bid, bids, type Rfq, rfqs } from "../../../src/modules/trade/rfq-records.ts";
import { bidCommitment, type rfqsModule } from "../../../src/modules/trade/rfqs/module.ts";
import { designVersions } from "../../../src/records/designs.ts";
import { royaltyPerUnit } from "../../../src/shared/licensing/royalty-split.ts";
import { type ActionTable, type Entry, isSame, type WalkAction, type World } from "../world.ts";
import { drawDeal, drawKit, drawMaxDues, licenceOf, pickBuyer } from "./orders.ts";

type RfqEntry = Entry<Id<"rfq">, Rfq>;
type Publish = Extract<Op, { kind: "rfq.publish" }>;

function eligibility(world: World): Publish["eligibility"] {
  const isRestricted = world.chance(0.15);
  return {
    role: isRestricted ? "maker" : undefined,
    standards: [],
    tags: [],
    model: undefined,
    regions: [],
    minCompleted: isRestricted ? world.prng.below(2) : 0,
    maxDisputedBps: 10_000,
    invited: world.chance(0.1) ? [world.withRole("maker"), world.withRole("maker")] : [],
  };
}

/** Draws sealed or open bidding rules. Periods are short so that they end within a walk. */
function bidding(world: World, closesAt: Nanos): Publish["bidding"] {
  const after = (duration: bigint) => Nanos.of(closesAt + duration);
  if (world.chance(0.6)) {
    const min = world.parameter("revealMin");
    return { kind: "sealed", revealsBy: after(world.pick([HOUR, DAY, 3n * DAY, 10n * DAY, min - 1n])) };
  }
  const softClose = { window: MINUTE, closesBy: after(world.pick([0n, 3n * MINUTE, DAY])) };
  return {
    kind: "open",
    tick: Amount.of(world.prng.below(3)),
    softClose: world.chance(0.5) ? softClose : undefined,
  };
}

function biddingDeadline({ bidding: rules, closesAt }: Pick<Publish, "bidding" | "closesAt">): Nanos {
  return rules.kind === "sealed" ? rules.revealsBy : (rules.softClose?.closesBy ?? closesAt);
}

function publish(world: World): WalkAction | undefined {
  const [by, cash] = pickBuyer(world);
  // Orders for designs that need a licence rarely settle, and only settlement pays a bonus.
  const deals = [drawDeal(world, [by], cash), drawDeal(world, [by], cash), drawDeal(world, [by], cash)];
  const found =
    deals.find((it) => it && world.find(designVersions, it.agreement.version)?.policy === "open") ?? deals[0];
  if (found === undefined) return undefined;
  const { agreement, unitPrice, maxDuesPerUnit } = found;
  const closesAt = world.after(world.pick([HOUR, DAY, 3n * DAY, 3n * DAY, 10n * DAY, 0n]));
  const rules = { bidding: bidding(world, closesAt), closesAt };
  const last = biddingDeadline(rules);
  const chooseBy = world.chance(0.3)
    ? Nanos.of(last + world.pick([DAY, 20n * DAY, 20n * DAY, 0n]))
    : undefined;
  const maxUnitPrice = Amount.of(Math.min(unitPrice + world.prng.below(30), Amount.max));
  return world.by(by, {
    kind: "rfq.publish",
    agreement: {
      ...agreement,
      carrier: world.chance(0.95) ? undefined : agreement.carrier,
      window: world.chance(0.95) ? world.parameter("windowMin") : agreement.window,
      bond: Amount.of(Math.max(agreement.bond, world.chance(0.95) ? 1 : 0)),
      quantity: world.prng.between(1, 3),
      configDigest: undefined,
    },
    maxUnitPrice,
    dueAt: Nanos.of((chooseBy ?? last) + BigInt(world.prng.between(1, 60)) * DAY),
    eligibility: eligibility(world),
    ...rules,
    chooseBy,
    maxDuesPerUnit,
    ...(world.chance(0.6) ? { bonus: world.amountUpTo(20) } : {}),
  });
}

/** Picks a bidder, usually a maker that has not bid on this request yet. */
function bidder(world: World, { bids: ids, buyer: buyerId }: Rfq): Id<"acct"> {
  const maker = world.withRole("maker");
  const hasBid = ids.some((id) => isSame(world.find(bids, id)?.bidder, maker));
  return (hasBid && world.chance(0.8)) || isSame(maker, buyerId) ? world.withRole("maker") : maker;
}

function drawResources(world: World, { agreement, table }: Rfq, by: Id<"acct">) {
  const machine = world.chance(0.2)
    ? world.pickMatching(machines, (it) => isSame(it.owner, by))?.[0]
    : undefined;
  const licence = world.chance(0.3) ? licenceOf(world, by, agreement.version) : undefined;
  const [kit, { fee }] = drawKit(world, agreement.version);
  const maxDuesPerUnit = drawMaxDues(world, royaltyPerUnit(table) + fee);
  return { kit, licence, machine, qualifications: [], maxDuesPerUnit };
}

/** A mutated request can have a price whose range is too wide for the random generator. */
const DISCOUNT_MAX = 1_000_000;

/** Draws a price and due date, usually within the request's limits. */
function drawQuote(world: World, { maxUnitPrice, dueAt, decidedBy }: Rfq) {
  const min = Math.max(Math.ceil(maxUnitPrice * 0.8), maxUnitPrice - DISCOUNT_MAX);
  const price = world.chance(0.93) ? world.prng.between(min, maxUnitPrice) : world.near(maxUnitPrice);
  const deliveryDate = world.chance(0.95) ? dueAt : world.pick([decidedBy, Nanos.of(dueAt + 1n)]);
  return { unitPrice: Amount.of(price), dueAt: deliveryDate };
}

function openRfq(world: World, kind: Rfq["bidding"]["kind"]): RfqEntry | undefined {
  const isOpen = ({ status, until }: Rfq) => status === "OPEN" && until !== undefined && world.now <= until;
  return world.pickLikely(rfqs, (it) => isOpen(it) && it.bidding.kind === kind);
}

function bidOn(world: World): WalkAction | undefined {
  const found = openRfq(world, "open");
  if (found === undefined) return undefined;
  const [rfq, record] = found;
  const by = bidder(world, record);
  return world.by(by, {
    kind: "rfq.bid",
    rfq,
    ...drawQuote(world, record),
    ...drawResources(world, record, by),
  });
}

function commitTo(world: World): WalkAction | undefined {
  const found = openRfq(world, "sealed");
  if (found === undefined) return undefined;
  const [rfq, record] = found;
  const by = bidder(world, record);
  const hidden = { ...drawQuote(world, record), salt: world.digest() };
  const commitment = bidCommitment(world.chain, { rfq, bidder: by, ...hidden });
  world.sealedQuotes.set(bytesToHex(commitment), hidden);
  return world.by(by, { kind: "rfq.commit", rfq, commitment, ...drawResources(world, record, by) });
}

function isRevealing(world: World, { status, rfq }: Bid): boolean {
  const record = world.find(rfqs, rfq);
  if (status !== "SEALED" || record?.bidding.kind !== "sealed" || world.now > record.bidding.revealsBy)
    return false;
  return record.status === "REVEALING" || world.now > (record.until ?? world.now);
}

function reveal(world: World): WalkAction | undefined {
  const found = world.pickLikely(bids, (it) => isRevealing(world, it));
  const commitment = found?.[1].commitment;
  const hidden = commitment === undefined ? undefined : world.sealedQuotes.get(bytesToHex(commitment));
  if (found === undefined || hidden === undefined) return undefined;
  const [bid, { bidder: by }] = found;
  return world.by(by, { kind: "rfq.reveal", bid, ...hidden });
}

function isChoosable(world: World, { status, rfq }: Bid): boolean {
  const record = world.find(rfqs, rfq);
  return status === "STANDING" && record?.status === "CHOOSING" && world.now <= (record.until ?? world.now);
}

function choose(world: World): WalkAction | undefined {
  const found = world.pickLikely(bids, (it) => isChoosable(world, it));
  if (found === undefined) return undefined;
  const [bid, { rfq }] = found;
  const by = world.find(rfqs, rfq)?.buyer ?? world.anyParticipant();
  return world.by(by, { kind: "rfq.choose", bid });
}

function cancel(world: World): WalkAction | undefined {
  const found = world.pickLikely(rfqs, (it) => it.status === "OPEN");
  return found === undefined ? undefined : world.by(found[1].buyer, { kind: "rfq.cancel", rfq: found[0] });
}

export const rfqActions: ActionTable<keyof (typeof rfqsModule)["operations"]> = {
  "rfq.publish": [7, publish],
  "rfq.bid": [9, bidOn],
  "rfq.commit": [9, commitTo],
  "rfq.reveal": [8, reveal],
  "rfq.choose": [1.2, choose],
  "rfq.cancel": [0.5, cancel],
};
