import { DAY, Duration, HOUR, type Id, MINUTE, Nanos } from "@touchmark/core";
import { hasRole } from "@touchmark/engine";
import { contracts } from "../../../src/modules/contracts/records.ts";
import type { metersModule } from "../../../src/modules/service/meters/module.ts";
import { meterReadingDigest } from "../../../src/modules/service/meters/reading-digest.ts";
import { standards } from "../../../src/records/certification.ts";
import { designs, designVersions } from "../../../src/records/designs.ts";
import {
  faultsOf,
  SERVICE_WORK,
  servicePlanOf,
  servicePlans,
  unitUsage,
  usageChainOf,
} from "../../../src/records/meters.ts";
import {
  holdersOf,
  installedParts,
  serviceAuthorisations,
  type Unit,
  units,
} from "../../../src/records/units.ts";
import { signerOf } from "../keys.ts";
import { type ActionTable, type Entry, isSame, type WalkAction, type World } from "../world.ts";
import { makeSimpleStock } from "./bills.ts";
import { byAssessor } from "./certification.ts";

type UnitEntry = Entry<Id<"unit">, Unit>;

const STOCK_MIN = 6;
const DEVICE = signerOf("meter device");

function unitInService(world: World, matches: (it: Unit, id: Id<"unit">) => boolean): UnitEntry | undefined {
  return world.pickLikely(
    units,
    (it, id) => it.status !== "SCRAPPED" && it.status !== "RETIRED" && matches(it, id),
  );
}

function ownerOf(world: World, unit: Unit): Id<"acct"> {
  return holdersOf(world.store.view, unit).owner;
}

function hasFault(world: World, id: Id<"unit">): boolean {
  return faultsOf(usageChainOf(world.store.view, id), servicePlanOf(world.store.view, id)).length > 0;
}

function declarePlan(world: World): WalkAction | undefined {
  const lacksPlan = (id: Id<"vers">) => world.find(servicePlans, id) === undefined;
  // MT-1: only the units that are made later get the limits.
  const version = world.chance(0.5)
    ? world.pickMatching(designVersions, (_, id) => lacksPlan(id))?.[0]
    : unitInService(world, (it) => lacksPlan(it.version))?.[1].version;
  const design = version && world.find(designVersions, version)?.design;
  const owner = design && world.find(designs, design)?.owner;
  if (version === undefined || owner === undefined) return undefined;
  const maxRate = { amount: world.pick([1, 100]), per: world.chance(0.95) ? HOUR : Duration.of(0n) };
  return world.by(owner, {
    kind: "service.plan",
    version,
    meters: [{ meter: "hours", maxRate, serviceInterval: 10, lifeLimit: world.pick([5, 50, undefined]) }],
    unmeteredMax: world.pick([MINUTE, MINUTE, DAY]),
    conditions: [{ measured: "temperature", in: "mC", min: 2_000, max: world.pick([8_000, 7_999]) }],
    standard: world.chance(0.2) ? world.pickMatching(standards, () => true)?.[0] : undefined,
    warranty: world.pick([undefined, Duration.of(30n * DAY), Duration.of(700n * DAY)]),
  });
}

function authorise(world: World, [unit, record]: UnitEntry, organisation: Id<"acct">): WalkAction {
  const until = world.chance(0.7) ? world.after(300n * DAY) : world.deadline(world.parameter("deadlineMax"));
  return world.by(ownerOf(world, record), { kind: "service.authorise", unit, organisation, until });
}

/** Sends the operation as an authorised certifier. If there is none, usually authorises one first. */
function byCertifier(world: World, found: UnitEntry, op: WalkAction["op"]): WalkAction {
  const authorised = world
    .find(serviceAuthorisations, found[0])
    ?.find(
      (it) => world.now <= it.until && hasRole(world.participant(it.organisation), "certifier", world.now),
    );
  const customer = found[1].contract && world.find(contracts, found[1].contract)?.terms.customer;
  if (authorised !== undefined) return byAssessor(world, customer, authorised.organisation, op);
  const certifier = world.withRole("certifier");
  return world.chance(0.9) ? authorise(world, found, certifier) : world.by(certifier, op);
}

function bind(world: World): WalkAction | undefined {
  const isReplacement = world.chance(0.2);
  const found = unitInService(
    world,
    (it, id) =>
      world.find(servicePlans, it.version) !== undefined &&
      (isReplacement || world.find(unitUsage, id)?.device === undefined),
  );
  if (found === undefined) return declarePlan(world);
  const values = [{ meter: world.chance(0.9) ? "hours" : "cycles", value: world.prng.below(4) }] as const;
  return byCertifier(world, found, { kind: "meter.bind", unit: found[0], key: DEVICE.publicKey, values });
}

