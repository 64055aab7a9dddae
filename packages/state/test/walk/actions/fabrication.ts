import { DAY, type Digest, type Id, must, Quantity, toDigest } from "@touchmark/core";
import { type Machine, machines } from "@touchmark/engine";
import type { fabricationModule } from "../../../src/modules/production/fabrication/module.ts";
import { type Shipment, shipments } from "../../../src/modules/purchasing/records.ts";
import { bills } from "../../../src/records/bills.ts";
import { standards } from "../../../src/records/certification.ts";
import { CHARACTERISTICS_MAX, designVersions, type Version } from "../../../src/records/designs.ts";
import { JOB_UNITS_MAX, type Job, jobs } from "../../../src/records/fabrication.ts";
import { kits } from "../../../src/records/kits.ts";
import { type Licence, licences } from "../../../src/records/licences.ts";
import { type Lot, lots } from "../../../src/records/materials.ts";
import { type Order, orders } from "../../../src/records/orders.ts";
import { type Unit, units } from "../../../src/records/units.ts";
import { materialsOf } from "../../../src/shared/bills/matching.ts";
import { type ActionTable, type Entry, isSame, type WalkAction, type World } from "../world.ts";
import { accreditedHolder } from "./certification.ts";
import type { QualityOperation } from "./quality.ts";
import { recallsOfLots } from "./recalls.ts";

type JobOpen = Extract<WalkAction["op"], { kind: "job.open" }>;
type Purpose = JobOpen["purpose"];

const SETTINGS: readonly Digest[] = [1, 2, 3].map((it) => toDigest(new Uint8Array(32).fill(it)));

export function ownMachine(
  world: World,
  owner: Id<"acct">,
  kind: Machine["kind"],
): Entry<Id<"mach">, Machine> | undefined {
  const isUsable = (it: Machine) => it.kind === kind && it.status === "ACTIVE" && isSame(it.owner, owner);
  return world.pickMatching(machines, isUsable);
}

/** Registers a machine of this kind for the owner. */
export function registerMachine(world: World, owner: Id<"acct">, type: Machine["kind"]): WalkAction {
  return world.by(owner, {
    kind: "machine.register",
    type,
    model: "P400",
    serial: `${world.prng.below(1_000_000)}`,
    site: "",
    region: "DE-BY",
    tags: [],
    ...world.newKeyFor("machine", owner),
    parent: undefined,
  });
}

function stockLots(
  world: World,
  owner: Id<"acct">,
  { materials }: Version,
): readonly Entry<Id<"lot">, Lot>[] {
  const isRequired = (lot: Lot) =>
    materials.length === 0 || materials.some((it) => it.class === lot.class && it.unit === lot.unit);
  const isFree = (it: Lot) => it.status === "OPEN" && it.left > it.reserved && isSame(it.owner, owner);
  return world.all(lots).filter(([, it]) => isFree(it) && isRequired(it));
}

const MATERIAL_PREFIX = "Material ";

function receiveMaterial(world: World, maker: Id<"acct">): WalkAction | undefined {
  const isDue = (it: Shipment) =>
    it.endedAt === undefined && isSame(it.receiver, maker) && it.reference.startsWith(MATERIAL_PREFIX);
  const [shipment] = world.pickMatching(shipments, isDue) ?? [];
  return shipment && world.by(maker, { kind: "shipment.receive", shipment, differences: [] });
}

/** Sends the maker a free lot of a material that the version needs. */
function supplyMaterial(world: World, to: Id<"acct">, { materials }: Version): WalkAction | undefined {
  const receipt = receiveMaterial(world, to);
  if (receipt !== undefined) return receipt;
  const wanted = new Set(materials.map((it) => it.class));
  const isSpare = (it: Lot) => it.status === "OPEN" && it.reserved === 0 && !isSame(it.owner, to);
  const found = world.pickMatching(lots, (it) => isSpare(it) && wanted.has(it.class));
  if (found === undefined) return undefined;
  const until = world.after(5n * DAY);
  return world.by(found[1].owner, {
    kind: "shipment.despatch",
    reference: `${MATERIAL_PREFIX}${world.now}`,
    receiver: to,
    ...{ order: undefined, packingList: undefined, ssccs: [], logger: undefined, until },
    items: [{ kind: "lot", lot: found[0], quantity: found[1].left, line: undefined }],
  });
}

