import { Amount, DAY, Duration, HOUR, type Id, must, Quantity } from "@touchmark/core";
import type { remanufactureModule } from "../../../src/modules/remanufacture/module.ts";
import { materialLine } from "../../../src/records/bills.ts";
import { designs, designVersions } from "../../../src/records/designs.ts";
import { jobs } from "../../../src/records/fabrication.ts";
import { arbiterRoster } from "../../../src/records/governance.ts";
import { licences } from "../../../src/records/licences.ts";
import { servicePlans } from "../../../src/records/meters.ts";
import { balances } from "../../../src/records/payments.ts";
import { type CoreDeposit, coreDeposits, unitMaterials } from "../../../src/records/remanufacture.ts";
import { type Unit, units } from "../../../src/records/units.ts";
import type { WarrantyTerms } from "../../../src/records/warranties.ts";
import { SINGLETON_KEY } from "../../../src/store/keyspace.ts";
import { type ActionTable, type Entry, isSame, type WalkAction, type World } from "../world.ts";
import { designActions } from "./designs.ts";
import {
  calibrate,
  fabricationActions,
  openStockJob,
  ownMachine,
  produceUnits,
  registerMachine,
} from "./fabrication.ts";
import { CLASSES, UNIT } from "./materials.ts";
import { paymentActions } from "./payments.ts";
import { acknowledgementOf } from "./recalls.ts";

type UnitEntry = Entry<Id<"unit">, Unit>;

function isInHand(it: Unit, of = it.owner): boolean {
  const isFree =
    it.status === "LIVE" && it.flag === "none" && it.lien === undefined && it.offer === undefined;
  return isFree && isSame(it.owner, of) && isSame(it.custodian, of);
}

const STOCK_MIN = 10;
const POOR_BELOW = 15;
/** Marks the free, open designs that `replenishStock` publishes and makes. */
const STOCK_TERMS = "STOCK";

/** Usually the currency of the genesis, so that money is not spread too thinly. */
export function stockCurrency(world: World): string {
  return world.chance(0.95) ? "EUR" : world.currency();
}

function publishStockDesign(world: World): WalkAction | undefined {
  const drawn = designActions["design.register"][1](world);
  if (drawn?.op.kind !== "design.register") return designActions["design.claim"][1](world);
  const materials = [{ class: world.pick(CLASSES), unit: UNIT, min: Quantity.of(2), max: Quantity.of(5) }];
  const terms = {
    policy: "open",
    termsCode: STOCK_TERMS,
    price: Amount.of(0),
    remixFloor: Amount.of(0),
  } as const;
  return {
    ...drawn,
    op: {
      ...drawn.op,
      ...terms,
      parents: [],
      bill: materials.map(materialLine),
      currency: stockCurrency(world),
    },
  };
}

function startStock(world: World): WalkAction | undefined {
  const found = world.pickMatching(
    designVersions,
    (it) => it.termsCode === STOCK_TERMS && it.status === "LIVE" && it.price === 0,
  );
  const owner = found && world.find(designs, found[1].design)?.owner;
  if (found === undefined || owner === undefined || world.chance(0.1)) return publishStockDesign(world);
  if (world.find(servicePlans, found[0]) !== undefined || world.chance(0.7))
    return openStockJob(world, found);
  const plan = {
    meters: [],
    unmeteredMax: DAY,
    conditions: [],
    standard: undefined,
    warranty: Duration.of(200n * DAY),
  };
  return world.by(owner, { kind: "service.plan", version: found[0], ...plan });
}

/** Deposits, royalties and stakes need money, which few participants get otherwise. */
function fundOwner(world: World): WalkAction | undefined {
  const currency = stockCurrency(world);
  const isPoor = (account: Id<"acct">) =>
    (world.find(balances, { account, currency })?.free ?? 0) < POOR_BELOW;
  const to = world.pickMatching(units, (it) => it.owner !== undefined && isPoor(it.owner))?.[1].owner;
  if (to === undefined) return undefined;
  const rich = world.pickMatching(
    balances,
    (it, key) => key.currency === currency && it.free >= 4 * POOR_BELOW,
  );
  if (rich === undefined)
    return paymentActions[world.pick(["currency.attest", "currency.mint"] as const)][1](world);
  return world.by(rich[0].account, { kind: "pay.transfer", to, currency, amount: Amount.of(2 * POOR_BELOW) });
}

/** Keeps enough units in circulation. Walks otherwise make too few for a later life. */
export function replenishStock(world: World): WalkAction | undefined {
  if (world.chance(0.3)) return fundOwner(world);
  if (world.all(units).filter(([, it]) => it.status === "LIVE").length >= STOCK_MIN) return undefined;
  const found = world.pickMatching(
    jobs,
    (it) => it.type === "stock" && (it.status === "OPEN" || it.status === "RUNNING"),
  );
  if (found === undefined) return startStock(world);
  const [job, { status, maker, made, quantity, version, stepsDone, lots }] = found;
  const { requiredSteps, materials } = must(world.find(designVersions, version), "a version");
  if (made === quantity || materials.some((it) => (lots[0]?.reserved ?? 0) < it.min))
    return world.by(maker, { kind: "job.abort", job });
  if (status === "OPEN") return fabricationActions["job.start"][1](world);
  return (stepsDone.length < requiredSteps.length ? fabricationActions["job.step"][1] : produceUnits)(world);
}

/** One step towards `to` owning and holding a matching unit. The seller sometimes requires a core deposit. */
export function handOver(
  world: World,
  to: Id<"acct">,
  matches: (it: Unit, id: Id<"unit">) => boolean,
): WalkAction | undefined {
  const offered = world.pickMatching(units, (it, id) => isSame(it.offer?.to, to) && matches(it, id));
  const { what, price, coreCharge } = offered?.[1].offer ?? {};
  if (offered !== undefined && what !== undefined && world.chance(0.9))
    return world.by(to, {
      kind: "unit.accept",
      unit: offered[0],
      what,
      price,
      coreCharge,
      ...acknowledgementOf(world, offered[0]),
    });
  const found = world.pickMatching(
    units,
    (it, id) => isInHand(it) && !isSame(it.owner, to) && matches(it, id),
  );
  if (found?.[1].owner === undefined) return undefined;
  const term = Duration.of(world.pick([HOUR, 5n * DAY, 50n * DAY, 300n * DAY]));
  const currency = stockCurrency(world);
  const isSolvent = (world.find(balances, { account: to, currency })?.free ?? 0) > 10;
  const charge = world.chance(isSolvent ? 0.8 : 0.05)
    ? { currency, amount: world.amountNear(4), term }
    : undefined;
  const terms = {
    what: "both",
    to,
    price: undefined,
    until: world.after(20n * DAY),
    coreCharge: charge,
  } as const;
  return world.by(found[1].owner, { kind: "unit.offer", unit: found[0], ...terms });
}

function warrantyFor(world: World, by: Id<"acct">, { version }: Unit, isFull: boolean): WarrantyTerms {
  const full = world.find(servicePlans, version)?.warranty ?? world.parameter("defaultWarranty");
  const term = isFull === world.chance(0.9) ? full : full / world.pick([2n, 2n, 4n, 400n]);
  const roster = (world.find(arbiterRoster, SINGLETON_KEY) ?? []).filter((it) => !isSame(it, by));
  const [arbiter = by, backupArbiter = by] = world.prng.shuffle(roster);
  const fee = world.chance(0.7) ? { currency: stockCurrency(world), amount: world.amountUpTo(4) } : undefined;
  return { term: Duration.of(term), arbiter, backupArbiter, fee };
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
  "unit.refurbish": [1, refurbish],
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
