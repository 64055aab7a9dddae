import { DAY, type Id, Quantity } from "@touchmark/core";
import type { materialsModule } from "../../../src/modules/production/materials/module.ts";
import { programmes, standards, usedCapacity } from "../../../src/records/certification.ts";
import { type Lot, lots, type Positions } from "../../../src/records/materials.ts";
import { listPositions, toPositions } from "../../../src/shared/stock/positions.ts";
import { type ActionTable, type Entry, isSame, type WalkAction, type World } from "../world.ts";

type LotEntry = Entry<Id<"lot">, Lot>;

/** The material classes used by generated programmes, lots and designs. */
export const CLASSES = ["PA12", "316L"] as const;
export const UNIT = "mg";
/** The most ranges that every operation accepts. */
const NAMED_RANGES_MAX = 16;

function isFresh(world: World, { registeredAt }: Lot): boolean {
  return world.now - registeredAt <= DAY;
}

/** Picks a lot with this status. Prefers recent lots, so that some lots see many operations. */
export function lotWith(
  world: World,
  status: Lot["status"],
  matches: (lot: Lot) => boolean = () => true,
): LotEntry | undefined {
  const isCandidate = (it: Lot) => it.status === status && matches(it);
  const fresh = world.chance(0.6)
    ? world.pickMatching(lots, (it) => isCandidate(it) && isFresh(world, it))
    : undefined;
  return fresh ?? world.pickLikely(lots, isCandidate);
}

/** Sometimes names consecutive pieces of the lot, and rarely the batch's first ones, which may be elsewhere. */
export function somePieces(world: World, lot: Id<"lot">, quantity: number): Positions | undefined {
  const held = [...listPositions(world.find(lots, lot)?.positions ?? [])];
  if (quantity === 0 || quantity > held.length || world.chance(0.4)) return undefined;
  if (world.chance(0.1)) return [{ first: 0, last: quantity - 1 }];
  const start = world.prng.between(0, held.length - quantity);
  return toPositions(held.slice(start, start + quantity)).slice(0, NAMED_RANGES_MAX);
}

function byOwner(
  world: World,
  found: LotEntry | undefined,
  buildOp: (entry: LotEntry) => WalkAction["op"],
): WalkAction | undefined {
  return found === undefined ? undefined : world.by(found[1].owner, buildOp(found));
}

function registration(world: World): WalkAction {
  const { now } = world;
  const running = world.pickLikely(
    programmes,
    (it) => it.status === "ACTIVE" && it.from <= now && now <= it.to,
  );
  const [id, programme] = world.chance(0.75) ? (running ?? []) : [];
  const owner = programme?.producer ?? world.withRole("supplier");
  const left =
    programme === undefined ? 1_000_000 : programme.capacity - ((id && world.find(usedCapacity, id)) ?? 0);
  const quantity = world.chance(0.8) ? Quantity.of(world.prng.between(1, 400)) : world.quantityNear(left);
  return world.by(owner, {
    kind: "lot.register",
    class: programme?.class ?? world.pick(CLASSES),
    unit: programme?.unit ?? UNIT,
    quantity,
    programme: id,
    producedAt: world.after(-BigInt(world.prng.below(1_000))),
    bestBefore: world.chance(0.5) ? world.deadline(300n * DAY) : undefined,
    digest: world.digest(),
  });
}

/** Open lots with the same owner, class, programme and batch. */
function mergeableLots(world: World, lot: Lot): readonly LotEntry[] {
  const sameProgramme = (it: Lot) => it.programme === lot.programme || isSame(it.programme, lot.programme);
  const sameBatch = (it: Lot) => it.batch === lot.batch || isSame(it.batch, lot.batch);
  return world
    .all(lots)
    .filter(
      ([, it]) =>
        it.status === "OPEN" &&
        isSame(it.owner, lot.owner) &&
        it.class === lot.class &&
        sameProgramme(it) &&
        sameBatch(it),
    );
}

