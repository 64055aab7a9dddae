import { seals, units } from "@touchmark/state";
import { stateRule, statusRule } from "../../declarations/state-rule.ts";
import { flagBadge } from "./flag-badge.ts";

export const unitState = stateRule(units, {
  badges: {
    MADE: ["Made", "neutral"],
    LIVE: ["Live", "success"],
    INSTALLED: ["Installed", "neutral"],
    RETIRED: ["Retired", "neutral"],
    SCRAPPED: ["Scrapped", "neutral"],
  },
  status: (it) => it.status,
  exception: flagBadge,
});

export const sealState = statusRule(seals, {
  PROVISIONED: ["Blank", "info"],
  BOUND: ["Not activated", "warning"],
  ACTIVE: ["Active", "success"],
  SUSPENDED: ["Suspended", "warning"],
  SUSPECT: ["Suspected clone", "danger"],
  TAMPERED: ["Tampered", "danger"],
  RETIRED: ["Retired", "neutral"],
});

export const STATE_RULES = { sealState, unitState };
