import type { Domain } from "../declaration/domain.ts";

export const governanceDomain = {
  name: "governance",
  inboxActions: ["proposal.vote", "proposal.memberVote", "proposal.limitRequest", "arbiter.reject"],
  movementReasons: [],
  holdPurposes: [],
} as const satisfies Domain;
