import { bytesToKey, DAY, type Id, Quantity } from "@touchmark/core";
import { type BillLine, bills, versionsOfLine } from "../../../src/records/bills.ts";
import { programmes } from "../../../src/records/certification.ts";
import { designVersions, partMappings, partShares } from "../../../src/records/designs.ts";
import { jobs, type LotQuantities } from "../../../src/records/fabrication.ts";
import { licences } from "../../../src/records/licences.ts";
import {
  batchDetails,
  batches,
  batchInputs,
  type Lot,
  lots,
  PAGE_PIECES,
  type Pieces,
  pieceSeeds,
  stockSurpluses,
  surplusKeyOf,
} from "../../../src/records/materials.ts";
import { PieceTree, patternSerial } from "../../../src/shared/stock/piece-tokens.ts";
import { listPositions } from "../../../src/shared/stock/positions.ts";
import { type ActionTable, isSame, type WalkAction, type World } from "../world.ts";
import {
  type BatchOperation,
  declareUnits,
  ownMachine,
  produceUnits,
  registerMachine,
} from "./fabrication.ts";
import { lotWith, somePieces } from "./materials.ts";
import { newName, pickPart } from "./parts.ts";
import { recallsOfLots } from "./recalls.ts";

interface Work {
  readonly maker: Id<"acct">;
  readonly version: Id<"vers">;
  readonly licence: Id<"licn"> | undefined;
}

/** Usually a part and its owner. Otherwise a shared part, a licensed version or an open design. */
function pickWork(world: World): Work | undefined {
  const [shared] = world.pickMatching(partShares, () => true) ?? [];
  if (shared && world.chance(0.15))
    return { maker: shared.with, version: shared.version, licence: undefined };
  const [licence, terms] = world.pickMatching(licences, (it) => it.status === "ACTIVE") ?? [];
  if (terms && world.chance(0.1)) return { maker: terms.grantee, version: terms.version, licence };
  const [design] = world.pickMatching(designVersions, (it) => it.policy === "open") ?? [];
  if (design && world.chance(0.2))
    return { maker: world.withRole("maker"), version: design, licence: undefined };
  const part = pickPart(world);
  return part && { maker: part.owner, version: part.version, licence: undefined };
}

function newPieces(world: World, count: number): Pieces {
  const seed = world.digest();
  const serials = { kind: "pattern", prefix: `${newName(world)}-`, start: 1, digits: 3, suffix: "" } as const;
  const all = Array.from({ length: count }, (_, at) => patternSerial(serials, at));
  const tree = new PieceTree(world.chain.hasher, seed, all);
  world.pieceTrees.set(bytesToKey(seed), tree);
  return { seed, root: tree.root, serials };
}

function newBatch(world: World, version: Id<"vers">, quantity: number) {
  const isCounted = (world.find(designVersions, version)?.part?.unit ?? "pcs") === "pcs";
  return {
    quantity: Quantity.of(quantity),
    number: newName(world),
    bestBefore: world.chance(0.2) ? world.deadline(300n * DAY) : undefined,
    pieces: world.chance(isCounted ? 0.6 : 0.03) ? newPieces(world, quantity) : undefined,
  };
}

function importStock(world: World): WalkAction | undefined {
  const work = pickWork(world);
  if (work === undefined) return undefined;
  const { maker, ...terms } = work;
  const row = {
    ...terms,
    ...newBatch(world, work.version, world.pick([2, 20, 40, 40, PAGE_PIECES + 20])),
    maxPerUnit: undefined,
    reference: world.chance(0.7) ? newName(world) : undefined,
    supplier: undefined,
    producedAt: world.chance(0.5) ? world.after(-DAY) : undefined,
    isQuarantined: world.chance(0.1),
  };
  return world.by(maker, { kind: "lot.import", rows: world.chance(0.2) ? [row, row] : [row] });
}

function meetsLine(world: World, line: BillLine, { owner, version, class: name, unit }: Lot): boolean {
  if (line.item.kind === "class") return line.item.class === name && line.item.unit === unit;
  const mapped = version && world.find(partMappings, { owner, version });
  return versionsOfLine(line).some((it) => isSame(it, version) || isSame(it, mapped));
}

