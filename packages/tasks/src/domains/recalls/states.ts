import { recalls } from "@touchmark/state";
import { stateRule } from "../../declarations/state-rule.ts";

export const recallState = stateRule(recalls, {
  badges: { OPEN: ["Open", "danger"], WITHDRAWN: ["Cancelled", "neutral"] },
  status: (it) => it.status,
  exception: (it) => (it.status === "OPEN" && it.isSpreading ? ["Spreading", "danger"] : undefined),
});

export const STATE_RULES = { recallState };
