import { idToText } from "@touchmark/core";
import { invoicedOrderText, invoices, receivables } from "@touchmark/state";
import { accountText } from "../../indexer/ids.ts";
import { type RowRule, rowRule, toMilliseconds } from "../../indexer/row-rule.ts";

export const INVOICE_ROWS: readonly RowRule[] = [
  rowRule("inv", invoices, (invoice, { text }) => {
    const { version, pool, origin, currency, amount, unpaid, status } = invoice;
    const parties = { debtor: accountText(invoice.debtor), creditor: accountText(invoice.creditor) };
    const source = { id: text, order_id: invoicedOrderText(invoice), origin };
    const row = {
      ...source,
      ...parties,
      currency,
      amount,
      unpaid,
      due_at: toMilliseconds(invoice.dueAt),
      status,
    };
    const listing = { partners: [invoice.debtor, invoice.creditor] };
    return { version, listing, held: { invoicePool: pool }, details: { invoices: [row] } };
  }),
  rowRule("rcv", receivables, ({ invoice, holder, amount, unpaid, pledge, status }, { state, text }) => {
    const parties = { holder: accountText(holder), pledged_to: pledge && accountText(pledge.financier) };
    const row = { id: text, invoice: idToText("inv", invoice), ...parties, amount, unpaid, status };
    return { version: state.get(invoices, invoice)?.version, details: { receivables: [row] } };
  }),
];
