import { Amount, type Id, idToText, must } from "@touchmark/core";
import {
  BPS,
  chargedTotal,
  creditNotes,
  isGoingBack,
  lineAmount,
  receiptCharges,
  type StateView,
  settledAmount,
  shipments,
  type UnitPrice,
} from "@touchmark/state";
import type { Payment, Sale } from "../../indexer/statements/payment-rule.ts";
import type { Domain } from "../domain.ts";
import { delivery } from "../production/activity.ts";
import { PURCHASING_INBOX } from "./inbox.ts";
import { PURCHASING_ROWS } from "./rows.ts";

/** Only a net price states its VAT. The ledger does not know the VAT in any other price. */
function withoutVat(amount: number, price: UnitPrice | undefined): number {
  return Math.round(amount * (BPS / (BPS + (price?.vatBps ?? 0))));
}

/** A credit note is a negative sale. The parts share a price reduction in proportion to their cost. */
function creditedSales(state: StateView, id: Id<"crdn">): readonly Sale[] {
  const note = state.get(creditNotes, id);
  if (note === undefined) return [];
  const { supplier: seller, currency, shipment } = note;
  const charged = must(state.get(receiptCharges, shipment), "the charge").lines;
  const lines =
    note.lines.length > 0
      ? note.lines.map((it) => ({ line: charged[it.item], cost: it.credit ?? 0 }))
      : charged.map((line) => ({ line, cost: chargedTotal([line]) }));
  const isOnLedger = settledAmount(note) > 0;
  let amountLeft: number = note.amount;
  let costLeft = lines.reduce((sum, it) => sum + it.cost, 0);
  return lines.flatMap(({ line, cost }) => {
    if (cost === 0) return [];
    const share = Math.round(amountLeft * (cost / costLeft));
    amountLeft -= share;
    costLeft -= cost;

    const amount = -withoutVat(share, line?.price);
    return [{ seller, version: line?.version, currency, amount, earned: isOnLedger ? -share : 0 }];
  });
}

/** What the supplier pays into an invoice joins the buyer's held money, until the invoice is paid out. */
function creditPayments(state: StateView, id: Id<"crdn">): readonly Payment[] {
  const note = state.get(creditNotes, id);
  if (note === undefined) return [];
  const { supplier: from, buyer: to, currency } = note;
  const amount = Amount.of(note.covered + note.refunded);
  return amount === 0
    ? []
    : [{ from, to, currency, amount, reason: "creditNote", record: idToText("crdn", id) }];
}

export const purchasingDomain: Domain = {
  name: "purchasing",
  rows: PURCHASING_ROWS,
  inbox: PURCHASING_INBOX,
  payments: { "credit.issued": ({ credit }, state) => creditPayments(state, credit) },
  sales: {
    "credit.issued": ({ credit }, state) => creditedSales(state, credit),
    "shipment.itemReceived": ({ shipment, sender, version, item, accepted }, state) => {
      const charge = state.get(receiptCharges, shipment);
      if (charge === undefined || accepted === 0) return [];
      const price = charge.lines[item]?.price;
      const gross = lineAmount(price, accepted);
      const amount = price && withoutVat(gross, price);
      const earned = charge.payment.kind === "outside" ? 0 : gross;
      return [{ seller: sender, version, currency: charge.currency, amount, earned }];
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
