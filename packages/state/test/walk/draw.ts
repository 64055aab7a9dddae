import { addNanos, type Id, must, Nanos } from "@touchmark/core";
import type { Named, Registry } from "../../src/engine/registry.ts";
import type { Envelope } from "../../src/engine/transaction.ts";
import type { Op } from "../../src/modules/all.ts";
import { type Order, orders } from "../../src/records/orders.ts";
import { type Seal, seals } from "../../src/records/seals.ts";
import { certificationDeeds } from "./actions/certification.ts";
import { designDeeds } from "./actions/designs.ts";
import { fabricationDeeds } from "./actions/fabrication.ts";
import { governanceDeeds } from "./actions/governance.ts";
import { identityDeeds } from "./actions/identity.ts";
import { kitDeeds } from "./actions/kits.ts";
import { licenceDeeds } from "./actions/licences.ts";
import { materialsDeeds } from "./actions/materials.ts";
import { orderDeeds } from "./actions/orders.ts";
import { paymentsDeeds } from "./actions/payments.ts";
import { rfqDeeds } from "./actions/rfqs.ts";
import { sealDeeds } from "./actions/seals.ts";
import { unitDeeds } from "./actions/units.ts";
import { holderOf, type Route, roundabout, warped, wrongRoute } from "./hostile.ts";
import { type Deed, type Deeds, isSame, type World } from "./world.ts";

/** Every operation of every machine: one that has no deed doesn't type-check. */
const ALL: Deeds<Op["kind"]> = {
  ...identityDeeds,
  ...certificationDeeds,
  ...materialsDeeds,
  ...designDeeds,
  ...licenceDeeds,
  ...paymentsDeeds,
  ...orderDeeds,
  ...kitDeeds,
  ...rfqDeeds,
  ...sealDeeds,
  ...fabricationDeeds,
  ...unitDeeds,
  ...governanceDeeds,
};

type Line = (typeof ALL)[Op["kind"]];

/** Deeds by their weights. */
class Lot {
  private readonly lines: readonly Line[];
  private readonly weight: number;

  constructor(...deeds: readonly Partial<typeof ALL>[]) {
    this.lines = deeds.flatMap((it) => Object.values(it));
    this.weight = this.lines.reduce((sum, [weight]) => sum + weight, 0);
  }

  draw(world: World): Line {
    let at = world.prng.fraction() * this.weight;
    for (const line of this.lines) {
      at -= line[0];
      if (at < 0) return line;
    }
    return must(this.lines[0], "an operation");
  }
}

const ANY = new Lot(ALL);

/**
 * What a walk is mostly about: with all machines alike, nothing would get far. One walk after the other has the next
 * theme.
 */
const THEMES: readonly Lot[] = [
  new Lot(identityDeeds, certificationDeeds, governanceDeeds),
  new Lot(designDeeds, orderDeeds, fabricationDeeds),
  new Lot(materialsDeeds, paymentsDeeds, designDeeds, licenceDeeds),
  new Lot(designDeeds, rfqDeeds, rfqDeeds, paymentsDeeds),
  new Lot(orderDeeds, kitDeeds, fabricationDeeds, unitDeeds, sealDeeds, sealDeeds),
];
const ON_THEME = 0.7;

/** What a walk begins with, so that there is something to do: standards, who acts under them, money, producers. */
export const PRELUDE: readonly Op["kind"][] = [
  "standard.publish",
  "currency.attest",
  "accreditation.grant",
  "accreditation.grant",
  "accreditation.grant",
  "accreditation.grant",
  "currency.mint",
  "currency.mint",
  "currency.mint",
  "currency.mint",
  "programme.apply",
  "programme.apply",
  "audit.record",
  "audit.record",
  "programme.certify",
  "programme.certify",
];

function drawLine(world: World): Line {
  const theme = must(THEMES[world.theme % THEMES.length], "a theme");
  return (world.chance(ON_THEME) ? theme : ANY).draw(world);
}

/** What brings an order a step further: left to chance alone, few would come to their end. */
const NEXT = {
  PLACED: [],
  ACCEPTED: ["order.useLicence", "job.open", "job.open"],
  MAKING: ["job.open", "job.start", "job.step", "job.produce", "job.produce"],
  READY: ["job.inspect", "order.ship", "order.ship"],
  SHIPPED: ["unit.accept", "unit.accept", "unit.offer", "order.deliver"],
  DELIVERED: ["order.confirm", "order.dispute"],
  DISPUTED: ["order.rule"],
  RULED: ["order.approve"],
  SETTLED: [],
  CANCELLED: [],
} as const satisfies Readonly<Record<Order["status"], readonly Op["kind"][]>>;
const LATE: ReadonlySet<Order["status"]> = new Set(["READY", "SHIPPED", "DELIVERED", "DISPUTED", "RULED"]);

function nextDeed(world: World): Deed | undefined {
  const late = world.chance(0.6) ? world.some(orders, ({ status }) => LATE.has(status)) : undefined;
  const found = late ?? world.some(orders, ({ status }) => NEXT[status].length > 0);
  const kinds: readonly Op["kind"][] = found === undefined ? [] : NEXT[found[1].status];
  return kinds.length === 0 ? undefined : ALL[world.pick(kinds)][1](world);
}

