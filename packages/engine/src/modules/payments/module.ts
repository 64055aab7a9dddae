import type { Module } from "../../execution/module.ts";
import { approveCredit, attest, burn, mint, setMinimum } from "./currency.ts";
import { honour, lock, redeem, redemptionExpires, refund } from "./redemptions.ts";
import { cap, freeze, hold, holdExpires, post, transfer, unfreeze, voidHold } from "./transfers.ts";

/** Currencies, transfers and holds. */
export const paymentsModule = {
  name: "payments",
  operations: {
    "currency.attest": attest,
    "currency.mint": mint,
    "currency.approve": approveCredit,
    "currency.setMinimum": setMinimum,
    "currency.burn": burn,
    "currency.lock": lock,
    "currency.honour": honour,
    "currency.refund": refund,
    "pay.transfer": transfer,
    "pay.cap": cap,
    "pay.hold": hold,
    "pay.post": post,
    "pay.void": voidHold,
    "pay.redeem": redeem,
    "pay.freeze": freeze,
    "pay.unfreeze": unfreeze,
  },
  timers: [holdExpires, redemptionExpires],
} as const satisfies Module;
