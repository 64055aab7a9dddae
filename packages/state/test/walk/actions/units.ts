import type { Id } from "@touchmark/core";
import { balances } from "@touchmark/engine";
import type { unitsModule } from "../../../src/modules/units/module.ts";
import { designs, designVersions } from "../../../src/records/designs.ts";
import type { Price } from "../../../src/records/materials.ts";
import { orders } from "../../../src/records/orders.ts";
import { holdersOf, type Unit, units } from "../../../src/records/units.ts";
import { type ActionTable, type Entry, isSame, type WalkAction, type World } from "../world.ts";
import { ownMachine, registerMachine } from "./fabrication.ts";
import { acknowledgementOf } from "./recalls.ts";

type UnitEntry = Entry<Id<"unit">, Unit>;

function unitWith(world: World, matches: (it: Unit) => boolean): UnitEntry | undefined {
  return world.pickLikely(units, matches);
}

function isInService(it: Unit): boolean {
  return it.status === "MADE" || it.status === "LIVE";
}

function isFree(it: Unit): boolean {
  return it.status === "LIVE" && it.flag === "none" && it.lien === undefined && it.offer === undefined;
}

/** Builds an operation sent by the unit's owner or custodian. */
function byHolder(
  world: World,
  as: "owner" | "custodian",
  found: UnitEntry | undefined,
  op: (id: Id<"unit">, it: Unit) => WalkAction["op"],
): WalkAction | undefined {
  if (found === undefined) return undefined;
  const view = { get: world.find.bind(world) };
  return world.by(holdersOf(view, found[1])[as], op(...found));
}

function price(world: World): Price {
  if (world.chance(0.5)) return undefined;
  return { currency: world.currency(), amount: world.amountUpTo(world.chance(0.8) ? 40 : 100_000) };
}

/**
 * Custody of an order's unit usually goes to its carrier or buyer. Other offers go to a random participant.
 */
function receiverOf(world: World, { order, owner, custodian }: Unit, what: string): Id<"acct"> {
  const terms = order && world.find(orders, order)?.terms;
  const sender = (what === "custody" ? custodian : owner) ?? world.anyParticipant();
  const wanted =
    terms && what === "custody" && world.chance(0.8) ? world.pick([terms.carrier, terms.buyer]) : undefined;
  return wanted === undefined || isSame(wanted, sender) ? world.otherThan(sender) : wanted;
}

function offerUnit(world: World): WalkAction | undefined {
  const what = world.pick(["ownership", "custody", "both"] as const);
  const isOfferable = (it: Unit) =>
    what === "custody" ? it.offer === undefined && isInService(it) : isFree(it);
  const found = unitWith(world, isOfferable);
  return byHolder(world, what === "custody" ? "custodian" : "owner", found, (unit, it) => ({
    kind: "unit.offer",
    unit,
    what,
    to: receiverOf(world, it, what),
    price: it.status === "LIVE" ? price(world) : undefined,
    until: world.deadline(world.parameter("deadlineMax")),
  }));
}

function isPayable(world: World, { offer }: Unit): boolean {
  if (offer === undefined || world.now > offer.until) return false;
  if (offer.price === undefined) return true;
  const balance = world.find(balances, { account: offer.to, currency: offer.price.currency });
  return balance !== undefined && balance.free >= offer.price.amount;
}

function acceptUnit(world: World): WalkAction | undefined {
  const found = unitWith(world, (it) => isPayable(world, it));
  if (found?.[1].offer === undefined) return undefined;
  const [unit, { offer }] = found;
  const to = world.chance(0.9) ? offer.to : world.anyParticipant();
  const expectedPrice = world.chance(0.95) ? offer.price : undefined;
  return world.by(to, {
    kind: "unit.accept",
    unit,
    what: offer.what,
    price: expectedPrice,
    coreCharge: world.chance(0.95) ? offer.coreCharge : undefined,
    ...acknowledgementOf(world, unit),
  });
}

/** Finds two units with the same owner and custodian: a part and the assembly to install it in. */
function pairOf(world: World): readonly [part: UnitEntry, whole: UnitEntry] | undefined {
  const open = world.prng.shuffle(
    [...world.all(units)].filter(([, it]) => isInService(it) && it.offer === undefined),
  );
  for (const part of open) {
    const hasSameHolders = ([id, it]: UnitEntry) =>
      !isSame(id, part[0]) && isSame(it.owner, part[1].owner) && isSame(it.custodian, part[1].custodian);
    const whole = isFree(part[1]) ? open.find(hasSameHolders) : undefined;
    if (whole !== undefined) return [part, whole];
  }
  return undefined;
}

function install(world: World): WalkAction | undefined {
  const pair = pairOf(world);
  if (pair === undefined) return undefined;
  const [part, [into]] = pair;
  const slot = world.pick(["left", "right", "core"]);
  return byHolder(world, "owner", part, (unit) => ({
    kind: "unit.install",
    unit,
    into,
    slot,
    ...acknowledgementOf(world, unit),
  }));
}

