import { Amount, DAY, Duration, equalBytes, type Id, must, Nanos, toId } from "@touchmark/core";
import {
  arbiterRoster,
  balances,
  hasRole,
  isIndependent,
  type Keyspace,
  keys,
  participants,
  type Role,
  SINGLETON_KEY,
} from "@touchmark/engine";
import type { ordersModule } from "../../../src/modules/trade/orders/module.ts";
import { designVersions, type Version } from "../../../src/records/designs.ts";
import type { LateInterest, PaymentTerms } from "../../../src/records/finance.ts";
import { kits } from "../../../src/records/kits.ts";
import { licences } from "../../../src/records/licences.ts";
import {
  currentArbiter,
  financierOf,
  type Offer,
  type Order,
  type OrderProposal,
  offerSales,
  offers,
  orderProposals,
  orders,
  type Ruling,
  type Terms,
} from "../../../src/records/orders.ts";
import { type ActionTable, type Entry, isSame, type WalkAction, type World } from "../world.ts";
import { acknowledgementOf } from "./recalls.ts";

type Agreement = Offer["agreement"];
type OrderEntry = Entry<Id<"ordr">, Order>;
type Status = Order["status"];

/** Picks a live version, usually one that costs less than half of `cash`. */
export function affordableVersion(world: World, cash: number): Entry<Id<"vers">, Version> | undefined {
  return world.pickLikely(designVersions, ({ status, price }) => status === "LIVE" && price * 2 < cash);
}

/** A price slightly above the royalties, kit fee and fund share. Sometimes too low. */
export function unitPrice(world: World, { price }: Version, fee: number): Amount {
  const owed = price + fee;
  const fund = Math.ceil((owed * world.parameter("fundBps")) / 9_000) + 1;
  const drawn = world.chance(0.05) ? world.near(owed) : owed + fund + world.prng.below(20);
  return Amount.of(Math.min(Amount.max, drawn));
}

/** Picks a participant with this role, usually independent of `others`, and appends it to `others`. */
function pickIndependent(world: World, others: Id<"acct">[], role?: Role): Id<"acct"> {
  const state = { get: <K, V>(space: Keyspace<K, V>, key: K) => world.find(space, key) };
  const found = world.pickLikely(participants, (it) => {
    const isEligible = it.status === "VERIFIED" && (role === undefined || hasRole(it, role, world.now));
    const id = isEligible ? world.find(keys, it.key)?.id : undefined;
    return (
      id !== undefined && others.every((other) => isIndependent(state, toId("acct", id), other, world.now))
    );
  });
  const [id] = found ?? [world.anyParticipant()];
  others.push(id);
  return id;
}

export function maybe<T>(world: World, draw: () => T): T | undefined {
  return world.chance(0.5) ? draw() : undefined;
}

/** The eligible arbiters on the roster, or the whole roster if fewer than two are eligible. */
function arbiters(world: World): readonly Id<"acct">[] {
  const roster = world.find(arbiterRoster, SINGLETON_KEY) ?? [];
  const eligible = roster.filter((it) => {
    const arbiter = world.participant(it);
    return arbiter.status === "VERIFIED" && hasRole(arbiter, "arbiter", world.now);
  });
  return eligible.length > 1 ? eligible : roster;
}

export function drawLateInterest(world: World): LateInterest {
  return { bpsPerYear: world.pick([0, 800, 10_000, 10_000]), capBps: world.pick([0, 2_000, 10_000]) };
}

function drawPaymentTerms(world: World): PaymentTerms {
  const period = Duration.of(BigInt(world.prng.below(60)) * DAY);
  return { period, lateInterest: drawLateInterest(world) };
}

/** Draws agreement terms for these parties. Most are valid. */
function agreement(world: World, id: Id<"vers">, { currency }: Version, parties: Id<"acct">[]): Agreement {
  const roster = world.prng.shuffle([...arbiters(world)]);
  const others = [...parties, ...roster.slice(0, 2)];
  const inspector = world.chance(0.6) ? pickIndependent(world, others) : undefined;
  const arbiterFee = world.chance(0.5) ? 0 : world.prng.below(6);
  const [minWindow, maxWindow] = [world.parameter("windowMin"), world.parameter("windowMax")];
  return {
    version: id,
    currency,
    inspectionFee: Amount.of(inspector === undefined ? 0 : world.prng.below(9)),
    inspector,
    carrier: world.chance(0.3) ? pickIndependent(world, others, "carrier") : undefined,
    lateMax: Duration.of(BigInt(world.prng.below(30)) * DAY),
    lateBpsPerDay: world.prng.below(400),
    lateCapBps: world.prng.below(3_000),
    window: world.chance(0.03) ? Duration.of(minWindow - 1n) : world.pick([minWindow, maxWindow]),
    requiresSeal: world.chance(0.2),
    requiresInspection: inspector !== undefined && world.chance(0.5),
    lotStandards: [],
    unitStandards: [],
    activation: world.pick(inspector === undefined ? ["buyer", "maker"] : ["inspector", "buyer", "maker"]),
    bond: Amount.of(arbiterFee + (world.chance(0.5) ? 0 : world.prng.below(4))),
    arbiter: roster[0] ?? world.anyParticipant(),
    arbiterFee: Amount.of(arbiterFee),
    termsDigest: world.digest(),
    jurisdiction: "DE",
    market: "",
  };
}

