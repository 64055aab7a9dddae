import { isGoingBack, lineAmount, purchaseOrders, receiptCharges, shipments } from "@touchmark/state";
import type { Domain } from "../domain.ts";
import { delivery } from "../production/activity.ts";
import { PURCHASING_INBOX } from "./inbox.ts";
import { PURCHASING_ROWS } from "./rows.ts";

export const purchasingDomain: Domain = {
  name: "purchasing",
  rows: PURCHASING_ROWS,
  inbox: PURCHASING_INBOX,
  sales: {
    "shipment.itemReceived": ({ shipment, sender, version, line, accepted }, state) => {
      const id = state.get(shipments, shipment)?.order;
      const order = id && state.get(purchaseOrders, id);
      if (order === undefined || line === undefined || accepted === 0) return [];
      // The order's price can change after a return.
      const price = state.get(receiptCharges, shipment)?.lines.find((it) => it.line === line)?.price;
      const amount = lineAmount(price, accepted);
      const earned = order.payment.kind === "outside" ? 0 : amount;
      return [{ seller: sender, version, currency: order.currency, amount: price && amount, earned }];
    },
  },
  activity: {
    "shipment.itemReceived": ({ shipment, goods, accepted, sender, receiver }, state) => {
      const record = state.get(shipments, shipment);
      if (goods.kind !== "lot" || (record !== undefined && isGoingBack(record))) return [];
      return [delivery(state, goods.id, accepted, sender, receiver)];
    },
    "shipment.received": ({ shipment, receiver }, state) =>
      state.get(shipments, shipment)?.adjusts === undefined
        ? [{ company: receiver, metric: "received" }]
        : [],
  },
};
