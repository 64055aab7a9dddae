/** Actions that keep units in circulation and pass them between owners. */
import { Amount, DAY, Duration, HOUR, type Id, must, Quantity } from "@touchmark/core";
import { balances } from "@touchmark/engine";
import { materialLine } from "../../../src/records/bills.ts";
import { designs, designVersions } from "../../../src/records/designs.ts";
import { jobs } from "../../../src/records/fabrication.ts";
import { servicePlans } from "../../../src/records/meters.ts";
import { type Unit, units } from "../../../src/records/units.ts";
import { isSame, type WalkAction, type World } from "../world.ts";
import { designActions } from "./designs.ts";
import { fabricationActions, openStockJob, produceUnits } from "./fabrication.ts";
import { CLASSES, UNIT } from "./materials.ts";
import { paymentActions } from "./payments.ts";
import { acknowledgementOf } from "./recalls.ts";

export function isInHand(it: Unit, of = it.owner): boolean {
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
