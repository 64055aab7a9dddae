/** RC-1, Q-5: who made a lot. Holding, merging or counting goods does not make a company their maker. */
import type { Id } from "@touchmark/core";
import { includesId } from "../../engine/checks.ts";
import type { Context } from "../../engine/module.ts";
import { batches, foundStock, lotMakers, lotProducers, lots } from "../../records/materials.ts";

/** Empty for found stock, and for a mixture of several makers' goods. */
export function makersOfLot(ctx: Context, id: Id<"lot">): readonly Id<"acct">[] {
  const { batch } = ctx.require(lots, id);
  if (ctx.get(foundStock, batch ?? id) !== undefined) return [];
  if (batch !== undefined) return [ctx.require(batches, batch).maker];
  return ctx.get(lotMakers, id) ?? ctx.require(lotProducers, id);
}

/** Call this for a new lot of raw material that has parents. */
export function inheritMakers(ctx: Context, id: Id<"lot">, parents: readonly Id<"lot">[]): void {
  const makers = sharedIds(parents.map((it) => makersOfLot(ctx, it)));
  if (makers.length < ctx.require(lotProducers, id).length) ctx.put(lotMakers, id, makers);
}

export function sharedIds<T extends Uint8Array>(lists: readonly (readonly T[])[]): readonly T[] {
  return (lists[0] ?? []).filter((id) => lists.every((it) => includesId(it, id)));
}
