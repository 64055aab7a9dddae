import { rateCards } from "@touchmark/state";
import { statusRule } from "../../declarations/state-rule.ts";

export const rateCardState = statusRule(rateCards, {
  ACTIVE: ["Taking orders", "success"],
  WITHDRAWN: ["Not taking orders", "neutral"],
});

export const STATE_RULES = { rateCardState };
