import { approvalRequests, credentials, participants } from "@touchmark/state";
import { statusRule } from "../../declarations/state-rule.ts";

export const approvalState = statusRule(approvalRequests, {
  PENDING: ["Pending", "warning"],
  APPROVED: ["Approved", "success"],
  REJECTED: ["Rejected", "neutral"],
});

export const participantState = statusRule(participants, {
  UNVERIFIED: ["Unverified", "warning"],
  VERIFIED: ["Verified", "success"],
  ADMITTED: ["Customer", "success"],
  SUSPENDED: ["Suspended", "danger"],
  CLOSED: ["Closed", "neutral"],
  FUND: ["Fund", "info"],
});

const credentialState = statusRule(credentials, {
  VALID: ["Valid", "success"],
  REVOKED: ["Revoked", "danger"],
});

export const STATE_RULES = { approvalState, credentialState, participantState };
