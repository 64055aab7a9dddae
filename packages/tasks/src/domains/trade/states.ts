import { bids, offers, rfqs } from "@touchmark/state";
import { statusRule } from "../../declarations/state-rule.ts";
import { orderState } from "../../shared/trade/order-state.ts";

export { orderState };

export const rfqState = statusRule(rfqs, {
  OPEN: ["Open", "info"],
  REVEALING: ["Revealing", "warning"],
  CHOOSING: ["Choosing", "warning"],
  AWARDED: ["Awarded", "success"],
  CANCELLED: ["Cancelled", "neutral"],
  FAILED: ["No winner", "neutral"],
});

export const bidState = statusRule(bids, {
  SEALED: ["Sealed", "neutral"],
  STANDING: ["Standing", "info"],
  AWARDED: ["Won", "success"],
  RETURNED: ["Not chosen", "neutral"],
  FORFEITED: ["Deposit lost", "danger"],
});

export const offerState = statusRule(offers, {
  OPEN: ["Open", "info"],
  CLOSED: ["Closed", "neutral"],
});

export const STATE_RULES = { bidState, offerState, orderState, rfqState };
