import { Amount, DAY, equalBytes, type Id, must, Nanos, toId } from "@touchmark/core";
import { hasRole, isIndependent } from "../../../src/modules/identity/guards.ts";
import type { ordersModule } from "../../../src/modules/orders/module.ts";
import { type Proposal, proposalDigest } from "../../../src/modules/orders/proposals.ts";
import { designVersions, type Version } from "../../../src/records/designs.ts";
import { arbiterRoster } from "../../../src/records/governance.ts";
import { keys, participants, type Role } from "../../../src/records/identity.ts";
import { kits } from "../../../src/records/kits.ts";
import { licences } from "../../../src/records/licences.ts";
import {
  type Offer,
  type Order,
  offers,
  orders,
  type Ruling,
  type Terms,
} from "../../../src/records/orders.ts";
import { balances } from "../../../src/records/payments.ts";
import { type Keyspace, SINGLETON_KEY } from "../../../src/store/keyspace.ts";
import { type Deed, type Deeds, type Entry, isSame, type World } from "../world.ts";

type Agreement = Offer["agreement"];
type OrderEntry = Entry<Id<"ordr">, Order>;
type Status = Order["status"];

/** Of what somebody could pay for, mostly. */
function workable(world: World, cash: number): Entry<Id<"vers">, Version> | undefined {
  return world.mostly(designVersions, ({ status, price }) => status === "LIVE" && price * 2 < cash);
}

/** What a unit owes, and a little more; now and then just too little. */
function unitPrice(world: World, { price }: Version, fee: number): Amount {
  const owed = price + fee;
  const fund = Math.ceil((owed * world.parameter("fundBps")) / 9_000) + 1;
  const drawn = world.chance(0.05) ? world.near(owed) : owed + fund + world.prng.below(20);
  return Amount.of(Math.min(Amount.max, drawn));
}

/** One with this role who has nothing to do with the others, mostly. */
function another(world: World, others: Id<"acct">[], role?: Role): Id<"acct"> {
  const state = { get: <K, V>(space: Keyspace<K, V>, key: K) => world.find(space, key) };
  const found = world.mostly(participants, (it) => {
    const isFit = it.status === "VERIFIED" && (role === undefined || hasRole(it, role, world.now));
    const id = isFit ? world.find(keys, it.key)?.id : undefined;
    return (
      id !== undefined && others.every((other) => isIndependent(state, toId("acct", id), other, world.now))
    );
  });
  const [id] = found ?? [world.anybody()];
  others.push(id);
  return id;
}

function maybe<T>(world: World, draw: () => T): T | undefined {
  return world.chance(0.5) ? draw() : undefined;
}

/** Those of the roster that may still judge, if there are two. */
function arbiters(world: World): readonly Id<"acct">[] {
  const roster = world.find(arbiterRoster, SINGLETON_KEY) ?? [];
  const fit = roster.filter((it) => {
    const arbiter = world.participant(it);
    return arbiter.status === "VERIFIED" && hasRole(arbiter, "arbiter", world.now);
  });
  return fit.length > 1 ? fit : roster;
}

/** Terms that mostly hold together, for these parties. */
function agreement(world: World, id: Id<"vers">, { currency }: Version, parties: Id<"acct">[]): Agreement {
  const roster = world.prng.shuffle([...arbiters(world)]);
  const others = [...parties, ...roster.slice(0, 2)];
  const inspector = world.chance(0.6) ? another(world, others) : undefined;
  const arbiterFee = world.chance(0.5) ? 0 : world.prng.below(6);
  const [least, most] = [world.parameter("windowLeast"), world.parameter("windowMost")];
  const lines = world.chance(0.7)
    ? []
    : [
        {
          payee: world.anybody(),
          amount: world.amountTo(5),
          when: world.pick(["shipped", "delivered"] as const),
        },
      ];
  return {
    version: id,
    currency,
    inspectionFee: Amount.of(inspector === undefined ? 0 : world.prng.below(9)),
    inspector,
    lines,
    carrier: world.chance(0.3) ? another(world, others, "carrier") : undefined,
    lateMax: Nanos.of(BigInt(world.prng.below(30)) * DAY),
    lateBpsPerDay: world.prng.below(400),
    lateCapBps: world.prng.below(3_000),
    window: world.chance(0.03) ? Nanos.of(least - 1n) : world.pick([least, most]),
    releaseSeal: world.chance(0.2),
    releaseInspection: inspector !== undefined && world.chance(0.5),
    releaseCertificates: false,
    lotStandards: [],
    unitStandards: [],
    activation: world.pick(inspector === undefined ? ["buyer", "maker"] : ["inspector", "buyer", "maker"]),
    bond: Amount.of(arbiterFee + (world.chance(0.5) ? 0 : world.prng.below(4))),
    arbiter: roster[0] ?? world.anybody(),
    backupArbiter: roster[1] ?? world.anybody(),
    arbiterFee: Amount.of(arbiterFee),
    termsDigest: world.digest(),
    jurisdiction: "DE",
    market: "",
  };
}

