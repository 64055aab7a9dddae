/** DV-3: keeps goods with a deviation out of certificates and escrow orders. */
import type { Id } from "@touchmark/core";
import { type Context, check, isSameId } from "@touchmark/engine";
import { designVersions } from "../../records/designs.ts";
import { certifiedOutputs, deviations } from "../../records/deviations.ts";
import { type OutputKey, outputKeyOf } from "../../records/fabrication.ts";
import { batches, lots } from "../../records/materials.ts";
import { holdersOf, units } from "../../records/units.ts";

type Goods =
  { readonly kind: "lot"; readonly id: Id<"lot"> } | { readonly kind: "unit"; readonly id: Id<"unit"> };

function originOf(ctx: Context, goods: Goods) {
  if (goods.kind === "unit") {
    const { job, batch, maker, version } = ctx.require(units, goods.id);
    return { maker, version, key: outputKeyOf(job, batch) };
  }
  const { batch } = ctx.require(lots, goods.id);
  return batch && { ...ctx.require(batches, batch), key: { kind: "batch", id: batch } as const };
}

function ownerOf(ctx: Context, { kind, id }: Goods): Id<"acct"> {
  return (kind === "unit" ? holdersOf(ctx, ctx.require(units, id)) : ctx.require(lots, id)).owner;
}

function hasDeviation(ctx: Context, key: OutputKey): boolean {
  if (key.kind === "units") return ctx.get(deviations, key) !== undefined;
  return ctx.require(batches, key.id).hasDeviation === true;
}

/** An import has no mass balance, and can be the same goods as `source`. The reason stays private to its maker. */
export function inheritDeviation(ctx: Context, source: Id<"lot">, imported: Id<"lot">): void {
  const { batch } = ctx.require(lots, source);
  if (batch !== undefined && ctx.require(batches, batch).hasDeviation) {
    ctx.put(batches, imported, { ...ctx.require(batches, imported), hasDeviation: true });
  }
}

export function recordCertification(ctx: Context, goods: Goods): void {
  const origin = originOf(ctx, goods);
  if (origin === undefined || ctx.require(designVersions, origin.version).part === undefined) return;
  // A maker could otherwise prevent the certification of sold goods with a late correction.
  check(!hasDeviation(ctx, origin.key) || !isSameId(ownerOf(ctx, goods), origin.maker), "WRONG_STATUS", {
    reason: "a maker's goods with a deviation cannot be certified",
  });
  ctx.put(certifiedOutputs, origin.key, true);
}

/** Bought goods are exempt. Their supplier could otherwise cost the maker its bond with a late correction. */
export function isFitForEscrow(ctx: Context, goods: Goods): boolean {
  const origin = originOf(ctx, goods);
  return origin === undefined || !isSameId(origin.maker, ctx.acting) || !hasDeviation(ctx, origin.key);
}

export function requireFitForEscrow(ctx: Context, goods: Goods): void {
  check(isFitForEscrow(ctx, goods), "WRONG_STATUS", {
    reason: "an escrow order cannot use your goods that have a deviation",
  });
}
