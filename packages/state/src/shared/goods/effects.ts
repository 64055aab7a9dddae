/**
 * I-32: derives what an operation did to a company's goods from their records before and after it. An operation
 * therefore cannot forget an effect. It can only permit one.
 */

import { bytesToKey, type Id } from "@touchmark/core";
import {
  type Context,
  type GoodsEffect,
  type GoodsEffectName,
  type GoodsReport,
  includesId,
  isSameId,
} from "@touchmark/engine";
import { batches, foundStock, type Lot, lotProducers, lots } from "../../records/materials.ts";
import { recallCounts } from "../../records/recalls.ts";
import { holdersOf, installedParts, type Unit, units } from "../../records/units.ts";

/** The installed parts that one operation examines. With more, its effect has no quantity. */
export const EXAMINED_PARTS_MAX = 4_096;
/** The splits that are followed to find that merged lots have one origin. */
const ORIGIN_SPLITS_MAX = 16;
/** The earlier lots that are examined to find who sent one of the merged lots. */
const SOURCE_LOTS_MAX = 32;

type GoodsId = Id<"lot"> | Id<"unit">;

interface Write<K, V> {
  readonly id: K;
  readonly before: V | undefined;
}

declare module "@touchmark/engine" {
  interface GoodsReports {
    readonly lot: Write<Id<"lot">, Lot>;
    readonly unit: Write<Id<"unit">, Unit>;
    readonly mark: { readonly id: GoodsId };
  }
}

type LotChange = Write<Id<"lot">, Lot> & { readonly after: Lot };

export function deriveEffects(ctx: Context, reports: readonly GoodsReport[]): readonly GoodsEffect[] {
  const lotChanges = firstWrites(reports.filter((it) => it.kind === "lot")).map((it) => ({
    ...it,
    after: ctx.require(lots, it.id),
  }));
  const unitWrites = firstWrites(reports.filter((it) => it.kind === "unit"));
  const created = new Set(
    [...lotChanges, ...unitWrites].filter((it) => it.before === undefined).map((it) => bytesToKey(it.id)),
  );
  const marksOldGoods = reports.some((it) => it.kind === "mark" && !created.has(bytesToKey(it.id)));
  return [
    ...lotChanges.flatMap((it) => effectsOnLot(ctx, it)),
    ...outsideMovements(lotChanges),
    ...downgrades(ctx, lotChanges),
    ...effectsOnUnits(ctx, unitWrites),
    ...(marksOldGoods ? [{ effect: "warning" } as const] : []),
  ];
}

/** In the order of the writes, which is deterministic. */
function firstWrites<W extends Write<GoodsId, unknown>>(writes: readonly W[]): readonly W[] {
  return [...Map.groupBy(writes, (it) => bytesToKey(it.id)).values()].flatMap((it) => it.slice(0, 1));
}

function isInStock(ctx: Context, { owner, status }: Lot): boolean {
  return isSameId(owner, ctx.acting) && ["OPEN", "BLOCKED", "QUARANTINED", "EXHAUSTED"].includes(status);
}

/** Undoing a write-off or a consumption is the same effect, because it puts goods of unknown state into stock. */
function effectsOnLot(ctx: Context, { id, before, after }: LotChange): readonly GoodsEffect[] {
  const changeOf = (field: "lost" | "reversed" | "consumed") =>
    Math.abs((after[field] ?? 0) - (before?.[field] ?? 0));
  const sized = (effect: GoodsEffectName, quantity: number) => ({
    effect,
    id,
    size: { quantity, unit: after.unit },
  });
  const hasLeft =
    !isInStock(ctx, after) &&
    (before ? [before] : after.parents.map((it) => ctx.require(lots, it))).some((it) => isInStock(ctx, it));
  return [
    sized("writeOff", changeOf("lost") + changeOf("reversed")),
    sized("consumption", changeOf("consumed")),
    sized(after.status === "WITHDRAWN" ? "writeOff" : "transfer", hasLeft ? after.left : 0),
  ];
}

