import { designVersions } from "@touchmark/state";
import { stateRule } from "../../declarations/state-rule.ts";

export const versionState = stateRule(designVersions, {
  badges: {
    LIVE: ["Live", "success"],
    UNLISTED: ["Unlisted", "warning"],
    CONTESTED: ["Contested", "warning"],
    RETIRED: ["Retired", "neutral"],
  },
  // A part is not meant for the catalogue, so it is live although it is unlisted.
  status: ({ status, part }) => (part !== undefined && status === "UNLISTED" ? "LIVE" : status),
});

export const STATE_RULES = { versionState };
