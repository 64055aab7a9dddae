import { invoices } from "@touchmark/state";
import { ReceiptText } from "lucide-preact";
import { allDeclared } from "../declarations/registry.ts";
import { columnsOf } from "../lists/columns.tsx";
import { ANY } from "../lists/list.ts";
import { listPage } from "../lists/record-list.tsx";
import { DesignTitle } from "../records/links.tsx";
import { FinanceBadge } from "./status-badges.tsx";

const invoice = columnsOf(invoices);

/** The settings of each list in the tab bar of invoices. */
export const INVOICE_LISTS = {
  tabs: () => allDeclared((it) => it.tabs?.["invoices"]),
  searchHint: "Design or part",
  badge: FinanceBadge,
};

export const InvoicesPage = listPage({
  ...INVOICE_LISTS,
  entity: invoices,
  title: "Invoices",
  description: "What you owe and have invoiced for orders with payment terms.",
  roles: { [ANY]: "All", debtor: "To pay", creditor: "Issued by you" },
  columns: [
    invoice.link("Invoice", (it) => <DesignTitle version={it.version} />),
    invoice.status((it) => <FinanceBadge status={it.status} />),
    invoice.party("Debtor", (it) => it.debtor),
    invoice.party("Creditor", (it) => it.creditor),
    invoice.time("Due", (it) => it.dueAt),
    invoice.money("Amount", ({ record }) => [record.amount, record.currency]),
  ],
  empty: {
    icon: ReceiptText,
    title: "You have no invoices yet",
    text: "An order with payment terms becomes an invoice when it is completed. Invoices that you finance are under Receivables.",
  },
});