/** Sometimes picks one of the version's live kits. */
export function drawKit(world: World, version: Id<"vers">) {
  const found = maybe(world, () =>
    world.pickMatching(kits, (it) => it.status === "LIVE" && equalBytes(it.version, version)),
  );
  return found ?? ([undefined, { fee: 0 }] as const);
}

/** Picks a version and possibly a kit, and draws a unit price and terms for these parties. */
export function drawDeal(world: World, parties: Id<"acct">[], cash: number) {
  const found = affordableVersion(world, cash);
  if (found === undefined) return undefined;
  const [id, version] = found;
  const [kit, { fee }] = drawKit(world, id);
  const deal = {
    agreement: agreement(world, id, version, parties),
    kit,
    unitPrice: unitPrice(world, version, fee),
    maxDuesPerUnit: drawMaxDues(world, version.price + fee),
  };
  if (world.chance(0.7)) return deal;
  // A buyer on credit can order more than it can pay for, so that some invoices default.
  const price = Amount.of(Math.min(Amount.max, deal.unitPrice + world.pick([0, 100, cash])));
  return {
    ...deal,
    agreement: { ...deal.agreement, paymentTerms: drawPaymentTerms(world) },
    unitPrice: price,
  };
}

/** The signer's limit on the dues. A few signers set none, or saw a lower price. */
export function drawMaxDues(world: World, dues: number): Amount | undefined {
  if (world.chance(0.2)) return undefined;
  return Amount.of(Math.min(Amount.max, Math.max(0, world.chance(0.95) ? dues : dues - 1)));
}

/** Picks a participant with money to spend, and returns its free balance. */
export function pickBuyer(world: World, currency?: string): readonly [Id<"acct">, number] {
  const matchesCurrency = (code: string) => currency === undefined || code === currency;
  const funded = world.pickLikely(
    balances,
    ({ free, frozen }, at) => matchesCurrency(at.currency) && frozen === undefined && free > 60,
  );
  return funded === undefined ? [world.anyParticipant(), 0] : [funded[0].account, funded[1].free];
}

export function licenceOf(world: World, maker: Id<"acct">, version: Id<"vers">): Id<"licn"> | undefined {
  const isEligible = (it: {
    readonly grantee: Id<"acct">;
    readonly version: Id<"vers">;
    readonly status: string;
  }) => it.status === "ACTIVE" && isSame(it.grantee, maker) && isSame(it.version, version);
  return world.chance(0.9)
    ? world.pickMatching(licences, isEligible)?.[0]
    : world.pickMatching(licences, () => true)?.[0];
}

/** A deadline that usually leaves enough time to complete an order. */
function farDeadline(world: World, days: number): Nanos {
  return world.chance(0.9)
    ? world.after(BigInt(world.prng.between(20, days)) * DAY)
    : world.deadline(100n * DAY);
}

function placeOrder(world: World): WalkAction | undefined {
  const [by, cash] = pickBuyer(world);
  const parties = [by];
  const maker = pickIndependent(world, parties, "maker");
  const found = drawDeal(world, parties, cash);
  if (found === undefined) return undefined;
  const { agreement: terms, kit, unitPrice: price, maxDuesPerUnit } = found;
  const dueAt = farDeadline(world, 300);
  return world.by(by, {
    kind: "order.place",
    maker,
    agreement: { ...terms, quantity: world.prng.between(1, 2), configDigest: undefined },
    kit,
    unitPrice: price,
    acceptBy: world.chance(0.9) ? dueAt : world.deadline(10n * DAY),
    dueAt,
    maxDuesPerUnit,
  });
}

