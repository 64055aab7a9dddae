/** SE-3: whose word makes a seal count: never only that of whoever has put it on. */
import { equalBytes, type Id } from "@touchmark/core";
import type { Context } from "../../engine/module.ts";
import { check } from "../../engine/refusal.ts";
import { needIndependent, needRole, needVerified } from "../identity/guards.ts";
import { isOrderOpen } from "../orders/progress.ts";
import { orders } from "../orders/records.ts";
import { units } from "../units/records.ts";
import type { Seal } from "./records.ts";

/**
 * While there is an order, whom its terms name. Else somebody who is independent of whoever has bound it; and once the
 * unit has left its maker, a certifier: whoever finds a thing could give it a new seal.
 */
export function needActivator(
  ctx: Context,
  { boundBy, unit: id }: Pick<Seal, "boundBy"> & { readonly unit: Id<"unit"> },
  by: Id<"acct">,
): void {
  const { order, maker } = ctx.need(units, id);
  if (order !== undefined && isOrderOpen(ctx, order)) {
    const { activation, inspector, buyer } = ctx.need(orders, order).terms;
    const named = { inspector, buyer, maker }[activation];
    check(named !== undefined && equalBytes(named, by), "NOT_YOURS");
    return;
  }
  if (boundBy === undefined) return;
  if (equalBytes(boundBy, maker)) needVerified(ctx, by);
  else needRole(ctx, by, "certifier");
  needIndependent(ctx, by, boundBy);
}
