import { Amount, DAY, Duration, HOUR, type Id, must, Quantity } from "@touchmark/core";
import { arbiterRoster, SINGLETON_KEY } from "@touchmark/engine";
import type { remanufactureModule } from "../../../src/modules/remanufacture/module.ts";
import { designs, designVersions } from "../../../src/records/designs.ts";
import { licences } from "../../../src/records/licences.ts";
import { servicePlans } from "../../../src/records/meters.ts";
import { type CoreDeposit, coreDeposits, unitMaterials } from "../../../src/records/remanufacture.ts";
import { type Unit, units } from "../../../src/records/units.ts";
import { unitWarranties, type WarrantyTerms } from "../../../src/records/warranties.ts";
import { calibrate, ownMachine, registerMachine } from "../../walk/actions/fabrication.ts";
import { handOver, isInHand, stockCurrency } from "../../walk/actions/stock.ts";
import { type ActionTable, type Entry, isSame, type WalkAction, type World } from "../../walk/world.ts";

type UnitEntry = Entry<Id<"unit">, Unit>;

function warrantyFor(world: World, by: Id<"acct">, { version }: Unit, isFull: boolean): WarrantyTerms {
  const full = world.find(servicePlans, version)?.warranty ?? world.parameter("defaultWarranty");
  const term = isFull === world.chance(0.9) ? full : full / world.pick([2n, 2n, 4n, 400n]);
  const roster = (world.find(arbiterRoster, SINGLETON_KEY) ?? []).filter((it) => !isSame(it, by));
  const [arbiter = by] = world.prng.shuffle(roster);
  const fee = world.chance(0.7) ? { currency: stockCurrency(world), amount: world.amountUpTo(4) } : undefined;
  return { term: Duration.of(term), arbiter, fee };
}

function grant(world: World): WalkAction | undefined {
  const unit = world.pickMatching(units, (it) => it.status === "LIVE")?.[1];
  const design = unit && world.find(designVersions, unit.version)?.design;
  const owner = design && world.find(designs, design)?.owner;
  if (unit === undefined || owner === undefined) return undefined;
  return world.by(owner, {
    kind: "licence.grantRemanufacture",
    version: unit.version,
    grantee: world.chance(0.7) ? unit.maker : world.withRole("maker"),
    quota: world.prng.between(1, 2),
    period: Duration.of(world.pick([0n, HOUR, DAY, 10n * DAY, 10n * DAY, 100n * DAY])),
    royalty: Amount.of(world.prng.below(5)),
    until: world.chance(0.7) ? world.after(300n * DAY) : world.deadline(world.parameter("deadlineMax")),
  });
}

function remanufacture(world: World): WalkAction | undefined {
  const found = world.pickLikely(licences, (it) => it.status === "ACTIVE" && it.remanufacture !== undefined);
  if (found === undefined) return grant(world);
  const [licence, { grantee, version }] = found;
  const instrument = ownMachine(world, grantee, "instrument");
  if (instrument === undefined) return registerMachine(world, grantee, "instrument");
  if (world.now > (instrument[1].calibratedUntil ?? 0n) && world.chance(0.9))
    return calibrate(world, instrument[0]);
  const core = world.pickMatching(units, (it) => isInHand(it, grantee) && isSame(it.version, version));
  if (core === undefined) return handOver(world, grantee, (it) => isSame(it.version, version));
  const values = must(world.find(designVersions, version), "a version").characteristics.map(
    ({ code, lower, upper }) => {
      return { code, value: world.chance(0.8) ? world.prng.between(lower, upper) : lower - 1 };
    },
  );
  const work = { instrument: instrument[0], values, digest: world.digest() };
  const warranty = warrantyFor(world, grantee, core[1], true);
  return world.by(grantee, { kind: "unit.remanufacture", unit: core[0], licence, ...work, warranty });
}

