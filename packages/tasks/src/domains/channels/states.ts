import { channels } from "@touchmark/state";
import { statusRule } from "../../declarations/state-rule.ts";

export const channelState = statusRule(channels, {
  PROPOSED: ["Proposed", "info"],
  OPEN: ["Open", "success"],
  CLOSING: ["Closing", "warning"],
  CLOSED: ["Closed", "danger"],
  SETTLED: ["Settled", "neutral"],
});

export const STATE_RULES = { channelState };
