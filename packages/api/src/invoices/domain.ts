import type { Domain } from "../declaration/domain.ts";

export const invoicesDomain = {
  name: "invoices",
  inboxActions: ["invoice.pay"],
  movementReasons: ["invoice", "creditNote"],
  holdPurposes: ["invoicePool"],
} as const satisfies Domain;