function publishOffer(world: World): WalkAction | undefined {
  const maker = world.withRole("maker");
  const found = drawDeal(world, [maker], 400);
  if (found === undefined) return undefined;
  return world.by(maker, {
    kind: "offer.publish",
    ...found,
    licence: licenceOf(world, maker, found.agreement.version),
    machineModel: "printer",
    region: "",
    leadTime: Duration.of(BigInt(world.prng.between(10, 90)) * DAY),
    quantity: world.prng.between(1, 5),
    firm: world.chance(0.7),
    maxOrders: maybe(world, () => world.prng.between(1, 3)),
    until: farDeadline(world, 600),
  });
}

function takeOffer(world: World): WalkAction | undefined {
  const found = world.pickLikely(offers, (it) => it.status === "OPEN");
  if (found === undefined) return undefined;
  const [offer, { quantity: offered, agreement: terms }] = found;
  const quantityLeft = offered - (world.find(offerSales, offer) ?? 0);
  const quantity = Math.min(Math.max(world.near(quantityLeft), 1), 256);
  return world.by(pickBuyer(world, terms.currency)[0], {
    kind: "offer.take",
    offer,
    quantity,
    configDigest: undefined,
  });
}

function orderIn(world: World, ...statuses: readonly Status[]): OrderEntry | undefined {
  return world.pickLikely(orders, (it) => statuses.includes(it.status));
}

/** Builds an action on an order in one of these statuses, sent by one of its parties. */
function orderAction(
  statuses: readonly Status[],
  sender: (terms: Terms, order: Order) => Id<"acct"> | undefined,
  op: (order: Id<"ordr">, record: Order, world: World) => WalkAction["op"],
): (world: World) => WalkAction | undefined {
  return (world) => {
    const found = orderIn(world, ...statuses);
    if (found === undefined) return undefined;
    const [id, order] = found;
    const by = sender(order.terms, order);
    return by === undefined ? undefined : world.by(by, op(id, order, world));
  };
}

function dispute(world: World): WalkAction | undefined {
  const found = orderIn(world, "SHIPPED", "DELIVERED", "OVERDUE");
  if (found === undefined) return undefined;
  const [id, order] = found;
  const { buyer, maker } = order.terms;
  const financier = financierOf(world.store.view, order);
  const by = financier !== undefined && world.chance(0.7) ? financier : world.pick([buyer, maker]);
  return world.by(by, { kind: "order.dispute", order: id, digest: world.digest() });
}

function drawRuling(world: World, { units }: Order): Ruling {
  const bps = () => world.pick([0, 0, 3_333, 5_000, 10_000]);
  const voidUnits = world.chance(0.5) ? [] : units.slice(0, world.prng.between(0, units.length));
  const shares = { buyerBps: bps(), feeOnBuyerBps: bps(), bondBps: bps() };
  return { voidUnits, ...shares, waivedBps: bps(), inspectionBps: bps() };
}

const AS_AGREED: Ruling = { voidUnits: [], buyerBps: 0, feeOnBuyerBps: 0, bondBps: 0 };

function proposals({ terms, units, ruling, inspectionEarned, handovers }: Order): readonly OrderProposal[] {
  const { quantity, unitPrice: price, dueAt, lateMax, inspectionFee, configDigest } = terms;
  const unchanged = { quantity, unitPrice: price, dueAt, lateMax, inspectionFee, configDigest };
  const changes = [
    { quantity: Math.min(quantity + 1, 256) },
    { quantity: Math.max(quantity - 1, 1) },
    { unitPrice: Amount.of(price + 3) },
    { unitPrice: Amount.of(Math.max(price - 2, 0)) },
    { dueAt: Nanos.of(dueAt + DAY), inspectionFee: Amount.of(inspectionFee + 1) },
  ];
  const settlements = [AS_AGREED, { ...AS_AGREED, voidUnits: units.slice(0, 1), buyerBps: 2_500 }];
  return [
    { kind: "cancel", inspectionEarned, handovers },
    ...changes.map((it) => ({ kind: "amend", terms: { ...unchanged, ...it } }) as const),
    ...settlements.map((it) => ({ kind: "settle", ruling: it, inspectionEarned, handovers }) as const),
    ...(ruling === undefined ? [] : [{ kind: "settle", ruling: ruling.ruling } as const]),
  ];
}

const RUNNING: readonly Status[] = [
  "ACCEPTED",
  "MAKING",
  "READY",
  "SHIPPED",
  "DELIVERED",
  "OVERDUE",
  "DISPUTED",
  "RULED",
];

