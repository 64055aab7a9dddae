import { proposals } from "@touchmark/state";
import { statusRule } from "../../declarations/state-rule.ts";

export const proposalState = statusRule(proposals, {
  OPEN: ["Voting", "info"],
  PASSED: ["Passed", "warning"],
  EXECUTED: ["Carried out", "success"],
  REJECTED: ["Rejected", "neutral"],
  VETOED: ["Vetoed", "danger"],
  FAILED: ["Failed", "danger"],
});

export const STATE_RULES = { proposalState };
