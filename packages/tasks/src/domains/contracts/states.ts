import { contracts } from "@touchmark/state/contracts";
import { statusRule } from "../../declarations/state-rule.ts";

export const contractState = statusRule(contracts, {
  OFFERED: ["Offered", "warning"],
  ACTIVE: ["Active", "success"],
  SUSPENDED: ["Suspended", "danger"],
  ENDED: ["Awaiting return", "warning"],
  RETURNED: ["Returned", "info"],
  DISPUTED: ["Disputed", "danger"],
  CLOSED: ["Closed", "neutral"],
  CANCELLED: ["Cancelled", "neutral"],
});

export const STATE_RULES = { contractState };
