import type { Module } from "../../engine/module.ts";
import { cancel, consent, fund, repay, request } from "./advances.ts";
import { matures, pay, recourseEnds } from "./payments.ts";
import { accept, claimRecourse, offer, redeem, rescind, waive } from "./receivables.ts";

/** Invoices, receivables and advances. See docs/spec/modules/finance.md. */
export const financeModule = {
  name: "finance",
  operations: {
    "invoice.pay": pay,
    "receivable.offer": offer,
    "receivable.rescind": rescind,
    "receivable.accept": accept,
    "receivable.redeem": redeem,
    "receivable.claimRecourse": claimRecourse,
    "receivable.waive": waive,
    "advance.request": request,
    "advance.cancel": cancel,
    "advance.fund": fund,
    "advance.consent": consent,
    "advance.repay": repay,
  },
  timers: [matures, recourseEnds],
} as const satisfies Module;