function submit(world: World): WalkAction | undefined {
  const [unit] = unitInService(world, (_, id) => world.find(unitUsage, id)?.device !== undefined) ?? [];
  if (unit === undefined) return bind(world);
  const device = world.find(unitUsage, unit)?.device;
  const value = Math.max(0, (device?.meters[0]?.value ?? 0) + world.pick([-1, 0, 1, 1, 3, 20, 5_000]));
  const at = world.chance(0.9) ? world.now : Nanos.of((device?.at ?? world.now) + world.pick([0n, 1n, DAY]));
  const reading = { unit, at, values: [{ meter: "hours", value }] } as const;
  const signer = world.chance(0.95) ? DEVICE : signerOf("forged meter device");
  const signature = signer.sign(meterReadingDigest(world.chain, reading));
  return world.by(world.anyParticipant(), { kind: "meter.submit", ...reading, signature });
}

function recordService(world: World): WalkAction | undefined {
  const found = unitInService(world, (it) => it.status === "LIVE");
  if (found === undefined) return undefined;
  const [unit, record] = found;
  const spare = world.pickMatching(
    units,
    (it, id) => it.status === "LIVE" && isSame(it.owner, record.owner) && !isSame(id, unit),
  );
  const organisation = world.find(serviceAuthorisations, unit)?.[0]?.organisation;
  return world.by(world.chance(0.2) ? (organisation ?? world.anyParticipant()) : ownerOf(world, record), {
    kind: "service.record",
    unit,
    work: world.pick(SERVICE_WORK),
    summary: "",
    removed: installedParts({ get: (space, key) => world.find(space, key) }, unit)
      .filter(() => world.chance(0.5))
      .map((it) => it.unit),
    installed:
      spare && world.chance(0.7) ? [{ unit: spare[0], slot: world.pick(["left", "right", "fan"]) }] : [],
    report: world.digest(),
    file: undefined,
    certificates: [],
  });
}

/** Installs a part, preferably one with a fault, into a unit of the same holders, preferably one with a device. */
function installPart(world: World): WalkAction | undefined {
  const isLoose = (it: Unit) => it.status === "LIVE" && it.offer === undefined && it.flag === "none";
  const part =
    (world.chance(0.4)
      ? world.pickMatching(units, (it, id) => isLoose(it) && hasFault(world, id))
      : undefined) ?? world.pickMatching(units, isLoose);
  if (part === undefined) return undefined;
  const [unit, record] = part;
  const fits = (it: Unit, id: Id<"unit">) =>
    isLoose(it) &&
    !isSame(id, unit) &&
    isSame(it.owner, record.owner) &&
    isSame(it.custodian, record.custodian);
  const [into] =
    world.pickMatching(units, (it, id) => fits(it, id) && world.find(unitUsage, id)?.device !== undefined) ??
    world.pickMatching(units, fits) ??
    [];
  const slot = `slot ${world.prng.below(9)}`;
  return into && world.by(ownerOf(world, record), { kind: "unit.install", unit, into, slot });
}

function removePart(world: World): WalkAction | undefined {
  const found = world.pickMatching(units, (it) => it.parent !== undefined);
  if (found === undefined) return undefined;
  return world.by(ownerOf(world, found[1]), {
    kind: "unit.remove",
    unit: found[0],
  });
}

/** Makes stock and moves parts between assemblies. Walks otherwise install too few parts to reach a limit. */
export function advanceFleet(world: World): WalkAction | undefined {
  const isShort = world.all(units).filter(([, it]) => it.status === "LIVE").length < STOCK_MIN;
  const stock = isShort && world.chance(0.6) ? makeSimpleStock(world, STOCK_MIN) : undefined;
  return stock ?? world.pick([installPart, installPart, removePart, submit])(world);
}

export const meterActions: ActionTable<keyof (typeof metersModule)["operations"]> = {
  "service.plan": [3, declarePlan],
  "meter.bind": [5, bind],
  "meter.submit": [8, submit],
  "meter.certify": [
    2,
    (world) => {
      const isRepair = world.chance(0.5);
      const found = unitInService(world, (_, id) => !isRepair || hasFault(world, id));
      const totals = [{ meter: "hours", value: world.pick([0, 4, 50]) }] as const;
      return (
        found &&
        byCertifier(world, found, { kind: "meter.certify", unit: found[0], totals, evidence: world.digest() })
      );
    },
  ],
  "service.authorise": [
    1,
    (world) => {
      const found = unitInService(world, () => true);
      return found && authorise(world, found, world.anyParticipant());
    },
  ],
  "service.revoke": [
    0.7,
    (world) => {
      const [unit, [entry] = []] = world.pickMatching(serviceAuthorisations, () => true) ?? [];
      return (
        unit &&
        entry &&
        world.by(entry.owner, { kind: "service.revoke", unit, organisation: entry.organisation })
      );
    },
  ],
  "service.record": [7, recordService],
  "service.reportDamage": [
    1,
    (world) => {
      const found = unitInService(world, () => true);
      const report = { reason: "dropped", evidence: world.digest(), needsInspection: world.chance(0.6) };
      return (
        found &&
        world.by(ownerOf(world, found[1]), { kind: "service.reportDamage", unit: found[0], ...report })
      );
    },
  ],
};
