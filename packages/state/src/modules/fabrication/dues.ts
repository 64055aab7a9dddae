/** What a unit owes when it wasn't made for an order that pays: royalties by the job's table, and the kit's fee. */
import type { Id } from "@touchmark/core";
import type { Context } from "../../engine/module.ts";
import { postRoyalties } from "../designs/royalties.ts";
import { postKitFee } from "../kits/fees.ts";
import type { Job } from "./records.ts";

/** Out of the hold. There is none where units owe nothing; a kit counts them even so. */
export function payDues(
  ctx: Context,
  { table, kit, fee }: Pick<Job, "table" | "kit" | "fee">,
  hold: Id<"hold"> | undefined,
  units: number,
): void {
  if (hold !== undefined) postRoyalties(ctx, hold, table, units);
  if (kit !== undefined) postKitFee(ctx, hold, kit, fee, units);
}
