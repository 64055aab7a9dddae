import { creditNotes, purchaseOrders, shipments } from "@touchmark/state";
import { type RowRule, rowRule } from "../../indexer/row-rule.ts";

export const PURCHASING_ROWS: readonly RowRule[] = [
  rowRule("crdn", creditNotes, ({ reference, buyer, supplier }) => ({
    name: reference,
    listing: { partners: [buyer, supplier] },
  })),
  rowRule("pord", purchaseOrders, ({ reference, buyer, supplier }) => ({
    name: reference,
    listing: { partners: [buyer, supplier] },
  })),
  // Taking a shipment back changes its lots without naming them in an event.
  rowRule("ship", shipments, ({ reference, items, status, sender, receiver }) => ({
    name: reference,
    listing: { partners: [sender, receiver] },
    related: status === "TAKEN_BACK" ? items.map((it) => it.goods) : [],
  })),
];
