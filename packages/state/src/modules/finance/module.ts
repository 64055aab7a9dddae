import type { Module } from "@touchmark/engine";
import { cancel, consent, fund, repay, request } from "./advances.ts";
import { accept, claimRecourse, offer, redeem, rescind } from "./receivables.ts";

/** Sales and pledges of receivables, and advances. See docs/spec/manufacturing/modules/finance.md. */
export const financeModule = {
  name: "finance",
  operations: {
    "receivable.offer": offer,
    "receivable.rescind": rescind,
    "receivable.accept": accept,
    "receivable.redeem": redeem,
    "receivable.claimRecourse": claimRecourse,
    "advance.request": request,
    "advance.cancel": cancel,
    "advance.fund": fund,
    "advance.consent": consent,
    "advance.repay": repay,
  },
  timers: [],
} as const satisfies Module;
