import { type Id, must, Quantity, ZERO_DIGEST } from "@touchmark/core";
import { type BillLine, fixedBills } from "../../../src/records/bills.ts";
import { designVersions, ownerOfVersion, partMappings, partSources } from "../../../src/records/designs.ts";
import { type Lot, lots } from "../../../src/records/materials.ts";
import { INHERITED_MARKS_MAX, recallCounts } from "../../../src/records/recalls.ts";
import { type ActionTable, isSame, type WalkAction, type World } from "../world.ts";
import { UNIT } from "./materials.ts";

interface OwnedPart {
  readonly version: Id<"vers">;
  readonly owner: Id<"acct">;
}

/** With few parts and owners, stock, bills and orders often name the same ones. */
const PARTS_WANTED = 5;

/** Usually a new name. Sometimes one that is likely to be in use. */
export function newName(world: World): string {
  return `N-${world.chance(0.15) ? 0 : world.prng.below(1_000_000)}`;
}

function allParts(world: World): readonly OwnedPart[] {
  return world
    .all(designVersions)
    .filter(([, it]) => it.part !== undefined)
    .map(([version]) => ({ version, owner: must(ownerOfVersion(world.store.view, version), "an owner") }));
}

export function pickPart(
  world: World,
  matches: (part: OwnedPart) => boolean = () => true,
): OwnedPart | undefined {
  const found = allParts(world).filter(matches);
  return found.length === 0 ? undefined : world.pick(found);
}

function register(world: World): WalkAction | undefined {
  if (allParts(world).length >= PARTS_WANTED && world.chance(0.8)) return undefined;
  const owner = (world.chance(0.5) ? pickPart(world)?.owner : undefined) ?? world.withRole("maker");
  const parts = Array.from({ length: world.prng.between(1, 2) }, () => ({
    number: newName(world),
    revision: world.pick(["", "A"]),
    name: "",
    unit: world.chance(0.8) ? "pcs" : UNIT,
  }));
  return world.by(owner, { kind: "part.register", parts, currency: world.currency() });
}

function correct(world: World): WalkAction | undefined {
  const part = pickPart(world);
  const changes = { name: newName(world), unit: world.chance(0.8) ? "pcs" : UNIT };
  return (
    part && world.by(part.owner, { kind: "part.correct", version: part.version, reason: "Typo", ...changes })
  );
}

function share(world: World): WalkAction | undefined {
  const part = pickPart(world);
  if (part === undefined) return undefined;
  const terms = { with: world.otherThan(part.owner), mayMake: world.chance(0.7) };
  return world.by(part.owner, { kind: "part.share", versions: [part.version], ...terms });
}

function map(world: World): WalkAction | undefined {
  const part = pickPart(world);
  if (part === undefined) return undefined;
  const other = pickPart(world, (it) => !isSame(it.owner, part.owner));
  const source =
    other === undefined
      ? ({ kind: "outside", supplier: ZERO_DIGEST, number: newName(world) } as const)
      : ({ kind: "version", version: other.version } as const);
  return world.by(part.owner, { kind: "part.map", mappings: [{ version: part.version, source }] });
}

function unmap(world: World): WalkAction | undefined {
  const part = pickPart(world, (it) => world.find(partSources, it.version) !== undefined);
  if (part === undefined) return undefined;
  const source = world.pick(world.find(partSources, part.version) ?? []);
  return world.by(part.owner, { kind: "part.unmap", version: part.version, source });
}

/** A line that this lot can meet. */
function lineFor(world: World, { owner, version, class: name, unit }: Lot): BillLine {
  const substitute = world.chance(0.2) ? pickPart(world)?.version : undefined;
  const min = world.prng.below(3);
  return {
    item:
      version === undefined || world.chance(0.2)
        ? { kind: "class", class: name, unit }
        : {
            kind: "version",
            version: world.find(partMappings, { owner, version }) ?? version,
            substitutes: substitute === undefined ? [] : [substitute],
          },
    min: Quantity.of(min),
    max: Quantity.of(min + 1),
    per: Quantity.of(world.pick([1, 3, 100])),
    isOptional: world.chance(0.2),
    isInstalled: false,
    acceptsRevisions: version !== undefined && world.chance(0.2),
  };
}

function setBill(world: World): WalkAction | undefined {
  const part = pickPart(world, (it) => world.find(fixedBills, it.version) === undefined || world.chance(0.1));
  if (part === undefined) return undefined;
  const { owner, version } = part;
  const stock = world.all(lots).filter(([, it]) => isSame(it.owner, owner) && !isSame(it.version, version));
  if (stock.length === 0) return undefined;
  const lines = Array.from({ length: world.prng.between(1, 3) }, () => lineFor(world, world.pick(stock)[1]));
  return world.by(owner, { kind: "part.setBill", version, lines });
}

/** RC-13: recalls one part until it has as many marks as an operation copies. One more makes a new lot pending. */
export function recallPart(world: World): WalkAction | undefined {
  const marksOf = (it: OwnedPart) => world.find(recallCounts, { kind: "version", id: it.version })?.open ?? 0;
  const [part] = allParts(world).toSorted((a, b) => marksOf(b) - marksOf(a));
  if (part === undefined || marksOf(part) >= INHERITED_MARKS_MAX) return undefined;
  const source = { kind: "version", id: part.version } as const;
  const notice = { reason: "Defect", notice: undefined, certificates: [] };
  return world.by(part.owner, { kind: "recall.open", source, ...notice });
}

export const partActions = {
  "part.register": [2, register],
  "part.correct": [0.7, correct],
  "part.share": [0.7, share],
  "part.map": [1, map],
  "part.unmap": [0.7, unmap],
  "part.setBill": [2, setBill],
} satisfies ActionTable<
  Exclude<Extract<WalkAction["op"]["kind"], `part.${string}`>, "part.approveDeviation">
>;