/** The same for seals: of those in each status one is looked at as often as of those in another. */
const NEXT_OF_SEAL = {
  PROVISIONED: ["seal.bind"],
  BOUND: ["seal.prove", "seal.prove", "seal.attest"],
  ACTIVE: ["seal.prove", "seal.report", "seal.reportClone", "seal.suspend"],
  SUSPENDED: ["seal.resume"],
  SUSPECT: ["seal.clear"],
  TAMPERED: ["seal.retire"],
  RETIRED: [],
} as const satisfies Readonly<Record<Seal["status"], readonly Op["kind"][]>>;

function nextSealDeed(world: World): Deed | undefined {
  const wanted = world.pick([
    "PROVISIONED",
    "BOUND",
    "BOUND",
    "ACTIVE",
    "ACTIVE",
    "SUSPENDED",
    "SUSPECT",
  ] as const);
  const found = world.some(seals, ({ status }) => status === wanted);
  return found === undefined ? undefined : ALL[world.pick(NEXT_OF_SEAL[wanted])][1](world);
}

/** Some deed; machines have nothing to do now and then, and all of them together always something. */
function drawDeed(world: World, kind?: Op["kind"]): Deed {
  const next = world.chance(0.45) ? nextDeed(world) : world.chance(0.1) ? nextSealDeed(world) : undefined;
  const wanted = kind === undefined ? next : ALL[kind][1](world);
  for (let deed = wanted; ; deed = drawLine(world)[1](world)) if (deed !== undefined) return deed;
}

/** Two of these are past the smallest quota (L-9). */
const FLOOD = 52;

function lengthOf(world: World, left: number): number {
  const drawn = world.prng.below(1_000);
  const most = drawn < 600 ? 1 : drawn < 940 ? 4 : drawn < 999 ? 12 : FLOOD;
  return Math.min(left, most === FLOOD ? FLOOD : world.prng.between(1, most));
}

/** More of the same sender, who mostly has no more to do than that. */
function moreOf(world: World, first: Deed, count: number): readonly Named[] {
  const ops: Named[] = [];
  while (ops.length < count) {
    if (count >= FLOOD - 1 || world.chance(0.05)) {
      ops.push(first.op);
      continue;
    }
    const deeds = Array.from({ length: 8 }, () => drawDeed(world));
    const own = deeds.find((it) => isSame(it.sender, first.sender));
    if (own !== undefined) ops.push(own.op);
    // The last of several fails, and takes all others with it.
    else if (world.chance(0.1)) ops.push(must(deeds[0], "a deed").op);
    else break;
  }
  return ops;
}

/** Chances of what is hostile. */
const WARPED = 0.1;
const WRONG_ROUTE = 0.06;
const ROUNDABOUT = 0.35;

function routeOf(world: World, registry: Registry, { sender, op }: Deed): Route {
  const direct = { sender, for: undefined };
  if (world.chance(WRONG_ROUTE)) return wrongRoute(world, direct);
  if (!world.chance(ROUNDABOUT)) return direct;
  const own: Id<"acct"> | undefined = holderOf(world, sender);
  return (own === undefined ? undefined : roundabout(world, registry, own, op)) ?? direct;
}

type Times = Pick<Envelope, "at" | "validUntil">;

/** The sender's stamp and how long it holds: mostly right, now and then just at a bound or past it. */
function timesOf(world: World): Times {
  const { now } = world;
  const at = world.after(-BigInt(world.prng.below(1_000_000_000)));
  const valid = (from: Nanos, duration: bigint) => addNanos(from, Nanos.of(duration));
  if (world.chance(0.97)) return { at, validUntil: valid(at, 60_000_000_000n) };
  const [skew, window] = [world.parameter("skew"), world.parameter("window")];
  const early = world.after(skew + BigInt(world.prng.below(3)) - 1n);
  return world.pick<Times>([
    { at: early, validUntil: valid(early, window) },
    { at, validUntil: valid(at, window + BigInt(world.prng.below(2))) },
    { at, validUntil: Nanos.of(now - BigInt(world.prng.below(2))) },
    { at: world.after(-window), validUntil: Nanos.of(now) },
  ]);
}

/** L-9: the same sender once more, when it has just asked for very much. */
export function repeated(world: World, envelope: Envelope): Envelope | undefined {
  if (envelope.ops.length < FLOOD) return undefined;
  return { ...envelope, ...timesOf(world) };
}

/** A transaction of at most so many operations, still without signature. */
export function drawTransaction(world: World, registry: Registry, left: number, kind?: Op["kind"]): Envelope {
  const first = drawDeed(world, kind);
  const length = kind === undefined ? lengthOf(world, left) : 1;
  const drawn = [first.op, ...moreOf(world, first, length - 1)];
  const isTame = kind !== undefined;
  const ops = drawn.map((op) => (!isTame && world.chance(WARPED) ? warped(world, registry, op) : op));
  const route = isTame ? { sender: first.sender, for: undefined } : routeOf(world, registry, first);
  const chainId = isTame || world.chance(0.995) ? world.chain.chainId : "story-0123456789abcdef";
  return { chainId, ...route, ...timesOf(world), ops, signature: new Uint8Array(64) };
}