function propose(world: World): WalkAction | undefined {
  const found = orderIn(world, ...RUNNING);
  if (found === undefined) return undefined;
  const [id, order] = found;
  const { buyer, maker } = order.terms;
  const all = proposals(order);
  const isEarly = order.status === "ACCEPTED" || order.status === "MAKING";
  const eligible = all.filter((it) => (it.kind === "settle") !== isEarly);
  const proposal = world.pick(world.chance(0.9) && eligible.length > 0 ? eligible : all);
  return world.by(world.pick([buyer, maker]), { kind: "order.propose", order: id, proposal });
}

function approve(world: World): WalkAction | undefined {
  const found = world.pickLikely(orders, (it) => it.proposal !== undefined || it.status === "RULED");
  if (found === undefined) return undefined;
  const [id, order] = found;
  const { proposal: open, terms } = order;
  const other = isSame(open?.by, terms.buyer) ? terms.maker : terms.buyer;
  const proposal = world.find(orderProposals, id) ?? must(proposals(order).at(-1), "a proposal");
  return world.by(world.chance(0.9) ? other : world.anyParticipant(), {
    kind: "order.approve",
    order: id,
    proposal,
  });
}

export const orderActions: ActionTable<keyof (typeof ordersModule)["operations"]> = {
  "offer.publish": [2, publishOffer],
  "offer.withdraw": [
    0.3,
    (world) => {
      const found = world.pickLikely(offers, (it) => it.status === "OPEN");
      return found && world.by(found[1].maker, { kind: "offer.withdraw", offer: found[0] });
    },
  ],
  "offer.take": [4, takeOffer],
  "order.place": [8, placeOrder],
  "order.accept": [
    9,
    orderAction(
      ["PLACED"],
      (it) => it.maker,
      (order, { terms }, world) => {
        const licence = licenceOf(world, terms.maker, terms.version);
        return { kind: "order.accept", order, licence };
      },
    ),
  ],
  "order.useLicence": [
    4,
    (world) => {
      const needsLicence = (it: Order) =>
        it.licence === undefined && (it.status === "ACCEPTED" || it.status === "MAKING");
      const found = world.pickLikely(orders, needsLicence);
      if (found === undefined) return undefined;
      const [order, { terms }] = found;
      const licence = licenceOf(world, terms.maker, terms.version);
      return licence && world.by(terms.maker, { kind: "order.useLicence", order, licence });
    },
  ],
  "order.decline": [
    0.3,
    orderAction(
      ["PLACED"],
      (it) => it.maker,
      (order) => ({ kind: "order.decline", order }),
    ),
  ],
  "order.withdraw": [
    0.3,
    orderAction(
      ["PLACED"],
      (it) => it.buyer,
      (order) => ({ kind: "order.withdraw", order }),
    ),
  ],
  "order.ship": [
    10,
    orderAction(
      ["READY"],
      (it) => it.maker,
      (order) => ({ kind: "order.ship", order }),
    ),
  ],
  "order.deliver": [
    15,
    orderAction(
      ["SHIPPED", "OVERDUE", "DISPUTED"],
      (it) => it.carrier,
      (order) => ({ kind: "order.deliver", order }),
    ),
  ],
  "order.confirm": [
    1,
    orderAction(
      ["DELIVERED"],
      (it) => it.buyer,
      (order, { units }, world) => {
        const acknowledged = units.flatMap((unit) => {
          const marks = acknowledgementOf(world, unit).acknowledged;
          return marks === undefined ? [] : [{ unit, marks }];
        });
        return { kind: "order.confirm", order, ...(acknowledged.length > 0 && { acknowledged }) };
      },
    ),
  ],
  "order.dispute": [2, dispute],
  "order.rule": [
    2,
    orderAction(
      ["DISPUTED"],
      (_, order) => currentArbiter(order),
      (order, record, world) => {
        // Units can change hands after the arbiter has seen the order.
        const received = world.chance(0.5) ? record.received : record.units.filter(() => world.chance(0.5));
        const tendered = record.units.filter(() => world.chance(0.25));
        return {
          kind: "order.rule",
          order,
          ruling: drawRuling(world, record),
          digest: world.digest(),
          received,
          tendered,
        };
      },
    ),
  ],
  "order.propose": [2, propose],
  "order.approve": [3, approve],
  "order.note": [
    0.3,
    orderAction(
      ["PLACED", ...RUNNING],
      (it) => it.inspector ?? it.buyer,
      (order, _, world) => ({ kind: "order.note", order, digest: world.digest() }),
    ),
  ],
};
