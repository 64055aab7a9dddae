/** B-3: the price of a shipment without an order. */
import { InputError } from "@touchmark/client";
import { Amount, type Id } from "@touchmark/core";
import {
  type AskingPrice,
  addedAmount,
  lineAmount,
  type Price,
  priceOfItem,
  type Shipment,
  shipmentPrices,
  totalPrice,
} from "@touchmark/state";
import type { TaskClient } from "../runtime/client.ts";
import { getIfReadable } from "../runtime/ledger-reads.ts";
import { moneyLine } from "../runtime/summary.ts";
import type { Goods } from "./packing.ts";

/** Divides a price by quantity. With different goods, the receiver could keep only the dearer ones at the average. */
export function dividePrice({ amount, currency }: NonNullable<Price>, goods: readonly Goods[]): AskingPrice {
  if (new Set(goods.map((it) => `${it.unit} ${it.description}`)).size > 1)
    throw new InputError(
      "a shipment with a price must hold only one part or material",
      "Send one shipment for each, or use a purchase order.",
    );
  const per = goods.reduce((sum, it) => sum + it.quantity, 0);
  const amounts: Amount[] = [];
  let offset = 0;
  for (const { quantity } of goods) {
    amounts.push(Amount.of(addedAmount({ amount, per }, offset, quantity)));
    offset += quantity;
  }
  return { currency, amounts };
}

export async function readAskingPrice(client: TaskClient, id: Id<"ship">, { order }: Shipment) {
  return order === undefined ? await getIfReadable(client, shipmentPrices, id) : undefined;
}

/** The price to repeat, and the cost of the `accepted` quantity of each item. Undefined if there is nothing to buy. */
export async function priceOfReceipt(
  client: TaskClient,
  id: Id<"ship">,
  shipment: Shipment,
  accepted: readonly number[],
) {
  const asked = await readAskingPrice(client, id, shipment);
  if (asked === undefined || accepted.every((it) => it === 0)) return undefined;
  const cost = accepted.reduce(
    (sum, it, item) => sum + lineAmount(priceOfItem(asked, shipment, item), it),
    0,
  );
  return {
    price: totalPrice(asked),
    line: await moneyLine(client, "You pay, incl. VAT", cost, asked.currency),
  };
}
