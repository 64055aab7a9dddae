/** B-3: the price of a shipment without an order. Its receiver has committed to nothing before the receipt. */
import { Amount, type Id, must } from "@touchmark/core";
import { type Context, check, currencies } from "@touchmark/engine";
import type { Price } from "../../records/materials.ts";
import { isSamePrice } from "../../shared/ownership/offers.ts";
import { ZERO } from "../../shared/stock/stock.ts";
import { chargeDelivery } from "./accounts.ts";
import type { ItemQuantity } from "./credit-records.ts";
import {
  type AskingPrice,
  isGoingBack,
  lineAmount,
  priceOfItem,
  type Shipment,
  shipmentPrices,
  shipments,
  totalPrice,
} from "./records.ts";

export function recordPrice(ctx: Context, id: Id<"ship">, shipment: Shipment, price: AskingPrice): void {
  const { sender, receiver, order, items } = shipment;
  check(order === undefined, "LINE_MISMATCH", { reason: "the order sets the prices" });
  check(price.amounts.length === items.length, "LINE_MISMATCH", { reason: "each item needs one amount" });
  check(Amount.is(price.amounts.reduce((sum: number, it) => sum + it, 0)), "OVERFLOW");
  // A credit has the currency of its receipt, which can be outside the ledger.
  if (!isGoingBack(shipment)) ctx.require(currencies, price.currency);
  ctx.put(shipmentPrices, id, { sender, receiver, ...price });
}

/** RT-4: the goods of a raised receipt cost as much as in the original shipment. */
export function priceOfRaise(
  ctx: Context,
  original: Id<"ship">,
  items: readonly ItemQuantity[],
): AskingPrice | undefined {
  const price = ctx.get(shipmentPrices, original);
  if (price === undefined) return undefined;
  const shipment = ctx.require(shipments, original);
  const amounts = items.map((it) =>
    Amount.of(lineAmount(priceOfItem(price, shipment, it.item), it.quantity)),
  );
  return { currency: price.currency, amounts };
}

/** Pays for the accepted goods of a received shipment. A receiver that accepts nothing need not repeat the price. */
export function payAskingPrice(ctx: Context, id: Id<"ship">, shipment: Shipment, repeated: Price): void {
  if (shipment.items.every((it) => it.receipt?.accepted === 0)) return;
  const price = shipment.order === undefined ? ctx.get(shipmentPrices, id) : undefined;
  check(isSamePrice(repeated, price && totalPrice(price)), "TERMS_CHANGED");
  // RT-7 settles the credit for goods that go back.
  if (price === undefined || isGoingBack(shipment)) return;
  const lines = shipment.items.map(({ version, receipt }, item) => ({
    line: undefined,
    version,
    quantity: must(receipt, "the item's receipt").accepted,
    price: priceOfItem(price, shipment, item),
    offset: ZERO,
  }));
  chargeDelivery(ctx, id, {
    supplier: shipment.sender,
    buyer: shipment.receiver,
    purchase: undefined,
    currency: price.currency,
    payment: { kind: "receipt" },
    hiddenPrices: undefined,
    lines,
  });
}