function reservations(
  world: World,
  owner: Id<"acct">,
  version: Version,
  quantity: number,
): JobOpen["lots"] | undefined {
  const stock = world.prng.shuffle([...stockLots(world, owner, version)]);
  if (version.materials.length === 0)
    return stock.slice(0, world.prng.below(2)).map(([lot]) => ({ lot, quantity: Quantity.of(1) }));
  const candidates = version.materials.map(({ class: name, max }) => {
    const found = stock.find(([, it]) => it.class === name);
    if (found === undefined) return undefined;
    const [lot, { left, reserved }] = found;
    const wanted = Math.min(left - reserved, max * quantity);
    return { lot, quantity: Quantity.of(world.chance(0.95) ? wanted : world.near(left)) };
  });
  const found = candidates.filter((it) => it !== undefined);
  return found.length < candidates.length && world.chance(0.9) ? undefined : found;
}

function licenceOf(world: World, maker: Id<"acct">, id: Id<"vers">, { policy }: Version, test: boolean) {
  if (policy === "open" && world.chance(0.95)) return undefined;
  const found = world.pickMatching(licences, (it) => {
    const left = test ? it.testLeft : it.quota - it.used - it.reserved;
    return it.status === "ACTIVE" && left > 0 && isSame(it.grantee, maker) && isSame(it.version, id);
  });
  return found?.[0];
}

interface Plan {
  readonly maker: Id<"acct">;
  readonly purpose: Purpose;
  readonly version: Version;
  readonly quantity: number;
  readonly settings: Digest;
}

function needsUnits(world: World, it: Order): boolean {
  return (it.status === "ACCEPTED" || it.status === "MAKING") && missingUnits(world, it) > 0;
}

function missingUnits(world: World, order: Order): number {
  const requireJob = <V>(value: V | undefined) => must(value, "a job of an order");
  const open = order.jobs.map((id) => requireJob(world.find(jobs, id)));
  return order.terms.quantity - order.units.length - open.reduce((sum, it) => sum + it.quantity - it.made, 0);
}

function orderPlan(world: World): Plan | undefined {
  const found = world.pickLikely(orders, (it) => needsUnits(world, it));
  if (found === undefined) return undefined;
  const [order, { terms }] = found;
  const version = versionOf(world, terms.version);
  const missing = missingUnits(world, found[1]);
  const quantity = Math.min(Math.max(world.chance(0.7) ? missing : world.near(missing), 1), 256);
  const kit = terms.kit && world.find(kits, terms.kit);
  const settings = kit?.settingsDigest ?? world.pick(SETTINGS);
  return { maker: terms.maker, purpose: { kind: "order", order }, version, quantity, settings };
}

/** Picks a maker and a version that it may make, either under a licence or because the version is open. */
function workFor(world: World): readonly [maker: Id<"acct">, version: Id<"vers">] | undefined {
  const isUsable = (it: Licence) => it.status === "ACTIVE" && it.quota + it.testLeft > it.used + it.reserved;
  const licensed = world.chance(0.5) ? world.pickMatching(licences, isUsable)?.[1] : undefined;
  if (licensed !== undefined) return [licensed.grantee, licensed.version];
  const found = world.pickLikely(designVersions, (it) => it.status === "LIVE" && it.policy === "open");
  return found && [world.withRole("maker"), found[0]];
}

