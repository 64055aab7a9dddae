/** RT-5: the credit that the client proposes. The ledger checks only that credits stay within the charge. */
import { Amount, must, Quantity } from "@touchmark/core";
import {
  addedAmount,
  chargedTotal,
  type ItemQuantity,
  lineAmount,
  quantityOfItem,
  type ReceiptAdjustment,
  type ReceiptCharge,
} from "@touchmark/state";

type Account = Pick<ReceiptCharge, "lines" | "credited">;

/** Leaves out the goods that the supplier has credited while the buyer kept them. These go back first. */
export function uncreditedGoods(
  charge: Account,
  earlier: ReceiptAdjustment | undefined,
  items: readonly ItemQuantity[],
): readonly ItemQuantity[] {
  return items.map(({ item, quantity }, at) => {
    const moved = earlier?.items[item];
    const gone = (moved ? moved.return + moved.lower : 0) + quantityOfItem(items.slice(0, at), item);
    const credited = Math.max(0, (charge.lines[item]?.credited ?? 0) - gone);
    return { item, quantity: Quantity.of(Math.max(0, quantity - credited)) };
  });
}

/**
 * The price of each item, less its share of earlier price reductions. Empty if the receipt charged no visible amount.
 * Amounts are rounded down, so that returns that are in transit together stay within the charge.
 */
export function proposeCredits(charge: Account, items: readonly ItemQuantity[]): readonly Amount[] {
  const charged = chargedTotal(charge.lines);
  if (charged === 0) return [];
  const rest = charge.lines.map((it) => ({ ...it, quantity: Quantity.of(it.quantity - it.credited) }));
  const restCost = chargedTotal(rest);
  const restCharged = Math.min(restCost, charged - charge.credited);
  return items.map(({ item, quantity }) => {
    const line = must(rest[item], "the item's charge");
    if (restCost === 0 || line.quantity === 0) return Amount.of(0);
    const share = BigInt(chargedTotal([line])) * BigInt(Math.min(quantity, line.quantity));
    return Amount.of(Number((BigInt(restCharged) * share) / (BigInt(restCost) * BigInt(line.quantity))));
  });
}

/** Divides a total that the user has chosen among the items, in proportion to their prices. */
export function divideCredit(
  charge: Account,
  items: readonly ItemQuantity[],
  amount: Amount,
): readonly Amount[] {
  const weights = items.map((it) => Math.max(1, lineAmount(charge.lines[it.item]?.price, it.quantity)));
  const per = weights.reduce((sum, it) => sum + it, 0);
  let offset = 0;
  return weights.map((weight) => {
    const share = addedAmount({ amount, per }, offset, weight);
    offset += weight;
    return Amount.of(share);
  });
}
