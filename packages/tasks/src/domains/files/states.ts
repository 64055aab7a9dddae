import { fileRequests, files } from "@touchmark/state";
import { stateRule, statusRule } from "../../declarations/state-rule.ts";

export const fileRequestState = statusRule(fileRequests, {
  OPEN: ["Open", "neutral"],
  EXPIRED: ["Expired", "neutral"],
  WAITING: ["Waiting for the owner", "warning"],
  RELEASED: ["Key released", "success"],
  PENDING: ["Open to challenge", "info"],
  CHALLENGED: ["Challenged", "warning"],
  CONFIRMED: ["Confirmed", "success"],
  REFUNDED: ["Refunded", "danger"],
});

export const fileState = stateRule(files, {
  badges: {
    LIVE: ["Public", "neutral"],
    REMOVED: ["Removed", "danger"],
  },
  status: (it) => it.status,
  exception: (it) => (it.status === "LIVE" && it.plainDigest ? ["Encrypted", "info"] : undefined),
});

export const STATE_RULES = { fileRequestState, fileState };
