import type { Domain } from "../declaration/domain.ts";

export const recallsDomain = {
  name: "recalls",
  inboxActions: ["recall.read", "recall.readBlock", "recall.readWarning"],
  movementReasons: ["recallRefund"],
  holdPurposes: ["recallFund"],
} as const satisfies Domain;
