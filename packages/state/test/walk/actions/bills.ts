/** Bills and sub-orders have no operations of their own. These functions add their fields to other actions. */
import { Amount, bytesToHex, DAY, type Id } from "@touchmark/core";
import { type BillLines, bills, installedLine, type PartCount } from "../../../src/records/bills.ts";
import { designVersions } from "../../../src/records/designs.ts";
import { jobs } from "../../../src/records/fabrication.ts";
import { offers, orders } from "../../../src/records/orders.ts";
import { installedParts, type Unit, units } from "../../../src/records/units.ts";
import { isSame, type WalkAction, type World } from "../world.ts";
import { fabricationActions, ownMachine, produceUnits, registerMachine } from "./fabrication.ts";
import { orderActions, pickBuyer } from "./orders.ts";
import { rfqActions } from "./rfqs.ts";

/** The walks that have called `advanceAssembly`. */
const assemblyWalks = new WeakSet<World>();

/** Fields of a new version. In a walk about assemblies, most versions are free and simple to make. */
export function drawAssembly(world: World, materials: BillLines) {
  if (!assemblyWalks.has(world))
    return { bill: [...materials, ...(world.chance(0.1) ? drawBill(world) : [])] };
  const simple = {
    policy: "open",
    requiredSteps: [],
    parents: [],
    price: Amount.of(0),
  } as const;
  const isPlain = world.chance(0.9);
  const parts = world.chance(0.6) ? drawBill(world) : [];
  return isPlain ? { ...simple, bill: parts } : { bill: [...materials, ...parts] };
}

/** Parts that need neither a licence nor material are preferred, so that a walk can make them. */
function drawBill(world: World): BillLines {
  const lines = new Map<string, PartCount>();
  const isLarge = world.chance(0.15);
  for (let left = isLarge ? 3 : world.pick([1, 1, 2]); left > 0; left--) {
    const simple = world.pickMatching(designVersions, (it) => it.status === "LIVE" && isSimple(it));
    const [version] =
      (isLarge ? undefined : simple) ?? world.pickLikely(designVersions, (it) => it.status === "LIVE") ?? [];
    if (version !== undefined)
      lines.set(bytesToHex(version), { version, quantity: isLarge ? 9 : world.pick([1, 1, 2]) });
  }
  return [...lines.values()].map(installedLine);
}

function partsOf(world: World, version: Id<"vers">): readonly PartCount[] {
  return (world.find(bills, version)?.lines ?? []).flatMap(({ item, max, isInstalled }) =>
    isInstalled && item.kind === "version" ? [{ version: item.version, quantity: max }] : [],
  );
}

function isSimple({
  policy,
  materials,
}: {
  readonly policy: string;
  readonly materials: readonly unknown[];
}) {
  return policy === "open" && materials.length === 0;
}

function isFree(it: Unit, owner: Id<"acct">): boolean {
  return (
    it.status === "LIVE" && it.offer === undefined && isSame(it.owner, owner) && isSame(it.custodian, owner)
  );
}

/** Makes simple units, from designs that the walk then prefers to register. */
export function makeSimpleStock(world: World, quantity: number): WalkAction | undefined {
  assemblyWalks.add(world);
  const open = world.pickMatching(
    jobs,
    (it) => it.made < it.quantity && ["OPEN", "RUNNING"].includes(it.status),
  )?.[1];
  if (open !== undefined && world.chance(0.8)) return makeForStock(world, open.maker, open.version, quantity);
  const [version] = world.pickMatching(designVersions, (it) => it.status === "LIVE" && isSimple(it)) ?? [];
  return version && makeForStock(world, world.withRole("maker"), version, quantity);
}

function makeForStock(
  world: World,
  maker: Id<"acct">,
  version: Id<"vers">,
  quantity = 2,
): WalkAction | undefined {
  const running = world.pickMatching(
    jobs,
    (it) =>
      isSame(it.maker, maker) &&
      isSame(it.version, version) &&
      it.made < it.quantity &&
      world.now < it.dueBy &&
      it.status !== "ABORTED",
  );
  if (running?.[1].status === "OPEN") return fabricationActions["job.start"][1](world);
  if (running !== undefined) return world.pick([fabricationActions["job.step"][1], produceUnits])(world);
  const machine = ownMachine(world, maker, "fabricator");
  if (machine === undefined) return registerMachine(world, maker, "fabricator");
  return world.by(maker, {
    kind: "job.open",
    purpose: { kind: "stock", version, kit: undefined, licence: undefined, maxPerUnit: undefined },
    ...{
      machine: machine[0],
      lots: [],
      quantity,
      settingsDigest: world.digest(),
      dueBy: world.after(60n * DAY),
    },
  });
}