export function refurbish(world: World): WalkAction | undefined {
  const [unit, record] = world.pickMatching(units, (it) => isInHand(it) || world.chance(0.01)) ?? [];
  if (unit === undefined || record === undefined) return undefined;
  const by = (world.chance(0.9) ? record.owner : undefined) ?? world.anyParticipant();
  const work = world.pick(["reconditioned", "repaired"] as const);
  return world.by(by, {
    kind: "unit.refurbish",
    unit,
    work,
    digest: world.digest(),
    warranty: warrantyFor(world, by, record, false),
  });
}

/** Refurbishes more often while no warranty is in force, so that there is one to claim. */
function refurbishForWarranty(world: World): WalkAction | undefined {
  const isCovered = world
    .all(unitWarranties)
    .some(([, it]) => it.warranties.some(({ until }) => world.now <= until));
  return !isCovered || world.chance(0.25) ? refurbish(world) : undefined;
}

function yieldsOf(world: World, [id]: UnitEntry) {
  const shares = world.find(unitMaterials, id) ?? [{ class: "PA12", in: "mg", quantity: Quantity.of(0) }];
  return shares
    .filter((it) => world.chance(it.quantity > 0 ? 0.95 : 0.4))
    .map((it) => ({
      ...it,
      quantity: world.chance(0.2) ? Quantity.of(it.quantity + 1) : world.quantityNear(it.quantity),
    }));
}

function recycle(world: World): WalkAction | undefined {
  const by = world.withRole("supplier");
  const found = world.chance(0.02)
    ? world.pickMatching(units, () => true)
    : world.pickMatching(units, (it) => isInHand(it, by));
  if (found === undefined || world.chance(0.3))
    return handOver(
      world,
      by,
      (it, id) => it.children.length > 0 || world.find(unitMaterials, id) !== undefined || world.chance(0.2),
    );
  return world.by(by, {
    kind: "unit.recycle",
    unit: found[0],
    yields: yieldsOf(world, found),
    digest: world.digest(),
  });
}

function returnCore(world: World): WalkAction | undefined {
  const found = world.pickMatching(
    coreDeposits,
    (it) => (it.status === "HELD" && world.now <= (it.until ?? 0n)) || world.chance(0.01),
  );
  if (found === undefined) return handOver(world, world.withRole("maker"), () => true);
  const [deposit, { buyer, sold }] = found;
  const other = world.chance(0.5) ? world.pickMatching(units, (it) => isInHand(it, buyer)) : undefined;
  return world.by(buyer, { kind: "core.return", deposit, unit: other?.[0] ?? sold });
}

function onDeposit(
  statuses: readonly CoreDeposit["status"][],
  op: (world: World, deposit: Id<"core">) => WalkAction["op"],
): (world: World) => WalkAction | undefined {
  return (world) => {
    const found = world.pickMatching(
      coreDeposits,
      (it) => (statuses.includes(it.status) && world.now <= (it.until ?? 0n)) || world.chance(0.01),
    );
    if (found === undefined) return undefined;
    const built = op(world, found[0]);
    const arbiter = built.kind === "core.rule" ? found[1].dispute?.arbiter : undefined;
    return world.by(arbiter ?? found[1].seller, built);
  };
}

export const remanufactureActions: ActionTable<keyof (typeof remanufactureModule)["operations"]> = {
  "licence.grantRemanufacture": [0.3, grant],
  "unit.remanufacture": [8, remanufacture],
  "unit.refurbish": [4, refurbishForWarranty],
  "unit.recycle": [4, recycle],
  "core.return": [8, returnCore],
  "core.refund": [
    0.7,
    onDeposit(["HELD", "RETURNED", "DISPUTED"], (_, deposit) => ({ kind: "core.refund", deposit })),
  ],
  "core.dispute": [
    4,
    onDeposit(["RETURNED"], (world, deposit) => ({ kind: "core.dispute", deposit, digest: world.digest() })),
  ],
  "core.rule": [
    3,
    onDeposit(["DISPUTED"], (world, deposit) => ({
      kind: "core.rule",
      deposit,
      upheld: world.chance(0.5),
      digest: world.digest(),
    })),
  ],
};
