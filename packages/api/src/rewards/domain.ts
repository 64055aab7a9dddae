import type { Domain } from "../declaration/domain.ts";

export const rewardsDomain = {
  name: "rewards",
  inboxActions: ["reward.decide"],
  movementReasons: ["reward"],
  holdPurposes: ["rewardBudget"],
} as const satisfies Domain;
