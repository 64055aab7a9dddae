/** RW-7: a bonus for early bids. Only the winner receives it, so a bid that is meant to lose earns nothing. */
import { Amount, type Id, type Nanos } from "@touchmark/core";
import { type Context, moveHold, releaseHold } from "@touchmark/engine";
import { orderBonuses } from "../../../records/orders.ts";
import type { Bid, Rfq, RfqBonus } from "../rfq-records.ts";

/** The bonus for a bid whose price was fixed at this time. It falls linearly and is rounded down. */
export function earlyBidBonus({ amount, from, until }: RfqBonus, at: Nanos): Amount {
  if (at >= until) return Amount.of(0);
  return at <= from ? amount : Amount.of(Number((BigInt(amount) * (until - at)) / (until - from)));
}

/**
 * Keeps the winner's bonus on hold for its order and refunds the rest. Lowering a price resets `priorityAt`, so
 * an early bid at the highest price cannot secure the bonus for a late, real one.
 */
export function awardBonus(
  ctx: Context,
  { bonus, buyer }: Rfq,
  { priorityAt }: Bid,
  order: Id<"ordr">,
): void {
  if (bonus === undefined) return;
  const amount = earlyBidBonus(bonus, priorityAt);
  releaseHold(ctx, bonus.hold, Amount.of(bonus.amount - amount));
  if (amount === 0) return;
  const hold = moveHold(ctx, bonus.hold, amount, { payer: buyer, owner: { kind: "object", id: order } });
  ctx.put(orderBonuses, order, { amount, hold, paid: Amount.of(0) });
}