/** For each line of the bill, a quantity at one of its bounds, or sometimes just beside it. */
function inputsFor(world: World, { maker, version }: Work, output: number): LotQuantities {
  const isFree = (it: Lot) => it.status === "OPEN" && it.left > it.reserved && isSame(it.owner, maker);
  const lines = world.find(bills, version)?.lines.filter((it) => !it.isInstalled) ?? [];
  const totals = new Map<Id<"lot">, number>();
  const [anyLot] = world.pickMatching(lots, isFree) ?? [];
  if (anyLot && (lines.length === 0 || world.chance(0.05))) totals.set(anyLot, 1);
  for (const line of lines) {
    const [lot] = world.pickMatching(lots, (it) => isFree(it) && meetsLine(world, line, it)) ?? [];
    const bound = Math.ceil((world.pick([line.min, line.max]) * output) / line.per);
    const quantity = bound + (world.chance(0.2) ? world.pick([-1, 1]) : 0);
    if (lot && quantity > 0) totals.set(lot, (totals.get(lot) ?? 0) + quantity);
  }
  return [...totals].map(([lot, quantity]) => ({
    lot,
    quantity: Quantity.of(Math.min(quantity, Quantity.max)),
  }));
}

function production(world: World, { maker, version }: Work, quantity: number, inputs: LotQuantities) {
  const [programme] = world.pickMatching(programmes, (it) => isSame(it.producer, maker)) ?? [];
  return {
    ...newBatch(world, version, quantity),
    scrap: Quantity.of(world.chance(0.2) ? 1 : 0),
    consumed: inputs.map((it) => ({ ...it, positions: somePieces(world, it.lot, it.quantity) })),
    programme: world.chance(0.3) ? programme : undefined,
    deviation: world.chance(0.15) ? "Spill" : undefined,
  };
}

const OUTPUT_MAX = 8;

function declare(world: World): WalkAction | undefined {
  const work = pickWork(world);
  if (work === undefined) return undefined;
  const { maker, ...terms } = work;
  const quantity = world.prng.between(1, OUTPUT_MAX);
  const inputs = inputsFor(world, work, quantity);
  const { consumed, ...batch } = production(world, work, quantity, inputs);
  const maxPerUnit = world.chance(0.2) ? world.amountUpTo(20) : undefined;
  return world.by(maker, {
    kind: "job.declare",
    output: { kind: "batch", ...terms, ...batch, maxPerUnit },
    consumed,
    acknowledged: recallsOfLots(world, inputs),
  });
}

function openJob(world: World): WalkAction | undefined {
  const work = pickWork(world);
  if (work === undefined) return undefined;
  const { maker, ...terms } = work;
  const [machine] = ownMachine(world, maker, "fabricator") ?? [];
  if (machine === undefined) return registerMachine(world, maker, "fabricator");
  const quantity = world.prng.between(1, OUTPUT_MAX);
  const inputs = inputsFor(world, work, quantity);
  return world.by(maker, {
    kind: "job.open",
    purpose: { kind: "stock", ...terms, kit: undefined, maxPerUnit: undefined },
    machine,
    lots: inputs,
    quantity,
    settingsDigest: world.digest(),
    dueBy: world.after(60n * DAY),
    acknowledged: recallsOfLots(world, inputs),
  });
}

/** Opens a job instead if none is running. */
function produce(world: World): WalkAction | undefined {
  const found = world.pickLikely(
    jobs,
    (it) => it.status === "RUNNING" && it.type === "stock" && it.made === 0,
  );
  if (found === undefined || world.chance(0.2)) return openJob(world);
  const [id, job] = found;
  const inputs = job.lots.map(({ lot, reserved }) => ({ lot, quantity: reserved }));
  const { scrap, consumed, deviation, ...batch } = production(
    world,
    job,
    Math.min(job.quantity, OUTPUT_MAX),
    inputs,
  );
  return world.by(job.maker, { kind: "job.produce", job: id, units: [], scrap, consumed, deviation, batch });
}

/** Usually a batch that has an input to return. */
function reverse(world: World): WalkAction | undefined {
  const [key, input] = (world.chance(0.8) && world.pickMatching(batchInputs, () => true)) || [];
  const found = world.pickLikely(
    lots,
    (it) =>
      it.left > 0 &&
      it.reserved === 0 &&
      !it.transferred &&
      (key ? isSame(it.batch, key.batch) : it.batch !== undefined),
  );
  if (found === undefined) return importStock(world);
  const [lot, { owner, left }] = found;
  const quantity = Quantity.of(world.pick([left, left, 1, 0]));
  const returned =
    key && input ? [{ lot: key.lot, quantity: world.pick([input.quantity, Quantity.of(1)]) }] : [];
  const positions = quantity > 0 ? somePieces(world, lot, quantity) : undefined;
  return world.by(owner, { kind: "batch.reverse", lot, reason: "Mistake", returned, quantity, positions });
}