function ownPlan(world: World): Plan | undefined {
  const test = world.chance(0.4);
  const found = workFor(world);
  if (found === undefined) return undefined;
  const [maker, id] = found;
  const version = versionOf(world, id);
  // D-9: a kit needs settings that no other maker used first. Stock jobs then reuse the settings of kits.
  const published = world.pickMatching(kits, (it) => isSame(it.version, id))?.[1].settingsDigest;
  const preferred = test ? world.digest() : published;
  const settings = (world.chance(0.7) ? preferred : undefined) ?? world.pick(SETTINGS);
  const licence = licenceOf(world, maker, id, version, test);
  const kit = world.pickMatching(
    kits,
    (it) => it.status === "LIVE" && isSame(it.version, id) && isSame(it.settingsDigest, settings),
  )?.[0];
  // A few makers agree to the royalty only, so a kit's fee exceeds their maximum.
  const maxPerUnit = (id[0] ?? 0) < 32 ? version.price : undefined;
  const purpose: Purpose = test
    ? { kind: "test", version: id, licence }
    : { kind: "stock", version: id, kit: world.chance(0.9) ? kit : undefined, licence, maxPerUnit };
  return { maker, purpose, version, quantity: world.prng.between(1, 3), settings };
}

function openJob(world: World): WalkAction | undefined {
  const plan = (world.chance(0.5) ? orderPlan(world) : undefined) ?? ownPlan(world);
  return plan && openPlanned(world, plan);
}

const STOCK_JOB_UNITS = 6;

/** One step towards a stock job of an open design: a machine, enough material, and then the job. */
export function openStockJob(
  world: World,
  [id, version]: Entry<Id<"vers">, Version>,
): WalkAction | undefined {
  const maker = world.pickMatching(machines, (it) => it.kind === "fabricator")?.[1].owner;
  if (maker === undefined) return registerMachine(world, world.withRole("maker"), "fabricator");
  const purpose = {
    kind: "stock",
    version: id,
    kit: undefined,
    licence: undefined,
    maxPerUnit: undefined,
  } as const;
  const [material] = version.materials;
  if (material === undefined || stockLots(world, maker, version).length > 0)
    return openPlanned(world, {
      maker,
      purpose,
      version,
      quantity: STOCK_JOB_UNITS,
      settings: world.digest(),
    });
  const lot = {
    class: material.class,
    unit: material.unit,
    quantity: Quantity.of(200),
    programme: undefined,
  };
  const dates = { producedAt: world.after(-DAY), bestBefore: undefined };
  const register = { kind: "lot.register", ...lot, ...dates, digest: world.digest() } as const;
  return supplyMaterial(world, maker, version) ?? world.by(world.withRole("supplier"), register);
}

function openPlanned(world: World, plan: Plan): WalkAction | undefined {
  const { maker, purpose, version, quantity, settings: settingsDigest } = plan;
  const machine = ownMachine(world, maker, "fabricator");
  if (machine === undefined) return registerMachine(world, maker, "fabricator");
  const reserved = reservations(world, maker, version, quantity);
  if (reserved === undefined) return supplyMaterial(world, maker, version);
  const op = {
    kind: "job.open",
    purpose,
    machine: machine[0],
    lots: reserved,
    quantity: Math.min(Math.max(1, quantity), 256),
  } as const;
  // Usually leave enough time to finish the job.
  const dueBy = world.chance(0.8) ? world.after(60n * DAY) : world.deadline(60n * DAY);
  return world.by(maker, { ...op, settingsDigest, dueBy, acknowledged: recallsOfLots(world, reserved) });
}

function jobWith(world: World, matches: (it: Job) => boolean): Entry<Id<"job">, Job> | undefined {
  return world.pickLikely(jobs, (it) => world.now <= it.dueBy && matches(it));
}

/** A private version has no summary of its materials, so they come from the bill. */
function versionOf(world: World, id: Id<"vers">): Version {
  const materials = materialsOf(world.find(bills, id)?.lines ?? []);
  return { ...must(world.find(designVersions, id), "a version"), materials };
}

