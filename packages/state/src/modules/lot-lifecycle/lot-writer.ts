/** All writes to a lot go through this file. */
import type { Id } from "@touchmark/core";
import type { Context } from "../../engine/module.ts";
import { type Lot, lots } from "../../records/materials.ts";

export function putLot(ctx: Context, id: Id<"lot">, lot: Lot): void {
  ctx.put(lots, id, lot);
}