/** Exchanges an input, adds one or returns one. Declares a batch instead if none has an input. */
function amend(world: World): WalkAction | undefined {
  const [key, input] = world.pickMatching(batchInputs, () => true) ?? [];
  const [made, job] = [key && world.find(lots, key.batch), key && world.find(batchDetails, key.batch)?.job];
  if (!key || !input || !made || !job) return declare(world);
  if (world.find(jobs, job)?.status === "RUNNING") return world.by(made.owner, { kind: "job.close", job });
  const [lot] =
    world.pickMatching(lots, (it) => isSame(it.owner, made.owner) && it.registeredAt < made.registeredAt) ??
    [];
  const quantity = world.pick([input.quantity, Quantity.of(1)]);
  const added = lot && world.chance(0.8) ? [{ lot, quantity }] : [];
  const isReturned = added.length === 0 || (!isSame(lot, key.lot) && world.chance(0.7));
  const returned = isReturned ? [{ lot: key.lot, quantity }] : [];
  return world.by(made.owner, {
    kind: "job.amend",
    job,
    batch: key.batch,
    reason: "Mistake",
    added,
    returned,
  });
}

function countStock(world: World): WalkAction | undefined {
  const found = world.pickLikely(lots, (it) => it.status === "OPEN" || it.lost > 0);
  if (found === undefined) return undefined;
  const [lot, { owner, left, lost }] = found;
  const quantity = Quantity.of(
    Math.min(Quantity.max, world.pick([Math.floor(left / 2), left + 1, left + lost + 1])),
  );
  const surpluses = world.chance(0.9) ? world.find(stockSurpluses, surplusKeyOf(...found))?.count : undefined;
  const terms = { number: undefined, licence: undefined, maxPerUnit: undefined, surpluses };
  return world.by(owner, { kind: "lot.count", lot, reason: "Count", recorded: left, quantity, ...terms });
}

function restore(world: World): WalkAction | undefined {
  const found = world.pickMatching(lots, (it) => it.lost > 0);
  if (found === undefined) return countStock(world);
  const [lot, { owner, lost }] = found;
  return world.by(owner, { kind: "lot.restore", lot, reason: "Mistake", quantity: world.quantityNear(lost) });
}

function approveDeviation(world: World): WalkAction | undefined {
  const [shared] = world.pickMatching(partShares, (it) => it.mayMake) ?? [];
  const part = pickPart(world, (it) => shared === undefined || isSame(it.version, shared.version));
  if (part === undefined) return undefined;
  const { owner, version } = part;
  if (shared === undefined)
    return world.by(owner, {
      kind: "part.share",
      versions: [version],
      with: world.otherThan(owner),
      mayMake: true,
    });
  const terms = {
    quantity: Quantity.of(world.pick([0, 4, 40, 40])),
    until: world.after(30n * DAY),
    reason: "Spill",
  };
  return world.by(owner, { kind: "part.approveDeviation", version, maker: shared.with, ...terms });
}

function inspect(world: World): WalkAction | undefined {
  const found = world.pickLikely(batches, (it) => it.verdict !== "FAIL");
  if (found === undefined) return undefined;
  const sample = { size: 5, defective: world.prng.below(3), acceptanceNumber: 1 };
  return world.by(found[1].maker, {
    kind: "batch.inspect",
    batch: found[0],
    result: world.chance(0.7)
      ? { kind: "counted", sample }
      : { kind: "stated", verdict: world.pick(["PASS", "FAIL"] as const) },
    instrument: undefined,
    standard: undefined,
    digest: world.digest(),
  });
}

function convert(world: World): WalkAction | undefined {
  const found = lotWith(world, "OPEN", (it) => it.positions !== undefined);
  if (found === undefined) return undefined;
  const [lot, { owner, batch, positions = [] }] = found;
  const seed = batch && world.find(pieceSeeds, batch)?.seed;
  const tree = seed && world.pieceTrees.get(bytesToKey(seed));
  // The first piece has often left the lot, but its proof is still valid.
  const position = positions.length > 0 && world.chance(0.8) ? world.pick([...listPositions(positions)]) : 0;
  const serial = tree?.serials[position];
  if (tree === undefined || serial === undefined) return undefined;
  const { siblings } = tree.slice(position, position);
  return world.by(owner, { kind: "piece.convert", lot, position, serial, siblings });
}

export const batchActions: ActionTable<BatchOperation> = {
  "lot.import": [2, importStock],
  "lot.restore": [1, restore],
  "lot.count": [1, countStock],
  "job.declare": [3, (world) => declareUnits(world) ?? declare(world)],
  "job.produce": [21, (world) => (world.chance(0.15) ? produce(world) : produceUnits(world))],
  "batch.reverse": [2, reverse],
  "job.amend": [2, amend],
  "part.approveDeviation": [0.7, approveDeviation],
  "batch.inspect": [1, inspect],
  "piece.convert": [1.5, convert],
};
