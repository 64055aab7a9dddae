import { tasksIn } from "../reads/task.ts";
import type { Domain, InboxTexts } from "../runtime/domain.ts";

export const invoicesDomain: Domain = {
  name: "invoices",
  title: "Invoices",
  prefixes: ["finance", "order"],
  load: async () => tasksIn(await import("./index.ts")),
  reads: () => import("./reads.ts"),
  entities: ["invoices", "receivables"],
  records: { inv: { titlePrefix: "Invoice for", isSearched: true } },
  inbox: {
    "invoice.pay": { summary: "Pay an invoice", departments: ["finance"] },
  } satisfies InboxTexts<"invoices">,
};