/** Builds an operation signed with the key of the job's machine. */
function byMachine(
  world: World,
  found: Entry<Id<"job">, Job> | undefined,
  op: (id: Id<"job">, it: Job) => WalkAction["op"],
): WalkAction | undefined {
  const machine = found?.[1].machine && world.find(machines, found[1].machine);
  return found && machine && { sender: machine.key, op: op(...found) };
}

function isReady(world: World, { status, made, quantity, version, stepsDone }: Job): boolean {
  const { requiredSteps } = versionOf(world, version);
  return status === "RUNNING" && made < quantity && requiredSteps.every((it) => stepsDone.includes(it));
}

/** For each material, a quantity between the minimum and maximum for this many units. */
function consumption(world: World, job: Job, unitCount: number): JobOpen["lots"] {
  const { materials } = versionOf(world, job.version);
  if (materials.length === 0)
    return job.lots.filter((it) => it.reserved > 0).map(({ lot, reserved }) => ({ lot, quantity: reserved }));
  return materials.flatMap(({ class: name, min, max }) => {
    const from = job.lots.find(({ lot }) => world.find(lots, lot)?.class === name);
    if (from === undefined) return [];
    const wanted = world.prng.between(min, max) * unitCount;
    const quantity = Quantity.of(
      world.chance(0.9) ? Math.min(wanted, from.reserved) : world.near(min * unitCount),
    );
    return [{ lot: from.lot, quantity }];
  });
}

/** A job's quantity can exceed the range of the random generator. */
const DRAWN_COUNT_MAX = 2 ** 31;

export function produceUnits(world: World): WalkAction | undefined {
  const found = jobWith(world, (it) => isReady(world, it));
  if (found === undefined) return undefined;
  const [id, job] = found;
  const scrap = world.chance(0.2) ? 1 : 0;
  const left = Math.min(job.quantity - job.made, DRAWN_COUNT_MAX);
  const count = world.chance(0.9) ? world.prng.between(1 - scrap, Math.max(1, left)) : job.quantity + 1;
  if (count > JOB_UNITS_MAX) return undefined;
  const made = Array.from({ length: count }, () => ({
    // Sometimes draw from a small range, to produce duplicate serials.
    serial: `${world.prng.below(world.chance(0.05) ? 9 : 1_000_000_000)}`,
    fingerprints: [],
    bestBefore: undefined,
  }));
  const consumed = consumption(world, job, count + scrap);
  const op = { kind: "job.produce", job: id, units: made, scrap, consumed } as const;
  return world.chance(0.5) ? byMachine(world, found, () => op) : world.by(job.maker, op);
}

function inspectorOf(world: World, { order, maker }: Unit): Id<"acct"> {
  const inspector = order && world.find(orders, order)?.terms.inspector;
  return inspector ?? maker;
}

export function calibrate(world: World, machine: Id<"mach">): WalkAction | undefined {
  const found = world.pickMatching(
    standards,
    (_, id) => accreditedHolder(world, id, "auditor") !== undefined,
  );
  const auditor = found && accreditedHolder(world, found[0], "auditor");
  if (found === undefined || auditor === undefined) return undefined;
  const until = world.after(300n * DAY);
  const op = { kind: "machine.calibrate", machine, standard: found[0], until } as const;
  return world.by(auditor, { ...op, digest: world.digest() });
}

