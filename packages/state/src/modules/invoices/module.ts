import type { Module } from "@touchmark/engine";
import { matures, pay, recourseEnds } from "./payments.ts";
import { waive } from "./waivers.ts";

/** The payment and default of invoices. See docs/spec/manufacturing/modules/finance.md. */
export const invoicesModule = {
  name: "invoices",
  operations: {
    "invoice.pay": pay,
    "receivable.waive": waive,
  },
  timers: [matures, recourseEnds],
} as const satisfies Module;
