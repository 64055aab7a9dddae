/** U-3, MT-9: the maker owns an order's unit until the order settles, but must not change what its buyer pays for. */
import type { Id } from "@touchmark/core";
import { type Context, includesId, isSameId } from "@touchmark/engine";
import { orders } from "../../records/orders.ts";
import { holdersOf, units } from "../../records/units.ts";

/** Whether the unit, or an assembly above it, is in delivery or has reached its order's buyer or carrier before shipping. */
export function isFrozen(ctx: Context, id: Id<"unit">): boolean {
  const { parent, order, custodian } = ctx.require(units, id);
  if (parent !== undefined) return isFrozen(ctx, parent);
  const record = order && ctx.get(orders, order);
  if (record === undefined) return false;
  const { status, received, terms } = record;
  if (status !== "MAKING" && status !== "READY") return status !== "SETTLED" && status !== "CANCELLED";
  return includesId(received, id) || (terms.carrier !== undefined && isSameId(custodian, terms.carrier));
}

/** Whether a receiver holds a frozen unit. Every holder but the maker counts, because a buyer can pass the unit to a friend. */
export function isHandedOver(ctx: Context, id: Id<"unit">): boolean {
  if (!isFrozen(ctx, id)) return false;
  const { owner, custodian } = holdersOf(ctx, ctx.require(units, id));
  return !isSameId(owner, custodian);
}
