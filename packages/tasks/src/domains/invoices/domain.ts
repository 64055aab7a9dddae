import type { Domain, InboxTexts } from "../../runtime/domain.ts";

export const invoicesDomain: Domain = {
  name: "invoices",
  title: "Invoices",
  prefixes: ["finance", "order"],
  load: () => import("./index.ts"),
  reads: () => import("./reads.ts"),
  states: () => import("./states.ts"),
  entities: ["invoices", "receivables"],
  records: { inv: { titlePrefix: "Invoice for", isSearched: true } },
  inbox: {
    "invoice.pay": { summary: "Pay an invoice", departments: ["finance"], risk: "work" },
  } satisfies InboxTexts<"invoices">,
};