function merge(world: World): WalkAction | undefined {
  const groups = world
    .all(lots)
    .filter(([, it]) => it.status === "OPEN" && mergeableLots(world, it).length > 1);
  if (groups.length === 0) return undefined;
  const [, first] = world.pick(groups);
  const parts = world.prng.shuffle(mergeableLots(world, first)).slice(0, world.prng.between(2, 5));
  const ids = parts.map(([id]) => id);
  if (world.chance(0.05)) ids.push(world.pick(world.all(lots))[0]);
  return world.by(first.owner, { kind: "lot.merge", lots: ids, digest: world.digest() });
}

function certifierOf(world: World, { programme }: Lot): Id<"acct"> | undefined {
  const record = programme === undefined ? undefined : world.find(programmes, programme);
  if (record === undefined) return undefined;
  const body = world.find(standards, record.standard)?.body;
  return world.chance(0.75) ? record.certifier : body;
}

export const materialActions: ActionTable<keyof (typeof materialsModule)["operations"]> = {
  "lot.register": [5, registration],
  "lot.split": [
    3,
    (world) =>
      byOwner(
        world,
        lotWith(world, world.chance(0.9) ? "OPEN" : "QUARANTINED", (it) => it.left > 1),
        ([lot, { left }]) => {
          const parts = world.prng.between(1, 4);
          const quantities = Array.from({ length: parts }, () =>
            world.quantityNear(Math.floor(left / parts)),
          );
          return {
            kind: "lot.split",
            lot,
            quantities,
            positions: somePieces(world, lot, quantities[0] ?? 0),
          };
        },
      ),
  ],
  "lot.merge": [3, merge],
  "lot.lose": [
    2,
    (world) => {
      const status = world.pick(["OPEN", "OPEN", "BLOCKED", "QUARANTINED"] as const);
      return byOwner(world, lotWith(world, status), ([lot, { left, reserved }]) => {
        const quantity = world.quantityNear(left - reserved);
        return { kind: "lot.lose", lot, quantity, positions: somePieces(world, lot, quantity) };
      });
    },
  ],
  "lot.withdraw": [
    2,
    (world) => {
      // Often try to withdraw a lot that was transferred, which must be refused.
      const isTouched = (it: Lot) => it.transferred;
      const isOriginal = (it: Lot) => it.parents.length === 0 && isFresh(world, it);
      const isWanted = (it: Lot) => it.status === "OPEN" && isOriginal(it) && isTouched(it);
      const touched = world.chance(0.5) ? world.pickMatching(lots, isWanted) : undefined;
      return byOwner(world, touched ?? lotWith(world, "OPEN", isOriginal), ([lot]) => ({
        kind: "lot.withdraw",
        lot,
      }));
    },
  ],
  "lot.quarantine": [
    1,
    (world) => byOwner(world, lotWith(world, "OPEN"), ([lot]) => ({ kind: "lot.quarantine", lot })),
  ],
  "lot.release": [
    2,
    (world) => byOwner(world, lotWith(world, "QUARANTINED"), ([lot]) => ({ kind: "lot.release", lot })),
  ],
  "lot.block": [
    5,
    (world) => {
      const status = world.pick(["OPEN", "QUARANTINED", "IN_TRANSIT"] as const);
      const found = lotWith(world, status, (it) => it.programme !== undefined);
      const certifier = found && certifierOf(world, found[1]);
      if (found === undefined || certifier === undefined) return undefined;
      return world.by(certifier, { kind: "lot.block", lot: found[0], reason: world.digest() });
    },
  ],
  "lot.unblock": [
    5,
    (world) => {
      const found = world.pickLikely(lots, (it) => it.isBlocked);
      const certifier = found && certifierOf(world, found[1]);
      if (found === undefined || certifier === undefined) return undefined;
      return world.by(certifier, { kind: "lot.unblock", lot: found[0] });
    },
  ],
};
