import { idToText } from "@touchmark/core";
import { advances, receivables } from "@touchmark/state";
import type { Domain } from "../../declarations/domain.ts";
import { parentPage } from "../../records/parent-page.ts";
import { kind } from "../../records/record-kind.ts";
import { RECEIVABLE_ACTIONS } from "../invoices/slots.ts";
import { ORDER_PAYMENT, ORDER_TASKS } from "../trade/slots.ts";

const invoicePage = parentPage("rcv", receivables, (it) => idToText("inv", it.invoice));
const orderPage = parentPage("advn", advances, (it) => idToText("ordr", it.order));

export const financeDomain: Domain = {
  name: "finance",
  lists: {
    advances: async () => (await import("./lists.tsx")).AdvancesPage,
    receivables: async () => (await import("./lists.tsx")).ReceivablesPage,
  },
  tabs: {
    invoices: [
      { href: "/lists/receivables", label: "Receivables" },
      { href: "/lists/advances", label: "Advances" },
    ],
  },
  kinds: [kind("advn", { list: ["/invoices", "Invoices"], tasksOf: ["finance"] })],
  inboxLinks: {
    "receivable.accept": invoicePage,
    "receivable.claim": invoicePage,
    "advance.fund": orderPage,
    "advance.consent": orderPage,
  },
  statementLabels: { receivable: "Sale or pledge of an invoice", advance: "Advance on an order" },
  parameterLabels: {
    repaymentTerm: { group: "money", label: "Time to pay recourse or an advance's shortfall" },
    recourseTerm: { group: "money", label: "Time to claim recourse after a default" },
  },
  sections: [
    ORDER_TASKS.section(async () => (await import("./sections.tsx")).TASKS),
    ORDER_PAYMENT.section(async () => (await import("./sections.tsx")).OrderAdvance),
    RECEIVABLE_ACTIONS.section(async () => (await import("./sections.tsx")).ReceivableTasks),
  ],
};
