import type { Id } from "@touchmark/core";
import type { Context } from "../../engine/module.ts";
import { hasRole, participants } from "../../records/identity.ts";
import { batches, lotProducers, lots } from "../../records/materials.ts";

/** RC-1, Q-5: `lotProducers` includes every holder that has merged the goods, and merging alone gives no authority. */
export function makersOfLot(ctx: Context, id: Id<"lot">): readonly Id<"acct">[] {
  const { batch, parents } = ctx.require(lots, id);
  if (batch !== undefined) return [ctx.require(batches, batch).maker];
  const producers = ctx.require(lotProducers, id);
  if (parents.length === 0) return producers;
  return producers.filter((it) => hasRole(ctx.require(participants, it), "supplier", ctx.now));
}
