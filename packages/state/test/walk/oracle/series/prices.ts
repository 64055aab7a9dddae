/** B-3: the oracle's model of shipments that have a price. */
import type { OracleContext } from "../model.ts";
import { addFree, checkCredit, checkDebit, type OpOf, spend } from "../modules/payments.ts";
import type { ModelShipment } from "./model.ts";

export function costOf({ price, items }: ModelShipment, item: number, quantity: bigint): bigint {
  const sent = items[item]?.quantity ?? 1n;
  const exact = (price?.amounts[item] ?? 0n) * quantity;
  return exact / sent + (2n * (exact % sent) >= sent ? 1n : 0n);
}

/** Returns the amount paid. */
export function payPrice(
  ctx: OracleContext,
  shipment: ModelShipment,
  accepted: readonly bigint[],
  repeated: OpOf<"shipment.receive">["price"],
): bigint {
  const { price, sender, receiver } = shipment;
  if (accepted.every((it) => it === 0n)) return 0n;
  const total = price && Number(price.amounts.reduce((sum, it) => sum + it));
  ctx.check(repeated?.currency === price?.currency && repeated?.amount === total, "TERMS_CHANGED");
  const amount = accepted.reduce((sum, it, item) => sum + costOf(shipment, item, it), 0n);
  if (price === undefined || amount === 0n) return 0n;
  const { currency } = price;
  checkDebit(ctx, receiver, currency, amount);
  checkCredit(ctx, sender, currency, amount);
  if (!ctx.isValid()) return 0n;
  spend(ctx, currency, amount);
  addFree(ctx.model, sender, currency, amount);
  ctx.emit("pay.transferred", { currency, amount, from: receiver, to: sender });
  return amount;
}
