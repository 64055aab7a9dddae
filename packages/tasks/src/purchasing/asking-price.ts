/** B-3, RT-5: the price of a shipment without an order, and the credit for goods that go back. */
import { InputError } from "@touchmark/client";
import { Amount, type Id, Quantity } from "@touchmark/core";
import {
  type AskingPrice,
  addedAmount,
  isGoingBack,
  lineAmount,
  type Price,
  priceOfItem,
  type Shipment,
  shipmentPrices,
  totalPrice,
} from "@touchmark/state";
import type { SummaryLine, TaskClient } from "../runtime/client.ts";
import { getIfReadable } from "../runtime/ledger-reads.ts";
import { moneyLine } from "../runtime/summary.ts";
import { adjustmentSummary, readAccount, readProposedCredits } from "./credit-page.ts";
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

export async function readAskingPrice(client: TaskClient, id: Id<"ship">, { order }: Shipment) {
  return order === undefined ? await getIfReadable(client, shipmentPrices, id) : undefined;
}

interface ReceiptTerms {
  /** The fields of `shipment.receive` that repeat the terms. */
  readonly fields: { readonly price: Price; readonly credited: Amount | undefined };
  readonly lines: readonly SummaryLine[];
  /** RT-2: the reasons why accepted goods may be worth less than their credit. */
  readonly objections: readonly string[];
}

/** The terms under which the receiver takes the `accepted` quantity of each item. */
export async function readReceiptTerms(
  client: TaskClient,
  id: Id<"ship">,
  shipment: Shipment,
  accepted: readonly number[],
): Promise<ReceiptTerms> {
  const { adjusts } = shipment;
  const asked = accepted.some((it) => it > 0) ? await readAskingPrice(client, id, shipment) : undefined;
  const price = asked && totalPrice(asked);
  const items = accepted.map((quantity, at) => ({
    item: adjusts?.items[at] ?? at,
    quantity: Quantity.of(quantity),
    credit: asked && Amount.of(lineAmount(priceOfItem(asked, shipment, at), quantity)),
  }));
  const lines = adjusts ? [...(await adjustmentSummary(client, adjusts, items))] : [];
  if (adjusts === undefined || !isGoingBack(shipment)) {
    const cost = items.reduce((sum, it) => sum + (it.credit ?? 0), 0);
    if (asked) lines.push(await moneyLine(client, "You pay, incl. VAT", cost, asked.currency));
    return { fields: { price, credited: undefined }, lines, objections: [] };
  }
  const charge = await readAccount(client, adjusts.shipment);
  const sent = shipment.items.map(({ quantity }, at) => ({ item: adjusts.items[at] ?? at, quantity }));
  const proposed = charge ? await readProposedCredits(client, adjusts.shipment, charge, sent) : [];
  const objections = accepted.flatMap((quantity, at) =>
    [
      adjusts.changedItems.includes(at) &&
        `Parts or seals of item ${at + 1} were removed or installed after its delivery.`,
      adjusts.refundedItems.includes(at) &&
        `Item ${at + 1}, or one of its parts, has earned a refund or a replacement since its delivery.`,
      (asked?.amounts[at] ?? 0) > (proposed[at] ?? 0) &&
        `The credit for item ${at + 1} exceeds its price, net of earlier credits.`,
    ].filter((it): it is string => it !== false && quantity > 0),
  );
  return { fields: { price, credited: charge?.credited }, lines, objections };
}