/** A version, a kit for it or none, what a unit of it costs, and terms for these parties. */
export function priced(world: World, parties: Id<"acct">[], cash: number) {
  const found = workable(world, cash);
  if (found === undefined) return undefined;
  const [id, version] = found;
  const [kit, { fee }] = maybe(world, () =>
    world.some(kits, (it) => it.status === "LIVE" && equalBytes(it.version, id)),
  ) ?? [undefined, { fee: 0 }];
  return {
    agreement: agreement(world, id, version, parties),
    kit,
    unitPrice: unitPrice(world, version, fee),
  };
}

/** Who has money to spend, and how much. */
export function buyer(world: World, currency?: string): readonly [Id<"acct">, number] {
  const isIt = (code: string) => currency === undefined || code === currency;
  const rich = world.mostly(
    balances,
    ({ free, frozen }, at) => isIt(at.currency) && frozen === undefined && free > 60,
  );
  return rich === undefined ? [world.anybody(), 0] : [rich[0].account, rich[1].free];
}

export function licenceOf(world: World, maker: Id<"acct">, version: Id<"vers">): Id<"licn"> | undefined {
  const isFit = (it: {
    readonly grantee: Id<"acct">;
    readonly version: Id<"vers">;
    readonly status: string;
  }) => it.status === "ACTIVE" && isSame(it.grantee, maker) && isSame(it.version, version);
  return world.chance(0.9) ? world.some(licences, isFit)?.[0] : world.some(licences, () => true)?.[0];
}

/** Long enough ahead that something comes of it. */
function ahead(world: World, days: number): Nanos {
  return world.chance(0.9)
    ? world.after(BigInt(world.prng.between(20, days)) * DAY)
    : world.deadline(100n * DAY);
}

function placing(world: World): Deed | undefined {
  const [by, cash] = buyer(world);
  const parties = [by];
  const maker = another(world, parties, "maker");
  const found = priced(world, parties, cash);
  if (found === undefined) return undefined;
  const { agreement: said, kit, unitPrice: price } = found;
  const dueAt = ahead(world, 300);
  return world.by(by, {
    kind: "order.place",
    maker,
    agreement: { ...said, qty: world.prng.between(1, 2), configDigest: undefined },
    kit,
    unitPrice: price,
    acceptBy: world.chance(0.9) ? dueAt : world.deadline(10n * DAY),
    dueAt,
  });
}

function offering(world: World): Deed | undefined {
  const maker = world.withRole("maker");
  const found = priced(world, [maker], 400);
  if (found === undefined) return undefined;
  return world.by(maker, {
    kind: "offer.publish",
    ...found,
    licence: licenceOf(world, maker, found.agreement.version),
    machineModel: "printer",
    region: "",
    leadTime: Nanos.of(BigInt(world.prng.between(10, 90)) * DAY),
    qty: world.prng.between(1, 5),
    firm: world.chance(0.7),
    until: ahead(world, 600),
  });
}

function taking(world: World): Deed | undefined {
  const found = world.mostly(offers, (it) => it.status === "OPEN");
  if (found === undefined) return undefined;
  const [offer, { qtyLeft, agreement: said }] = found;
  const qty = Math.min(Math.max(world.near(qtyLeft), 1), 256);
  return world.by(buyer(world, said.currency)[0], {
    kind: "offer.take",
    offer,
    qty,
    configDigest: undefined,
  });
}

function orderIn(world: World, ...statuses: readonly Status[]): OrderEntry | undefined {
  return world.mostly(orders, (it) => statuses.includes(it.status));
}

/** Something that is done to an order by one whom it names. */
function ofOrder(
  statuses: readonly Status[],
  who: (terms: Terms, order: Order) => Id<"acct"> | undefined,
  op: (order: Id<"ordr">, record: Order, world: World) => Deed["op"],
): (world: World) => Deed | undefined {
  return (world) => {
    const found = orderIn(world, ...statuses);
    if (found === undefined) return undefined;
    const [id, order] = found;
    const by = who(order.terms, order);
    return by === undefined ? undefined : world.by(by, op(id, order, world));
  };
}

function rulingOf(world: World, { units }: Order): Ruling {
  const bps = () => world.pick([0, 0, 3_333, 5_000, 10_000]);
  const voidUnits = world.chance(0.5) ? [] : units.slice(0, world.prng.between(0, units.length));
  return { voidUnits, buyerBps: bps(), feeOnBuyerBps: bps(), bondBps: bps() };
}

const AS_AGREED: Ruling = { voidUnits: [], buyerBps: 0, feeOnBuyerBps: 0, bondBps: 0 };

