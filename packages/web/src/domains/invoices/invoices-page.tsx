import { invoiceList } from "@touchmark/tasks/internal/invoices";
import { ReceiptText } from "lucide-preact";
import { allDeclared } from "../../declarations/registry.ts";
import { declaredList } from "../../lists/declared-list.ts";
import { listPage } from "../../lists/record-list.tsx";

/** The settings of each list in the tab bar of invoices. */
export const INVOICE_LISTS = {
  tabs: () => allDeclared((it) => it.tabs?.["invoices"]),
  searchHint: "Design or part",
};

export const InvoicesPage = listPage({
  ...INVOICE_LISTS,
  ...declaredList(invoiceList),
  sinceLabel: "Issued since (UTC)",
  empty: {
    icon: ReceiptText,
    title: "You have no invoices yet",
    text: "An order with payment terms becomes an invoice when it is completed. Invoices that you finance are under Receivables.",
  },
});
