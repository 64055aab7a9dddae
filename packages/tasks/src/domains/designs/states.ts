import { kits, licences } from "@touchmark/state";
import { statusRule } from "../../declarations/state-rule.ts";

export const kitState = statusRule(kits, {
  LIVE: ["Live", "success"],
  RETIRED: ["Retired", "neutral"],
});

export const licenceState = statusRule(licences, {
  ACTIVE: ["Active", "success"],
  REVOKED: ["Revoked", "danger"],
  EXPIRED: ["Expired", "warning"],
});
