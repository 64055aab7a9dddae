import { kits, licences } from "@touchmark/state";
import { statusRule } from "../../declarations/state-rule.ts";

const kitState = statusRule(kits, {
  LIVE: ["Live", "success"],
  RETIRED: ["Retired", "neutral"],
});

const licenceState = statusRule(licences, {
  ACTIVE: ["Active", "success"],
  REVOKED: ["Revoked", "danger"],
  EXPIRED: ["Expired", "warning"],
});

export const STATE_RULES = { kitState, licenceState };
