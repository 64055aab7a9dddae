import type { Domain } from "../declaration/domain.ts";

export const paymentsDomain = {
  name: "payments",
  inboxActions: ["hold.post", "hold.honour"],
  movementReasons: ["transfer", "hold", "mint", "burn", "redemption", "arbiter", "bond", "fund"],
  holdPurposes: ["payment", "redemption"],
} as const satisfies Domain;
