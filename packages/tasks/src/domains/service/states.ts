import { warrantyClaims } from "@touchmark/state";
import { statusRule } from "../../declarations/state-rule.ts";

export const warrantyClaimState = statusRule(warrantyClaims, {
  OPEN: ["Waiting for an answer", "info"],
  ANSWERED: ["Answered", "info"],
  DISPUTED: ["With the arbiter", "warning"],
  HONOURED: ["Honoured", "success"],
  REJECTED: ["Rejected", "neutral"],
  UNHONOURED: ["Not honoured", "danger"],
  UNDECIDED: ["Undecided", "warning"],
  WITHDRAWN: ["Withdrawn", "neutral"],
});

export const STATE_RULES = { warrantyClaimState };
