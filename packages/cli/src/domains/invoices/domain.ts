import type { Domain } from "../../session/domain.ts";

export const invoicesDomain: Domain = {
  name: "invoices",
  topLevel: [{ name: "finance", position: 150, summary: "Invoices" }],
  nouns: ["finance invoice", "finance receivable"],
  load: () => import("./local-commands.ts"),
};