/** B-1: goods that moved out of a lot are in a new lot, unless they crossed the boundary of the network. */
function outsideMovements(changes: readonly LotChange[]): readonly GoodsEffect[] {
  // The order is that of the changes.
  return [...Map.groupBy(changes, (it) => it.after.unit)].map(([unit, group]) => {
    let balance = 0n;
    for (const { before, after } of group) {
      balance += BigInt(after.moved - (before?.moved ?? 0));
      if (before === undefined && after.parents.length > 0) balance -= BigInt(after.registered);
    }
    return { effect: "outsideDelivery", size: { quantity: Math.abs(Number(balance)), unit } };
  });
}

/** Compares each lot's former goods with the lots that hold them now. */
function downgrades(ctx: Context, changes: readonly LotChange[]): readonly GoodsEffect[] {
  const byId = new Map(changes.map((it) => [bytesToKey(it.id), it]));
  return changes.flatMap((target) => {
    const { after } = target;
    const sources = target.before ? [target] : after.parents.flatMap((it) => byId.get(bytesToKey(it)) ?? []);
    const isMixture = sources.length > 1;
    const gainsSource = isMixture && !hasSameSources(ctx, after);
    return sources.flatMap(({ id, before, after: rest }) => {
      if (before === undefined || !isSameId(before.owner, ctx.acting)) return [];
      const quantity = target.before ? after.left : Math.min(after.registered, before.left - rest.left);
      const isDowngraded =
        gainsSource || isWorse(ctx, before, after) || (isMixture && gainsMarks(ctx, id, target.id));
      return isDowngraded ? [{ effect: "downgrade", id, size: { quantity, unit: after.unit } } as const] : [];
    });
  });
}

function isWorse(ctx: Context, before: Lot, after: Lot): boolean {
  const wasExpired = before.bestBefore !== undefined && before.bestBefore <= ctx.now;
  return (
    before.certificates.some((it) => !includesId(after.certificates, it)) ||
    // A mixture has the earliest date. Repeated merges would defeat any tolerance.
    (after.bestBefore !== before.bestBefore && !wasExpired) ||
    (after.recycledBps ?? 0) < (before.recycledBps ?? 0) ||
    // CO-3: the goods can no longer be reversed.
    (after.transferred && !before.transferred && after.left > 0)
  );
}

function gainsMarks(ctx: Context, source: Id<"lot">, mixture: Id<"lot">): boolean {
  const before = ctx.get(recallCounts, { kind: "lot", id: source });
  const after = ctx.get(recallCounts, { kind: "lot", id: mixture });
  if (after === undefined) return false;
  return (
    after.isPending || after.open > (before?.open ?? 0) || (after.resolved ?? 0) < (before?.resolved ?? 0)
  );
}

/**
 * Each producer can later recall the whole mixture, and each former holder's laboratory can fail it. Comparing their
 * ids would tell a buyer who supplies its sellers (L-95), so this uses only what the owner knows.
 */
function hasSameSources(ctx: Context, { batch, programme, parents, transferred }: Lot): boolean {
  if (batch && !transferred && isSameId(ctx.require(batches, batch).maker, ctx.acting)) return true;
  if (new Set(parents.map((it) => bytesToKey(originOf(ctx, it)))).size === 1) return true;
  const isOwn = (id: Id<"lot">) => ctx.require(lotProducers, id).every((it) => isSameId(it, ctx.acting));
  if (batch === undefined && programme === undefined && !parents.every(isOwn)) return false;
  const sources = parents.map((it) => sourcesOf(ctx, it));
  const all = new Set(sources.flatMap((it) => [...it]));
  return sources.every((it) => it.size === all.size);
}

