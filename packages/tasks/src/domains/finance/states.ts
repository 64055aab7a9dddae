import { advances } from "@touchmark/state";
import { statusRule } from "../../declarations/state-rule.ts";

export const advanceState = statusRule(advances, {
  REQUESTED: ["Requested", "warning"],
  FUNDED: ["Funded", "info"],
  REPAID: ["Repaid", "success"],
  INVOICED: ["Shortfall invoiced", "warning"],
  CANCELLED: ["Cancelled", "neutral"],
});

export const STATE_RULES = { advanceState };
