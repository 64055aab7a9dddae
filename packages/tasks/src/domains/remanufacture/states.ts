import { coreDeposits } from "@touchmark/state";
import { statusRule } from "../../declarations/state-rule.ts";

export const coreDepositState = statusRule(coreDeposits, {
  HELD: ["Waiting for a used unit", "info"],
  RETURNED: ["Returned", "info"],
  DISPUTED: ["With the arbiter", "warning"],
  REFUNDED: ["Refunded", "success"],
  FORFEITED: ["Kept by the seller", "neutral"],
});

export const STATE_RULES = { coreDepositState };
