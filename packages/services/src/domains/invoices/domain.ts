import type { Domain } from "../domain.ts";
import { INVOICE_INBOX } from "./inbox.ts";
import { INVOICE_PAYMENTS } from "./payments.ts";
import { INVOICE_ROWS } from "./rows.ts";

export const invoicesDomain: Domain = {
  name: "invoices",
  tables: [
    {
      name: "invoices",
      columns: `id TEXT PRIMARY KEY, order_id TEXT NOT NULL, origin TEXT NOT NULL, debtor TEXT NOT NULL,
      creditor TEXT NOT NULL, currency TEXT NOT NULL, amount INTEGER NOT NULL, unpaid INTEGER NOT NULL,
      due_at INTEGER NOT NULL, status TEXT NOT NULL`,
      recordColumn: "id",
    },
    {
      name: "receivables",
      columns: `id TEXT PRIMARY KEY, invoice TEXT NOT NULL, holder TEXT NOT NULL, amount INTEGER NOT NULL,
      unpaid INTEGER NOT NULL, pledged_to TEXT, status TEXT NOT NULL`,
      recordColumn: "id",
    },
  ],
  rows: INVOICE_ROWS,
  inbox: INVOICE_INBOX,
  payments: INVOICE_PAYMENTS,
};
