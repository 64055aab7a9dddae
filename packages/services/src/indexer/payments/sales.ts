/** Finds the sale in an event. The state may be later than the event, so this reads only fields that no longer change. */
import type { Id } from "@touchmark/core";
import {
  type EventHandlers,
  handleEvent,
  lineAmount,
  lots,
  type Named,
  orders,
  type Price,
  purchaseOrders,
  type StateView,
  shipments,
  units,
} from "@touchmark/state";

interface Sale {
  readonly seller: Id<"acct">;
  readonly version: Id<"vers"> | undefined;
  readonly currency: string;
  /** What the buyer owes for the goods, without shipping and tax. Undefined if the ledger has no price. */
  readonly amount: number | undefined;
  /** The seller's share, if it is paid or invoiced on the ledger. */
  readonly earned: number;
}

function directSale(seller: Id<"acct">, version: Sale["version"], price: NonNullable<Price>): Sale {
  return { seller, version, ...price, earned: price.amount };
}

const SALES: EventHandlers<StateView, Sale | undefined> = {
  "order.settled": ({ order, maker, currency, earned, fund, royalties, kitFee }, state) => ({
    seller: maker,
    version: state.get(orders, order)?.terms.version,
    currency,
    amount: earned + fund + royalties + kitFee,
    earned,
  }),
  "lot.accepted": ({ from, lot, price }, state) =>
    price && directSale(from, state.get(lots, lot)?.version, price),
  "unit.accepted": ({ from, unit, price }, state) =>
    price && directSale(from, state.get(units, unit)?.version, price),
  "shipment.itemReceived": ({ shipment, sender, version, line, accepted }, state) => {
    const id = state.get(shipments, shipment)?.order;
    const order = id && state.get(purchaseOrders, id);
    if (order === undefined || line === undefined || accepted === 0) return undefined;
    // PO-3: a line with deliveries keeps its price.
    const price = order.lines[line]?.price;
    const amount = lineAmount(price, accepted);
    const earned = order.payment.kind === "outside" ? 0 : amount;
    return { seller: sender, version, currency: order.currency, amount: price && amount, earned };
  },
};

export function saleOf(event: Named, state: StateView): Sale | undefined {
  return handleEvent(SALES, event, state);
}
