/** Turns valid actions into malicious or unusual ones, by changing a field or the sender. */
import {
  bytesToKey,
  equalBytes,
  ID_BYTES,
  type Id,
  isRejection,
  must,
  type Nanos,
  validate,
} from "@touchmark/core";
import {
  credentials,
  delegations,
  holds,
  type Keyspace,
  machines,
  managedAccounts,
  type Named,
  participants,
  proposals,
  type Registry,
  sessions,
} from "@touchmark/engine";
import { isDelegable } from "../../../engine/test/support/delegable.ts";
import { channels } from "../../src/modules/channels/records.ts";
import { purchaseOrders, shipments } from "../../src/modules/purchasing/records.ts";
import { bids, rfqs } from "../../src/modules/trade/rfq-records.ts";
import { certificates } from "../../src/records/certificates.ts";
import { accreditations, audits, programmes, standards } from "../../src/records/certification.ts";
import { designs, designVersions } from "../../src/records/designs.ts";
import { jobs } from "../../src/records/fabrication.ts";
import { kits } from "../../src/records/kits.ts";
import { licences } from "../../src/records/licences.ts";
import { lots } from "../../src/records/materials.ts";
import { offers, orders } from "../../src/records/orders.ts";
import { seals } from "../../src/records/seals.ts";
import { units } from "../../src/records/units.ts";
import { signerOf } from "./keys.ts";
import { isSame, type World } from "./world.ts";

/** The signing key, and the participant it acts for. */
export interface Route {
  readonly sender: Uint8Array;
  readonly for: Id<"acct"> | undefined;
}

function idsOf<K extends Uint8Array, V>(space: Keyspace<K, V>): (world: World) => readonly Uint8Array[] {
  return (world) => world.all(space).map(([id]) => id);
}

const ENTITIES = [
  idsOf(participants),
  idsOf(machines),
  idsOf(sessions),
  idsOf(credentials),
  idsOf(standards),
  idsOf(accreditations),
  idsOf(programmes),
  idsOf(audits),
  idsOf(certificates),
  idsOf(lots),
  idsOf(designs),
  idsOf(designVersions),
  idsOf(licences),
  idsOf(holds),
  idsOf(offers),
  idsOf(orders),
  idsOf(kits),
  idsOf(rfqs),
  idsOf(bids),
  idsOf(seals),
  idsOf(jobs),
  idsOf(units),
  idsOf(proposals),
  idsOf(channels),
  idsOf(purchaseOrders),
  idsOf(shipments),
];

/** Picks an id of the same entity type, or sometimes a random one. */
function anotherId(world: World, id: Uint8Array): Uint8Array {
  const sameType = ENTITIES.map((it) => it(world)).find((ids) => ids.some((it) => equalBytes(it, id)));
  return sameType === undefined || world.chance(0.1) ? world.prng.bytes(ID_BYTES) : world.pick(sameType);
}

const MAX = Number.MAX_SAFE_INTEGER;

/** Replaces a value with a boundary value or a near miss. */
function mutateValue(world: World, value: unknown): unknown {
  if (typeof value === "number") return world.pick([0, 1, value + 1, value - 1, MAX, 2 * value]);
  if (typeof value === "boolean") return !value;
  if (typeof value === "bigint") {
    const drawn = world.pick([
      0n,
      1n,
      world.now,
      world.now - 1n,
      world.now + 1n,
      value + 1n,
      value - 1n,
      BigInt(MAX),
    ]);
    return drawn < 0n ? 0n : drawn;
  }
  if (value instanceof Uint8Array && value.length > 0) {
    if (value.length === ID_BYTES) return anotherId(world, value);
    const flipped = value.slice();
    const at = world.prng.below(flipped.length);
    flipped[at] = (flipped[at] ?? 0) ^ (1 << world.prng.below(8));
    return flipped;
  }
  if (Array.isArray(value))
    return world.pick([value.slice(1), [...value, ...value.slice(0, 1)], value.toReversed()]);
  return value;
}

export function isRecord(value: unknown): value is Readonly<Record<string, unknown>> {
  return (
    typeof value === "object" && value !== null && !Array.isArray(value) && !(value instanceof Uint8Array)
  );
}

function mutateFields(world: World, fields: Readonly<Record<string, unknown>>): Record<string, unknown> {
  const names = Object.keys(fields).filter((it) => it !== "kind" && fields[it] !== undefined);
  if (names.length === 0) return { ...fields };
  const name = world.pick(names);
  const value = fields[name];
  return { ...fields, [name]: isRecord(value) ? mutateFields(world, value) : mutateValue(world, value) };
}

/** L-59: a walk can be left with one active validator, which must not announce a secret that nobody has. */
export function mayBeAltered(op: Named): boolean {
  return op.kind !== "validator.setNextSecret";
}

/** Mutates one field. Returns the original operation if the result does not match the schema. */
export function mutateOp(world: World, registry: Registry, op: Named): Named {
  const other = { kind: op.kind, ...mutateFields(world, op) };
  if (!mayBeAltered(op)) return op;
  return isRejection(validate(registry.operationSchema, other)) ? op : other;
}

function scopeAllows(
  world: World,
  number: number,
): (it: { readonly ops: readonly number[]; readonly until: Nanos }) => boolean {
  return ({ ops, until }) => world.now <= until && (ops.includes(number) || world.chance(0.15));
}

/** Picks a session or delegate that can send the operation for participant `own`, if there is one. */
export function delegatedRoute(
  world: World,
  registry: Registry,
  own: Id<"acct">,
  op: Named,
): Route | undefined {
  const { number, name } = registry.operation(op.kind);
  if (!isDelegable(name) && !world.chance(0.02)) return undefined;
  const isAllowed = scopeAllows(world, number);
  const sessionRoutes = world
    .all(sessions)
    .filter(([, it]) => !it.revoked && isSame(it.grantor, own) && isAllowed(it))
    .map(([, { key }]) => ({ sender: key, for: undefined }));
  const delegateRoutes = world
    .all(delegations)
    .filter(([{ from }, it]) => it.accepted && isSame(from, own) && isAllowed(it))
    .flatMap(([{ to }]) => world.find(managedAccounts, to)?.devices.map((it) => it.key) ?? [world.keyOf(to)])
    .map((sender) => ({ sender, for: own }));
  const routes: readonly Route[] = [...sessionRoutes, ...delegateRoutes];
  return routes.length === 0 ? undefined : world.pick(routes);
}

/**
 * Picks a sender that should be refused: another participant's key, a previous, recovery, machine, session or
 * unregistered key, or the right key acting for another participant.
 */
export function wrongRoute(world: World, { sender }: Route): Route {
  const participant = must(world.pick(world.all(participants)), "a participant");
  const machine = world.pickMatching(machines, () => true);
  const session = world.pickMatching(sessions, () => true);
  const keys = [
    participant[1].key,
    participant[1].key,
    participant[1].previousKey,
    participant[1].recoveryKey,
    machine?.[1].key,
    session?.[1].key,
  ];
  const known = keys.filter((it) => it !== undefined && !equalBytes(it, sender));
  const unregistered = signerOf(`stranger ${world.prng.below(3)}`).publicKey;
  if (world.chance(0.2)) return { sender, for: world.pick(world.all(participants))[0] };
  return { sender: world.pick([...known, unregistered]) ?? unregistered, for: undefined };
}

/** The participant whose current key this is. */
export function keyOwner(world: World, key: Uint8Array): Id<"acct"> | undefined {
  const name = bytesToKey(key);
  return world.all(participants).find(([, it]) => bytesToKey(it.key) === name)?.[0];
}