/** The companies that sent the lot's goods or, for new goods, the owner. A lot of unknown origin stands for itself. */
function sourcesOf(ctx: Context, id: Id<"lot">): ReadonlySet<string> {
  const sources = new Set<string>();
  const ids = [id];
  // The loop also visits the entries that it adds.
  for (const current of ids) {
    const lot = ctx.get(lots, current);
    // A preview cannot read a sender's lot.
    if (lot === undefined) continue;
    const { owner, parents, recycledFrom } = lot;
    if (!isSameId(owner, ctx.acting)) {
      sources.add(bytesToKey(owner));
    } else if (parents.length === 0) {
      sources.add(bytesToKey(recycledFrom || ctx.get(foundStock, current) ? current : owner));
    } else if (ids.length + parents.length > SOURCE_LOTS_MAX) {
      sources.add(bytesToKey(current));
    } else {
      ids.push(...parents);
    }
  }
  return sources;
}

/** The lot that the company received or created, and from which it split this one. */
function originOf(ctx: Context, id: Id<"lot">, splits = 0): Id<"lot"> {
  const [parent, ...others] = ctx.require(lots, id).parents;
  if (parent === undefined || others.length > 0 || splits === ORIGIN_SPLITS_MAX) return id;
  return isSameId(ctx.get(lots, parent)?.owner, ctx.acting) ? originOf(ctx, parent, splits + 1) : id;
}

export const ONE_PIECE = { quantity: 1, unit: "pcs" } as const;

/** What happens to an assembly also happens to the parts that it still has. */
function effectsOnUnits(ctx: Context, writes: readonly Write<Id<"unit">, Unit>[]): readonly GoodsEffect[] {
  const effects = writes.flatMap(({ id, before }) =>
    (before ? effectsOnUnit(ctx, before, ctx.require(units, id)) : []).map((effect) => ({ effect, id })),
  );
  const max = effects.length + EXAMINED_PARTS_MAX;
  // The loop also visits the entries that it adds.
  for (const { effect, id } of effects) {
    if (effects.length > max) return effects.map((it) => ({ effect: it.effect }));
    effects.push(...installedParts(ctx, id).map((it) => ({ effect, id: it.unit })));
  }
  return effects.map((it) => ({ ...it, size: ONE_PIECE }));
}

function effectsOnUnit(ctx: Context, before: Unit, after: Unit): readonly GoodsEffectName[] {
  const from = holdersOf(ctx, before);
  const to = holdersOf(ctx, after);
  if (!includesId([from.owner, from.custodian], ctx.acting)) return [];

  const loses = (right: "owner" | "custodian") =>
    isSameId(from[right], ctx.acting) && !isSameId(to[right], ctx.acting);
  const gains = (field: keyof Unit) => before[field] === undefined && after[field] !== undefined;
  const effects: GoodsEffectName[] = [];

  // L-11: an offer can replace an expired one whose timer has not run yet.
  const isNewOffer =
    after.offer !== undefined &&
    (before.offer?.until !== after.offer.until || !isSameId(before.offer?.to, after.offer.to));
  // Another party can complete each of these without the company.
  const isPromised = isNewOffer || gains("isInTransit") || gains("lien") || gains("contract");
  if (isPromised || loses("owner") || loses("custodian")) effects.push("transfer");
  if (gains("parent")) effects.push("consumption");

  const endsLife = after.status !== before.status && ["SCRAPPED", "RETIRED"].includes(after.status);
  if (endsLife) {
    // J-6: a test unit has no value.
    return after.isTest ? effects : [...effects, "writeOff"];
  }

  const isFlagged = after.flag !== before.flag && after.flag !== "none";
  // A first verdict is part of making the unit.
  const losesPass = before.quality === "PASS" && after.quality === "FAIL";
  if (isFlagged || losesPass) effects.push("warning");

  const losesSeal = after.unsealedSlots.length > before.unsealedSlots.length;
  if (gains("hasDeviation") || losesSeal) effects.push("downgrade");
  return effects;
}
