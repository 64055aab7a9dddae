/** RW-8: the early-bid bonus of an order that came from an RFQ. It stays on hold until the order ends. */
import { Amount, type Id } from "@touchmark/core";
import { acct, type Context, event, moneyFields, postHold, readersOf, releaseHold } from "@touchmark/engine";
import { orderBonuses, orderId, orders, type Terms } from "../../../records/orders.ts";
import { shareOfDelivery } from "./terms.ts";

export const bonusPaid = event(
  "order.bonusPaid",
  1711,
  { order: orderId, buyer: acct, maker: acct, ...moneyFields },
  readersOf(orders, "order"),
);

/** Like the maker's pay, the bonus covers only the `units` paid for, less the buyer's share in a ruling. */
export function payBonus(ctx: Context, id: Id<"ordr">, terms: Terms, units: number, buyerBps: number): void {
  const bonus = ctx.get(orderBonuses, id);
  if (bonus === undefined) return;
  const { buyer, maker, currency } = terms;
  const amount = shareOfDelivery(bonus.amount, terms, units, buyerBps);
  postHold(ctx, bonus.hold, maker, amount);
  releaseHold(ctx, bonus.hold, Amount.of(bonus.amount - amount));
  ctx.put(orderBonuses, id, { ...bonus, paid: amount });
  if (amount > 0) ctx.emit(bonusPaid, { order: id, buyer, maker, currency, amount });
}

export function refundBonus(ctx: Context, id: Id<"ordr">): void {
  const bonus = ctx.get(orderBonuses, id);
  if (bonus !== undefined) releaseHold(ctx, bonus.hold);
}
