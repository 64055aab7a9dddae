import { invoices } from "@touchmark/state";
import { ReceiptText } from "lucide-preact";
import type { Domain } from "../../declarations/domain.ts";
import { kind } from "../../records/record-kind.ts";
import { RECEIVABLE_ACTIONS } from "./slots.ts";

export const invoicesDomain: Domain = {
  name: "invoices",
  routes: { "/invoices": async () => (await import("./invoices-page.tsx")).InvoicesPage },
  lists: { invoices: async () => (await import("./invoices-page.tsx")).InvoicesPage },
  tabs: { invoices: [{ href: "/invoices", label: "Invoices" }] },
  destinations: [
    {
      href: "/invoices",
      label: "Invoices",
      icon: ReceiptText,
      menu: ["Finance", 20],
      shownTo: ["financier"],
      departments: ["finance"],
    },
  ],
  partyPages: [{ entity: invoices, pages: ["/invoices"] }],
  kinds: [
    kind("rcv", { list: ["/invoices", "Invoices"], tasksOf: ["finance", "invoices"] }),
    kind("inv", {
      path: "/invoices",
      list: ["/invoices", "Invoices"],
      tasksOf: ["invoices"],
      view: () => import("./invoice.tsx"),
    }),
  ],
  statementLabels: { invoice: "Invoice", creditNote: "Credit note" },
  holdLabels: { invoicePool: ["Paid towards an invoice", "Goes to its holders on the due date"] },
  parameterLabels: { paymentPeriodMax: { group: "money", label: "Longest payment terms of an order" } },
  sections: [RECEIVABLE_ACTIONS.section(async () => (await import("./sections.tsx")).WaiveButton)],
};
