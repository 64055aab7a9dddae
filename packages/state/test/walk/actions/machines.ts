import { HOUR, type Id } from "@touchmark/core";
import { MACHINE_KINDS, type Machine, machines } from "@touchmark/engine";
import type { Op } from "../../../src/ledger/ledger.ts";
import { standards } from "../../../src/records/certification.ts";
import { type ActionTable, type Entry, isSame, type WalkAction, type World } from "../world.ts";
import { accreditedHolder } from "./certification.ts";

type MachineEntry = Entry<Id<"mach">, Machine>;

function machineWith(world: World, matches: (it: Machine) => boolean): MachineEntry | undefined {
  return world.pickLikely(machines, (it) => it.status !== "RETIRED" && matches(it));
}

function byOwner(
  world: World,
  matches: (it: Machine) => boolean,
  op: (id: Id<"mach">, it: Machine) => Op,
): WalkAction | undefined {
  const found = machineWith(world, matches);
  return found && world.by(found[1].owner, op(...found));
}

function registration(world: World): WalkAction {
  const owner = world.withRole(world.pick(["maker", "supplier"]));
  const parent = world.chance(0.3)
    ? world.pickMatching(machines, (it) => isSame(it.owner, owner))
    : undefined;
  return world.by(owner, {
    kind: "machine.register",
    type: world.pick(MACHINE_KINDS),
    model: world.pick(["P400", "CMM 7"]),
    serial: `${world.prng.below(world.chance(0.1) ? 5 : 1_000_000)}`,
    site: "Hall 2",
    region: "DE-BY",
    tags: ["metal"],
    ...world.newKeyFor("machine", owner),
    parent: parent?.[0],
  });
}

function calibration(world: World): WalkAction | undefined {
  const found = machineWith(world, () => true);
  const standard = world.pickLikely(
    standards,
    (_, id) => accreditedHolder(world, id, "auditor") !== undefined,
  );
  if (found === undefined || standard === undefined) return undefined;
  const auditor = accreditedHolder(world, standard[0], "auditor") ?? world.withRole("auditor");
  const until = world.deadline(world.parameter("calibrationMax"));
  const op = { kind: "machine.calibrate", machine: found[0], standard: standard[0], until } as const;
  return world.by(auditor, { ...op, digest: world.digest() });
}

type MachineOperation = Extract<Op["kind"], `machine.${string}`>;

export const machineActions: ActionTable<MachineOperation> = {
  "machine.register": [2, registration],
  "machine.update": [
    0.5,
    (world) =>
      byOwner(
        world,
        () => true,
        (machine) => {
          return { kind: "machine.update", machine, site: "Hall 3", region: "", tags: [] };
        },
      ),
  ],
  "machine.rotate": [
    0.7,
    (world) =>
      byOwner(
        world,
        () => true,
        (machine, { owner }) => {
          return { kind: "machine.rotate", machine, ...world.newKeyFor("machine", owner) };
        },
      ),
  ],
  "machine.reportCondition": [
    0.3,
    (world) => {
      const sender = machineWith(world, (it) => it.status === "ACTIVE")?.[1].key;
      const level = world.pick(["normal", "warning", "fault"] as const);
      const observedAt = world.chance(0.9) ? world.now : world.after(HOUR);
      return (
        sender && { sender, op: { kind: "machine.reportCondition", level, code: "E7", text: "", observedAt } }
      );
    },
  ],
  "machine.suspend": [
    0.7,
    (world) =>
      byOwner(
        world,
        (it) => it.status === "ACTIVE",
        (machine) => ({ kind: "machine.suspend", machine }),
      ),
  ],
  "machine.resume": [
    1,
    (world) =>
      byOwner(
        world,
        (it) => it.status === "SUSPENDED",
        (machine) => ({ kind: "machine.resume", machine }),
      ),
  ],
  "machine.retire": [
    0.5,
    (world) =>
      byOwner(
        world,
        () => true,
        (machine) => ({ kind: "machine.retire", machine }),
      ),
  ],
  "machine.offer": [
    1,
    (world) =>
      byOwner(
        world,
        (it) => it.offer === undefined,
        (machine, { owner }) => {
          return { kind: "machine.offer", machine, to: world.otherThan(owner) };
        },
      ),
  ],
  "machine.accept": [
    1,
    (world) => {
      const found = machineWith(world, (it) => it.offer !== undefined);
      const to = found?.[1].offer;
      return found && world.by(to ?? world.anyParticipant(), { kind: "machine.accept", machine: found[0] });
    },
  ],
  "machine.rescind": [
    0.5,
    (world) => {
      const found = machineWith(world, (it) => it.offer !== undefined);
      if (found === undefined) return undefined;
      const [machine, { owner, offer }] = found;
      return world.by(world.pick([owner, offer ?? owner]), { kind: "machine.rescind", machine });
    },
  ],
  "machine.calibrate": [1, calibration],
};