function concede(world: World): WalkAction | undefined {
  const found = unitWith(world, (it) => it.quality === "FAIL" && isInService(it));
  if (found === undefined) return undefined;
  const [unit, { version, order, owner, concession }] = found;
  const design = world.find(designVersions, version)?.design;
  const designer = design && world.find(designs, design)?.owner;
  const buyer = (order && world.find(orders, order)?.terms.buyer) ?? owner;
  const by = isSame(concession?.by, designer) ? buyer : designer;
  const digest = concession === undefined || world.chance(0.1) ? world.digest() : concession.digest;
  return world.by(by ?? world.anyParticipant(), { kind: "unit.concede", unit, digest });
}

function reportCondition(world: World): WalkAction | undefined {
  const found = unitWith(world, (it) => it.custodian !== undefined && it.status !== "SCRAPPED");
  const custodian = found?.[1].custodian;
  if (found === undefined || custodian === undefined) return undefined;
  const reader = ownMachine(world, custodian, "reader");
  if (reader === undefined) return registerMachine(world, custodian, "reader");
  const range = { measured: "temperature", in: "mC", min: 2_000, max: world.chance(0.95) ? 8_000 : 0 };
  const when = { from: world.after(-1_000n), to: world.now };
  const op = { kind: "unit.condition", unit: found[0], ...range, ...when, digest: world.digest() } as const;
  return { sender: reader[1].key, op };
}

const DISPOSAL_METHODS = ["destroyed", "recycled", "core"] as const;

export const unitActions: ActionTable<keyof (typeof unitsModule)["operations"]> = {
  "unit.offer": [9, offerUnit],
  "unit.accept": [14, acceptUnit],
  "unit.rescind": [
    2,
    (world) => {
      const found = unitWith(world, (it) => it.offer !== undefined);
      const unit = found?.[0];
      if (unit === undefined) return undefined;
      const op = { kind: "unit.rescind", unit } as const;
      const to = found?.[1].offer?.to;
      return to !== undefined && world.chance(0.5)
        ? world.by(to, op)
        : byHolder(world, "custodian", found, () => op);
    },
  ],
  "unit.install": [7, install],
  "unit.remove": [
    3,
    (world) =>
      byHolder(
        world,
        "owner",
        unitWith(world, (it) => it.status === "INSTALLED"),
        (unit) => ({ kind: "unit.remove", unit }),
      ),
  ],
  "unit.rework": [
    3,
    (world) =>
      byHolder(
        world,
        "owner",
        unitWith(world, (it) => it.quality === "FAIL" && isInService(it)),
        (unit) => ({ kind: "unit.rework", unit, digest: world.digest() }),
      ),
  ],
  "unit.concede": [3, concede],
  "unit.regularise": [
    4,
    (world) => {
      const found = unitWith(world, (it) => it.royalty === "DUE");
      return found && world.by(found[1].maker, { kind: "unit.regularise", unit: found[0] });
    },
  ],
  "unit.scrap": [
    0.7,
    (world) =>
      byHolder(world, "owner", unitWith(world, isInService), (unit) => ({
        kind: "unit.scrap",
        unit,
        how: world.pick(DISPOSAL_METHODS),
      })),
  ],
  "unit.retire": [
    0.7,
    (world) =>
      byHolder(world, "owner", unitWith(world, isFree), (unit) => ({
        kind: "unit.retire",
        unit,
        how: world.pick(DISPOSAL_METHODS),
      })),
  ],
  "unit.flag": [
    0.7,
    (world) =>
      byHolder(world, "owner", unitWith(world, isFree), (unit) => {
        return { kind: "unit.flag", unit, flag: world.pick(["stolen", "lost"]) };
      }),
  ],
  "unit.unflag": [
    1.5,
    (world) =>
      byHolder(
        world,
        "owner",
        unitWith(world, (it) => it.flag !== "none"),
        (unit) => ({ kind: "unit.unflag", unit }),
      ),
  ],
  "unit.pledge": [
    1.5,
    (world) =>
      byHolder(world, "owner", unitWith(world, isFree), (unit) => {
        return { kind: "unit.pledge", unit, to: world.withRole("financier") };
      }),
  ],
  "unit.release": [
    2,
    (world) => {
      const found = unitWith(world, (it) => it.lien !== undefined);
      const { lien } = found?.[1] ?? {};
      return found && lien && world.by(lien, { kind: "unit.release", unit: found[0] });
    },
  ],
  "unit.condition": [2, reportCondition],
  "unit.fingerprint": [
    0.7,
    (world) =>
      byHolder(world, "custodian", unitWith(world, isInService), (unit) => ({
        kind: "unit.fingerprint",
        unit,
        fingerprint: world.digest(),
      })),
  ],
  "passport.consent": [
    0.7,
    (world) => {
      const by = world.withRole(world.chance(0.5) ? "supplier" : "maker");
      return by && world.by(by, { kind: "passport.consent", isGiven: world.chance(0.8) });
    },
  ],
  "unit.note": [
    0.7,
    (world) => {
      const found = unitWith(world, () => true);
      const by = world.pick([found?.[1].maker, world.withRole("certifier")]);
      if (found === undefined || by === undefined) return undefined;
      const corrects = world.chance(0.5) ? world.near(found[1].seq) : undefined;
      return world.by(by, { kind: "unit.note", unit: found[0], digest: world.digest(), corrects });
    },
  ],
};
