import { orders } from "@touchmark/state";
import type { Domain } from "../domain.ts";
import { TRADE_INBOX } from "./inbox.ts";
import { TRADE_PAYMENTS } from "./payments.ts";
import { TRADE_ROWS } from "./rows.ts";

export const tradeDomain: Domain = {
  name: "trade",
  tables: [
    {
      name: "orders",
      columns: `id TEXT PRIMARY KEY, buyer TEXT NOT NULL, maker TEXT NOT NULL, version TEXT NOT NULL,
      quantity INTEGER NOT NULL, currency TEXT NOT NULL, unit_price INTEGER NOT NULL, placed_at INTEGER NOT NULL,
      due_at INTEGER NOT NULL, status TEXT NOT NULL, parent TEXT, rate_card TEXT, shipping INTEGER NOT NULL,
      tax INTEGER NOT NULL`,
      recordColumn: "id",
      withoutRowid: true,
    },
  ],
  rows: TRADE_ROWS,
  inbox: TRADE_INBOX,
  payments: TRADE_PAYMENTS,
  sales: {
    "order.settled": ({ order, maker, currency, earned, fund, royalties, kitFee }, state) => [
      {
        seller: maker,
        version: state.get(orders, order)?.terms.version,
        currency,
        amount: earned + fund + royalties + kitFee,
        earned,
      },
    ],
  },
  routes: async () => (await import("./routes.ts")).TRADE_ROUTES,
};