function inspect(world: World): WalkAction | undefined {
  const isInspectable = (it: Unit) => it.status === "MADE" || it.status === "LIVE";
  const isNew = (it: Unit) => it.quality === "NONE" && isInspectable(it) && isSame(it.owner, it.maker);
  const found = world.pickLikely(units, isNew);
  if (found === undefined) return undefined;
  const [unit, record] = found;
  const inspector = inspectorOf(world, record);
  const instrument = ownMachine(world, inspector, "instrument");
  if (instrument === undefined) return registerMachine(world, inspector, "instrument");
  const { calibratedUntil } = instrument[1];
  if (calibratedUntil === undefined || world.now > calibratedUntil) return calibrate(world, instrument[0]);
  const { characteristics } = versionOf(world, record.version);
  const values = characteristics.slice(0, CHARACTERISTICS_MAX).map(({ code, lower, upper }) => {
    return { code, value: world.chance(0.6) ? world.prng.between(lower, upper) : upper + 1 };
  });
  const digest = world.digest();
  const defect = world.chance(0.1) ? { defect: "Cracked" } : {};
  const op = { kind: "job.inspect", unit, instrument: instrument[0], values, digest, ...defect } as const;
  const stated = { verdict: world.pick(["PASS", "FAIL"] as const), digest };
  return world.by(inspector, {
    ...op,
    standard: undefined,
    ...(world.chance(0.2) && { values: [], stated }),
  });
}

export function declareUnits(world: World): WalkAction | undefined {
  const isUnmade = (it: Order) => it.purchase !== undefined && ["ACCEPTED", "MAKING"].includes(it.status);
  const found = world.pickMatching(orders, isUnmade);
  if (found === undefined) return undefined;
  const [order, { terms, units: made }] = found;
  const serials = Array.from(
    { length: terms.quantity - made.length },
    () => `D-${world.prng.below(1_000_000)}`,
  );
  const version = world.find(designVersions, terms.version);
  const consumed = version && reservations(world, terms.maker, version, serials.length);
  return world.by(terms.maker, {
    kind: "job.declare",
    output: { kind: "units", order, serials },
    consumed: consumed ?? [],
  });
}

export type BatchOperation =
  | "job.produce"
  | "job.declare"
  | "batch.reverse"
  | "job.amend"
  | "part.approveDeviation"
  | "batch.inspect"
  | "lot.import"
  | "lot.restore"
  | "lot.count"
  | "piece.convert";
type JobOperation = Exclude<
  keyof (typeof fabricationModule)["operations"],
  BatchOperation | QualityOperation
>;

export const fabricationActions: ActionTable<JobOperation> = {
  "job.open": [14, openJob],
  "job.start": [
    14,
    (world) =>
      byMachine(
        world,
        jobWith(world, (it) => it.status === "OPEN"),
        (job, { version }) => ({
          kind: "job.start",
          job,
          content: world.chance(0.97) ? versionOf(world, version).contentDigest : world.digest(),
        }),
      ),
  ],
  "job.step": [
    5,
    (world) => {
      const hasStepsLeft = (it: Job) => it.status === "RUNNING" && !isReady(world, it) && it.made === 0;
      return byMachine(world, jobWith(world, hasStepsLeft), (job, { version, stepsDone }) => {
        const next = versionOf(world, version).requiredSteps.find((it) => !stepsDone.includes(it));
        const digests = { paramsDigest: world.digest(), telemetryRoot: world.digest() };
        const [from, to] = [world.after(-1_000n), world.after(world.chance(0.95) ? 0n : 60_000_000_000n)];
        return { kind: "job.step", job, step: next ?? "polish", ...digests, from, to };
      });
    },
  ],
  "job.inspect": [10, inspect],
  "job.acknowledgeRecalls": [
    2,
    (world) => {
      const found = jobWith(world, (it) => it.status === "RUNNING");
      const marks = found && recallsOfLots(world, found[1].lots);
      if (found === undefined || marks === undefined) return undefined;
      return world.by(found[1].maker, { kind: "job.acknowledgeRecalls", job: found[0], marks });
    },
  ],
  "job.close": [
    2.5,
    (world) => {
      const found = jobWith(world, (it) => it.status === "RUNNING" && it.made === it.quantity);
      return found && world.by(found[1].maker, { kind: "job.close", job: found[0] });
    },
  ],
  "job.abort": [
    0.5,
    (world) => {
      const found = jobWith(world, (it) => it.status === "RUNNING" || it.status === "OPEN");
      return found && world.by(found[1].maker, { kind: "job.abort", job: found[0] });
    },
  ],
};
