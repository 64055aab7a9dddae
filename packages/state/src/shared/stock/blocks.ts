import type { Id } from "@touchmark/core";
import type { Context } from "@touchmark/engine";
import { lots } from "../../records/materials.ts";
import { lotBlocks } from "../../records/recalls.ts";
import { endRecall } from "../warnings/notices.ts";
import { putLot } from "./lot-writer.ts";

/** RC-15: `by` is absent for a vote. */
export function endBlock(ctx: Context, id: Id<"lot">, by: Id<"acct"> | undefined): void {
  const lot = ctx.require(lots, id);
  putLot(ctx, id, { ...lot, isBlocked: false, status: lot.status === "BLOCKED" ? "OPEN" : lot.status });
  endRecall(ctx, ctx.require(lotBlocks, id), by);
  ctx.remove(lotBlocks, id);
}
