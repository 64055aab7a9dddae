import { rewardClaims, rewards } from "@touchmark/state/rewards";
import { statusRule } from "../../declarations/state-rule.ts";

export const rewardState = statusRule(rewards, { OPEN: ["Open", "info"], ENDED: ["Ended", "neutral"] });

export const rewardClaimState = statusRule(rewardClaims, {
  PENDING: ["Pending", "warning"],
  PAID: ["Paid", "success"],
  REJECTED: ["Rejected", "danger"],
  LAPSED: ["Lapsed", "neutral"],
});

export const STATE_RULES = { rewardClaimState, rewardState };
