/** RT-5: the credit that the client proposes. The ledger checks only that credits stay within the charge. */
import { Amount, Quantity } from "@touchmark/core";
import {
  addedAmount,
  type CreditNote,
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

/** A credit note of the delivery. Without lines, it is a price reduction. */
export interface EarlierCredit extends Pick<CreditNote, "lines" | "amount"> {
  /** False if the buyer kept the goods. */
  readonly isReturn: boolean;
}

/** Goods of one item that the buyer still has, and what it pays for them after credits. */
interface HeldGoods {
  readonly item: number;
  quantity: number;
  amount: number;
}

/** Rounded down, so that returns that are in transit together stay within the charge. */
function shareOf(amount: number, part: number, whole: number): number {
  return whole === 0 ? 0 : Number((BigInt(amount) * BigInt(part)) / BigInt(whole));
}

/** Removes goods from the first groups that have the item, and returns their amount. */
function take(groups: readonly HeldGoods[], { item, quantity }: ItemQuantity): number {
  let [missing, total]: [number, number] = [quantity, 0];
  for (const group of groups.filter((it) => it.item === item)) {
    const taken = Math.min(missing, group.quantity);
    const amount = shareOf(group.amount, taken, group.quantity);
    group.quantity -= taken;
    group.amount -= amount;
    missing -= taken;
    total += amount;
  }
  return total;
}

function totalOf(parts: readonly { readonly amount: number }[]): number {
  return parts.reduce((sum, it) => sum + it.amount, 0);
}

function reducePrices(groups: readonly HeldGoods[], reduction: number): void {
  if (reduction <= 0) return;
  const total = totalOf(groups);
  for (const it of groups) it.amount = shareOf(it.amount, Math.max(0, total - reduction), total);
}

/** A price reduction covers all goods that the buyer had then. Any other credit covers only the goods that it names. */
function heldGoods(charge: Account, earlier: readonly EarlierCredit[]) {
  const uncredited: HeldGoods[] = charge.lines.map((it, item) => ({
    item,
    quantity: it.quantity,
    amount: chargedTotal([it]),
  }));
  const credited: HeldGoods[] = [];
  // RT-6: goods that were credited while the buyer kept them go back first.
  const all = () => [...credited, ...uncredited];
  for (const { lines, amount, isReturn } of earlier) {
    if (lines.length === 0) reducePrices(all(), amount);
    for (const line of lines) {
      if (isReturn) take(all(), line);
      else credited.push({ ...line, amount: Math.max(0, take(uncredited, line) - (line.credit ?? 0)) });
    }
  }
  // The account is proven, so it also counts a credit that the node has omitted, or that exceeded its goods' price.
  reducePrices(all(), charge.credited - totalOf(earlier));
  reducePrices(all(), totalOf(all()) - (chargedTotal(charge.lines) - charge.credited));
  return { all: all(), uncredited };
}

/**
 * The price of each item, less the earlier credits for the same goods. `earlier` starts with the oldest.
 * Empty if the receipt charged no visible amount.
 */
export function proposeCredits(
  charge: Account,
  earlier: readonly EarlierCredit[],
  items: readonly ItemQuantity[],
  { isReturn }: Pick<EarlierCredit, "isReturn">,
): readonly Amount[] {
  if (chargedTotal(charge.lines) === 0) return [];
  const { all, uncredited } = heldGoods(charge, earlier);
  return items.map((it) => Amount.of(take(isReturn ? all : uncredited, it)));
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
