import { InputError } from "@touchmark/client";
import { Amount } from "@touchmark/core";
import { type AskingPrice, addedAmount, type Price } from "@touchmark/state";
import type { Goods } from "./packing.ts";

/** Divides a price by quantity. With different goods, the receiver could keep only the dearer ones at the average. */
export function dividePrice({ amount, currency }: NonNullable<Price>, goods: readonly Goods[]): AskingPrice {
  if (new Set(goods.map((it) => `${it.unit} ${it.description}`)).size > 1) {
    throw new InputError(
      "a shipment with a price must hold only one part or material",
      "Send one shipment for each, or use a purchase order.",
    );
  }
  const per = goods.reduce((sum, it) => sum + it.quantity, 0);
  const amounts: Amount[] = [];
  let offset = 0;
  for (const { quantity } of goods) {
    amounts.push(Amount.of(addedAmount({ amount, per }, offset, quantity)));
    offset += quantity;
  }
  return { currency, amounts };
}
