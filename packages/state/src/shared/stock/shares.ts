/** Each unit's share of the material that its batch consumed (RM-7), and recycled content (RM-9). */
import { type Id, Quantity } from "@touchmark/core";
import type { Context } from "@touchmark/engine";
import { bills } from "../../records/bills.ts";
import { VERSION_MATERIALS_MAX } from "../../records/designs.ts";
import type { LotQuantities } from "../../records/fabrication.ts";
import { lots } from "../../records/materials.ts";
import { recycledContent, unitMaterials } from "../../records/remanufacture.ts";
import { materialsOf } from "../bills/matching.ts";

interface Portion {
  readonly quantity: Quantity;
  readonly recycledBps?: number | undefined;
}

function totalOf(portions: readonly Portion[]): bigint {
  return portions.reduce((sum, it) => sum + BigInt(it.quantity), 0n);
}

/** RM-9: the recycled fraction of a mixture, rounded down. Undefined if that is zero. */
export function recycledBpsOf(portions: readonly Portion[]): number | undefined {
  const weighted = portions.reduce((sum, it) => sum + BigInt(it.quantity) * BigInt(it.recycledBps ?? 0), 0n);
  const bps = weighted === 0n ? 0 : Number(weighted / totalOf(portions));
  return bps === 0 ? undefined : bps;
}

interface Batch {
  readonly units: readonly Id<"unit">[];
  readonly scrap: number;
  readonly consumed: LotQuantities;
}

/** RM-7: divides the consumed material equally among the units and the scrap, rounding down. */
export function recordMaterialShares(ctx: Context, version: Id<"vers">, batch: Batch): void {
  const { units, scrap, consumed } = batch;
  if (units.length === 0 || consumed.length === 0) return;
  const portions = consumed.map(({ lot, quantity }) => ({ ...ctx.require(lots, lot), quantity }));
  const materials = materialsOf(ctx.get(bills, version)?.lines ?? []).slice(0, VERSION_MATERIALS_MAX);
  const shares = materials.map(({ class: name, unit }) => {
    const matching = portions.filter((it) => it.class === name && it.unit === unit);
    const share = Number(totalOf(matching) / BigInt(units.length + scrap));
    const quantity = Quantity.of(Math.min(share, Quantity.max));
    return { class: name, in: unit, quantity, bps: recycledBpsOf(matching) };
  });
  const recycled = shares.flatMap(({ class: name, bps }) =>
    bps === undefined ? [] : [{ class: name, bps }],
  );
  for (const unit of units) {
    ctx.put(
      unitMaterials,
      unit,
      shares.map(({ bps: _, ...share }) => share),
    );
    if (recycled.length > 0) ctx.put(recycledContent, unit, recycled);
  }
}