/** What may be proposed of an order: few things, so that whoever approves finds the one that stands. */
function proposals({ terms, units, ruling }: Order): readonly Proposal[] {
  const { qty, unitPrice: price, dueAt, lateMax, inspectionFee, lines, configDigest } = terms;
  const same = { qty, unitPrice: price, dueAt, lateMax, inspectionFee, lines, configDigest };
  const changes = [
    { qty: Math.min(qty + 1, 256) },
    { qty: Math.max(qty - 1, 1) },
    { unitPrice: Amount.of(price + 3) },
    { unitPrice: Amount.of(Math.max(price - 2, 0)), lines: [] },
    { dueAt: Nanos.of(dueAt + DAY), inspectionFee: Amount.of(inspectionFee + 1) },
  ];
  const settlements = [
    AS_AGREED,
    { ...AS_AGREED, voidUnits: units.slice(0, 1), buyerBps: 2_500 },
    ...(ruling === undefined ? [] : [ruling.ruling]),
  ];
  return [
    { kind: "cancel" },
    ...changes.map((it) => ({ kind: "amend", terms: { ...same, ...it } }) as const),
    ...settlements.map((it) => ({ kind: "settle", ruling: it }) as const),
  ];
}

const RUNNING: readonly Status[] = [
  "ACCEPTED",
  "MAKING",
  "READY",
  "SHIPPED",
  "DELIVERED",
  "DISPUTED",
  "RULED",
];

function proposing(world: World): Deed | undefined {
  const found = orderIn(world, ...RUNNING);
  if (found === undefined) return undefined;
  const [id, order] = found;
  const { buyer: one, maker: other } = order.terms;
  const all = proposals(order);
  const isEarly = order.status === "ACCEPTED" || order.status === "MAKING";
  const fit = all.filter((it) => (it.kind === "settle") !== isEarly);
  const proposal = world.pick(world.chance(0.9) && fit.length > 0 ? fit : all);
  return world.by(world.pick([one, other]), { kind: "order.propose", order: id, proposal });
}

function approving(world: World): Deed | undefined {
  const found = world.mostly(orders, (it) => it.proposal !== undefined || it.status === "RULED");
  if (found === undefined) return undefined;
  const [id, order] = found;
  const all = proposals(order);
  const { proposal: open, terms } = order;
  const standing = all.find(
    (it) => open !== undefined && equalBytes(proposalDigest(world.chain, id, it), open.digest),
  );
  const other = isSame(open?.by, terms.buyer) ? terms.maker : terms.buyer;
  const proposal = standing ?? must(all.at(-1), "a proposal");
  return world.by(world.chance(0.9) ? other : world.anybody(), {
    kind: "order.approve",
    order: id,
    proposal,
  });
}

/** Offers taken, orders placed, shipped, disputed, ruled and settled. */
export const orderDeeds: Deeds<keyof (typeof ordersModule)["operations"]> = {
  "offer.publish": [2, offering],
  "offer.withdraw": [
    0.3,
    (world) => {
      const found = world.mostly(offers, (it) => it.status === "OPEN");
      return found && world.by(found[1].maker, { kind: "offer.withdraw", offer: found[0] });
    },
  ],
  "offer.take": [4, taking],
  "order.place": [8, placing],
  "order.accept": [
    9,
    ofOrder(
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
      const isBare = (it: Order) =>
        it.licence === undefined && (it.status === "ACCEPTED" || it.status === "MAKING");
      const found = world.mostly(orders, isBare);
      if (found === undefined) return undefined;
      const [order, { terms }] = found;
      const licence = licenceOf(world, terms.maker, terms.version);
      return licence && world.by(terms.maker, { kind: "order.useLicence", order, licence });
    },
  ],
  "order.decline": [
    0.3,
    ofOrder(
      ["PLACED"],
      (it) => it.maker,
      (order) => ({ kind: "order.decline", order }),
    ),
  ],
  "order.withdraw": [
    0.3,
    ofOrder(
      ["PLACED"],
      (it) => it.buyer,
      (order) => ({ kind: "order.withdraw", order }),
    ),
  ],
  "order.ship": [
    10,
    ofOrder(
      ["READY"],
      (it) => it.maker,
      (order) => ({ kind: "order.ship", order }),
    ),
  ],
  "order.deliver": [
    15,
    ofOrder(
      ["SHIPPED"],
      (it) => it.carrier,
      (order) => ({ kind: "order.deliver", order }),
    ),
  ],
  "order.confirm": [
    1,
    ofOrder(
      ["DELIVERED"],
      (it) => it.buyer,
      (order) => ({ kind: "order.confirm", order }),
    ),
  ],
  "order.dispute": [
    2,
    ofOrder(
      ["DELIVERED"],
      (it) => it.buyer,
      (order, _, world) => ({ kind: "order.dispute", order, digest: world.digest() }),
    ),
  ],
  "order.rule": [
    2,
    ofOrder(
      ["DISPUTED"],
      (terms, { dispute }) => (dispute?.isBackup === true ? terms.backupArbiter : terms.arbiter),
      (order, record, world) => {
        return { kind: "order.rule", order, ruling: rulingOf(world, record), digest: world.digest() };
      },
    ),
  ],
  "order.propose": [2, proposing],
  "order.approve": [3, approving],
  "order.note": [
    0.3,
    ofOrder(
      ["PLACED", ...RUNNING],
      (it) => it.inspector ?? it.buyer,
      (order, _, world) => ({ kind: "order.note", order, digest: world.digest() }),
    ),
  ],
};