/** Installs a part that the unit lacks, after making it if necessary. */
function addPart(world: World, into: Id<"unit">, { version, owner }: Unit): WalkAction | undefined {
  const children = installedParts({ get: (space, key) => world.find(space, key) }, into);
  const count = (of: Id<"vers">) =>
    children.filter((it) => isSame(world.find(units, it.unit)?.version, of)).length;
  const line = partsOf(world, version).find((it) => count(it.version) < it.quantity);
  if (line === undefined || owner === undefined) return undefined;
  const part = world.pickMatching(units, (it) => isSame(it.version, line.version) && isFree(it, owner));
  if (part === undefined) return makeForStock(world, owner, line.version);
  const first = world.chance(0.9) ? addPart(world, ...part) : undefined;
  if (first !== undefined) return first;
  return world.by(owner, { kind: "unit.install", unit: part[0], into, slot: `part ${children.length}` });
}

/** A random order or RFQ, changed to buy this version. It has no third parties that the buyer could be. */
function purchase(world: World, version: Id<"vers">) {
  const op = world.pick([orderActions["order.place"], rfqActions["rfq.publish"]])[1](world)?.op;
  const record = world.find(designVersions, version);
  if (record === undefined || (op?.kind !== "order.place" && op?.kind !== "rfq.publish")) return undefined;
  const [zero, price] = [Amount.of(0), Amount.of(Math.min(Amount.max, Math.ceil(record.price * 1.2) + 1))];
  const agreement = {
    ...{ ...op.agreement, version, currency: record.currency, paymentTerms: undefined, carrier: undefined },
    ...{ inspector: undefined, inspectionFee: zero, requiresInspection: false, requiresSeal: false },
    activation: "buyer",
  } as const;
  return op.kind === "order.place"
    ? { ...op, agreement, unitPrice: price, kit: undefined }
    : { ...op, agreement, maxUnitPrice: price };
}

/** Usually for a part of the parent's bill. Without a parent, it orders an assembly or accepts such an order. */
function subOrder(world: World): WalkAction | undefined {
  const found = world.pickMatching(
    orders,
    (it) => it.hasBill === true && it.until !== undefined && it.dispute === undefined,
  );
  if (found === undefined || world.chance(0.2)) {
    const [version] = world.pickMatching(designVersions, (it) => it.hasBill === true && isSimple(it)) ?? [];
    const op = version && purchase(world, version);
    return op && world.by(pickBuyer(world, op.agreement.currency)[0], op);
  }
  const [parent, { terms, status }] = found;
  if (status === "PLACED")
    return world.by(terms.maker, { kind: "order.accept", order: parent, licence: undefined });
  const lines = world.chance(0.7) ? partsOf(world, terms.version) : undefined;
  const { version } = world.pick<{ readonly version: Id<"vers"> }>(lines ?? [terms]);
  const [offer] =
    world.pickMatching(offers, (it) => it.status === "OPEN" && isSame(it.agreement.version, version)) ?? [];
  if (offer !== undefined && world.chance(0.5))
    return world.by(terms.maker, { kind: "offer.take", offer, quantity: 1, configDigest: undefined, parent });
  const op = purchase(world, version);
  return op && world.by(terms.maker, { ...op, parent });
}

/** Takes a step towards a complete assembly. Without this bias, few would ship. */
export function advanceAssembly(world: World): WalkAction | undefined {
  assemblyWalks.add(world);
  if (world.chance(0.4)) return subOrder(world);
  const hasBill = (it: Unit) =>
    it.owner !== undefined && it.status !== "SCRAPPED" && partsOf(world, it.version).length > 0;
  const found =
    world.pickMatching(units, (it) => hasBill(it) && it.status === "MADE") ??
    world.pickMatching(units, hasBill);
  if (found !== undefined && world.chance(0.8)) return addPart(world, ...found);
  const [version] =
    world.pickMatching(designVersions, (it, id) => isSimple(it) && partsOf(world, id).length > 0) ?? [];
  return version && makeForStock(world, world.withRole("maker"), version);
}
