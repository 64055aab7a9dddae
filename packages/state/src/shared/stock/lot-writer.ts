/** All writes to a lot go through this file, so that the engine can derive their effects (I-32). */
import type { Id } from "@touchmark/core";
import type { Context } from "@touchmark/engine";
import { type Lot, lots } from "../../records/materials.ts";

export function putLot(ctx: Context, id: Id<"lot">, lot: Lot): void {
  if (ctx.isLimited) ctx.reportGoods({ kind: "lot", id, before: ctx.get(lots, id) });
  ctx.put(lots, id, lot);
}
